#!/usr/bin/env -S python3 -BS
"""ZooKeeper's binary protocol, for the workload lin-kv.

A server answers a read from its own copy, which may be stale. Each read therefore follows a write, which needs a
quorum. With the argument `local`, it does not.
"""
import struct
import sys

import adapter

CREATE, GET_DATA, SET_DATA = 1, 4, 5
NO_NODE, BAD_VERSION, NODE_EXISTS = -101, -103, -110
ANY_VERSION = -1
ALL_PERMISSIONS = 31
SESSION_MILLISECONDS = 10_000
VERSION_OFFSET = 32  # in the structure Stat


def encode(*fields: int | str) -> bytes:
    return b"".join(struct.pack("!i", each) if isinstance(each, int) else encode(len(each)) + each.encode()
                    for each in fields)


def integer_at(data: bytes, offset: int) -> int:
    return struct.unpack_from("!i", data, offset)[0]


class Zookeeper(adapter.Client):
    def __init__(self) -> None:
        self.stream = adapter.connect("127.0.0.1", 2181).makefile("rwb")
        # The protocol's version, the last transaction seen, the timeout, no former session, and its password.
        self.exchange(struct.pack("!iqiq", 0, 0, SESSION_MILLISECONDS, 0) + encode(16 * "\0"))

    def receive(self, size: int) -> bytes:
        data = self.stream.read(size)
        if len(data) < size:
            raise OSError("the server closed the connection")
        return data

    def exchange(self, request: bytes) -> bytes:
        self.stream.write(encode(len(request)) + request)
        self.stream.flush()
        return self.receive(integer_at(self.receive(4), 0))

    def call(self, request: bytes, refusal: int | None = None) -> bytes | None:
        """Returns the reply after its header, or None if the server reports the error `refusal`."""
        reply = self.exchange(encode(1) + request)
        error = integer_at(reply, 12)
        if error not in (0, refusal):
            raise OSError(f"ZooKeeper's error {error}")
        return None if error else reply[16:]

    def get(self, key: int) -> tuple[int, int]:
        """Returns the value and its version."""
        if "local" not in sys.argv:
            self.call(encode(SET_DATA, "/", "", ANY_VERSION))
        reply = self.call(encode(GET_DATA, f"/{key}") + b"\0", NO_NODE)  # without a watch
        if reply is None:
            raise adapter.Failed(adapter.KEY_MISSING)
        end = 4 + integer_at(reply, 0)
        return int(reply[4:end]), integer_at(reply, end + VERSION_OFFSET)

    def read(self, body: dict) -> dict:
        return {"value": self.get(body["key"])[0]}

    def write(self, body: dict) -> None:
        path, value = f"/{body['key']}", str(body["value"])
        if self.call(encode(CREATE, path, value, 1, ALL_PERMISSIONS, "world", "anyone", 0), NODE_EXISTS) is None:
            self.call(encode(SET_DATA, path, value, ANY_VERSION))

    def cas(self, body: dict) -> None:
        value, version = self.get(body["key"])
        if value != body["from"]:
            raise adapter.Failed(adapter.PRECONDITION_FAILED)
        if self.call(encode(SET_DATA, f"/{body['key']}", str(body["to"]), version), BAD_VERSION) is None:
            raise adapter.Failed(adapter.TRANSACTION_CONFLICT)  # Another write may have stored the same value.


adapter.run(Zookeeper)
