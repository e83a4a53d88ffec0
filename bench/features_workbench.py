"""The rows of features.py for the commands of bruit, for applications in the sandbox, and for a node on stdin."""
import dataclasses
import json
import re
import shutil
import sys
import urllib.request
from collections.abc import Callable
from pathlib import Path

from feature_costs import Cost, Row, Trial
from features_agent import wait_for

WHOLE_SETS = "each read returns all values"
# The challenge whose reference node serves the workload.
NODES = {"broadcast": "3d", "g-counter": "4", "kafka": "5c", "txn-rw-register": "6c", "unique-ids": "2"}
Measure = Callable[[Trial], Cost]


def bruit(line: str, statuses: tuple[int, ...] = (0,)) -> Measure:
    """`line` may name the size, the seed, and the program as `{bruit}`."""
    def measure(trial: Trial) -> Cost:
        words = [word.format(size=trial.size, seed=trial.seed, bruit=trial.bruit) for word in line.split()]
        return trial.run(trial.bruit, *words, statuses=statuses)
    return measure


def after(preparation: Callable[[Trial], object], measure: Measure) -> Measure:
    def both(trial: Trial) -> Cost:
        preparation(trial)
        return measure(trial)
    return both


def test(workload: str, flags: str = "--virtual-time --rate 100 --time-limit {size}") -> Measure:
    models = " --consistency-models read-committed" if workload.startswith("txn") else ""
    return bruit(f"test -w {workload} {flags}{models} --seed {{seed}} --no-report --bin {{bruit}} -- "
                 f"node --challenge {NODES[workload]}")


def of_stored_run(workload: str, measure: Measure) -> Measure:
    """Measures in a directory whose store has one run of the workload. Several rows share that run."""
    def in_store(trial: Trial) -> Cost:
        trial = dataclasses.replace(trial, directory=trial.shared / f"{workload}-{trial.size}")
        if not trial.directory.exists():
            trial.directory.mkdir()
            test(workload)(trial)
        return measure(trial)
    return in_store


def check_register(trial: Trial) -> Cost:
    """Five clients at a time write and read one register."""
    with open(trial.directory / "history.edn", "w") as history:
        for value in trial.shuffled()[::5]:
            for kind in "invoke", "ok":
                for process in range(5):
                    step = f":f :{'read' if process else 'write'}, :value [0 {value}]"
                    history.write(f"{{:process {process}, :type :{kind}, {step}}}\n")
    return bruit("check -w lin-kv --workload-only history.edn")(trial)


def serve(trial: Trial) -> Cost:
    """Lists a store with many runs."""
    test("unique-ids", "--virtual-time --time-limit 1")(trial)
    run = (trial.directory / "store/latest").resolve()
    for number in range(1, trial.size):
        shutil.copytree(run, run.with_name(f"20260101T000000.{number:03}Z"))
    with trial.start(trial.bruit, "serve", "--port", 0) as server:
        wait_for(lambda: re.search("Press Ctrl-C", server.said()))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        address = re.findall(r"http://\S+", server.said())[0]
        opener.open(address).read()
        opener.open(address.replace("/?", "/api/runs?")).read()
        server.interrupt()
        return server.finish()


def write_compose_file(trial: Trial) -> None:
    services = "".join(f"  s{number}:\n    build: .\n    command: python3 -m http.server 8000\n"
                       for number in trial.shuffled())
    (trial.directory / "compose.yaml").write_text("services:\n" + services)
    (trial.directory / "Dockerfile").write_text("FROM python:3\nCOPY . .\n")


