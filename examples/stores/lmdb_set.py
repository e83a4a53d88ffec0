#!/usr/bin/env -S python3 -B
"""lmdb_set.py DIRECTORY [writemap]: a set in LMDB, for the workload g-set. It needs Debian's python3-lmdb."""
import sys
from collections.abc import Iterable

import lmdb
import store_node


class LmdbSet:
    def __init__(self, directory: str, has_writable_map: bool) -> None:
        self.environment = lmdb.open(directory, map_size=64 << 20, writemap=has_writable_map)

    def put(self, key: int, value: bytes) -> None:
        with self.environment.begin(write=True) as transaction:
            transaction.put(str(key).encode(), value)

    def items(self) -> Iterable[tuple[int, bytes]]:
        with self.environment.begin() as transaction:
            return [(int(key), value) for key, value in transaction.cursor()]


store_node.run(LmdbSet(sys.argv[1], "writemap" in sys.argv[2:]), lmdb.Error)
