"""A closed-loop load of pipelines that mix commands, which redis-benchmark cannot send.

The requests are prepared, and every reply has a known size, so the client costs little and the same for each server.
"""
import contextlib
import itertools
import random
import selectors
import socket
import time

from agent_keys import VALUE, key
from agent_systems import resp

REPLIES = {"SET": b"+OK\r\n", "GET": b"$%d\r\n%s\r\n" % (len(VALUE), VALUE.encode()), "PUBLISH": b":0\r\n"}


def request(name: str, number: int) -> bytes:
    words = {"SET": (key(number), VALUE), "GET": (key(number),), "PUBLISH": ("changes", key(number))}[name]
    return resp(name.encode(), *(word.encode() for word in words))


class Pipelines:
    """Each client repeats the commands of `pattern` on random keys, and waits for the replies to each pipeline."""

    def __init__(self, pattern: list[str], clients: int, depth: int, keys: int) -> None:
        self.clients, self.depth = clients, depth
        names = list(itertools.islice(itertools.cycle(pattern), depth))
        self.replies = b"".join(REPLIES[name] for name in names)
        chance = random.Random(1)
        # As many requests as keys, so that the server does not find them all in the processor's cache.
        self.requests = itertools.cycle([b"".join(request(name, chance.randrange(keys)) for name in names)
                                         for _ in range(max(1, keys // depth))])

    def rate(self, path: str, seconds: float, replicas: int = 0) -> float:
        """Returns the commands per second. The time includes a wait until the replicas have all writes."""
        with contextlib.ExitStack() as stack:
            selector = stack.enter_context(selectors.DefaultSelector())
            clients = [stack.enter_context(socket.socket(socket.AF_UNIX)) for _ in range(self.clients)]
            for client in clients:
                client.connect(path)
                selector.register(client, selectors.EVENT_READ, (client, bytearray()))
            start = time.monotonic()
            for client in clients:
                client.sendall(next(self.requests))
            completed = 0
            while selector.get_map():
                for ready, _ in selector.select():
                    completed += self.serve(selector, *ready.data, goes_on=time.monotonic() < start + seconds)
            if replicas:
                await_replicas(clients[0], replicas)
        return completed * self.depth / (time.monotonic() - start)

    def serve(self, selector: selectors.BaseSelector, client: socket.socket, received: bytearray, *,
              goes_on: bool) -> bool:
        """Returns whether the client's pipeline is complete."""
        data = client.recv(65536)
        received += data
        if not data or not self.replies.startswith(received):
            raise RuntimeError(f"a server has closed its connection or sent an unexpected reply: {received[-200:]!r}")
        if len(received) < len(self.replies):
            return False
        received.clear()
        if goes_on:
            client.sendall(next(self.requests))
        else:
            selector.unregister(client)
        return True


def await_replicas(client: socket.socket, replicas: int) -> None:
    """In Valkey, WAIT covers the writes up to the latest of its own connection."""
    client.sendall(request("SET", 0) + resp(b"WAIT", b"%d" % replicas, b"60000"))
    expected = b"+OK\r\n:%d\r\n" % replicas
    if client.recv(len(expected), socket.MSG_WAITALL) != expected:
        raise RuntimeError("the replicas have not caught up within a minute")
