#!/usr/bin/env python3
"""Compares the broadcast of bruit-agent with that of Valkey and NATS, on loopback. Needs Linux and root.

Every server has a subscriber and a publisher, except that Valkey's publishers all use its primary. fanout_client.cpp
connects them over TCP, and verifies every message and its order. A system that retains messages keeps 16 MiB, which a
warm-up fills. The rows take turns, and each figure is the median of the runs. CPU time is that of all servers, per
delivery. Packets and bytes are those between the servers, and like the device's writes they are per message.

In the phases 100, 1k and 20k, all publishers together send so many messages per second. In max and 16kB they saturate
the servers, and in waitaof each of 100 messages per second is followed by WAITAOF 1 1. Messages have 128 bytes, except
in 16kB.

valkey-server, nats-server, openssl, unshare, ip and fanout-client must be on the PATH.
"""
import argparse
import contextlib
import json
import os
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable
from functools import partial
from pathlib import Path

RETAINED = 16 << 20
FIRST_PORT, PEER_OFFSET = 7000, 100  # Servers reach each other at their clients' port plus the offset.
# The last step of a phase is measured, and gets the seconds.
PHASES = {"100": ["rate:100:128:"], "1k": ["rate:1000:128:"], "20k": ["rate:20000:128:"], "max": ["window:8000:128:"],
          "16kB": ["count:200:16384:1200", "window:200:16384:"], "waitaof": ["wait:100:128:"]}
COLUMNS = {"cpu": ("CPU µs", ".2f"), "deliveries": ("deliveries/s", ",.0f"), "median": ("median, ms", ".2f"),
           "p99": ("99th percentile, ms", ".2f"), "packets": ("packets", ".2f"), "bytes": ("bytes", ",.0f"),
           "disk": ("bytes to the device", ",.0f"), "memory": ("MB per server", ".0f")}
Figures = dict[str, float]


def wait_for(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError, ValueError, KeyError):
            if condition():
                return
        time.sleep(0.02)
    sys.exit(f"timed out waiting for {what}")


def ask(port: int, request: bytes, is_complete: Callable[[bytes], bool]) -> bytes:
    with socket.create_connection(("127.0.0.1", port), timeout=1) as connection:
        connection.sendall(request)
        reply = b""
        while not is_complete(reply):
            if not (data := connection.recv(65536)):
                raise OSError("the server has closed the connection")
            reply += data
        return reply


def ask_redis(port: int, command: str) -> bytes:
    return ask(port, command.encode() + b"\r\nECHO end\r\n", lambda reply: reply.endswith(b"end\r\n"))


def replies_with(port: int, command: str, text: bytes, count: int = 1) -> bool:
    return ask_redis(port, command).count(text) == count


def create_in_jetstream(subject: str, body: dict[str, object]) -> object:
    data = json.dumps(body)
    request = f'CONNECT {{"verbose":false}}\r\nSUB r 1\r\nPUB $JS.API.{subject} r {len(data)}\r\n{data}\r\n'
    reply = ask(FIRST_PORT, request.encode(), lambda reply: b"MSG r" in reply and reply.endswith(b"}\r\n"))
    return json.loads(reply.splitlines()[-1])["config"]


