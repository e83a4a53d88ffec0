#!/usr/bin/env -S python3 -BS
"""Lists in a table of PostgreSQL on the first node, for the workload txn-list-append.

The argument is the isolation level: serializable, which is the default, repeatable-read or read-committed.
"""
import json
import struct
import sys

import adapter

ISOLATION_LEVEL = (sys.argv[1:] or ["serializable"])[0].replace("-", " ")
PROTOCOL_VERSION = 3 << 16
CONFLICTS = {"40001", "40P01"}  # The SQLSTATEs of a serialization failure and of a deadlock.


class Postgresql(adapter.Client):
    def __init__(self) -> None:
        self.stream = adapter.connect(adapter.NODES[0], 5432).makefile("rwb")
        self.exchange(b"", struct.pack("!I", PROTOCOL_VERSION) + b"user\0postgres\0\0")

    def receive(self, size: int) -> bytes:
        data = self.stream.read(size)
        if len(data) < size:
            raise OSError("the server closed the connection")
        return data

    def exchange(self, kind: bytes, payload: bytes) -> list[str]:
        """Sends a message, and reads until the server is ready again. Returns rows that have a single column."""
        self.stream.write(kind + struct.pack("!I", 4 + len(payload)) + payload)
        self.stream.flush()
        rows, conflict = [], None
        while kind != b"Z":
            kind, size = struct.unpack("!cI", self.receive(5))
            payload = self.receive(size - 4)
            if kind == b"D":
                rows.append(payload[6:].decode())
            elif kind == b"E":
                error = {field[:1]: field[1:] for field in payload.decode().split("\0")}
                if error["C"] not in CONFLICTS:
                    raise OSError(error["M"])
                conflict = error["M"]
        if payload == b"E":  # The transaction has failed, and is still open.
            self.query("rollback")
        if conflict:
            raise adapter.Failed(adapter.TRANSACTION_CONFLICT, conflict)
        return rows

    def query(self, text: str) -> list[str]:
        return self.exchange(b"Q", text.encode() + b"\0")

    def set_up(self) -> None:
        if adapter.NODE == adapter.NODES[0]:
            self.query("create table if not exists lists (key bigint primary key, elements bigint[])")
        self.query("select 1 from lists")

    def txn(self, body: dict) -> dict:
        self.query(f"begin isolation level {ISOLATION_LEVEL}")
        for step in body["txn"]:
            function, key, element = step
            if function == "r":
                rows = self.query(f"select to_json(elements) from lists where key = {key}")
                step[2] = json.loads(rows[0]) if rows else None
            else:
                self.query(f"insert into lists values ({key}, array[{element}]) "
                           "on conflict (key) do update set elements = lists.elements || excluded.elements")
        self.query("commit")
        return {"txn": body["txn"]}


adapter.run(Postgresql)
