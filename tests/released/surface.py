#!/usr/bin/env python3
"""Fails if a flag, route or output key of a release is gone.

Usage: surface.py BRUIT --check    checks the program against every */surface.txt
       surface.py BRUIT --record   prints what the program offers and no surface.txt lists yet

A line of a list is "flag COMMAND FLAG", "route METHOD PATH" or "key OUTPUT PATH", where PATH is a CSV column or the
path of a JSON key. The runs use the baseline strategies and Python nodes, so that changes to a protocol do not matter.
"""

import csv
import json
import re
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

if sys.argv[2:] not in (["--check"], ["--record"]):
    sys.exit(__doc__)
BRUIT = str(Path(sys.argv[1]).resolve())
HERE = Path(__file__).resolve().parent
NODE = str(HERE.parent / "wrong_nodes/right_node.py")

# The arguments without which a command rejects its line before it looks at the flags.
REQUIRED = {"challenge": "3a", "check": "x -w echo", "completion": "bash", "explain": "x", "journal": "x",
            "sweep/merge": "x", "hunt/merge": "x", "replay": "x"}

SMALL = "--node-count 3 --time-limit 4 --rate 20 --latency 10"
LOSSY = f"{SMALL} --strategy flood --faults loss=0.5 --seed 1"
# Each command writes files named in it, or prints JSON to the file after ">". The keys of a file "x+NAME"
# count as keys of the output NAME.
COMMANDS = [
    f"sim {SMALL} --strategy tree --challenge 3c --nemesis-interval 1 --seeds 1..2 --json sim.json --csv sim.csv",
    f"sim {SMALL} --strategy tree --faults chaos --nemesis-interval 1 --seed 1 --trace trace.jsonl",
    f"sim {SMALL} --keys --seed 1 --json keys+sim.json",
    f"sweep {SMALL} --strategy batched-tree --flush-interval 50ms,100ms,200ms --seeds 0..1"
    " --fit flush-interval --lower-bound --json sweep.json --csv sweep.csv",
    f"sweep {SMALL} --strategy tree --topology line,grid --seeds 0..1 --csv topology.csv",
    "challenge 3b --sim --strategy tree --seed 1 --store challenges --json challenge.json",
    f"test {LOSSY} --store store",
    "explain store/broadcast/latest --json > explain.json",
    "test --node-count 3 --time-limit 4 --rate 20 --latency 300 --strategy tree --seed 1 --store late",
    "explain late/broadcast/latest --json > late+explain.json",
    "check -w broadcast store/broadcast/latest/history.edn --json > check.json",
    "hunt --strategy flood --seed 1 --tests 1000 --store hunts --json hunt.json",
    "explore --strategy flood --json explore.json",
]
WORKLOADS = {"g-set": "spreading set", "g-counter": "spreading", "lin-kv": "shared", "kafka": "shared",
             "txn-list-append": "shared", "txn-rw-register": "shared"}
SIMULATION = json.dumps({"nodes": 3, "seconds": 2, "rate": 10, "strategy": "tree"}).encode()
ROUTES = ["GET /", "GET /live", "GET /compare", "GET /run/RUN", "GET /store/RUN/results.json", "GET /web/style.css",
          "GET /api/runs", "GET /api/run/RUN", "POST /api/simulate", "POST /api/frontier"]
# Below these keys lie data (messages between nodes, or maps by node, type or value) instead of a fixed schema.
DATA = {"body", "violations_of", "message-types", "warnings", "worst-stale"}


def bruit(*arguments, cwd=None):
    return subprocess.run([BRUIT, *arguments], cwd=cwd, stdin=subprocess.DEVNULL, capture_output=True, text=True)


def documented_flags(command=()):
    """Yields the flags in the help of a command and of its subcommands."""
    text = bruit(*command, "--help").stdout
    subcommands = "".join(re.findall(r"(?m)^Commands.*:\n((?: .*\n)*)", text))
    for names in re.findall(r"(?m)^ {2,4}(-[\w-]+(?:, ?-[\w-]+)*)", text):
        yield from (f"flag {'/'.join(command) or '.'} {name.strip()}" for name in names.split(","))
    for name in re.findall(r"(?m)^  ([a-z][\w-]*)  ", subcommands):
        yield from documented_flags((*command, name))