class Cluster:
    def __init__(self, count: int, directory: Path) -> None:
        self.ports = self.publishers = list(range(FIRST_PORT, FIRST_PORT + count))
        self.directory, self.protocol, self.retains = directory, "pubsub", False
        self.processes: list[subprocess.Popen[bytes]] = []

    def spawn(self, *command: str) -> None:
        with open(self.directory / f"log{len(self.processes)}", "wb") as log:
            self.processes.append(subprocess.Popen(command, cwd=self.directory, stdin=subprocess.DEVNULL, stdout=log,
                                                   stderr=log, start_new_session=True))

    def close(self) -> None:
        for process in self.processes:
            os.killpg(process.pid, signal.SIGKILL)  # The group includes the forks of Valkey.
            process.wait()

    def start_agents(self, programs: list[str], durable: bool = False) -> None:
        self.protocol, self.retains = "stream" if durable else "pubsub", True
        (self.directory / "key").touch(0o600)
        (self.directory / "key").write_bytes(subprocess.check_output([programs[0], "keygen"]))
        for i, port in enumerate(self.ports):
            self.spawn(programs[i % len(programs)], "run", f"--name=n{i}", "--key-file=key", f"--socket=a{i}.sock",
                       f"--listen=127.0.0.1:{port + PEER_OFFSET}", f"--client-listen=127.0.0.1:{port}",
                       f"--retain-bytes={RETAINED}", f"--data-dir=d{i}" if durable else "--in-memory",
                       f"--join=127.0.0.1:{FIRST_PORT + PEER_OFFSET}" if i else "--map-accept-incomplete")
            wait_for(partial(ask_redis, port, "PING"), "an agent")

    def start_valkey(self, durable: bool = False) -> None:
        self.protocol, self.retains = f"capped-stream:{RETAINED}" if durable else "pubsub", durable
        self.publishers = [FIRST_PORT] * len(self.ports)  # Only the primary's messages reach the replicas.
        replicas = len(self.ports) - 1
        for i, port in enumerate(self.ports):
            (self.directory / f"d{i}").mkdir()
            self.spawn("valkey-server", "--bind", "127.0.0.1", "--port", str(port), "--dir", f"d{i}", "--save", "",
                       "--repl-diskless-sync-delay", "1", "--repl-diskless-sync-max-replicas", str(replicas),
                       "--appendonly", "yes" if durable else "no", "--appendfsync", "everysec" if i else "always",
                       "--auto-aof-rewrite-percentage", "0",  # The client does not count the time of forks.
                       *(["--replicaof", "127.0.0.1", str(FIRST_PORT)] if i else []))
            wait_for(partial(ask_redis, port, "PING"), "Valkey")
        wait_for(partial(replies_with, FIRST_PORT, "INFO replication", b"state=online", replicas), "the replicas")
        for port in self.ports:
            is_idle = b"aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0"
            wait_for(partial(replies_with, port, "INFO persistence", is_idle), "the end of a rewrite")

    def start_nats(self, tls: bool = False, jetstream: bool = False) -> None:
        self.protocol, self.retains = "jetstream" if jetstream else "nats", jetstream
        if tls:
            subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out "
                           "cert.pem -subj /CN=n -addext subjectAltName=IP:127.0.0.1".split(), cwd=self.directory,
                           check=True, capture_output=True)
        for i, port in enumerate(self.ports):
            others = self.ports if jetstream else self.ports[:i]
            routes = ",".join(f'"nats://127.0.0.1:{other + PEER_OFFSET}"' for other in others)
            (self.directory / f"c{i}").write_text(
                f'server_name: n{i}\nlisten: "127.0.0.1:{port}"\n'
                f'cluster {{\nname: c\nlisten: "127.0.0.1:{port + PEER_OFFSET}"\nroutes: [{routes}]\n'
                + "tls { cert_file: cert.pem, key_file: key.pem, ca_file: cert.pem }\n" * tls + "}\n"
                + f'jetstream {{\nstore_dir: "d{i}"\n}}\n' * jetstream)
            self.spawn("nats-server", "-c", f"c{i}")
            wait_for(partial(ask, port, b"", lambda reply: b"\n" in reply), "NATS")
        if not jetstream:
            return
        stream = {"name": "T", "subjects": ["t"], "num_replicas": 3, "max_bytes": RETAINED}
        wait_for(partial(create_in_jetstream, "STREAM.CREATE.T", stream), "the stream")
        for i in range(len(self.ports)):  # This is the cheapest kind of consumer.
            config = {"name": f"c{i}", "deliver_subject": f"d{i}", "ack_policy": "none", "num_replicas": 1,
                      "mem_storage": True, "inactive_threshold": 60 * 10**9}
            wait_for(partial(create_in_jetstream, f"CONSUMER.CREATE.T.c{i}", {"stream_name": "T", "config": config}),
                     "a consumer")

    def measure(self, phases: list[str], seconds: float) -> dict[str, Figures]:
        steps = [f"count:8000:128:{RETAINED // 160 if self.retains else 16000}", "rate:50:128:0.4"]
        if self.protocol == "stream":  # Small commits make each journal checkpoint the warm-up's write-ahead log.
            steps.insert(1, f"rate:{150 * len(self.ports)}:128:3")
        measured = {}
        for phase in phases:
            steps += [*PHASES[phase][:-1], f"{PHASES[phase][-1]}{seconds}"]
            measured[phase] = len(steps) - 1
        pids = [process.pid for process in self.processes]
        lists = (",".join(map(str, each)) for each in (self.publishers, self.ports, pids))
        lines = subprocess.check_output(["fanout-client", self.protocol, *lists, *steps], cwd=self.directory).split()
        pages = statistics.mean(int(Path(f"/proc/{pid}/statm").read_text().split()[1]) for pid in pids)
        memory = {"memory": pages * os.sysconf("SC_PAGE_SIZE") / 1e6}
        return {phase: json.loads(lines[index]) | memory for phase, index in measured.items()}


