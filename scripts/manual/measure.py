#!/usr/bin/env python3
"""Rerun measurements, and rewrite their sections of docs/benchmarks.md.

A section is the text between `<!-- measured: NAME -->` and `<!-- end -->`. It is replaced only after its measurement
has succeeded. The sections fidelity, forwarding, overload and speed are only printed, and `all` omits them. The
sections fidelity, hunt and speed need an idle machine. The sections example, forwarding and batch-timeouts need virtual
time.
"""
import argparse
import csv
import io
import json
import math
import os
import platform
import re
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
import textwrap
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
import comparison  # noqa: E402

DOCS = Path(__file__).resolve().parents[2] / "docs"
RESULTS = DOCS.parent / "bench/results"
BIN = "build/release/bin"  # the page shows this path, whatever --bin is
LATENCY_LIMITS_MS = {"3d": (400, 600), "3e": (1000, 2000)}  # of the median and the maximum
MESSAGE_LIMITS = {"3d": 30, "3e": 20}  # per operation
Row = Sequence[str]


class MeasurementError(Exception):
    """A command failed, or its result cannot be published."""


@dataclass
class Output:
    stdout: str
    stderr: str
    cpu_seconds: float


class Bench:
    """Runs commands in a scratch directory that looks like the repository, so that they work as the page shows them."""

    def __init__(self, scratch: Path, binaries: Path, seeds: int | None) -> None:
        self.scratch = scratch
        self.seed_count = seeds
        self.environment = dict(os.environ, PATH=f"{binaries}{os.pathsep}{os.environ['PATH']}")
        (scratch / BIN).parent.mkdir(parents=True)
        (scratch / BIN).symlink_to(binaries)
        (scratch / "bench").symlink_to(DOCS.parent / "bench")

    def seeds(self, default: int) -> str:
        return f"0..{(self.seed_count or default) - 1}"

    def run(self, command: str, may_fail: bool = False) -> Output:
        """With `may_fail`, status 1 is a result too."""
        print(f"  {command}", file=sys.stderr, flush=True)
        before = os.times()
        ended = subprocess.run(shlex.split(command), cwd=self.scratch, env=self.environment, capture_output=True,
                               text=True, check=False)
        after = os.times()
        if ended.returncode not in (0, int(may_fail)):
            raise MeasurementError(f"`{command}` exited with status {ended.returncode}:\n{ended.stderr[-2000:]}")
        cpu_seconds = after.children_user + after.children_system - before.children_user - before.children_system
        return Output(ended.stdout, ended.stderr, cpu_seconds)

    def rows(self, command: str) -> list[dict[str, str]]:
        return list(csv.DictReader(io.StringIO(self.run(f"{command} --csv -").stdout)))

    def document(self, command: str) -> Any:
        return json.loads(self.run(re.sub(r"(?= -- )|$", " --json -", command, count=1)).stdout)

    def release(self) -> str:
        return self.run("bruit --version").stdout.split()[1].partition("+")[0]

    def keep(self, name: str) -> None:
        """Copy a file that a command wrote to docs/."""
        shutil.copy(self.scratch / name, DOCS / "pictures" / name)


def table(head: Row, rows: Iterable[Row]) -> str:
    lines = ["| " + " | ".join(row) + " |" for row in [head, *rows]]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]])


def paragraph(text: str) -> str:
    return textwrap.fill(text, 120, break_long_words=False, break_on_hyphens=False)


def milliseconds(*values: float) -> str:
    return ", ".join(f"{value:,.0f} ms" for value in values)


def cpu_name() -> str:
    info = Path("/proc/cpuinfo")
    model = re.search(r"^model name\s*: (.*)$", info.read_text(), re.MULTILINE) if info.exists() else None
    return f"{model[1] if model else platform.machine()}, {os.cpu_count()} cores"


SEEDS_HEAD = ["propagation latency: median, maximum", "runs over a limit of the challenge",
              "runs with a value over the budget"]


