#!/usr/bin/env python3
"""Counts refused and lost values through three faults, for each system. Needs root. See docs/benchmarks.md.

Nodes 0 and 2 publish, and all three subscribe. Node 2 is isolated; then node 1 is killed and restarted; then node 2 is
isolated, killed with values that only it holds, and restarted with its data.
"""
import argparse
import contextlib
import re
import threading
import time
from concurrent.futures import ProcessPoolExecutor

from agent_systems import NODES, SYSTEMS, System, exchange, running, values_from


class Trial:
    def __init__(self, system: System) -> None:
        self.system = system
        self.is_publishing = self.is_reading = True
        self.is_partitioned = False
        self.accepted: set[bytes] = set()
        self.refused = 0
        self.accepted_in_partition = {0: 0, 2: 0}
        self.received: list[set[bytes]] = [set() for _ in NODES]
        self.notified = [False for _ in NODES]

    def attempt(self, node: int, value: bytes) -> None:
        system, was_partitioned = self.system, self.is_partitioned
        try:
            with system.publisher(node) as connection:
                connection.settimeout(1)
                if system.acknowledgement:
                    exchange(connection, system.publish(value), re.escape(system.acknowledgement))
                else:
                    exchange(connection, system.publish(value) + system.barrier, b"PONG")
        except OSError:
            self.refused += 1
            return
        self.accepted.add(value)
        self.accepted_in_partition[node] += was_partitioned and self.is_partitioned

    def publish(self, node: int) -> None:
        """Attempts overlap, so that every system is offered ten values per second and node."""
        attempts: list[threading.Thread] = []
        while self.is_publishing:
            attempts.append(threading.Thread(target=self.attempt, args=(node, b"<%d.%d>" % (node, len(attempts)))))
            attempts[-1].start()
            time.sleep(0.1)
        for attempt in attempts:
            attempt.join()

    def read(self, node: int) -> None:
        while self.is_reading:
            with contextlib.suppress(OSError):
                window, heard = b"", time.monotonic()
                for data in values_from(self.system, node):
                    window = window[-32:] + data
                    self.received[node].update(re.findall(rb"<\d\.\d+>", window))
                    self.notified[node] |= self.system.notice in window
                    heard = time.monotonic() if data else heard
                    # Like the client libraries, replace a consumer that has fallen silent.
                    if not self.is_reading or (self.system.durable and time.monotonic() - heard > 3):
                        break
            time.sleep(0.1)

    def inject_faults(self, seconds: float) -> None:
        system = self.system
        time.sleep(2)
        system.network.isolate(2, True)
        self.is_partitioned = True
        time.sleep(seconds)
        self.is_partitioned = False
        system.network.isolate(2, False)
        time.sleep(seconds)
        system.kill(1)
        time.sleep(seconds / 2)
        system.start(1)
        time.sleep(seconds / 2)
        system.network.isolate(2, True)
        time.sleep(seconds / 4)
        system.kill(2)
        system.network.isolate(2, False)
        system.start(2)
        time.sleep(seconds / 2)


def measure(name: str, seconds: float) -> str:
    with running(name) as system:
        trial = Trial(system)
        readers = [threading.Thread(target=trial.read, args=(node,), daemon=True) for node in NODES]
        publishers = [threading.Thread(target=trial.publish, args=(node,), daemon=True) for node in (0, 2)]
        for group in (readers, publishers):
            for thread in group:
                thread.start()
            time.sleep(1)
        trial.inject_faults(seconds)
        trial.is_publishing = False
        for thread in publishers:
            thread.join()
        deadline = time.monotonic() + 3 * seconds
        while time.monotonic() < deadline and any(trial.accepted - values for values in trial.received):
            time.sleep(0.2)
        trial.is_reading = False
        noticed, silent = (
            set().union(*(trial.accepted - trial.received[node] for node in NODES if trial.notified[node] == notified))
            for notified in (True, False))
        sides = "{} and {}".format(*trial.accepted_in_partition.values())
        return f"| {name} | {len(trial.accepted)} | {trial.refused} | {sides} | {len(noticed)} | {len(silent)} |"


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("systems", nargs="*", default=[name for name in SYSTEMS if name != "bruit-memory"])
    parser.add_argument("--seconds", type=float, default=10, help="Keep the partition for this long")
    options = parser.parse_args()
    print("| system | accepted | refused | accepted on each side of the partition | lost with notice | lost silently |")
    print("|---|---|---|---|---|---|")
    with ProcessPoolExecutor(len(options.systems)) as pool:  # The load is light, so the systems run at the same time.
        print("\n".join(pool.map(measure, options.systems, [options.seconds] * len(options.systems))))
