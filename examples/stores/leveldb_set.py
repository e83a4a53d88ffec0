#!/usr/bin/env -S python3 -B
"""leveldb_set.py DIRECTORY: a set in LevelDB, for the workload g-set. It needs Debian's python3-plyvel."""
import sys
from collections.abc import Iterable

import plyvel
import store_node


class LevelDbSet:
    def __init__(self, directory: str) -> None:
        # With a small buffer, a compaction begins after a few dozen values.
        self.database = plyvel.DB(f"{directory}/db", create_if_missing=True, write_buffer_size=64 * 1024)

    def put(self, key: int, value: bytes) -> None:
        self.database.put(str(key).encode(), value, sync=True)

    def items(self) -> Iterable[tuple[int, bytes]]:
        return ((int(key), value) for key, value in self.database)


store_node.run(LevelDbSet(sys.argv[1]), plyvel.Error)
