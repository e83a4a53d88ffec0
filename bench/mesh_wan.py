#!/usr/bin/env python3
"""Measures bruit::mesh over delayed links between network namespaces. It needs root and /dev/net/tun.

    sudo bench/mesh_wan.py build/release/bin/mesh-member

It reports the latency without faults, the recovery from a partition and from the death of the hub, and the bytes that
a catch-up sends. As in wan.py, the members and the switch have real-time priority.
It exits with status 1 if a figure misses its limit.
"""

import argparse
import contextlib
import multiprocessing
import os
import random
import secrets
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from multiprocessing.connection import Connection
from pathlib import Path

import wan

sys.path.append(str(Path(__file__).resolve().parents[1] / "tests/mesh"))
from mesh_process import Member, listen, status, wait_for  # noqa: E402

DELAY, BUDGET, RATE = 0.1, 0.6, 50


class Network:
    def __init__(self, program: str, key: str, control: Connection) -> None:
        self.program, self.key, self.control = program, key, control
        self.members: list[Member] = []
        self.published: list[float] = []

    def start(self) -> Member:
        node = len(self.members)
        self.members.append(Member(["ip", "netns", "exec", wan.namespace(node), "chrt", "-r", "1", self.program,
                                    f"key={self.key}", f"listen={wan.address(node)}:7400",
                                    f"seed={wan.address(0)}:7400", "budget_ms=600"]))
        wait_for(self.members, lambda: self.members[-1].lines, 30)
        return self.members[-1]

    def kill(self) -> None:
        for member in self.members:
            member.process.kill()

    def cut(self, border: int) -> int:
        """Cuts off the nodes below `border`, and returns the bytes of all packets so far."""
        self.control.send(border)
        self.control.send("count")
        return int(self.control.recv()[1])

    def publish_for(self, seconds: float) -> range:
        first, start = len(self.published), time.monotonic()
        for number in range(round(seconds * RATE)):
            listen(self.members, start + number / RATE - time.monotonic())
            random.choice(self.members).tell(f"publish {len(self.published)} 32")
            self.published.append(time.monotonic())
        return range(first, len(self.published))

    def everywhere(self, values: range) -> list[float]:
        """Returns when each value was on every member."""
        held = [{int(line[2]): int(line[5]) / 1e9 for line in member.lines if line[0] == "value"}
                for member in self.members]
        return [max(times.get(value, float("inf")) for times in held) for value in values]


@contextlib.contextmanager
def network(program: str, count: int, loss: float) -> Iterator[Network]:
    with contextlib.ExitStack() as stack:
        for node in range(count):
            subprocess.run(["ip", "netns", "add", wan.namespace(node)], check=True)
            stack.callback(subprocess.call, ["ip", "netns", "delete", wan.namespace(node)])
        key = stack.enter_context(tempfile.NamedTemporaryFile("w"))
        print(secrets.token_hex(32), file=key, flush=True)
        ours, theirs = multiprocessing.Pipe()
        switch = multiprocessing.Process(target=wan.switch, args=(count, DELAY, theirs, loss), daemon=True)
        switch.start()
        theirs.close()
        stack.callback(switch.kill)
        ours.recv()
        result = Network(program, key.name, ours)
        stack.callback(result.kill)
        yield result


def report(name: str, figure: float, limit: float) -> bool:
    print(f"{name}: {figure:.3f} (limit {limit:g})", flush=True)
    return figure <= limit


def measure_cluster(program: str, count: int) -> bool:
    with network(program, count, 0) as net:
        for _ in range(count):
            net.start()
        net.publish_for(8)
        calm = net.publish_for(15)
        net.publish_for(2)  # the partition must not catch the calm values in flight
        net.cut(count // 2)
        cut = range(calm.stop, net.publish_for(10).stop)
        net.cut(0)
        healed = time.monotonic()
        net.publish_for(6)
        listen(net.members, 2)
        latencies = sorted(at - net.published[value] for value, at in zip(calm, net.everywhere(calm)))
        holds = report("99th percentile of the time to reach all members, s", latencies[len(calm) * 99 // 100], BUDGET)
        holds &= report("complete after a partition of 10 s, s", max(net.everywhere(cut)) - healed, 2)
        hub = next(member for member in net.members if status(member)["hub"])
        net.publish_for(2)
        hub.kill()
        killed = time.monotonic()
        net.members.remove(hub)
        after = net.publish_for(6)
        listen(net.members, 2)
        resumed = max(net.everywhere(after[:RATE // 5])) - killed
        return report("delivery resumes after the hub is killed, s", resumed, 4) and holds


def measure_catch_up(program: str, megabytes: float, loss: float) -> bool:
    values = round(megabytes * 1000)
    with network(program, 2, loss) as net:
        holder = net.start()
        holder.tell(f"flood {values} 1000")
        wait_for([holder], lambda: holder.last("flooded"), 60)
        start, newcomer = time.monotonic(), net.start()
        while (held := status(newcomer)["delivered"]) < values and time.monotonic() < start + 900:
            listen(net.members, 0.5)
        took = time.monotonic() - start
        name = f"catch-up of {held / 1000:g} MB at {loss:.0%} loss in {took:.0f} s, bytes sent per byte"
        return report(name, net.cut(0) / (values * 1000), 1.5) and held == values


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--members", type=int, default=25, help="start this many members")
    parser.add_argument("--megabytes", type=float, default=20, help="catch up this much")
    parser.add_argument("--only", choices=["cluster", "catch-up", "lossy-catch-up"], help="run one measurement")
    options = parser.parse_args()
    setattr(wan, "namespace", lambda node, run=os.getpid(): f"bruit-{run}-{node}")  # so that runs can overlap
    measurements = {"cluster": lambda: measure_cluster(options.program, options.members),
                    "catch-up": lambda: measure_catch_up(options.program, options.megabytes, 0),
                    "lossy-catch-up": lambda: measure_catch_up(options.program, options.megabytes, 0.02)}
    return 0 if all([measure() for name, measure in measurements.items() if options.only in (None, name)]) else 1


if __name__ == "__main__":
    sys.exit(main())
