#!/usr/bin/env python3
"""The table at the top of docs/benchmarks.md: all that bruit does, measured in one go, beside Maelstrom's own figures.

    bench/side_by_side.py BIN                BIN: the build's bin folder; some ten minutes, half of them a build from nothing
    bench/side_by_side.py BIN --no-build     without that build

Processor time is what the command and all its children take. It hardly depends on what else the machine does, wall time does.
Memory is that of the largest process. Maelstrom's figures are those of 0.2.4 with the Go programs of its tutorial, on two cores.
"""
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent
builds = "--no-build" not in sys.argv
if len(sys.argv) != 3 - builds:
    sys.exit("usage: bench/side_by_side.py BIN [--no-build]")
BIN = Path(sys.argv[1]).resolve()

# What of a test: name, flags, the strategy that does what the Go program does (echo is a program of its own), and Maelstrom's
# messages an operation, processor seconds, megabytes.
TESTS = [
    ("echo, 1 node, 10 s", "-w echo --node-count 1 --time-limit 10", None, "2.04", 16, 600),
    ("3b, 5 nodes", "-w broadcast --time-limit 20 --node-count 5 --rate 10", "reliable-flood", "21.08", 25, 800),
    ("3c, 5 nodes, partitions", "-w broadcast --time-limit 20 --node-count 5 --rate 10 --nemesis partition", "reliable-flood",
     "40.52", 25, 700),
    ("3d, 25 nodes", "-w broadcast --time-limit 20 --node-count 25 --rate 100 --latency 100", "tree", "27.13", 52, 800),
    ("3e, 25 nodes", "-w broadcast --time-limit 20 --node-count 25 --rate 100 --latency 100", "batched-tree", "5.46", 39, 800),
]


def run(*command, codes=(0,), **options):
    """What it prints, its processor seconds, its largest process in megabytes."""
    with tempfile.TemporaryFile("w+") as printed:
        process = subprocess.Popen([str(part) for part in command], stdout=printed, stderr=subprocess.STDOUT, **options)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        printed.seek(0)
        text = printed.read()
    if process.returncode not in codes:
        sys.exit(f"{' '.join(map(str, command))}\nended with {process.returncode}:\n{text[-3000:]}")
    return text, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1024


def found(pattern, text):
    match = re.search(pattern, text)
    return match[1] if match else sys.exit(f"nothing like {pattern} in:\n{text}")


def head(*cells):
    row(*cells)
    row(*["---"] * len(cells))


def row(*cells):
    print("| " + " | ".join(cells) + " |", flush=True)


def workbench(store):
    head("one test", "messages an operation", "Maelstrom", "processor time", "Maelstrom", "memory", "Maelstrom")
    for name, flags, strategy, messages, processor, memory in TESTS:
        program = ["--bin", BIN / "bruit", "--", "node", "--strategy", strategy] if strategy else ["--bin", BIN / "echo"]
        text, took, peak = run(BIN / "bruit", "test", *flags.split(), "--seed", "1", "--store", store, *program)
        row(name, found(r"messages/op, all +(\S+)", text), messages, f"{took:.1f} s", f"{processor} s", f"{peak:.0f} MB", f"{memory} MB")


def others(store):
    print()
    head("what", "figure", "command")
    command = "sim --challenge 3e --strategy rounds --seeds 0..99 --jobs 1"
    _, took, _ = run(BIN / "bruit", *command.split())
    row("simulator: a test of 25 nodes and 30 s", f"{took * 10:.0f} ms of processor time", f"`bruit {command}`")
    text, _, _ = run(BIN / "node_bench", codes=(0, 1))
    row("node library: echo requests for each second of processor time", f"{float(found(r'CPU[^0-9]*([0-9.]+)', text)):,.0f}", "`node_bench`")
    text, _, _ = run(BIN / "set_full_bench")
    row("checker of broadcasts, 100,000 operations", found(r"checked in (\S+ s)", text), "`set_full_bench`")
    text, _, _ = run(BIN / "txn_bench", "100000")
    row("checker of transactions, 100,000", found(r"100000 +(\S+ s)", text), "`txn_bench 100000`")
    text, _, _ = run(BIN / "kafka_bench", "100000")
    row("checker of logs, 100,000 operations", found(r"(\S+ s) of processor", text), "`kafka_bench 100000`")
    hunt = "hunt -w broadcast --bin simple-broadcast-3b"
    text, took, _ = run(BIN / "bruit", *hunt.split()[:-1], BIN / "simple-broadcast-3b", "--store", store, codes=(1,))
    row("hunt: the smallest test in which a node that repeats nothing loses a value", f"{took:.0f} s of processor time", f"`bruit {hunt}`")


def first_build(folder):
    uncached = dict(os.environ, CCACHE_DISABLE="1")
    _, configured, _ = run("cmake", "-S", SOURCE, "-B", folder, "-G", "Ninja", "-DCMAKE_BUILD_TYPE=Release", "-DBUILD_TESTING=OFF",
                           "-DBRUIT_BENCH=OFF", env=uncached)
    _, built, _ = run("cmake", "--build", folder, "--target", "programs", env=uncached)
    size = sum(file.stat().st_size for file in Path(folder).rglob("*") if file.is_file() and not file.is_symlink())
    row("first build, as `./run` does it", f"{(configured + built) / 60:.1f} min of processor time, {size / 1e6:.0f} MB", "`cmake --build … --target programs`")


with tempfile.TemporaryDirectory() as folder:
    workbench(folder + "/store")
    others(folder + "/store")
    if builds:
        first_build(folder + "/build")
