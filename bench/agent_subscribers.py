#!/usr/bin/env python3
"""Measures the CPU time in which an agent with default settings takes N and 10 N subscribers back after a restart.

Each subscriber has one connection and one channel or pattern, for which ten messages wait. Each row gives the least of
several runs. The exit status is 1 if ten times the subscribers take over 15 times the CPU time. It needs Linux and
redis-py.
"""
import argparse
import contextlib
import resource
import socket
import sys
import tempfile
from pathlib import Path

from agent_keys import Servers
from agent_systems import resp
from agent_valkey import print_row

MESSAGES = 10
RATIO_MAX = 15


def receive(connection: socket.socket, expected: bytes) -> None:
    if connection.recv(len(expected), socket.MSG_WAITALL) != expected:
        raise RuntimeError(f"an agent did not send {expected[:60]!r}")


def cpu_seconds(pid: int) -> float:
    return sum(int(each.read_text().split()[0]) for each in Path(f"/proc/{pid}/task").glob("*/schedstat")) / 1e9


def exchange_of(command: str, channel: bytes) -> tuple[bytes, bytes, bytes]:
    """Returns the request of a subscriber, the reply, and the messages that it must get after the restart."""
    name = channel + b"*" if command == "psubscribe" else channel
    message = resp(b"pmessage", name, channel, b"x") if command == "psubscribe" else resp(b"message", channel, b"x")
    request = resp(command.encode(), name)
    return request, b"*3" + request[2:] + b":1\r\n", message * MESSAGES


def measure(program: Path, command: str, count: int) -> float:
    with tempfile.TemporaryDirectory() as directory, contextlib.ExitStack() as stack:
        agent = Servers(str(program.resolve()), Path(directory), stack).agent("agent")
        channels = [b"user:%06d" % number for number in range(count)]
        with contextlib.ExitStack() as former:
            for channel in channels:
                subscriber = former.enter_context(socket.socket(socket.AF_UNIX))
                subscriber.connect(agent.socket)
                request, confirmation, _ = exchange_of(command, channel)
                subscriber.sendall(request)
                receive(subscriber, confirmation)
            agent.stop()
        agent.start()
        with socket.socket(socket.AF_UNIX) as publisher:
            publisher.connect(agent.socket)
            for _ in range(MESSAGES):
                publisher.sendall(b"".join(resp(b"PUBLISH", channel, b"x") for channel in channels))
                receive(publisher, b":0\r\n" * count)
        before, subscribers = cpu_seconds(agent.process.pid), []
        for channel in channels:
            subscriber = stack.enter_context(socket.socket(socket.AF_UNIX))
            subscriber.connect(agent.socket)
            request, confirmation, messages = exchange_of(command, channel)
            subscriber.sendall(request)
            subscribers.append((subscriber, confirmation + messages))
        for subscriber, expected in subscribers:
            receive(subscriber, expected)
        seconds = cpu_seconds(agent.process.pid) - before
    return seconds


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("agent", type=Path)
    parser.add_argument("--subscribers", type=int, default=1000, help="N (default: 1000)")
    parser.add_argument("--runs", type=int, default=5, help="of each size (default: 5)")
    parser.add_argument("--ratio-max", type=float, default=RATIO_MAX, help=f"(default: {RATIO_MAX})")
    arguments = parser.parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    sizes = arguments.subscribers, 10 * arguments.subscribers
    print_row("command", *(f"CPU time for {size:,}, ms" for size in sizes), "ratio")
    print_row(*["---"] * 4)
    is_slow = False
    for command in "subscribe", "psubscribe":
        small, large = (min(measure(arguments.agent, command, size) for _ in range(arguments.runs)) for size in sizes)
        print_row(f"`{command.upper()}`", f"{1000 * small:.0f}", f"{1000 * large:.0f}", f"{large / small:.1f}")
        is_slow = is_slow or large > arguments.ratio_max * small
    return int(is_slow)


if __name__ == "__main__":
    sys.exit(main())
