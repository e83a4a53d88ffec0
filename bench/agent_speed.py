#!/usr/bin/env python3
"""Measures throughput and memory, for each system in turn. Needs root. See bench/README.md.

Several connections publish on node 0, and all three nodes subscribe. A value counts when every subscriber has it. The
publishers stay at most a window ahead of the slowest subscriber, so that no system gains speed by dropping values. A
single publisher would understate Redis and Valkey, which read only 16 kB of a connection for each sync.
"""
import argparse
import contextlib
import itertools
import math
import os
import select
import signal
import socket
import statistics
import sys
import threading
import time

from agent_systems import NODES, SYSTEMS, Bruit, System, receive, running, values_from

MARK = b"~"  # Occurs once in each value, and nowhere else in what a subscriber receives.
WINDOW_BYTES = 16 << 20
BATCH_BYTES = 64 << 10


class Load:
    def __init__(self, system: System, publishers: int) -> None:
        self.system = system
        self.received = [0 for _ in NODES]
        self.progress = threading.Condition()
        self.is_running = True
        for node in NODES:
            threading.Thread(target=self.read, args=(node,), daemon=True).start()
        time.sleep(0.5)
        self.sent = 0
        connections = [system.publisher(0) for _ in range(publishers)]
        for connection in connections:
            connection.settimeout(30)
        self.publishers = itertools.cycle(connections)
        threading.Thread(target=self.discard_replies, args=(connections,), daemon=True).start()

    def read(self, node: int) -> None:
        with contextlib.suppress(OSError):
            for data in values_from(self.system, node):
                count = len(data) - len(data.replace(MARK, b""))  # Much faster than data.count(MARK).
                with self.progress:
                    self.received[node] += count
                    self.progress.notify()
                if not self.is_running:
                    return

    def discard_replies(self, connections: list[socket.socket]) -> None:
        with contextlib.suppress(OSError):
            while self.is_running:
                for connection in select.select(connections, [], [], 1)[0]:
                    receive(connection)

    def send(self, size: int, count: int, window: int) -> bool:
        """Returns false if the subscribers stop short of the window."""
        next(self.publishers).sendall(self.system.publish(MARK.ljust(size, b"x")) * count)
        self.sent += count
        with self.progress:
            return self.progress.wait_for(lambda: self.sent - min(self.received) <= window, timeout=10)

    def stop_member(self) -> None:
        self.system.processes[NODES[-1]].send_signal(signal.SIGSTOP)
        self.received[-1] = sys.maxsize

    def throughput(self, size: int, seconds: float) -> float:
        """Returns values per second, or NaN if values are refused or lost."""
        if size > self.system.size_max:
            return math.nan
        start, before = time.perf_counter(), self.sent
        window = min(WINDOW_BYTES // size, self.system.window)
        while time.perf_counter() - start < seconds and self.send(size, min(BATCH_BYTES // size, window), window):
            pass
        return (self.sent - before) / (time.perf_counter() - start) if self.send(size, 0, 0) else math.nan


def run_once(name: str, options: argparse.Namespace) -> list[float]:
    """Returns thousands of values per second for each size, and the idle and the loaded memory."""
    with running(name) as system, contextlib.ExitStack() as stack:
        load = Load(system, options.publishers)
        if options.stop == "subscriber":
            stack.enter_context(system.subscribe(0))
        if options.stop == "member":
            load.stop_member()
        idle = system.resident_megabytes()
        load.throughput(options.sizes[0], 1)  # Warms up.
        rates = [load.throughput(size, options.seconds) / 1000 for size in options.sizes]
        load.is_running = False
        loaded = system.resident_megabytes()
    return [*rates, idle, loaded]


def summarise(figures: tuple[float, ...], has_range: bool) -> str:
    if any(map(math.isnan, figures)):
        return "refused or lost values"
    return f"{statistics.median(figures):.0f}" + (f" ({min(figures):.0f} to {max(figures):.0f})" if has_range else "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("systems", nargs="*", default=[name for name in SYSTEMS if name != "serf"])
    parser.add_argument("--sizes", type=int, nargs="+", default=[128, 1000], help="Publish values of these sizes")
    parser.add_argument("--seconds", type=float, default=1.5, help="Publish for this long in each run")
    parser.add_argument("--publishers", type=int, default=16, help="Publish on this many connections")
    parser.add_argument("--runs", type=int, default=3, help="Report the median of this many runs")
    parser.add_argument("--max-latency", default="100ms", help="Give bruit-agent this budget")
    parser.add_argument("--stop", choices=["subscriber", "member"],
                        help="Add a subscriber that never reads, or pause the last server")
    options = parser.parse_args()
    Bruit.flags = ["--max-latency", options.max_latency]
    # The systems take turns, so that a slow minute of a shared machine does not fall on one of them.
    rounds = [{name: run_once(name, options) for name in options.systems} for _ in range(options.runs)]
    print("| system |", *(f"1,000 values/s, {size} B |" for size in options.sizes), "idle, MB | loaded, MB |")
    print("|---" * (len(options.sizes) + 3) + "|")
    for name in options.systems:
        columns = enumerate(zip(*(results[name] for results in rounds)))
        cells = (summarise(figures, options.runs > 1 and index < len(options.sizes)) for index, figures in columns)
        print(f"| {name} | {' | '.join(cells)} |")
    print(f"Load average: {os.getloadavg()[0]:.1f} on {os.cpu_count()} cores")


if __name__ == "__main__":
    main()
