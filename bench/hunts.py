#!/usr/bin/env python3
"""What `bruit hunt` finds, and how fast: see bench/README.md.

    bench/hunts.py BIN                  hunt each faulty node --tries times, and test it --tests times for 20 s
    bench/hunts.py BIN --right 10min    hunt each correct node for this long; any finding is a false alarm
    bench/hunts.py BIN --right 300      the same with 300 tests of each
    bench/hunts.py BIN --keep DIR       save the smallest test of each faulty node, for tests/wrong_nodes/replay.py

BIN is the build's bin directory. --only WORD selects the nodes whose line contains WORD, and --at-once N runs N hunts
in parallel. --shrink-for 0s reports only whether and when a bug is found, which saves most of the time.
"""
import argparse
import json
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

# Workload, program, flags of the hunt, arguments. In C++: wrong-node and the examples.
WRONG = """
echo             renamed-echo
echo             answers-the-newest
echo             wrong-node -- shared-answer
broadcast        keeps-to-itself
broadcast        no-retry
broadcast        any-confirmation
broadcast        gives-up
broadcast        saves-late --kinds kill -- {node}
broadcast        simple-broadcast-3b
unique-ids       same-ids
unique-ids       clock-ids
unique-ids       wall-clock-ids --kinds clock
unique-ids       counts-anew --kinds kill
unique-ids       wrong-node -- id-blocks
g-set            keeps-to-itself -- set
g-set            no-retry -- set
g-set            wrong-node -- set-in-one-key
g-counter        no-cas
g-counter        cas-once
g-counter        counts-twice
g-counter        counter-4 --kinds kill
pn-counter       never-less
pn-counter       stale-cache
pn-counter       wrong-node -- largest-total
lin-kv           careless-cas
lin-kv           stale-cache
lin-kv           seq-kv-for-lin-kv
lin-kv           wrong-node -- cas-by-hand
kafka            separate-logs
kafka            clock-offsets
kafka            wrong-node -- length-as-offset
txn-list-append  lost-update
txn-list-append  no-cas
txn-list-append  answers-first
txn-rw-register  cas-once
txn-rw-register  answers-first
txn-rw-register  wrong-node -- key-by-key
"""

RIGHT = """
echo             echo
unique-ids       unique-ids --kinds loss,hold,cut,freeze,slow,kill
broadcast        simple-broadcast-3a --node-count 1
broadcast        simple-broadcast-3b --kinds none
broadcast        simple-broadcast-3c
broadcast        classic-broadcast
broadcast        classic-broadcast -- 200
g-counter        counter-4
kafka            kafka-5a --node-count 1
kafka            kafka-5b
kafka            kafka-5c --kinds loss,hold,cut,freeze,slow
txn-rw-register  txn-6a --node-count 1
txn-rw-register  txn-6c --consistency-models read-committed
broadcast        broadcast.py
broadcast        broadcast.js
broadcast        broadcast-3a
broadcast        broadcast-3b
broadcast        broadcast-3c
broadcast        broadcast-3d
broadcast        broadcast-3e
broadcast        broadcast-3a --kinds loss,double,hold,cut,freeze,slow,kill -- --journal {node}
broadcast        broadcast-3b --kinds loss,double,hold,cut,freeze,slow,kill -- --journal {node}
broadcast        broadcast-3c --kinds loss,double,hold,cut,freeze,slow,kill -- --journal {node}
broadcast        broadcast-3d --kinds loss,double,hold,cut,freeze,slow,kill -- --journal {node}
broadcast        broadcast-3e --kinds loss,double,hold,cut,freeze,slow,kill -- --journal {node}
broadcast        right_node.py --kinds loss,double,hold,cut,freeze,slow,kill -- spreading {node}
g-set            right_node.py -- spreading set
pn-counter       right_node.py -- spreading
g-counter        right_node.py -- shared
lin-kv           right_node.py -- shared
kafka            right_node.py -- shared
txn-list-append  right_node.py -- shared
txn-rw-register  right_node.py -- shared
lin-kv           published.py -- proxy
"""


class Node:
    def __init__(self, line, binaries):
        self.workload, name, *words = shlex.split(line)
        split = words.index("--") if "--" in words else len(words)
        self.flags, self.arguments = words[:split], words[split:]
        folders = [ROOT / "tests/wrong_nodes", ROOT / "tests/odd_nodes", binaries, ROOT / "examples"]
        self.program = next(folder / name for folder in folders if (folder / name).is_file())
        self.name = " ".join([name, *(word for word in self.arguments[1:] if word != "{node}")])
        self.kills = "kill" in " ".join(self.flags)

    def command(self, bruit, kind, *flags):
        return [bruit, kind, "-w", self.workload, "--bin", self.program, *flags, *self.arguments]


