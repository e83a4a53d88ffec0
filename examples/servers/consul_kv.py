#!/usr/bin/env -S python3 -BS
"""Consul's HTTP API, for the workload lin-kv. With the argument `stale`, any server answers a read by itself."""
import base64
import http.client
import json
import socket
import struct
import sys
from typing import Any

import adapter

READ_MODE = "stale" if "stale" in sys.argv else "consistent"


def count_servers_in_dns() -> int:
    """Asks the node's own DNS server for the addresses of the service `consul`."""
    with socket.socket(type=socket.SOCK_DGRAM) as dns:
        dns.settimeout(adapter.TIMEOUT_SECONDS)
        dns.connect((b"127.0.0.1", 8600))
        header = struct.pack("!6H", 1, 0, 1, 0, 0, 0)  # The id 1, no flags, and one question.
        dns.send(header + b"\6consul\7service\6consul\0" + struct.pack("!2H", 1, 1))  # The type A, the class IN.
        return struct.unpack_from("!4H", dns.recv(512))[3]


class Consul(adapter.Client):
    def __init__(self) -> None:
        self.http = http.client.HTTPConnection("127.0.0.1", 8500)
        self.http.sock = adapter.connect("127.0.0.1", 8500)

    def call(self, method: str, path: str, value: int | None = None) -> Any:
        try:
            self.http.request(method, f"/v1/kv/{path}", None if value is None else str(value).encode())
            response = self.http.getresponse()
            text = response.read().decode()
        except http.client.HTTPException as error:
            raise OSError(repr(error)) from error
        if response.status == http.HTTPStatus.NOT_FOUND:
            raise adapter.Failed(adapter.KEY_MISSING)
        if response.status != http.HTTPStatus.OK:
            raise OSError(text)
        return json.loads(text)

    def get(self, key: int) -> tuple[int, int]:
        """Returns the value and its version."""
        entry = self.call("GET", f"{key}?{READ_MODE}")[0]
        return int(base64.b64decode(entry["Value"])), entry["ModifyIndex"]

    def set_up(self) -> None:
        if count_servers_in_dns() < min(len(adapter.NODES), 3):  # A reply over UDP has at most three addresses.
            raise OSError("a server has not joined")

    def read(self, body: dict) -> dict:
        return {"value": self.get(body["key"])[0]}

    def write(self, body: dict) -> None:
        self.call("PUT", body["key"], body["value"])

    def cas(self, body: dict) -> None:
        value, version = self.get(body["key"])
        if value != body["from"]:
            raise adapter.Failed(adapter.PRECONDITION_FAILED)
        if not self.call("PUT", f"{body['key']}?cas={version}", body["to"]):
            raise adapter.Failed(adapter.TRANSACTION_CONFLICT)  # Another write may have stored the same value.


adapter.run(Consul)
