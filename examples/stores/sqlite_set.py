#!/usr/bin/env -S python3 -BS
"""sqlite_set.py DIRECTORY JOURNAL_MODE SYNCHRONOUS: a set in SQLite, for the workload g-set."""
import sqlite3
import sys
from collections.abc import Iterable

import store_node


class SqliteSet:
    def __init__(self, directory: str, journal_mode: str, synchronous: str) -> None:
        self.database = sqlite3.connect(f"{directory}/db", isolation_level=None)  # Each statement commits.
        self.database.execute(f"PRAGMA synchronous = {synchronous}")
        self.database.execute(f"PRAGMA journal_mode = {journal_mode}")
        self.database.execute("CREATE TABLE IF NOT EXISTS elements (key INTEGER PRIMARY KEY, value BLOB)")

    def put(self, key: int, value: bytes) -> None:
        self.database.execute("INSERT INTO elements VALUES (?, ?)", (key, value))

    def items(self) -> Iterable[tuple[int, bytes]]:
        return self.database.execute("SELECT key, value FROM elements")


store_node.run(SqliteSet(*sys.argv[1:]), sqlite3.OperationalError)
