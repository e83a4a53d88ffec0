#!/usr/bin/env python3
"""Measure how the time and memory of `bruit check` grow with a valid history of each of Jepsen's workloads."""
import argparse
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

WORKLOADS = ("set", "set-full", "counter", "bank", "queue", "mutex")
OPERATIONS_PER_KEY = 100
Call = tuple[str, str, str]  # :f, the argument and the result


def calls(workload: str, count: int) -> Iterator[Call]:
    """Yield about `count` operations on one object. A set gets a fixed number of reads, so its file grows linearly."""
    if workload in ("set", "set-full"):
        read_every = count if workload == "set" else count // 5
        for number in range(count):
            yield "add", str(number), str(number)
            if (number + 1) % read_every == 0:
                yield "read", "nil", "#{" + " ".join(map(str, range(number + 1))) + "}"
        return
    for number in range(1, count // 2 + 1):
        if workload == "counter":
            yield from (("add", "1", "1"), ("read", "nil", str(number)))
        elif workload == "bank":
            transfer = f"{{:from {1 - number % 2}, :to {number % 2}, :amount 5}}"
            yield "transfer", transfer, transfer
            yield "read", "nil", f"{{0 {50 - 5 * (number % 2)}, 1 {50 + 5 * (number % 2)}, 2 0, 3 0, 4 0}}"
        elif workload == "queue":
            yield from (("enqueue", str(number), str(number)), ("dequeue", "nil", str(number)))
        else:
            yield from (("acquire", "nil", "nil"), ("release", "nil", "nil"))


def write_history(path: Path, workload: str, count: int, has_keys: bool) -> None:
    with path.open("w") as out:
        for key in range(count // OPERATIONS_PER_KEY if has_keys else 1):
            for number, (f, argument, result) in enumerate(calls(workload, OPERATIONS_PER_KEY if has_keys else count)):
                for kind, value in (("invoke", argument), ("ok", result)):
                    text = f"[{key} {value}]" if has_keys else value
                    out.write(f"{{:type :{kind}, :process {number % 10}, :f :{f}, :value {text}}}\n")


def measure(bruit: str, path: Path) -> tuple[float, float]:
    """Return the CPU seconds and the peak megabytes of one check."""
    with subprocess.Popen([bruit, "check", str(path)], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"bruit check exited with status {os.waitstatus_to_exitcode(status)} for a valid history")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bruit", help="the program to measure")
    parser.add_argument("--operations", type=int, default=30_000, help="the size of the smaller history")
    arguments = parser.parse_args()
    sizes = (arguments.operations, 10 * arguments.operations)
    print(f"| workload | keys | {sizes[0]:,} operations | {sizes[1]:,} operations | growth of time, memory |")
    print("|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as scratch:
        path = Path(scratch) / "history.edn"
        for workload in WORKLOADS:
            for has_keys in (False, True):
                costs = []
                for size in sizes:
                    write_history(path, workload, size, has_keys)
                    costs.append(measure(arguments.bruit, path))
                cells = " | ".join(f"{seconds:.2f} s, {megabytes:.0f} MB" for seconds, megabytes in costs)
                growth = ", ".join(f"{large / small:.1f}" for small, large in zip(*costs))
                print(f"| `{workload}` | {'yes' if has_keys else 'no'} | {cells} | {growth} |", flush=True)


if __name__ == "__main__":
    main()