def as_file(said):
    """The schedule of what a hunt found, below its verdict and its command."""
    words = shlex.split(next(line for line in said.splitlines() if line.startswith("  bruit test ")))
    schedule = "scenario 1\n"
    if "--schedule" in words:
        at = words.index("--schedule")
        schedule = Path(words[at + 1]).read_text()
        del words[at:at + 2]
    at = words.index("--bin") + 1
    words[at] = Path(words[at]).name
    why = next(line for line in said.splitlines() if line.startswith("Found a failure ")).partition(": ")[2]
    return f"# {why}\n# {shlex.join(words)}\n{schedule}"


def hunt(bruit, node, seed, flags, keep=None):
    with tempfile.TemporaryDirectory(prefix="bruit-hunts-") as store:
        ended = subprocess.run(node.command(bruit, "hunt", *node.flags, *flags, "--seed", str(seed), "--json", "-", "--store", store),
                               stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        if ended.returncode not in (0, 1, 2):
            sys.exit(f"{node.name}: {ended.stderr}")
        outcome = json.loads(ended.stdout)
        print(node.workload, node.name, ended.stdout.strip(), file=sys.stderr, flush=True)
        if outcome["found"]:
            outcome["said"] = ended.stderr
            if keep:
                keep.mkdir(parents=True, exist_ok=True)
                (keep / f"{node.workload}.{node.name.replace(' ', '.')}.txt").write_text(as_file(ended.stderr))
                print(ended.stderr, file=sys.stderr, flush=True)
        return outcome


def fails_plainly(bruit, node, seed):
    """Whether a test of 20 s as people run it finds the mistake: five nodes, partitions or kills."""
    with tempfile.TemporaryDirectory(prefix="bruit-hunts-") as store:
        ended = subprocess.run(node.command(bruit, "test", "--time-limit", "20", "--nemesis", "kill" if node.kills else "partition",
                                            "--seed", str(seed), "--no-report", "--store", store),
                               stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        if ended.returncode == 254:
            sys.exit(f"{node.name}: {ended.stderr}")
        return ended.returncode in (1, 255)  # 255: a node broke the rules


def row(*cells):
    print("| " + " | ".join(str(cell) for cell in cells) + " |", flush=True)


def wrong_nodes(bruit, nodes, options):
    with ThreadPoolExecutor(options.at_once) as pool:
        rounds = [[pool.submit(hunt, bruit, node, seed, ["--for", "60s", "--shrink-for", options.shrink_for], options.keep) for node in nodes] for seed in range(1, options.tries + 1)]
        hunts = [[tries[i].result() for tries in rounds] for i in range(len(nodes))]
    with ThreadPoolExecutor(4 * options.at_once) as pool:  # they wait for most of their time
        tests = [[pool.submit(fails_plainly, bruit, node, seed) for seed in range(1, options.tests + 1)] for node in nodes]
        tests = [sum(each.result() for each in runs) for runs in tests]
    row("workload", "node", "found", "after (median)", "nodes, operations, faults", "fails again", "tests of 20 s")
    row(*["---"] * 7)
    for node, tries, plain in zip(nodes, hunts, tests):
        found = [outcome for outcome in tries if outcome["found"]]
        seconds = [outcome["seconds"] if outcome["found"] else 60 for outcome in tries] or [0]
        size = [max((outcome[part] for outcome in found), default="-") for part in ("nodes", "operations", "faults")]
        again = sum(outcome["failed_again"] for outcome in found), sum(outcome["repeated"] for outcome in found)
        row(node.workload, f"`{node.name}`", f"{len(found)} of {len(tries)}", f"{statistics.median(seconds):.1f} s",
            ", ".join(map(str, size)), "{} of {}".format(*again), f"{plain} of {options.tests}")


def right_nodes(bruit, nodes, options):
    row("workload", "node", "runs", "undecided", "checked the recovery", "found")
    row(*["---"] * 6)
    with ThreadPoolExecutor(options.at_once) as pool:
        for node, outcome in zip(nodes, pool.map(lambda node: hunt(bruit, node, 1, ["--tests" if options.right.isdigit() else "--for", options.right]), nodes)):
            row(node.workload, f"`{node.name}`", outcome["runs"], outcome["undecided"], outcome["checked_recovery"],
                outcome.get("why", "nothing"))
            if outcome["found"]:
                print(outcome["said"], file=sys.stderr)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bin", type=Path)
    parser.add_argument("--right", metavar="TIME_OR_TESTS")
    parser.add_argument("--only", metavar="WORD", default="")
    parser.add_argument("--tries", type=int, default=10)
    parser.add_argument("--tests", type=int, default=6)
    parser.add_argument("--at-once", type=int, default=1)
    parser.add_argument("--shrink-for", metavar="TIME", default="30s")
    parser.add_argument("--keep", metavar="FOLDER", type=Path)
    options = parser.parse_args()
    binaries = options.bin.resolve()
    os.environ["PYTHONDONTWRITEBYTECODE"] = "1"
    lines = [line for line in (RIGHT if options.right else WRONG).strip().splitlines() if options.only in line]
    (right_nodes if options.right else wrong_nodes)(binaries / "bruit", [Node(line, binaries) for line in lines], options)


if __name__ == "__main__":
    main()
