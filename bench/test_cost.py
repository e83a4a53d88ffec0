#!/usr/bin/env python3
"""The CPU time of a test, beside that of the same programs without bruit: see bench/README.md.

    scripts/check-applications --unpack && scripts/check-servers --unpack
    . build/applications/activate && PATH=$PATH:$PWD/build/servers bench/test_cost.py build/release/bin/bruit

A subject may also be the directory of an application, such as one that scripts/check-stacks has made in build/stacks.
The native runs need root, because each host gets a network namespace.
"""
import argparse
import json
import os
import resource
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
import tomllib
from collections.abc import Callable
from contextlib import suppress
from graphlib import TopologicalSorter
from pathlib import Path
from typing import Any

EXAMPLES = Path(__file__).resolve().parent.parent / "examples"
APPLICATIONS = ("shop", "jobs", "lock", "payments")
DATE = ("--date", "2027-03-01")
READY_ATTEMPTS = 40
ETCD_HOSTS, ETCD_RATE, ETCD_SECONDS = ["n0", "n1", "n2"], 50, 5
RUNTIMES = {
    "python3": "python3 -c 'import asyncio, http.server, unittest; print()'",
    "perl": "perl -MIO::Socket::INET -MJSON::PP -MPOSIX -MPod::Usage -e 'print 1'",
    "ruby": "ruby -rjson -rnet/http -e 'puts'",
    "node": "node -e 'require(\"http\"); console.log()'",
    "java": "java -version",
    "go": "go version",
}
QUIET: dict[str, Any] = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}


def cpu_seconds() -> float:
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


class NativeHosts:
    """Hosts on a bridge. This process must be the first of its own namespaces of processes, mounts and the network."""

    def __init__(self, names: list[str], scratch: Path) -> None:
        self.names, self.scratch = names, scratch
        self.addresses = [f"10.77.0.{number + 1}" for number in range(len(names))]
        (scratch / "hosts").write_text("127.0.0.1 localhost\n" + "".join(map("{} {}\n".format, self.addresses, names)))
        script = [f"mount --bind {scratch}/hosts /etc/hosts", "mount -t tmpfs tmpfs /run",
                  "ip link add bridge0 up type bridge"]
        for number, (name, address) in enumerate(zip(names, self.addresses, strict=True)):
            (scratch / name).mkdir()
            script += [f"ip netns add {name}",
                       f"ip link add port{number} up master bridge0 type veth peer eth0 netns {name}",
                       f"ip -n {name} address add {address}/24 dev eth0",
                       f"ip -n {name} link set eth0 up", f"ip -n {name} link set lo up"]
        subprocess.run(["sh", "-ec", "\n".join(script)], check=True)

    def start(self, name: str, command: str, environment: dict[str, str] | None = None,
              **streams: Any) -> subprocess.Popen[str]:
        variables = {"BRUIT_NODE": name, "BRUIT_NODES": " ".join(self.names), "BRUIT_DIR": str(self.scratch / name),
                     "BRUIT_ADDRESS": self.addresses[self.names.index(name)],
                     "BRUIT_ADDRESSES": " ".join(self.addresses)}
        return subprocess.Popen(["nsenter", f"--net=/run/netns/{name}", "sh", "-c", command], text=True,
                                env=os.environ | variables | (environment or {}), **(QUIET | streams))


def run_application(file: dict[str, Any], services: dict[str, dict[str, Any]], hosts: NativeHosts) -> None:
    def wait_for(host: str, command: str, environment: dict[str, str]) -> None:
        for _ in range(READY_ATTEMPTS):
            time.sleep(3)  # Each failed attempt adds to the cost.
            if hosts.start(host, command, environment).wait() == 0:
                return
        sys.exit(f"`{command}` failed without bruit")

    common = file.get("environment", {})
    for name in TopologicalSorter({name: each.get("depends-on", []) for name, each in services.items()}).static_order():
        service = services[name]
        environment = common | service.get("environment", {})
        process = hosts.start(name, f"{service.get('prepare', 'true')} && {service['command']}", environment)
        if service.get("once") and process.wait() != 0:
            sys.exit(f"{name} failed without bruit")
        if "healthcheck" in service:
            wait_for(name, service["healthcheck"], environment)
    wait_for("test", file.get("setup", "true"), common)
    for step in ("load", "check"):
        if hosts.start("test", file.get(step, file["check"]), common).wait() != 0:
            sys.exit(f"`{step}` failed without bruit")


def run_etcd(hosts: NativeHosts) -> None:
    def ask(number: int, **body: object) -> None:
        name = ETCD_HOSTS[number % len(ETCD_HOSTS)]
        requests, replies = adapters[name].stdin, adapters[name].stdout
        assert requests and replies
        print(json.dumps({"src": "c1", "dest": name, "body": {"msg_id": number, **body}}), file=requests, flush=True)
        replies.readline()

    adapters = {}
    for name in ETCD_HOSTS:
        hosts.start(name, str(EXAMPLES / "servers/start-etcd.sh"))
        adapters[name] = hosts.start(name, str(EXAMPLES / "servers/etcd_kv.py"), stdin=subprocess.PIPE,
                                     stdout=subprocess.PIPE)
    for number, name in enumerate(ETCD_HOSTS):
        ask(number, type="init", node_id=name, node_ids=ETCD_HOSTS)
    for number in range(ETCD_RATE * ETCD_SECONDS):
        ask(number, type="read" if number % 2 else "write", key=number % 5, value=number)
        time.sleep(1 / ETCD_RATE)


