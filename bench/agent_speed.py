#!/usr/bin/env python3
"""Measures throughput, latency and memory, for each system in turn. Needs root. See docs/benchmarks.md.

Node 0 publishes and all three nodes subscribe. A value counts when every subscriber has it. The publisher stays at most
a window ahead of the slowest subscriber, so that no system gains speed by dropping values.
"""
import argparse
import contextlib
import os
import random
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
    def __init__(self, system: System) -> None:
        self.system = system
        self.received = [0 for _ in NODES]
        self.progress = threading.Condition()
        self.is_running = True
        for node in NODES:
            threading.Thread(target=self.read, args=(node,), daemon=True).start()
        time.sleep(1)
        self.sent = 0
        self.connection = system.publisher(0)
        self.connection.settimeout(30)
        threading.Thread(target=self.discard_replies, args=(self.connection,), daemon=True).start()

    def read(self, node: int) -> None:
        with contextlib.suppress(OSError):
            for data in values_from(self.system, node):
                with self.progress:
                    self.received[node] += data.count(MARK)
                    self.progress.notify()
                if not self.is_running:
                    return

    def discard_replies(self, connection: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while self.is_running:
                receive(connection)

    def send(self, size: int, count: int, window: int) -> bool:
        """Returns false if the subscribers stop short of the window."""
        self.connection.sendall(self.system.publish(MARK.ljust(size, b"x")) * count)
        self.sent += count
        with self.progress:
            return self.progress.wait_for(lambda: self.sent - min(self.received) <= window, timeout=10)

    def stop_member(self) -> None:
        self.system.processes[NODES[-1]].send_signal(signal.SIGSTOP)
        self.received[-1] = sys.maxsize

    def latency(self, count: int, pause: float) -> str:
        """Returns the median time until all subscribers have a value. The pauses vary, so that no timer aligns."""
        times = []
        for _ in range(count):
            time.sleep(pause * random.uniform(0.7, 1.3))
            start = time.perf_counter()
            if not self.send(128, 1, 0):
                return "lost values"
            times.append(time.perf_counter() - start)
        return f"{1000 * statistics.median(times):.1f}"

    def throughput(self, size: int, seconds: float) -> str:
        if size > self.system.size_max:
            return "too large"
        start, before = time.perf_counter(), self.sent
        window = min(WINDOW_BYTES // size, self.system.window)
        while time.perf_counter() - start < seconds and self.send(size, min(BATCH_BYTES // size, window), window):
            pass
        if not self.send(size, 0, 0):
            return "lost values"
        return f"{round((self.sent - before) / (time.perf_counter() - start), -2):,.0f}"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("systems", nargs="*", default=list(SYSTEMS))
    parser.add_argument("--seconds", type=float, default=5, help="Publish each size for this long")
    parser.add_argument("--max-latency", default="100ms", help="Give bruit-agent this budget")
    parser.add_argument("--stop", choices=["subscriber", "member"],
                        help="Add a subscriber that never reads, or pause the last server")
    options = parser.parse_args()
    Bruit.flags = ["--max-latency", options.max_latency]
    print("| system | values/s, 128 B | values/s, 1 kB | lone value, ms | next value, ms | idle, MB | loaded, MB |")
    print("|---|---|---|---|---|---|---|")
    for name in options.systems:
        with running(name) as system, contextlib.ExitStack() as stack:
            load = Load(system)
            if options.stop == "subscriber":
                stack.enter_context(system.subscribe(0))
            if options.stop == "member":
                load.stop_member()
            idle, lone, steady = system.resident_megabytes(), load.latency(9, 0.6), load.latency(40, 0.02)
            load.throughput(128, 2)  # Warms up.
            small, large = (load.throughput(size, options.seconds) for size in (128, 1000))
            load.is_running = False
            print(f"| {name} | {small} | {large} | {lone} | {steady} | {idle:.0f} "
                  f"| {system.resident_megabytes():.0f} |", flush=True)
    print(f"Load average: {os.getloadavg()[0]:.1f} on {os.cpu_count()} cores")
