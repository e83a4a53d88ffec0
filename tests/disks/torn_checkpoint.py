"""Tears a checkpoint of DuckDB by hand, after the first page of a block that it rewrites, and opens the result."""
from pathlib import Path

import duckdb

PAGE = 4096
FIRST_BLOCK = 3 * PAGE  # The three headers precede it.

database = duckdb.connect("db")
for statement in "CREATE TABLE t (k INTEGER)", "INSERT INTO t VALUES (1)", "CHECKPOINT", "INSERT INTO t VALUES (2)":
    database.execute(statement)
old, log = Path("db").read_bytes(), Path("db.wal").read_bytes()
database.execute("CHECKPOINT")
new = Path("db").read_bytes()

Path("torn").write_bytes(old[:FIRST_BLOCK] + new[FIRST_BLOCK:FIRST_BLOCK + PAGE] + old[FIRST_BLOCK + PAGE:])
Path("torn.wal").write_bytes(log)
print(duckdb.connect("torn").execute("SELECT * FROM t").fetchall())
