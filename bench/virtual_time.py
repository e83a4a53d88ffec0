#!/usr/bin/env python3
"""Virtual time beside real time: see bench/README.md. Languages that are not installed are left out.

    bench/virtual_time.py BRUIT repeat        challenge 3c in each language: one seed ten times, half of them beside
                                              busy cores, and three other seeds. Exits with 1 unless only the seed
                                              changes the trace hash
    bench/virtual_time.py BRUIT speed         the duration of challenge 3c in each language, in both kinds of time
    bench/virtual_time.py BRUIT compare OTHER the same in virtual time, in turns with the bruit OTHER
    bench/virtual_time.py BRUIT servers       the speed of three agents and of etcd, which must be on the PATH
    bench/virtual_time.py BRUIT messages      messages per operation of the reference nodes in 3d and 3e, likewise
    bench/virtual_time.py BRUIT hunt OTHER    tests per minute of `hunt` on the Go node, and those of the bruit OTHER
"""
import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "tests/virtual_time"))
import languages  # noqa: E402

VIRTUAL = "--virtual-time"
Nodes = dict[str, list[str]]


def run(bruit: str, command: str, *arguments: str) -> tuple[Any, float]:
    """Returns the JSON output and the seconds that the command took."""
    with tempfile.TemporaryDirectory(prefix="bruit-virtual-") as store:
        began = time.monotonic()
        ended = subprocess.run([bruit, command, "--json", "-", "--store", store, *arguments],
                               capture_output=True, text=True)
        seconds = time.monotonic() - began
    if ended.returncode != 0:
        sys.exit(ended.stderr)
    return json.loads(ended.stdout), seconds


def challenge(bruit: str, name: str, seed: int, *arguments: str) -> tuple[Any, float]:
    output, seconds = run(bruit, "challenge", name, "--seed", str(seed), *arguments)
    return output[0]["results"], seconds


def row(*cells: object) -> None:
    print("| " + " | ".join(map(str, cells)) + " |", flush=True)


def header(*cells: str) -> None:
    row(*cells)
    row(*["---"] * len(cells))


def repeat(bruit: str, nodes: Nodes) -> bool:
    def hashes(node: list[str], seeds: list[int]) -> set[str]:
        return {challenge(bruit, "3c", seed, VIRTUAL, *node)[0]["trace-hash"] for seed in seeds}

    header("node", "hashes in 10 runs of one seed", "hashes of 4 seeds")
    holds = True
    for language, node in nodes.items():
        same = hashes(node, [1] * 5)
        spinners = [subprocess.Popen([sys.executable, "-c", "while True: pass"]) for _ in range(os.cpu_count() or 1)]
        try:
            same |= hashes(node, [1] * 5)
        finally:
            for spinner in spinners:
                spinner.kill()
                spinner.wait()
        others = hashes(node, [2, 3, 4]) - same
        row(language, len(same), 1 + len(others))
        holds = holds and len(same) == 1 and len(others) == 3
    return holds


def speed(bruit: str, nodes: Nodes) -> None:
    with ThreadPoolExecutor(len(nodes)) as pool:  # they mostly wait
        real = list(pool.map(lambda node: challenge(bruit, "3c", 1, *node)[1], nodes.values()))
    header("node", "real time", "virtual time", "speed-up")
    for (language, node), slow in zip(nodes.items(), real):
        fast = statistics.median(challenge(bruit, "3c", 1, VIRTUAL, *node)[1] for _ in range(3))
        row(language, f"{slow:.1f} s", f"{fast:.2f} s", f"{slow / fast:.0f}")


def compare(programs: list[str], nodes: Nodes) -> None:
    header("node", *programs)
    for language, node in nodes.items():
        turns = [[challenge(bruit, "3c", seed, VIRTUAL, *node)[1] for bruit in programs] for seed in range(7)]
        row(language, *(f"{statistics.median(times):.3f} s" for times in zip(*turns)))


def servers(bruit: str) -> None:
    examples = languages.EXAMPLES / "servers"
    header("three servers", "operations per second", "load", "real time", "speed-up")
    for workload, server, adapter, rate, seconds in (("broadcast", "agent", "agent_topics.py", 0.05, 120),
                                                     ("broadcast", "agent", "agent_topics.py", 50, 30),
                                                     ("g-set", "agent", "agent_keys.py", 50, 30),
                                                     ("lin-kv", "etcd", "etcd_kv.py", 50, 30)):
        flags = ["-w", workload, "--server", str(examples / f"start-{server}.sh"), "--bin", str(examples / adapter),
                 *f"--node-count 3 --concurrency 2n --rate {rate} --time-limit {seconds} --seed 1".split()]
        real = statistics.median(run(bruit, "test", *flags)[1] for _ in range(3))
        row(f"`{adapter}`", rate, f"{seconds} s", f"{real:.1f} s", f"{seconds / real:.1f}")


def messages(bruit: str) -> None:
    header("challenge", "messages per operation, real time", "virtual time")
    for name in ("3d", "3e"):
        results = [challenge(bruit, name, 1)[0], challenge(bruit, name, 1, VIRTUAL)[0]]
        row(name, *(f"{each['net']['servers']['msgs-per-op']:.2f}" for each in results))


def hunt(programs: list[str], node: list[str]) -> None:
    header("bruit", "tests in a minute")
    for bruit in programs:
        version = subprocess.run([bruit, "--version"], capture_output=True, text=True).stdout.splitlines()[0]
        row(version, run(bruit, "hunt", "--for", "60s", "--seed", "1", *node)[0]["runs"])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bruit")
    parser.add_argument("measure", choices=["repeat", "speed", "compare", "servers", "messages", "hunt"])
    parser.add_argument("other", nargs="*")
    parser.add_argument("--only", metavar="WORD", default="", help="the languages whose names contain WORD")
    options = parser.parse_args()
    only = {"hunt": "Go", "messages": None, "servers": None}.get(options.measure, options.only)
    with tempfile.TemporaryDirectory(prefix="bruit-nodes-") as directory:
        nodes = {language: node for language in languages.TOOLS
                 if only is not None and only in language and (node := languages.build(language, Path(directory)))}
        if options.measure == "messages":
            messages(options.bruit)
        elif options.measure == "servers":
            servers(options.bruit)
        elif not nodes:
            parser.error("no such language is installed")
        elif options.measure == "repeat":
            return 0 if repeat(options.bruit, nodes) else 1
        elif options.measure == "speed":
            speed(options.bruit, nodes)
        elif options.measure == "compare":
            compare([options.bruit, *options.other], nodes)
        else:
            hunt([options.bruit, *options.other], nodes["Go"])
    return 0


if __name__ == "__main__":
    sys.exit(main())
