#!/usr/bin/env python3
"""Runs challenges 3a to 3e with the classic solution and with rounds, and prints their table of docs/benchmarks.md.

Exit status: 0 every run passed, 1 a run failed, 77 virtual time is unavailable.
"""
import argparse
import json
import re
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
SKIPPED = 77
HEAD = ["challenge", "limits", "classic", "`rounds`", "runs passed"]
# The limits are those of fly.io/dist-sys. They are only displayed, and `bruit challenge` gives the verdicts.
CHALLENGES = {"3a": ("one node", "none"), "3b": ("five nodes", "none"), "3c": ("partitions", "none"),
              "3d": ("25 nodes", "30 / 400 / 600"), "3e": ("25 nodes", "20 / 1,000 / 2,000")}


class Run(NamedTuple):
    passed: bool
    messages: float
    median_ms: int
    maximum_ms: int


def run(binaries: Path, challenge: str, node: list[str], seed: int) -> Run:
    with tempfile.TemporaryDirectory() as store:
        ended = subprocess.run([binaries / "bruit", "challenge", challenge, "--virtual-time", "--seed", str(seed),
                                "--no-report", "--no-trace", "--store", store, "--json", "-",
                                "--bin", binaries / node[0], *node[1:]], capture_output=True, text=True, check=False)
    if ended.returncode != 0:
        print(f"{node[0]} did not pass {challenge} with seed {seed}:\n{ended.stderr}", file=sys.stderr)
    if ended.returncode not in (0, 1):
        sys.exit(SKIPPED if "virtual time is unavailable" in ended.stderr else 1)
    outcome = json.loads(ended.stdout)[0]  # The second test of 3d and 3e counts only for the verdict.
    latencies = outcome["results"]["workload"]["stable-latencies"]
    messages = outcome["results"]["net"]["servers"]["msgs-per-op"]
    return Run(ended.returncode == 0, messages, latencies["0.5"], latencies["1"])


def summary(runs: list[Run], challenge: str) -> str:
    """Returns the mean messages per operation, the mean median latency, and the worst run's maximum latency."""
    messages = f"{statistics.mean(each.messages for each in runs):.2f}"
    if challenge == "3c":  # Its latencies are the lengths of its partitions, which differ between seeds.
        return f"{messages} / – / –"
    median_ms = statistics.mean(each.median_ms for each in runs)
    return f"{messages} / {median_ms:,.0f} / {max(each.maximum_ms for each in runs):,}"


def aligned_table(rows: list[list[str]]) -> str:
    widths = [max(map(len, column)) for column in zip(HEAD, *rows, strict=True)]
    return "".join("| " + " | ".join(map(str.ljust, row, widths)) + " |\n"
                   for row in [HEAD, ["-" * width for width in widths], *rows])


def replace(page: str, pattern: str, new: str) -> None:
    text, count = re.subn(pattern, new, (ROOT / page).read_text())
    if count != 1:
        sys.exit(f"{page} has {count} matches of {pattern}; expected one")
    (ROOT / page).write_text(text)


def write(rows: list[list[str]], release: str, seeds: int) -> None:
    """The README has only the messages and the maximum latencies of 3d and 3e."""
    method = f"`scripts/manual/challenge_table.py`, with the seeds 1 to {seeds} in virtual time (release {release})."
    replace("docs/benchmarks.md", r"(?s)(?<=<!-- measured: solutions -->\n).*?(?=<!-- end -->)",
            f"\n{aligned_table(rows)}\n{method}\n\n")
    for title, *cells, _ in rows[-2:]:
        limits, classic, rounds = (cell.split(" / ") for cell in cells)
        figures = [limits[0], classic[0], f"**{rounds[0]}**", limits[2], classic[2], rounds[2]]
        replace("README.md", rf"(?m)^\| {title[:2]} \|.*", f"| {title[:2]} | {' | '.join(figures)} |")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", type=Path, default=ROOT / "build/release/bin", help="the directory of the programs")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--seeds", type=int, default=10, help="the runs of each solution in each challenge")
    choice.add_argument("--write", action="store_true", help="replace the tables of the benchmarks and the README")
    arguments = parser.parse_args()
    seeds = range(1, arguments.seeds + 1)
    if not seeds:
        parser.error("--seeds must be at least 1")
    rows, all_passed = [], True
    for challenge, (title, limits) in CHALLENGES.items():
        batches = ["--", "200"] if challenge == "3e" else []
        classic = [run(arguments.bin, challenge, ["classic-broadcast", *batches], seed) for seed in seeds]
        rounds = [run(arguments.bin, challenge, [f"broadcast-{challenge}"], seed) for seed in seeds]
        passed = [each.passed for each in classic + rounds]
        all_passed &= all(passed)
        rows.append([f"{challenge} {title}", limits, summary(classic, challenge), summary(rounds, challenge),
                     f"{sum(passed)} of {len(passed)}"])
    print(aligned_table(rows), end="")
    if arguments.write:
        version = subprocess.check_output([arguments.bin / "bruit", "--version"], text=True)
        write(rows, version.split()[1].partition("+")[0], len(seeds))
    return 0 if all_passed else 1


if __name__ == "__main__":
    sys.exit(main())