def rows_of(agents: list[str]) -> dict[str, Callable[[Cluster], None]]:
    rows: dict[str, Callable[[Cluster], None]] = {
        "valkey": Cluster.start_valkey, "valkey-disk": partial(Cluster.start_valkey, durable=True),
        "nats": Cluster.start_nats, "nats-tls": partial(Cluster.start_nats, tls=True),
        "jetstream": partial(Cluster.start_nats, jetstream=True)}
    for name, paths in (agent.split("=", 1) for agent in agents):
        programs = [os.path.abspath(path) for path in paths.split(",")]
        rows[name] = partial(Cluster.start_agents, programs=programs)
        rows[f"{name}-disk"] = partial(Cluster.start_agents, programs=programs, durable=True)
    return rows


def print_versions(rows: list[str]) -> None:
    for prefixes, program in (("valkey",), "valkey-server"), (("nats", "jetstream"), "nats-server"):
        if any(row.startswith(prefixes) for row in rows):
            print(subprocess.check_output([program, "--version"], text=True).split(" sha=")[0].strip())


def print_table(title: str, rows: dict[str, list[Figures]]) -> None:
    print(f"\n| {title} |", *(f"{heading} |" for heading, _ in COLUMNS.values()))
    print("|---" * (len(COLUMNS) + 1) + "|")
    for name, runs in rows.items():
        cells = (format(statistics.median(run[key] for run in runs), style) for key, (_, style) in COLUMNS.items())
        print(f"| {name}{' (overloaded)' * any(run['shed'] for run in runs)} |", *(f"{cell} |" for cell in cells),
              flush=True)


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # The exit stops the servers.
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rows", nargs="*", default=["agent", "valkey", "nats"],
                        help="Run these rows of bench/README.md (default: agent valkey nats)")
    parser.add_argument("--servers", default="3,10,25", help="Run clusters of these sizes (default: %(default)s)")
    parser.add_argument("--phases", default="100,1k,20k,max", help="Run these phases (default: %(default)s)")
    parser.add_argument("--seconds", type=float, default=1, help="Run each phase for this long (default: 1)")
    parser.add_argument("--runs", type=int, default=5, help="Start each row this often (default: 5)")
    parser.add_argument("--agent", action="append", default=["agent=build/release/bin/bruit-agent"],
                        metavar="NAME=PATH,...", help="Define the rows NAME and NAME-disk, whose agents are a mix "
                        "of these programs (default: agent=build/release/bin/bruit-agent)")
    parser.add_argument("--directory", default="/var/tmp",
                        help="Keep the servers' data here, on a block device (default: %(default)s)")
    options = parser.parse_args()
    rows, phases = rows_of(options.agent), options.phases.split(",")
    if unknown := {*options.rows} - rows.keys() | {*phases} - PHASES.keys():
        parser.error(f"unknown rows or phases: {', '.join(sorted(unknown))}")
    if not os.environ.get("FANOUT_IS_ISOLATED"):
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv], os.environ | {"FANOUT_IS_ISOLATED": "1"})
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    print_versions(options.rows)
    for count in map(int, options.servers.split(",")):
        tables: dict[str, dict[str, list[Figures]]] = {phase: defaultdict(list) for phase in phases}
        for name in options.rows * options.runs:
            with tempfile.TemporaryDirectory(prefix="fanout-", dir=options.directory) as directory, \
                    contextlib.closing(Cluster(count, Path(directory))) as cluster:
                rows[name](cluster)
                for phase, figures in cluster.measure(phases, options.seconds).items():
                    tables[phase][name].append(figures)
        for phase, table in tables.items():
            print_table(f"{count} servers, {phase}", table)


if __name__ == "__main__":
    main()
