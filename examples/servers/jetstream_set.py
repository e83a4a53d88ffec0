#!/usr/bin/env -S python3 -BS
"""A stream of NATS JetStream with a replica on every node, for the workload g-set. An element is a subject."""
import json
import os

import adapter

STREAM_NOT_FOUND = 10059


class Stream(adapter.Client):
    def __init__(self) -> None:
        self.stream = adapter.connect("127.0.0.1", 4222).makefile("rwb")
        self.inbox = f"inbox.{os.urandom(8).hex()}"
        self.requests = 0
        self.send(f'CONNECT {{"verbose":false}}\r\nSUB {self.inbox}.* 1')

    def send(self, text: str) -> None:
        self.stream.write(f"{text}\r\n".encode())
        self.stream.flush()

    def line(self) -> str:
        line = self.stream.readline()
        if not line.endswith(b"\r\n"):
            raise OSError("the server closed the connection")
        return line.decode().strip()

    def request(self, subject: str, **fields: object) -> dict:
        # Several servers may respond, so each request has a reply subject of its own.
        self.requests += 1
        reply_subject, payload = f"{self.inbox}.{self.requests}", json.dumps(fields)
        self.send(f"PUB {subject} {reply_subject} {len(payload)}\r\n{payload}")
        while not (line := self.line()).startswith(f"MSG {reply_subject} "):
            if line == "PING":
                self.send("PONG")
        return json.loads(self.line())

    def set_up(self) -> None:
        check(self.request("$JS.API.STREAM.CREATE.set", name="set", subjects=["set.*"],
                           num_replicas=len(adapter.NODES)))
        self.read({})

    def add(self, body: dict) -> None:
        check(self.request(f"set.{body['element']}"))

    def read(self, body: dict) -> dict:
        info = self.request("$JS.API.STREAM.INFO.set", subjects_filter="set.*")
        if info.get("error", {}).get("err_code") == STREAM_NOT_FOUND:
            return {"value": []}
        check(info)
        if "leader" not in info["cluster"]:
            raise OSError("a replica without a leader has responded, and may be behind")
        return {"value": sorted(int(subject.removeprefix("set.")) for subject in info["state"].get("subjects", {}))}


def check(response: dict) -> None:
    if "error" in response:
        raise OSError(response["error"]["description"])


adapter.run(Stream)
