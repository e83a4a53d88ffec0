#!/usr/bin/env -S python3 -B
"""duckdb_set.py DIRECTORY: a set in DuckDB, for the workload g-set. It needs conda-forge's python-duckdb."""
import os
import sys
from collections.abc import Iterable

import duckdb
import store_node

# With a small threshold, a checkpoint begins after a few dozen values.
SETTINGS = {"threads": 1, "checkpoint_threshold": "32KB", "autoinstall_known_extensions": False,
            "autoload_known_extensions": False}


class DuckDbSet:
    def __init__(self, directory: str) -> None:
        try:
            self.database = duckdb.connect(f"{directory}/db", config=SETTINGS)
        except duckdb.IOException as error:
            # DuckDB refuses a log whose last entry is torn. An operator can delete that log, and loses its commits.
            if "Corrupt WAL file" not in str(error):
                raise
            os.remove(f"{directory}/db.wal")
            self.database = duckdb.connect(f"{directory}/db", config=SETTINGS)
        self.database.execute("CREATE TABLE IF NOT EXISTS elements (key INTEGER PRIMARY KEY, value BLOB)")

    def put(self, key: int, value: bytes) -> None:
        self.database.execute("INSERT INTO elements VALUES (?, ?)", (key, value))

    def items(self) -> Iterable[tuple[int, bytes]]:
        return self.database.execute("SELECT key, value FROM elements").fetchall()


store_node.run(DuckDbSet(sys.argv[1]), duckdb.Error)