def summarise_seeds(runs: list[dict[str, str]], challenge: str) -> Row:
    """Medians are means over the runs, and maxima are those of the worst run."""
    def column(name: str) -> list[float]:
        return [float(run[name]) for run in runs]

    median_limit, maximum_limit = LATENCY_LIMITS_MS[challenge]
    late = sum(median >= median_limit or maximum >= maximum_limit
               for median, maximum in zip(column("stable_median_ms"), column("stable_max_ms")))
    over_budget = sum(maximum > maximum_limit for maximum in column("propagation_max_ms"))
    latency = milliseconds(statistics.mean(column("propagation_median_ms")), max(column("propagation_max_ms")))
    return [latency, f"{late:,} of {len(runs):,}", f"{over_budget:,} of {len(runs):,}"]


def messages(bench: Bench) -> list[str]:
    command = "bruit sim --challenge {} --seeds " + bench.seeds(1000)
    rows = [[name, *summarise_seeds(bench.rows(command.format(name)), name)] for name in ("3d", "3e")]
    return [table(["challenge", *SEEDS_HEAD], rows), f"`{command.format('CHALLENGE')}`"]


def delays(bench: Bench) -> list[str]:
    command = "bruit sim --challenge 3d --latency-replay bench/delays/node-delays.csv --seeds " + bench.seeds(100)
    return [table(SEEDS_HEAD, [summarise_seeds(bench.rows(command), "3d")]), f"`{command}`"]


def example(bench: Bench) -> list[str]:
    command = f"bruit challenge 3d --virtual-time --seed 1 --bin {BIN}/{{}}"
    panels = []
    for name, program in ("classic", "classic-broadcast"), ("rounds", "broadcast-3d"):
        results = bench.document(command.format(program))[0]["results"]
        panels.append(comparison.Panel(name, name == "rounds", results["net"]["servers"]["msgs-per-op"],
                                       results["workload"]["stable-latencies"]["1"],
                                       (bench.scratch / "store/latest/trace.jsonl.gz").resolve()))
    caption = "One second of challenge 3d. Each row is one of 25 nodes, and each line a message. The limit is 600 ms."
    (DOCS / "pictures/comparison.svg").write_text(comparison.draw(panels, caption))
    return [f"`{command.format('PROGRAM')}`"]


def main_faults(results: str) -> str:
    """Returns a table of some rows that bench/faults.sh has printed."""
    titles = {"3d": "none", "3d, majority": "a partition", "3d, oneway": "a cut in one direction",
              "3d, loss=0.05": "5 % of messages lost"}
    columns = {line[:32].strip(): line[32:].split() for line in results.splitlines()}
    rows = []
    for name, title in titles.items():
        passed, lost, _, messages, _, median, _, recovery, *_ = columns[name]
        rows.append([title, passed.replace("/", " of "), lost, f"{float(messages):.2f}", f"{int(median):,} ms",
                     "" if recovery == "-" else f"{int(recovery):,} ms"])
    return table(["fault", "runs that passed", "values lost", "messages per operation", "median latency",
                  "longest recovery"], rows)


def faults(bench: Bench) -> list[str]:
    command = f"bench/faults.sh {BIN}/bruit {bench.seeds(30)}"
    results = bench.run(command).stdout
    (RESULTS / "faults.txt").write_text(results)
    return [main_faults(results), f"`{command}`"]


