#!/usr/bin/env python3
"""Compares the speed of two bruit-agent programs. It needs Linux, redis-py and redis-tools.

Both agents are durable and have a restart window. They take short turns in alternating order, and each row gives the
medians of their rates, and the median and quartiles of the ratios within a pair of turns. A process keeps a bias of its
own, so the agents are replaced several times. The exit status is 1 if the new program is over 5 % slower in a row.
"""
import argparse
import contextlib
import socket
import statistics
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path

from agent_keys import VALUE, Servers
from agent_systems import resp
from agent_valkey import ONE_CLIENT, PIPELINED, Measure, Subject, describe_file_system, load, print_row

KEYS = 50_000
SUBSCRIBERS = 8
MESSAGE = b"x" * 128
RATIO_MIN = 0.95


def receive(connection: socket.socket, expected: bytes) -> None:
    if connection.recv(len(expected), socket.MSG_WAITALL) != expected:
        raise RuntimeError(f"an agent did not send {expected[:60]!r}")


def topics(depth: int) -> Measure:
    """A message counts when every subscriber has it."""
    def measure(subject: Subject) -> float:
        with contextlib.ExitStack() as stack:
            publisher, *subscribers = (stack.enter_context(socket.socket(socket.AF_UNIX))
                                       for _ in range(1 + SUBSCRIBERS))
            topic = b"%020d" % time.monotonic_ns()  # The window would replay an earlier one.
            for connection in publisher, *subscribers:
                connection.connect(subject.server.socket)
            for subscriber in subscribers:
                subscriber.sendall(resp(b"SUBSCRIBE", topic))
                receive(subscriber, b"*3\r\n$9\r\nsubscribe\r\n$20\r\n%s\r\n:1\r\n" % topic)
            requests, pushes = (resp(word, topic, MESSAGE) * depth for word in (b"PUBLISH", b"message"))
            start, count = time.monotonic(), 0
            while time.monotonic() < start + subject.seconds:
                publisher.sendall(requests)
                receive(publisher, b":%d\r\n" % SUBSCRIBERS * depth)
                for subscriber in subscribers:
                    receive(subscriber, pushes)
                count += depth
            return count / (time.monotonic() - start)
    return measure


MEASURES = {"`GET`, pipelined": load(PIPELINED, "GET"),
            "Durable `SET`, pipelined": load(PIPELINED, "SET", VALUE),
            "Durable `SET`, one client": load(ONE_CLIENT, "SET", VALUE),
            f"Messages to {SUBSCRIBERS} subscribers, one at a time": topics(1),
            f"Messages to {SUBSCRIBERS} subscribers, pipelined": topics(500)}


def start(program: Path, seconds: float, stack: contextlib.ExitStack) -> Subject:
    directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
    server = Servers(str(program.resolve()), directory, stack).agent("agent", None, "--restart-window", "1s")
    return Subject(server, KEYS, seconds)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old_agent", type=Path)
    parser.add_argument("new_agent", type=Path)
    parser.add_argument("--starts", type=int, default=7, help="of each program (default: 7)")
    parser.add_argument("--turns", type=int, default=8, help="of each process under each load (default: 8)")
    parser.add_argument("--seconds", type=float, default=0.3, help="the length of a turn (default: 0.3)")
    arguments = parser.parse_args()
    pairs: dict[str, list[tuple[float, float]]] = defaultdict(list)
    for _ in range(arguments.starts):
        with contextlib.ExitStack() as stack:
            old, new = (start(each, arguments.seconds, stack) for each in (arguments.old_agent, arguments.new_agent))
            for title, measure in MEASURES.items():
                for turn in range(arguments.turns):
                    rates = {subject: measure(subject) for subject in ((old, new) if turn % 2 else (new, old))}
                    pairs[title].append((rates[old], rates[new]))
    print_row(f"per second, on {describe_file_system(Path(tempfile.gettempdir()))}", "old", "new", "ratio", "quartiles")
    print_row(*["---"] * 5)
    is_slower = False
    for title, figures in pairs.items():
        low, median, high = statistics.quantiles(after / before for before, after in figures)
        print_row(title, *(f"{statistics.median(column):,.0f}" for column in zip(*figures)), f"{median:.3f}",
                  f"{low:.2f} to {high:.2f}")
        is_slower = is_slower or median < RATIO_MIN
    return int(is_slower)


if __name__ == "__main__":
    sys.exit(main())
