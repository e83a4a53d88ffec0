#!/usr/bin/env python3
"""Counts refused, lost, reordered and duplicated values through faults. Needs root. See docs/benchmarks.md.

Nodes 0 and 2 publish, and all three subscribe. Node 2 is isolated; then node 1 is killed and restarted; then node 2 is
isolated, killed with values that only it holds, and restarted with its data.
"""
import argparse
import contextlib
import re
import threading
import time
from concurrent.futures import ProcessPoolExecutor
from itertools import repeat

from agent_systems import NODES, System, running, values_from


class Trial:
    def __init__(self, system: System) -> None:
        self.system = system
        self.is_publishing = self.is_reading = True
        self.is_partitioned = False
        self.accepted: dict[bytes, tuple[float, float]] = {}  # When each publish began, and was acknowledged.
        self.refused = 0
        self.accepted_in_partition = {0: 0, 2: 0}
        self.received: list[set[bytes]] = [set() for _ in NODES]
        self.subscriptions: list[list[list[bytes]]] = [[] for _ in NODES]  # What each connection received, in order.
        self.notified = [False for _ in NODES]

    def attempt(self, node: int, value: bytes) -> None:
        system, was_partitioned, began = self.system, self.is_partitioned, time.monotonic()
        try:
            with system.publisher(node) as connection:
                connection.settimeout(1)
                system.publish_and_wait(connection, value)
        except OSError:
            self.refused += 1
            return
        self.accepted[value] = began, time.monotonic()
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
                self.subscriptions[node].append(values := list[bytes]())
                for data in values_from(self.system, node):
                    window = window[-32:].rpartition(b">")[2] + data
                    values += (found := re.findall(rb"<\d\.\d+>", window))
                    self.received[node].update(found)
                    self.notified[node] |= self.system.notice in window
                    heard = time.monotonic() if data else heard
                    # Like the client libraries, replace a consumer that has fallen silent.
                    if not self.is_reading or (self.system.durable and time.monotonic() - heard > 3):
                        break
            time.sleep(0.1)

    def missing_at(self, node: int) -> set[bytes]:
        return self.accepted.keys() - self.received[node]

    def reordered_in(self, values: list[bytes]) -> set[bytes]:
        """Returns the values that arrived after one which their node published after their acknowledgement."""
        reordered, latest = set(), dict[bytes, float]()
        for value in filter(self.accepted.__contains__, dict.fromkeys(values)):
            node, (began, acknowledged) = value[1:2], self.accepted[value]
            latest[node] = max(began, latest.get(node, began))
            if acknowledged < latest[node]:
                reordered.add(value)
        return reordered

    def isolate_for(self, node: int, seconds: float) -> None:
        """The node is still isolated afterwards."""
        time.sleep(2)
        self.system.network.isolate(node, True)
        self.is_partitioned = True
        time.sleep(seconds)
        self.is_partitioned = False

    def destroy_disk(self, seconds: float) -> None:
        """Node 0 is the primary of Redis, so in every system the server that accepts its values loses its disk."""
        self.isolate_for(0, seconds)
        self.system.kill(0)
        self.system.destroy_disk(0)
        self.system.network.replace_host(0)
        self.system.start(0)
        time.sleep(seconds / 2)

    def inject_faults(self, seconds: float) -> None:
        system = self.system
        self.isolate_for(2, seconds)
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


def measure(name: str, seconds: float, destroys_disk: bool) -> str:
    with running(name) as system:
        trial = Trial(system)
        readers = [threading.Thread(target=trial.read, args=(node,), daemon=True) for node in NODES]
        publishers = [threading.Thread(target=trial.publish, args=(node,), daemon=True) for node in (0, 2)]
        for group in (readers, publishers):
            for thread in group:
                thread.start()
            time.sleep(1)
        (trial.destroy_disk if destroys_disk else trial.inject_faults)(seconds)
        trial.is_publishing = False
        for thread in publishers:
            thread.join()
        survivors = NODES[1:] if destroys_disk else NODES
        deadline = time.monotonic() + 3 * seconds
        while time.monotonic() < deadline and any(trial.missing_at(node) for node in survivors):
            time.sleep(0.2)
        trial.is_reading = False
        noticed, silent = (
            set().union(*(trial.missing_at(node) for node in survivors if trial.notified[node] == notified))
            for notified in (True, False))
        sides = "{} and {}".format(*trial.accepted_in_partition.values())
        subscriptions = [values for node in survivors for values in trial.subscriptions[node]]
        reordered = set().union(*map(trial.reordered_in, subscriptions))
        duplicates = sum(len(values) - len(set(values)) for values in subscriptions)
        return (f"| {name} | {len(trial.accepted)} | {trial.refused} | {sides} | {len(noticed)} | {len(silent)} "
                f"| {len(reordered)} | {duplicates} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("systems", nargs="*",
                        default=["bruit", "bruit-waitaof", "jetstream", "nats", "redis-always", "valkey-always",
                                 "redis-pubsub", "serf"])
    parser.add_argument("--seconds", type=float, default=10, help="Keep the partition for this long")
    parser.add_argument("--destroy-disk", action="store_true",
                        help="Instead, isolate node 0, kill it, and restart it without its data")
    options = parser.parse_args()
    print("| system | accepted | refused | accepted on each side of the partition | lost with notice | lost silently "
          "| out of order | duplicates |")
    print("|---" * 8 + "|")
    with ProcessPoolExecutor(len(options.systems)) as pool:  # The load is light, so the systems run at the same time.
        print("\n".join(pool.map(measure, options.systems, repeat(options.seconds), repeat(options.destroy_disk))))


if __name__ == "__main__":
    main()