def print_native_cost(subject: str) -> None:
    assert os.getpid() == 1, "the signal below must reach only this run"
    file = {} if subject == "etcd" else tomllib.loads(Path("bruit.toml").read_text())
    services = {}
    for name, entry in file.get("services", {}).items():
        service = entry if isinstance(entry, dict) else {"command": entry}
        for replica in range(service["replicas"]) if "replicas" in service else [""]:
            services[f"{name}{replica}"] = service
    with tempfile.TemporaryDirectory(prefix="bruit-native-") as scratch:
        os.chmod(scratch, 0o755)  # Root runs PostgreSQL as nobody.
        hosts = NativeHosts(["test", *services] if file else ETCD_HOSTS, Path(scratch))
        before = cpu_seconds()
        if file:
            run_application(file, services, hosts)
        else:
            run_etcd(hosts)
        os.kill(-1, signal.SIGKILL)
        with suppress(ChildProcessError):
            while True:
                os.wait()
        print(cpu_seconds() - before)


def native_cost(subject: str, directory: Path) -> float:
    return float(subprocess.check_output(["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child",
                                          sys.executable, Path(__file__).resolve(), "--native", subject],
                                         cwd=directory))


def cost(directory: Path, *command: object) -> float:
    """Returns the CPU seconds for each test of a command of bruit."""
    before = cpu_seconds()
    ended = subprocess.run([*map(str, command), *DATE, "--seed", "1", "--json", "-"], cwd=directory,
                           capture_output=True, text=True)
    if ended.returncode not in (0, 2):
        sys.exit(ended.stderr)
    return (cpu_seconds() - before) / int(json.loads(ended.stdout).get("runs", 1))


def row(*cells: object) -> None:
    print("| " + " | ".join(f"{cell:.2f}" if isinstance(cell, float) else str(cell) for cell in cells) + " |",
          flush=True)


def medians(measures: list[Callable[[], float]], turns: int) -> list[float]:
    samples = [[measure() for measure in measures] for _ in range(turns)]
    return [statistics.median(column) for column in zip(*samples, strict=True)]


def measure_subject(subject: str, builds: list[tuple[Path, Path]], scratch: Path, options: argparse.Namespace) -> None:
    """A build is a program and the directory of its examples."""
    places = [(bruit, scratch / f"{Path(subject).name}{number}") for number, (bruit, _) in enumerate(builds)]
    flags = ["--no-report"]
    for (_, examples), (_, place) in zip(builds, places, strict=True):
        example = examples / ("servers" if subject == "etcd" else f"applications/{subject}")
        shutil.copytree(subject if "/" in subject else example, place, symlinks=True)
    if subject == "etcd":
        flags += (f"-w lin-kv --server ./start-etcd.sh --bin etcd_kv.py --node-count {len(ETCD_HOSTS)} "
                  f"--concurrency 2n --rate {ETCD_RATE} --time-limit {ETCD_SECONDS}").split()

    def test_of(bruit: Path, place: Path) -> Callable[[], float]:
        return lambda: cost(place, bruit, "test", *flags)

    single = medians([lambda: native_cost(subject, places[0][1]), *(test_of(*each) for each in places)], options.turns)
    bound = ["--tests", options.tests] if options.tests else []
    searches = ["" if subject == "etcd" else cost(place, bruit, "hunt", "--jobs", 1, *bound) for bruit, place in places]
    row(subject, single[0], *(cell for pair in zip(single[1:], searches, strict=True) for cell in pair))


def measure_runtimes(bruit: Path, scratch: Path, turns: int) -> None:
    row("runtime", "first test", "later test", "warm start")
    for name, command in RUNTIMES.items():
        if not shutil.which(name):
            continue
        (scratch / "bruit.toml").write_text(f"load = '''{command}'''\ncheck = 'true'\n")
        test = [bruit, "test", "--app", ".", "--no-report", "--warm-starts", scratch / "starts"]
        samples = []
        for _ in range(turns):
            (scratch / "starts").write_text("")
            samples.append([cost(scratch, *test), cost(scratch, *test)])
        is_warm = "warm_programs" in (scratch / "store/latest/record.json").read_text()
        row(name, *map(statistics.median, zip(*samples, strict=True)), "yes" if is_warm else "no")


def main() -> None:
    if sys.argv[1:2] == ["--native"]:
        return print_native_cost(sys.argv[2])
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bruit", type=Path)
    parser.add_argument("subjects", nargs="*", default=[*APPLICATIONS, "etcd", "runtimes"])
    parser.add_argument("--other", nargs=2, type=Path, metavar=("BRUIT", "EXAMPLES"),
                        help="also measure this program, on the examples of its own release")
    parser.add_argument("--tests", type=int, help="of each search; default: a round")
    parser.add_argument("--turns", type=int, default=3, help="of each single test")
    options = parser.parse_args()
    os.environ["BUG"] = "none"
    builds = [(options.bruit.resolve(), EXAMPLES)]
    if options.other:
        builds.append((options.other[0].resolve(), options.other[1]))
    row("CPU seconds", "native", "single test", "test of a search",
        *["other, single", "other, search"][:2 * len(builds) - 2])
    with tempfile.TemporaryDirectory(prefix="bruit-cost-") as scratch:
        os.chmod(scratch, 0o755)
        for subject in options.subjects:
            if subject == "runtimes":
                measure_runtimes(builds[0][0], Path(scratch), options.turns)
            else:
                measure_subject(subject, builds, Path(scratch), options)
    return None


if __name__ == "__main__":
    main()