def overload(bench: Bench) -> list[str]:
    command = "bruit sim {} --time-limit 120 --faults stall=3s --capacity {} --seeds {}"
    members = "--challenge 3d --keys --node-count 10 --concurrency 10 --rate 10 --retain-for 10s"
    rows = []
    for load, flags, capacities, seeds in (("3d", "--challenge 3d", (700, 500, 300), 30),
                                           ("3e", "--challenge 3e", (400, 300), 30),
                                           ("10 members", members, (900, 400), 10)):
        calm = bench.rows(f"bruit sim {flags} --time-limit 120 --seed 0")[0]
        for capacity in capacities:
            runs = bench.rows(command.format(flags, capacity, bench.seeds(seeds)))
            seconds = [float(run["late_after_last_heal_ms"]) / 1000 for run in runs]
            rows.append([load, f"{int(calm['server_messages']) / 120:,.0f}", f"{capacity:,}",
                         f"{statistics.median(seconds):.1f} s, {max(seconds):.1f} s",
                         f"{sum(each <= 60 for each in seconds)} of {len(runs)}"])
    head = ["load", "steady messages/s", "capacity", "recovery: median, maximum", "runs within a minute"]
    return [table(head, rows),
            f"`{command.format('--challenge LOAD', 'CAPACITY', 'SEEDS')}`, and for the members `{members}`"]


def summarise_baseline(runs: list[dict[str, str]], challenge: str) -> Row:
    """Returns the cost, the two latencies, and how many runs are valid and within the limits of the challenge."""
    median_limit, maximum_limit = LATENCY_LIMITS_MS.get(challenge, (math.inf, math.inf))
    figures = [(float(run["msgs_per_op_servers"]), float(run["stable_median_ms"]), float(run["stable_max_ms"]))
               for run in runs]
    passed = sum(run["passed"] == "true" and float(run["msgs_per_op_all"]) < MESSAGE_LIMITS.get(challenge, math.inf)
                 and median < median_limit and maximum < maximum_limit
                 for run, (_, median, maximum) in zip(runs, figures))
    costs, medians, maxima = zip(*figures)
    verdict = "yes" if passed == len(runs) else f"in {passed} of {len(runs)} runs" if passed else "no"
    return [f"{statistics.mean(costs):.2f}", milliseconds(statistics.mean(medians)), milliseconds(max(maxima)), verdict]


BASELINE_HEAD = ["messages per operation", "median latency", "maximum latency"]
BASELINE_METHOD = ". Messages and medians are means over the runs, and a maximum is that of the worst run"


def summarise_program(bench: Bench, command: str, seeds: int) -> Row:
    """As summarise_baseline(), for a `bruit challenge` command that has the word SEED."""
    runs = []
    for seed in range(bench.seed_count or seeds):
        words = command.replace("SEED", f"{seed} --no-report --no-trace --json -")
        outcome = json.loads(bench.run(words, may_fail=True).stdout)[0]
        net, latencies = outcome["results"]["net"], outcome["results"]["workload"]["stable-latencies"]
        runs.append({"passed": json.dumps(outcome["passed"]), "msgs_per_op_servers": net["servers"]["msgs-per-op"],
                     "msgs_per_op_all": net["all"]["msgs-per-op"], "stable_median_ms": latencies["0.5"],
                     "stable_max_ms": latencies["1"]})
    return summarise_baseline(runs, outcome["challenge"])


def forwarding(bench: Bench) -> list[str]:
    command = f"bruit challenge 3c --bin {BIN}/simple-broadcast-3c --topology total --virtual-time --seed SEED"
    rows = [[name, *summarise_program(bench, command + flag, 30)]
            for name, flag in (("with forwarding", ""), ("without forwarding", " -- --no-forwarding"))]
    return [table(["3c", *BASELINE_HEAD, "passes"], rows),
            f"`{command}`, without and with `-- --no-forwarding`, for the seeds {bench.seeds(30)}{BASELINE_METHOD}"]


def batch_timeouts(bench: Bench) -> list[str]:
    command = f"bruit challenge 3e --bin {BIN}/classic-broadcast --virtual-time --seed SEED -- {{}}"
    rows = [[milliseconds(timeout), *summarise_program(bench, command.format(timeout), 3)]
            for timeout in (10, 50, 100, 150, 250, 300, 500)]
    return [table(["timeout", *BASELINE_HEAD, "passes 3e"], rows),
            f"`{command.format('TIMEOUT')}` for the seeds {bench.seeds(3)}{BASELINE_METHOD}"]