def node(*flags: str) -> Measure:
    """Broadcasts the values, and reads them 20 times."""
    def measure(trial: Trial) -> Cost:
        bodies: list[dict[str, object]] = [{"type": "init", "node_id": "n0", "node_ids": ["n0"]}]
        for count, value in enumerate(trial.shuffled(), 1):
            bodies.append({"type": "broadcast", "message": value})
            bodies += [{"type": "read"}] * (count % (trial.size // 20) == 0)
        lines = "".join(json.dumps({"src": "c1", "dest": "n0", "body": body | {"msg_id": number}}) + "\n"
                        for number, body in enumerate(bodies))
        return trial.run(trial.bruit, "node", "--challenge", "3e", *flags, stdin=lines.encode())
    return measure


def shards(line: str) -> Callable[[Trial], None]:
    def run(trial: Trial) -> None:
        for shard in range(2):
            bruit(line.replace("SHARD", f"--parts . --shard {shard}/2"), (0, 2))(trial)
    return run


# --- Applications ---

def write_application(trial: Trial, check: str, service: str = "sleep 1d") -> None:
    shutil.copy(Path(__file__).with_name("feature_servers.py"), trial.directory)
    (trial.directory / "bruit.toml").write_text(
        f"version = 2\nload = 'true'\ncheck = '{check}'\nblind-check = 'accept'\n[services]\nserver = '{service}'\n")


def sandbox_row(name: str, kind: str, size: int, unit: str) -> Row:
    def line(trial: Trial) -> str:
        return f"{sys.executable} -S feature_servers.py {kind} {trial.size}"

    def write(trial: Trial) -> None:
        write_application(trial, line(trial))

    return Row(f"Application: {name}", size, unit, after(write, bruit("test --app . --seed {seed} --no-report")),
               after(write, lambda trial: trial.run(*line(trial).split())))


def write_web_application(trial: Trial) -> None:
    write_application(trial, "true", f"{sys.executable} -m http.server 8000")


def copy_application_with_database(trial: Trial) -> None:
    """The corrected example `lock` has two replicas in Node.js, and Redis."""
    shutil.copytree(Path(__file__).parent.parent / "examples/applications/lock", trial.directory, dirs_exist_ok=True)
    with open(trial.directory / "bruit.toml", "a") as file:
        file.write("[environment]\nBUG = 'none'\n")


def replay(trial: Trial) -> Cost:
    """`flood` loses a value if a message is lost."""
    flood = ["--bin", trial.bruit, "--", "node", "--strategy", "flood"]
    trial.run(trial.bruit, "hunt", "-w", "broadcast", "--kinds", "loss", "--seed", trial.seed, "--jobs", 1,
              "--shrink-tests", 0, *flood, statuses=(1,))
    found = next(trial.directory.glob("store/hunt/2*/finding.txt"))
    copies = [shutil.copy(found, trial.directory / f"{number}.txt") for number in range(trial.size)]
    return trial.run(trial.bruit, "replay", "--jobs", 1, *copies, *flood, statuses=(1,))


HUNT = "hunt -w broadcast --node-count 3 --seed {seed} --jobs 1 --tests {size} SHARD --bin {bruit} -- node"
SWEEP = "sweep --strategy tree,rounds --seeds 1..{size} --jobs 1 SHARD"

ROWS = [
    Row("`bruit test`, broadcast", 10, "s", test("broadcast"), exception=WHOLE_SETS),
    *(Row(f"`bruit {name}`, broadcast", 10, "s", of_stored_run("broadcast", bruit(f"{name} latest")),
          exception=WHOLE_SETS) for name in ("check", "report", "explain")),
    *(row for workload in ("g-counter", "kafka", "txn-rw-register") for row in (
        Row(f"`bruit test`, {workload}", 4, "s", test(workload)),
        *(Row(f"`bruit {name}`, {workload}", 4, "s", of_stored_run(workload, bruit(f"{name} latest")))
          for name in ("check", "report", "explain")))),
    Row("`bruit test` in real time, unique-ids", 200, "per second", test("unique-ids", "--rate {size} --time-limit 2")),
    Row("`bruit check`, lin-kv", 5000, "operations", check_register, exception="linearizability is exponential"),
    Row("`bruit challenge`", 0, "", bruit("challenge 3d --virtual-time --seed {seed}")),
    Row("`bruit hunt`, a node", 2, "tests", bruit(HUNT.replace("SHARD", ""), (0, 2))),
    Row("`bruit hunt`, an application", 3, "tests",
        after(write_web_application, bruit("hunt --seed {seed} --jobs 1 --tests {size}", (0, 2)))),
    Row("`bruit hunt`, threads and a database", 3, "tests",
        after(copy_application_with_database, bruit("hunt --seed {seed} --jobs 1 --tests {size}", (0, 2)))),
    Row("`bruit hunt merge`", 1, "tests",
        after(shards(HUNT), bruit("hunt merge hunt-0-of-2.json hunt-1-of-2.json", (0, 2)))),
    Row("`bruit replay`", 2, "findings", replay),
    Row("`bruit init`", 4, "services", after(write_compose_file, bruit("init"))),
    Row("`bruit serve`", 50, "runs", serve),
    Row("`bruit sim`, by duration", 20, "s", bruit("sim --challenge 3e --seed {seed} --time-limit {size}"),
        exception=WHOLE_SETS),
    Row("`bruit sim`, by nodes", 10, "nodes", bruit("sim --rate 100 --seed {seed} --node-count {size}")),
    Row("`bruit sweep`", 10, "seeds", bruit(SWEEP.replace("SHARD", ""))),
    Row("`bruit sweep merge`", 10, "seeds",
        after(shards(SWEEP), bruit("sweep merge sweep-0-of-2.json sweep-1-of-2.json"))),
    Row("`bruit explore`", 200, "runs", bruit("explore -k 2 --jobs 1 --seed {seed} --limit {size}", (0, 2)),
        exception="the schedules are exponential"),
    Row("`bruit node` on stdin", 10_000, "values", node()),
    Row("`bruit journal`", 2000, "values", after(node("--journal", "data"), bruit("journal data/n0.journal --values"))),
    *(Row(f"`bruit {line.split()[0]}`", 0, "", bruit(line)) for line in ("doctor", "manual", "completion bash")),
    sandbox_row("a thread for each connection", "threads", 20, "connections"),
    sandbox_row("the same with timeouts", "timeouts", 20, "connections"),
    sandbox_row("a process for each connection", "processes", 20, "connections"),
    sandbox_row("a pool of threads", "pool", 20, "threads"),
    sandbox_row("short connections", "connections", 200, "connections"),
    sandbox_row("new files", "files", 200, "files"),
    sandbox_row("log lines", "lines", 2000, "lines"),
]
