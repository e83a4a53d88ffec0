#!/usr/bin/env python3
"""Times each feature of bruit and bruit-agent with a small input and a ten times larger one. It needs Linux and GNU
time, and takes a few minutes.

Times are CPU times, and memory is the peak of the largest process. The ratio compares the large input with a native
run or with Valkey. The exit status is 1 if a cost grows more than 15 times, in a row that names no reason for that.
"""
import argparse
import re
import shutil
import signal
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import features_agent
import features_workbench
from feature_costs import Cost, Row, Trial

FACTOR, GROWTH_MAX = 10, 15
HEADINGS = ("feature", "small input", "CPU, ms", "ten times the input", "growth", "memory, MB", "growth", "ratio", "")


def fastest(costs: list[Cost]) -> Cost | None:
    return min(costs, key=lambda cost: cost.seconds) if costs else None


def measure(row: Row, arguments: argparse.Namespace, shared: Path) -> tuple[list[str], bool]:
    """Returns the cells of the row, and whether its growth is allowed."""
    def once(function: Callable[[Trial], Cost | None] | None, size: int) -> Cost | None:
        with tempfile.TemporaryDirectory(dir=shared) as directory:
            trial = Trial(arguments.programs.resolve(), arguments.valkey, shared, Path(directory), size, arguments.seed)
            return function(trial) if function else None

    # The three take turns, so that a change in the load of the machine affects all of them.
    plan = [(row.measure, row.size), (row.measure if row.size else None, FACTOR * row.size),
            (row.reference, FACTOR * row.size)]
    turns = [[once(*step) for step in plan] for _ in range(arguments.turns)]
    small, large, reference = (fastest([cost for cost in costs if cost]) for costs in zip(*turns))
    assert small
    if not large:
        return [row.name, "", f"{1000 * small.seconds:,.1f}", "", "", f"{small.megabytes:.0f}", "", "", ""], True
    growths = large.seconds / small.seconds, large.megabytes / small.megabytes
    is_linear = max(growths) <= GROWTH_MAX
    return [row.name, f"{row.size:,} {row.unit}", f"{1000 * small.seconds:,.1f}", f"{1000 * large.seconds:,.1f}",
            f"{growths[0]:.1f}", f"{large.megabytes:.0f}", f"{growths[1]:.1f}",
            f"{large.seconds / reference.seconds:.2f}" if reference else "",
            "" if is_linear else row.exception or "**grows too fast**"], is_linear or bool(row.exception)


def print_row(cells: list[str] | tuple[str, ...]) -> None:
    print("| " + " | ".join(cells) + " |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the directory with bruit and bruit-agent")
    parser.add_argument("pattern", nargs="?", default="", help="run only the rows that this regular expression finds")
    parser.add_argument("--valkey", default=shutil.which("valkey-server"), metavar="PROGRAM",
                        help="the program valkey-server (default: the one on the PATH, if any)")
    parser.add_argument("--seed", type=int, default=1, help="of the inputs (default: 1)")
    parser.add_argument("--turns", type=int, default=1, help="take the fastest of so many runs (default: 1)")
    arguments = parser.parse_args()
    rows = [row for row in features_workbench.ROWS + features_agent.ROWS if re.search(arguments.pattern, row.name)]
    if not rows or arguments.turns < 1:
        parser.error("the pattern must find a row, and --turns must be at least 1")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # So that the servers are stopped.
    print_row(HEADINGS)
    print_row(["---"] * len(HEADINGS))
    has_passed = True
    with tempfile.TemporaryDirectory(prefix="bruit-features-") as shared:
        for row in rows:
            cells, is_allowed = measure(row, arguments, Path(shared))
            print_row(cells)
            has_passed = has_passed and is_allowed
    sys.exit(0 if has_passed else 1)


if __name__ == "__main__":
    main()