def frontier(bench: Bench) -> list[str]:
    command = ("bruit sweep --challenge 3d --strategy flood,reliable-flood,tree,batched-tree,rounds"
               " --flush-interval 25ms,50ms,100ms,...,350ms"
               " --max-latency 105ms,250ms,300ms,400ms,500ms,600ms,800ms,1s,1.5s,2s --median-latency 10s"
               f" --seeds {bench.seeds(10)} --lower-bound --plot frontier.svg")
    (RESULTS / "frontier.txt").write_text(bench.run(command).stdout)
    bench.keep("frontier.svg")
    return [f"`{command}`"]


def batch_timeout(bench: Bench) -> list[str]:
    command = ("bruit sweep --challenge 3e --strategy batched-tree --flush-interval 50ms,100ms,...,1s"
               f" --start-spread 0s,5s --seeds {bench.seeds(100)} --fit flush-interval"
               " --plot batch-timeout.svg --x flush-interval --y stable_max_ms")
    fits = re.findall(r"start-spread (\S+) +stable_max_ms +(\S+) +(\S+) +(\S+) +(\S+)", bench.run(command).stdout)
    if len(fits) != 2:
        raise MeasurementError(f"`{command}` printed {len(fits)} fits of stable_max_ms instead of 2")
    bench.keep("batch-timeout.svg")
    rows = [[spread, f"{float(slope):.2f} ± {float(slope_error):.2f}", f"{float(start):.0f} ± {start_error} ms"]
            for spread, slope, slope_error, start, start_error in fits]
    return [table(["`--start-spread`", "slope of the maximum ± standard error", "intercept"], rows), f"`{command}`"]


def fidelity(bench: Bench) -> list[str]:
    """Gives the simulated figures minus those of real processes."""
    def figures(command: str) -> tuple[float, float, float]:
        results = bench.document(command)[0]["results"]
        latencies = results["workload"]["stable-latencies"]
        return round(results["net"]["servers"]["msgs-per-op"], 2), latencies["0.5"], latencies["1"]

    command = "bruit challenge {} --strategy {} --seed 1"
    rows = []
    for challenge, strategy in (("3d", "tree"), ("3e", "batched-tree"), ("3d", "rounds"), ("3e", "rounds")):
        real, simulated = (figures(command.format(challenge, strategy) + flag) for flag in ("", " --sim"))
        cost, median, maximum = (after - before for before, after in zip(real, simulated))
        rows.append([challenge, f"`{strategy}`", f"{cost:+.2f}", f"{median:+,.0f} ms, {maximum:+,.0f} ms"])
    return [table(["challenge", "strategy", "messages per operation", "stable latency: median, maximum"], rows),
            f"`{command.format('CHALLENGE', 'STRATEGY')}`, without and with `--sim`"]


def hunt(bench: Bench) -> list[str]:
    command = f"bench/hunts.py {BIN} --tries 1 --tests 0 --shrink-for 0s"
    searches = [json.loads(line) for line in re.findall(r"\{.*\}$", bench.run(command).stderr, re.MULTILINE)]
    found = [search for search in searches if search["found"]]
    tests = [search["found_after"] for search in found]
    seconds = [search["seconds"] for search in found]
    row = [f"{len(found)} of {len(searches)}", f"{statistics.median(tests):.0f}, {max(tests)}",
           f"{statistics.median(seconds):.1f} s, {max(seconds):.1f} s"]
    head = ["bugs found within a minute", "tests until the first failure: median, maximum", "time: median, maximum"]
    return [table(head, [row]), f"`{command}`"]


