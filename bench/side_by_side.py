#!/usr/bin/env python3
"""Run the same test of the same node program under Maelstrom and under bruit, and print what each run costs.

CPU time covers the workbench and the nodes that it waits for. Memory is the peak of the largest process. Each run
takes 30 to 40 seconds and needs an idle machine. Exit status: 0 measured, 1 a run failed, 2 invalid arguments.
"""
import argparse
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

CHALLENGES = {
    "3b": "--node-count 5 --rate 10",
    "3c": "--node-count 5 --rate 10 --nemesis partition",
    "3d": "--node-count 25 --rate 100 --latency 100",
    "3e": "--node-count 25 --rate 100 --latency 100",
}


@dataclass
class Run:
    messages: float  # between nodes, per operation
    cpu_seconds: float
    megabytes: float
    elapsed_seconds: float


def measure(workbench: Path, flags: list[str]) -> Run:
    """Run `WORKBENCH test FLAGS` in an empty directory, where both workbenches create store/."""
    with tempfile.TemporaryDirectory(prefix="bruit-side-by-side-") as directory, tempfile.TemporaryFile() as log:
        started = time.monotonic()
        process = subprocess.Popen([str(workbench), "test", *flags], cwd=directory, stdin=subprocess.DEVNULL,
                                   stdout=log, stderr=subprocess.STDOUT)
        _, status, usage = os.wait4(process.pid, 0)
        elapsed = time.monotonic() - started
        process.returncode = os.waitstatus_to_exitcode(status)
        log.seek(0)
        output = log.read().decode(errors="replace")
        if process.returncode != 0:
            sys.exit(f"{workbench} exited with status {process.returncode}. Its output ends with:\n{output[-3000:]}")
        results = Path(directory, "store/latest/results.edn")
        text = results.read_text() if results.is_file() else ""
        messages = re.search(r":servers\s+\{[^}]*:msgs-per-op\s+([\d.E-]+)", text)
        if not messages:
            sys.exit(f"{workbench} wrote no store/latest/results.edn with :msgs-per-op; check that it is a workbench")
    peak_bytes = usage.ru_maxrss * (1 if sys.platform == "darwin" else 1024)
    return Run(float(messages[1]), usage.ru_utime + usage.ru_stime, peak_bytes / 1e6, elapsed)


def spread(values: Iterable[float], digits: int) -> str:
    ordered = sorted(values)
    lowest, highest = f"{ordered[0]:.{digits}f}", f"{ordered[-1]:.{digits}f}"
    return lowest if lowest == highest else f"{lowest} to {highest}"


def row(name: str, runs: list[Run]) -> str:
    return (f"| {name} | {spread((run.messages for run in runs), 2)} | {spread((run.cpu_seconds for run in runs), 1)} s"
            f" | {spread((run.megabytes for run in runs), 0)} MB"
            f" | {spread((run.elapsed_seconds for run in runs), 0)} s |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("bin", type=Path, help="use bruit and the nodes in this directory, such as build/release/bin")
    parser.add_argument("maelstrom", type=Path, nargs="?",
                        help="measure this installation of Maelstrom: its directory, or its script `maelstrom` "
                             "(default: measure only bruit)")
    parser.add_argument("--challenge", choices=CHALLENGES, default="3d", help="run this challenge (default: 3d)")
    parser.add_argument("--runs", metavar="N", type=int, default=3, help="run each workbench N times (default: 3)")
    parser.add_argument("--no-build", action="store_true", help=argparse.SUPPRESS)  # accepted since 0.2, without effect
    options = parser.parse_intermixed_args()
    if options.runs < 1:
        parser.error("--runs must be at least 1")

    node = options.bin.resolve() / f"broadcast-{options.challenge}"
    workbenches = {"bruit": options.bin.resolve() / "bruit"}
    if options.maelstrom:
        path = options.maelstrom.resolve()
        workbenches = {"Maelstrom": path / "maelstrom" if path.is_dir() else path, **workbenches}
    for program in (node, *workbenches.values()):
        if not (program.is_file() and os.access(program, os.X_OK)):
            parser.error(f"{program} is not an executable file; check the path")

    flags = ["-w", "broadcast", "--bin", str(node), "--time-limit", "20", *CHALLENGES[options.challenge].split()]
    runs: dict[str, list[Run]] = {name: [] for name in workbenches}
    for number in range(1, options.runs + 1):  # alternate, so that a change in the machine's speed affects both
        for name, program in workbenches.items():
            print(f"{name}: run {number} of {options.runs}", file=sys.stderr, flush=True)
            runs[name].append(measure(program, flags))
    print("| workbench | messages per operation | CPU time | memory | elapsed time |\n|---|---|---|---|---|")
    for name in workbenches:
        print(row(name, runs[name]))


if __name__ == "__main__":
    main()
