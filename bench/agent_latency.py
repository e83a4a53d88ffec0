#!/usr/bin/env python3
"""Measures latency and packets under an open-loop load, for each system in turn. Needs root. See bench/README.md.

Values of 128 bytes are due at random times (a Poisson process), whatever the system does, and the nodes publish in
turn. A latency runs from the time at which a value was due until the subscribers on all nodes have it. Above 1,000
values per second the values are due in 1,000 bursts per second, and the last value of each burst is timed.

With --acknowledgements, one value at a time is published, and a latency runs until its publisher has the reply.
"""
import argparse
import contextlib
import itertools
import math
import random
import re
import select
import time

from agent_systems import SYSTEMS, Bruit, Subscriber, System, receive, running

SIZE = 128
BURSTS_MAX = 1000  # Per second, so that the client leaves the processors to the servers.
MARK = re.compile(rb"~(\d{8})")
BLANK_MARK = b"~" + b"0" * 8
PATIENCE = 2  # Seconds after the last value, when those that are missing count as infinitely late.


class Publisher:
    """It never blocks, so a server that pushes back delays no other connection."""

    def __init__(self, system: System, node: int) -> None:
        self.connection = system.publisher(node)
        self.connection.setblocking(False)
        self.plain, self.marked = (system.publish(start.ljust(SIZE, b"x")) for start in (b"", BLANK_MARK))
        self.unsent = bytearray()

    def fileno(self) -> int:
        return self.connection.fileno()

    def publish(self, number: int, count: int) -> None:
        self.unsent += self.plain * (count - 1) + self.marked.replace(BLANK_MARK, b"~%08d" % number)
        self.flush()

    def flush(self) -> None:
        with contextlib.suppress(BlockingIOError):
            del self.unsent[:self.connection.send(self.unsent)]

    def discard_replies(self) -> None:
        if b"PING\r\n" in receive(self.connection):
            self.unsent += b"PONG\r\n"


class OpenLoop:
    """One thread serves all connections, so that no value waits for Python's lock."""

    def __init__(self, system: System) -> None:
        self.tails = {Subscriber(system, node): b"" for node in system.network.nodes}
        self.publishers = [Publisher(system, node) for node in system.network.nodes]
        self.numbers = itertools.count()
        self.random = random.Random(1)
        self.in_flight: dict[int, tuple[float, set[Subscriber]]] = {}  # When each value was due, and who lacks it.
        self.latencies: list[float] = []

    def read(self, subscriber: Subscriber) -> None:
        data = self.tails[subscriber] + subscriber.read()
        now = time.perf_counter()
        self.tails[subscriber] = data[1 - len(BLANK_MARK):]
        for number in map(int, MARK.findall(data)):
            if number in self.in_flight:
                due, waiting = self.in_flight[number]
                waiting.discard(subscriber)
                if not waiting:
                    self.latencies.append(now - due)
                    del self.in_flight[number]

    def serve(self, until: float) -> None:
        """Handles one round of events, and waits no longer than `until` for it."""
        connections: list[Subscriber | Publisher] = [*self.tails, *self.publishers]
        blocked = [publisher for publisher in self.publishers if publisher.unsent]
        readable, writable, _ = select.select(connections, blocked, [], max(0.0, until - time.perf_counter()))
        for connection in readable:
            if isinstance(connection, Subscriber):
                self.read(connection)
            else:
                connection.discard_replies()
        for publisher in writable:
            publisher.flush()

    def measure(self, rate: int, seconds: float) -> list[float]:
        """Returns the sorted latencies."""
        self.in_flight, self.latencies = {}, []
        burst = math.ceil(rate / BURSTS_MAX)
        due = time.perf_counter()
        for _ in range(round(seconds * rate / burst)):
            due += self.random.expovariate(rate / burst)
            self.serve(due)
            while time.perf_counter() < due:
                self.serve(due)
            number = next(self.numbers)
            self.in_flight[number] = due, set(self.tails)
            self.publishers[number % len(self.publishers)].publish(number, burst)
        while self.in_flight and time.perf_counter() < due + PATIENCE:
            self.serve(due + PATIENCE)
        return sorted(self.latencies) + [math.inf] * len(self.in_flight)


def percentile(latencies: list[float], percent: int) -> str:
    milliseconds = 1000 * latencies[len(latencies) * percent // 100]
    return "never" if math.isinf(milliseconds) else f"{milliseconds:.{2 if milliseconds < 10 else 0}f}"


def cells_of(latencies: list[float], packet_rate: float) -> list[str]:
    return [f"{percentile(latencies, 50)} ({percentile(latencies, 99)})", f"{packet_rate:,.0f}"]


def measure_row(system: System, rates: list[int], seconds: float, values_min: int) -> list[str]:
    loop = OpenLoop(system)
    time.sleep(0.5)  # The subscriptions spread.
    loop.measure(100, 0.5)  # Warms up.
    cells = []
    for rate in rates:
        start, packets = time.perf_counter(), system.packets_sent()
        latencies = loop.measure(rate, max(seconds, values_min / rate))
        cells += cells_of(latencies, (system.packets_sent() - packets) / (time.perf_counter() - start))
    return cells


def acknowledgement_row(system: System, rates: list[int], seconds: float, values_min: int) -> list[str]:
    """The nodes publish in turn. A slow system gets less than the rate, because each value waits for the last reply."""
    connections = itertools.cycle([system.publisher(node) for node in system.network.nodes])
    pauses, cells = random.Random(1), []
    for rate in rates:
        latencies: list[float] = []
        began, packets = time.perf_counter(), system.packets_sent()
        while len(latencies) < values_min or time.perf_counter() < began + seconds:
            time.sleep(pauses.expovariate(rate))
            start = time.perf_counter()
            system.publish_and_wait(next(connections), b"x" * SIZE)
            latencies.append(time.perf_counter() - start)
        cells += cells_of(sorted(latencies), (system.packets_sent() - packets) / (time.perf_counter() - began))
    return cells


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("systems", nargs="*", default=[name for name in SYSTEMS if name != "serf"])
    parser.add_argument("--rates", type=int, nargs="+", default=[10, 1000, 50_000], help="Publish at these rates")
    parser.add_argument("--seconds", type=float, default=3, help="Publish at each rate for this long")
    parser.add_argument("--values", type=int, default=60, help="Publish at least this many values at each rate")
    parser.add_argument("--nodes", type=int, default=3, help="Start this many servers, at least three")
    parser.add_argument("--flag", action="append", default=[], help="Pass this to bruit-agent: --flag=--NAME=VALUE")
    parser.add_argument("--acknowledgements", action="store_true",
                        help="Time the publisher's reply instead of the delivery; bruit-waitaof then adds WAITAOF")
    options = parser.parse_args()
    row = acknowledgement_row if options.acknowledgements else measure_row
    Bruit.flags = options.flag
    print("| system |", *(f"{rate:,}/s: median (99th percentile), ms | packets/s |" for rate in options.rates))
    print("|---" * (2 * len(options.rates) + 1) + "|")
    for name in options.systems:
        with running(name, options.nodes) as system:
            cells = row(system, options.rates, options.seconds, options.values)
            print(f"| {name} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