def serial_transactions(count: int) -> Iterator[str]:
    """A valid history in which each transaction reads a list and appends to it. A key gets 16 elements."""
    for index in range(count):
        key, length = divmod(index, 16)
        elements = f"[{' '.join(map(str, range(length)))}]" if length else "nil"
        for kind, read in (("invoke", "nil"), ("ok", elements)):
            steps = f"[[:r {key} {read}] [:append {key} {length}]]"
            yield f"{{:process {index % 10}, :type :{kind}, :f :txn, :value {steps}}}\n"


def speed(bench: Bench) -> list[str]:
    rows = []

    def measure(task: str, command: str, repetitions: int = 1) -> None:
        rows.append([task, milliseconds(1000 * bench.run(command).cpu_seconds / repetitions), f"`{command}`"])

    for strategy in ("rounds", "batched-tree"):
        measure(f"One simulation of 3e with `{strategy}`",
                f"bruit sim --challenge 3e --strategy {strategy} --seeds 0..99 --jobs 1", repetitions=100)
    measure("Exploring one fault and one value on three nodes", "bruit explore --values one --jobs 1")
    with (bench.scratch / "history.edn").open("w") as history:
        history.writelines(serial_transactions(100_000))
    measure("Reading and checking 100,000 serial transactions of two steps", "bruit check history.edn")
    return [table(["task", "CPU time", "command"], rows), "the commands in the table"]


# Each function returns its tables, and then the commands that produced them.
SECTIONS: dict[str, Callable[[Bench], list[str]]] = {
    "messages": messages, "delays": delays, "example": example, "faults": faults, "frontier": frontier,
    "batch-timeout": batch_timeout, "fidelity": fidelity, "hunt": hunt, "speed": speed, "overload": overload,
    "forwarding": forwarding, "batch-timeouts": batch_timeouts,
}
ONLY_PRINTED = {"fidelity", "forwarding", "overload", "speed"}


def split_page(page: str, name: str) -> tuple[str, str]:
    """The text before and after a section, each with its marker."""
    match = re.search(rf"<!-- measured: {name} -->\n(.*?)<!-- end -->", page, re.DOTALL)
    if not match or "<!-- measured:" in match[1]:
        raise MeasurementError(f"the page lacks `<!-- measured: {name} -->` or its `<!-- end -->`")
    return page[:match.start(1)], page[match.end(1):]


def update(page: Path, name: str, bench: Bench) -> None:
    if name not in ONLY_PRINTED:
        split_page(page.read_text(), name)  # fail before a long measurement
    *tables, commands = SECTIONS[name](bench)
    method = f"Section `{name}`: {commands} (release {bench.release()}, {cpu_name()})."
    text = "\n\n".join([*tables, paragraph(method)])
    if name not in ONLY_PRINTED:
        before, after = split_page(page.read_text(), name)
        page.write_text(f"{before}\n{text}\n\n{after}")
    print(text, flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sections", metavar="SECTION", nargs="+", choices=[*SECTIONS, "all"],
                        help=f"measure these sections: {', '.join(SECTIONS)}, or all")
    parser.add_argument("--bin", metavar="DIR", type=Path, default=DOCS.parent / BIN,
                        help=f"use the programs in this directory (default: {BIN})")
    parser.add_argument("--seeds", metavar="N", type=int,
                        help="simulate N seeds instead of each section's default, such as 1,000 for messages")
    options = parser.parse_args()
    if not (options.bin / "bruit").is_file():
        parser.error(f"there is no program bruit in {options.bin}; build it, or pass --bin")
    if options.seeds is not None and options.seeds < 1:
        parser.error("--seeds must be at least 1")
    with tempfile.TemporaryDirectory(prefix="bruit-measure-") as scratch:
        bench = Bench(Path(scratch), options.bin.resolve(), options.seeds)
        published = [name for name in SECTIONS if name not in ONLY_PRINTED]
        for name in published if "all" in options.sections else options.sections:
            try:
                update(DOCS / "benchmarks.md", name, bench)
            except (MeasurementError, OSError) as error:
                print(f"section {name} was not updated: {error}", file=sys.stderr)
                return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