def accepts_flag(command, flag):
    """Asks the parser, because an alias need not appear in the help. The last argument prevents a run."""
    words = [] if command == "." else command.split("/") + REQUIRED.get(command, "").split()
    result = bruit(*words, flag, "1", "--zzzz")
    complaint = result.stderr.partition("\n")[0].removeprefix("bruit: ")
    if result.returncode == 0:  # --help and --version
        return True
    if "--zzzz" in complaint:
        return not {flag, *words[:1]} & set(complaint.split())
    if complaint.endswith(f" excludes {flag}"):  # The "1" was taken for a positional argument.
        return True
    return bool(re.match(r"-[\w,-]+(: | requires | excludes )", complaint)) and "Did you mean -" not in result.stderr


def json_keys(value, path=""):
    if isinstance(value, list):
        for element in value:
            yield from json_keys(element, path + "[]")
    elif isinstance(value, dict):
        for key, member in value.items():
            yield f"{path}.{key}"
            if key not in DATA:
                yield from json_keys(member, f"{path}.{key}")


def file_keys(file):
    lines = file.read_text().splitlines()
    if file.suffix == ".csv":
        return next(csv.reader(lines))
    if file.suffix == ".jsonl":
        return [key for event in map(json.loads, lines) for key in json_keys(event, event.get("event", ""))]
    return json_keys(json.loads("".join(lines)))


def command_keys(directory):
    for line in COMMANDS:
        command, _, output = line.partition(" > ")
        result = bruit(*command.split(), cwd=directory)
        if result.returncode > 2:
            print(f"bruit {command} exited with status {result.returncode}: {result.stderr}", file=sys.stderr)
        if output and result.stdout:
            (directory / output).write_text(result.stdout)
    results = directory / "store/broadcast/latest/results.json"
    for file in [*directory.glob("*.json*"), *directory.glob("*.csv"), results]:
        yield from (f"key {file.name.split('+')[-1]} {key}" for key in file_keys(file))


def workload_keys(directory, workload):
    """In real time, a busy machine would complete too few operations for the keys of the rare ones."""
    flags = ["-w", workload, "--node-count", "1", "--time-limit", "3", "--rate", "50", "--seed", "1",
             "--no-report", "--store", "nodes", "--bin", NODE, "--", *WORKLOADS[workload].split()]
    if "virtual time is unavailable" in bruit("test", "--virtual-time", *flags, cwd=directory).stderr:
        bruit("test", "--skip-waiting", *flags, cwd=directory)
    files = directory.glob(f"nodes/{workload}/2*/results.json")
    return [f"key {workload}/results.json {key}" for file in files for key in file_keys(file)]


def route_lines(address, route, run, login):
    method, path = route.split()
    request = urllib.request.Request(address + path.replace("RUN", run) + login,
                                     SIMULATION if method == "POST" else None,
                                     {"Content-Type": "application/json"})
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=120) as response:
            keys = json_keys(json.load(response)) if path.startswith("/api/") else []
    except urllib.error.HTTPError:
        return []
    # The keys of results.json are listed for that file.
    return [f"route {route}", *(f"key {path} {key}" for key in keys if not key.startswith(".results."))]


def served(store):
    run = "broadcast/" + (store / "broadcast/latest").resolve().name
    command = [BRUIT, "serve", "--port", "0", "--store", store]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            address, login = re.search(r"(http://127\.0\.0\.1:\d+)/(\S+)", server.stdout.readline()).groups()
            return [line for route in ROUTES for line in route_lines(address, route, run, login)]
        finally:
            server.terminate()


def keys_and_routes():
    with tempfile.TemporaryDirectory() as name, ThreadPoolExecutor(len(WORKLOADS)) as pool:
        directory = Path(name)
        workloads = [pool.submit(workload_keys, directory, workload) for workload in WORKLOADS]
        return {*command_keys(directory), *served(directory / "store"), *(k for w in workloads for k in w.result())}


def check(expected):
    flags = [line for line in expected if line.startswith("flag ")]
    for command in {line.split()[1] for line in flags}:
        for unknown in ("--no-such-flag", "--stor", "--hel"):
            assert not accepts_flag(command, unknown), f"{command} seems to accept {unknown}; update accepts_flag()"
    present = keys_and_routes() | {line for line in flags if accepts_flag(*line.split()[1:])}
    gone = [line for line in expected if line not in present]
    sys.stdout.writelines(f"gone: {line}\n" for line in gone)
    print(f"{len(expected) - len(gone)} of {len(expected)} flags, routes and keys are present")
    return 1 if gone or not expected else 0


released = [line for file in sorted(HERE.glob("*/surface.txt")) for line in file.read_text().splitlines()]
if sys.argv[2] == "--check":
    sys.exit(check(released))
print("\n".join(sorted({*documented_flags(), *keys_and_routes()} - set(released))))
