#!/usr/bin/env python3
"""What single rules of `rounds` save: simulations with the rule, and with a `bruit` in which it is broken.

    bench/rules.py BIN [SEEDS]      BIN: the build's bin folder; SEEDS: A..B, 0..99 unless given

cmake --build build/release --target rules makes what it needs (tests/planted/costs) and writes docs/rules.txt.
"""
import csv
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

# Of 25 nodes in two halves that were cut off from each other one link heals. Then a client has something to say.
ONE_LINK = f"""scenario 1
5s    cut {",".join(f"n{i}" for i in range(12))} <-> {",".join(f"n{i}" for i in range(12, 25))}
25s   mend n3 <-> n17
6s    client 0 broadcast
6s    client 12 broadcast
200s  client 5 broadcast
"""
RING = ["--nemesis", "partition", "--nemesis-shape", "majorities-ring"]
# What is broken, under what, flags.
ROWS = [
    ("m3-believes-old-news", "3d, partitions", ["--challenge", "3d", "--nemesis", "partition"]),
    ("m5-does-not-wait", "3d, stall=1s", ["--challenge", "3d", "--network", "ideal", "--faults", "stall=1s"]),
    ("m6-keeps-its-place", "3d, partitions", ["--challenge", "3d", "--nemesis", "partition"]),
    ("m7-leaves-without-a-word", "one link heals", ["--node-count", "25", "--concurrency", "25", "--latency", "100", "--network", "ideal",
                                                   "--time-limit", "300", "--schedule", "one-link.txt"]),
    ("m10-seeks-nobody", "3d, majorities-ring", ["--challenge", "3d", *RING]),
    ("m11-trusts-its-parent", "3d, majorities-ring", ["--challenge", "3d", *RING]),
    ("r1-straight-in-any-case", "3d, 105 ms over hops of 200", ["--challenge", "3d", "--latency", "200", "--max-latency", "105ms", "--median-latency", "105ms"]),
    ("r3-one-gather-a-round", "3d, reorder", ["--challenge", "3d", "--faults", "reorder"]),
    ("r3-waits-for-the-next-round", "3d, uniform", ["--challenge", "3d", "--latency-dist", "uniform"]),
    ("r4-nothing-hurries", "3d, uniform", ["--challenge", "3d", "--latency-dist", "uniform"]),
    ("r5-asks-once", "3d, loss=0.05", ["--challenge", "3d", "--faults", "loss=0.05"]),
    ("r6-acknowledges-at-once", "3d", ["--challenge", "3d"]),
    ("r7-keeps-no-account", "3e", ["--challenge", "3e"]),
    ("r8-notices-no-freeze", "3d, pause", ["--challenge", "3d", "--faults", "pause"]),
]


def figures(program, flags, seeds, folder):
    """Of all seeds: runs that passed, messages for each operation, and times in milliseconds."""
    table = subprocess.run([program, "sim", "--strategy", "rounds", "--seeds", seeds, "--csv", "-", *flags],
                           cwd=folder, stdout=subprocess.PIPE, text=True, check=False).stdout
    runs = list(csv.DictReader(table.splitlines()))
    if not runs:
        sys.exit(f"{program} simulated nothing")

    def of(column, summary):
        return summary([float(run[column] or 0) for run in runs])

    median_limit = 1000 if "3e" in flags else 400
    return [f"{sum(run['passed'] == 'true' for run in runs)}",
            f"{of('msgs_per_op_servers', statistics.mean):.3f}",
            f"{sum(float(run['propagation_median_ms']) > median_limit for run in runs)}",
            f"{of('propagation_max_ms', statistics.mean):.0f}",
            f"{of('component_progress_ms', max):.0f}"]


def main():
    binaries = Path(sys.argv[1]).resolve()
    seeds = sys.argv[2] if len(sys.argv) > 2 else "0..99"
    print(f"rounds with each rule > without it; seeds {seeds}; times in milliseconds, of true propagation")
    heads = ["passed", "msgs/op", "late medians", "last value, mean", "component, worst"]
    print(f"{'without':<28} {'under':<28}" + "".join(f"{head:>18}" for head in heads))
    with tempfile.TemporaryDirectory() as folder:
        (Path(folder) / "one-link.txt").write_text(ONE_LINK)
        for name, under, flags in ROWS:
            pairs = zip(figures(binaries / "bruit", flags, seeds, folder), figures(binaries / f"without-{name}", flags, seeds, folder))
            print(f"{name:<28} {under:<28}" + "".join(f"{f'{whole} > {broken}':>18}" for whole, broken in pairs), flush=True)


if __name__ == "__main__":
    main()
