"""The library of the examples: a Maelstrom node of the workload g-set that keeps its set in an embedded store.

See docs/workbench/crash-safety.md.
"""
import json
import sys
from collections.abc import Iterable
from typing import Protocol

OUTCOME_UNKNOWN = 13  # Maelstrom's code for an operation that may or may not have had an effect


class Store(Protocol):
    def put(self, key: int, value: bytes) -> None:
        """Returns once the value is durable, or raises an exception."""

    def items(self) -> Iterable[tuple[int, bytes]]:
        """Reads everything from the store."""


def value_of(element: int) -> bytes:
    """Values of up to 3 kB span sectors and pages, and fill the store's buffers sooner than bare numbers would."""
    return f"{element},".encode() * (1 + element * 37 % 600)


def read_all(store: Store) -> list[int]:
    elements = []
    for key, value in store.items():
        if value != value_of(key):
            sys.exit(f"the store has returned a wrong value for {key}")
        elements.append(key)
    return elements


def run(store: Store, store_error: type[Exception]) -> None:
    """Serves the requests on stdin. If a read raises an exception, the node exits, which fails the test."""
    for line in sys.stdin:
        request = json.loads(line)
        body = request["body"]
        reply = {"type": f"{body['type']}_ok", "in_reply_to": body["msg_id"]}
        if body["type"] == "read":
            reply["value"] = read_all(store)
        elif body["type"] == "add":
            try:
                store.put(body["element"], value_of(body["element"]))
            except store_error as error:
                reply.update(type="error", code=OUTCOME_UNKNOWN, text=str(error))
        print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
