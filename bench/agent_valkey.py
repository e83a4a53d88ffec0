#!/usr/bin/env python3
"""Compares the keys of bruit-agent programs with those of Valkey. It needs Linux, redis-py and redis-tools.

Keys have 24 bytes and values 8. A durable server replies to a SET after a sync of its disk: the agents have a data
directory, and Valkey has `appendfsync always`. Clients read or overwrite random keys. The servers take turns, so that a
change in the load of the machine affects all of them.

Each server is alone, except in the part `hosts`. There the clients use one of three agents, or a primary with two
replicas. The replicas have `appendfsync everysec`, because an agent too stores the writes of others in the background.
"""
import argparse
import contextlib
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
from pathlib import Path

from agent_keys import VALUE, Server, Servers, wait_for
from agent_pipelines import Pipelines

PIPELINED, ONE_CLIENT = "-c 16 -P 32", "-c 1"
PARTS = ("durable", "mixed", "memory", "hosts")


def describe_file_system(directory: Path) -> str:
    """A journal of the file system makes each append dear, and Valkey's log grows with every write."""
    found = subprocess.check_output(["findmnt", "--noheadings", "--output", "FSTYPE,SOURCE", "--target", directory],
                                    text=True)
    kind, device = found.split()[:2]
    if kind != "ext4":
        return kind
    has_journal = any(Path("/proc/fs/jbd2").glob(f"{Path(device).resolve().name}-*"))
    return f"ext4 {'with' if has_journal else 'without'} a journal"


class Subject:
    def __init__(self, server: Server, keys: int, seconds: float) -> None:
        self.server, self.keys, self.seconds = server, keys, seconds
        self.rates: dict[tuple[str, ...], float] = {}  # the latest of each load
        empty = server.memory()
        server.fill(0, keys)
        if self.persistence("aof_enabled"):
            self.wait_until_idle()
            server.client.bgrewriteaof()  # Valkey starts faster from a rewritten log.
        self.wait_until_idle()
        self.bytes_per_key = (server.memory() - empty) / keys

    def persistence(self, name: str) -> object:
        return self.server.client.info("persistence").get(name)

    def wait_until_idle(self) -> None:
        """A rewrite of Valkey's log belongs to its own turn."""
        wait_for(lambda: not self.persistence("aof_rewrite_in_progress"))

    def rate(self, options: str, *command: str) -> float:
        load = (options, *command)
        trial = 10_240 if options == PIPELINED else 300
        estimate = self.rates.get(load) or self.server.rate(trial, options, self.keys, *command)
        self.rates[load] = self.server.rate(max(trial, int(estimate * self.seconds)), options, self.keys, *command)
        self.wait_until_idle()
        if self.server.client.dbsize() != self.keys:
            raise RuntimeError(f"a server does not have {self.keys} keys, so the load was not one of overwrites")
        return self.rates[load]

    def mixed_rate(self, pipelines: Pipelines, replicas: int) -> float:
        rate = pipelines.rate(self.server.socket, self.seconds, replicas)
        self.wait_until_idle()
        return rate

    def restart(self) -> float:
        """Returns the keys per second."""
        self.server.stop()
        start = time.monotonic()
        self.server.start()
        wait_for(lambda: self.server.client.dbsize() == self.keys)
        return self.keys / (time.monotonic() - start)


Measure = Callable[[Subject], float]


def load(options: str, *command: str) -> Measure:
    return lambda subject: subject.rate(options, *command)


def mixed(pipelines: Pipelines, replicas: int = 0) -> Measure:
    return lambda subject: subject.mixed_rate(pipelines, replicas)


def start_agents(servers: Servers, is_durable: bool, replicas: int) -> Server:
    """Returns the one that the clients use."""
    first = servers.agent("agent", is_durable=is_durable)
    for number in range(replicas):
        other = servers.agent(f"other{number}", first, is_durable=is_durable)
        wait_for(lambda: other.status("ready") == "True")
    return first


def start_valkey(program: Path, directory: Path, stack: contextlib.ExitStack, is_durable: bool,
                 replicas: int) -> Server:
    """Returns the primary."""
    def start(name: str, sync: str, *flags: str) -> Server:
        (directory / name).mkdir()
        durability = ["--appendonly", "yes", "--appendfsync", sync] if is_durable else []
        server = Server(directory / name, name, [str(program.absolute()), "--bind", "127.0.0.1", "--unixsocket",
                                                 f"{name}.sock", "--save", "", *durability, *flags])
        stack.callback(server.stop)
        return server

    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = str(probe.getsockname()[1] if replicas else 0)
    primary = start("valkey", "always", "--port", port, "--repl-diskless-sync-delay", "0")
    for number in range(replicas):
        replica = start(f"replica{number}", "everysec", "--port", "0", "--replicaof", "127.0.0.1", port)
        wait_for(lambda: replica.client.info("replication")["master_link_status"] == "up")
    return primary


def start_servers(arguments: argparse.Namespace, parent: Path | None, replicas: int,
                  stack: contextlib.ExitStack) -> list[Server]:
    """Without a parent directory, they run in memory. Valkey is the last."""
    def new_directory() -> Path:
        return Path(stack.enter_context(tempfile.TemporaryDirectory(dir=parent)))

    is_durable = parent is not None
    agents = [start_agents(Servers(str(agent.resolve()), new_directory(), stack), is_durable, replicas)
              for agent in arguments.agents]
    return [*agents, start_valkey(arguments.valkey, new_directory(), stack, is_durable, replicas)]


def print_row(*cells: str) -> None:
    print("| " + " | ".join(cells) + " |", flush=True)


def compare(arguments: argparse.Namespace, parent: Path | None, measures: dict[str, Measure],
            replicas: int = 0) -> None:
    with contextlib.ExitStack() as stack:
        servers = start_servers(arguments, parent, replicas, stack)
        subjects = [Subject(server, arguments.keys, arguments.seconds) for server in servers]
        os.sync()
        for title, measure in measures.items():
            turns: dict[Subject, list[float]] = defaultdict(list)
            for subject in arguments.turns * subjects:
                turns[subject].append(measure(subject))
            *ours, theirs = (statistics.median(figures) for figures in turns.values())
            print_row(title, *(f"{figure:,.0f} ({figure / theirs:.2f}×)" for figure in ours), f"{theirs:,.0f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("agents", type=Path, nargs="+", metavar="agent", help="a program bruit-agent")
    parser.add_argument("--valkey", type=Path, metavar="PROGRAM", required=True, help="the program valkey-server")
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--turns", type=int, default=3, help="of each server under each load (default: 3)")
    parser.add_argument("--seconds", type=float, default=2, help="the length of a turn (default: 2)")
    parser.add_argument("--directory", type=Path, action="append",
                        help="on a file system to measure; may be repeated (default: the temporary directory)")
    parser.add_argument("--only", choices=PARTS, action="append", help="run only this part; may be repeated")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # So that the servers are stopped.
    first, *others = arguments.directory or [Path(tempfile.gettempdir())]

    def writes(directory: Path) -> dict[str, Measure]:
        name = describe_file_system(directory)
        return {f"Durable `SET`s per second, pipelined, on {name}": load(PIPELINED, "SET", VALUE),
                f"Durable `SET`s per second, one client, on {name}": load(ONE_CLIENT, "SET", VALUE)}

    print_row("", *map(str, arguments.agents), "Valkey")
    print_row(*["---"] * (len(arguments.agents) + 2))
    parts, keys = arguments.only or PARTS, arguments.keys
    if "durable" in parts:
        compare(arguments, first, {"Bytes of memory per key": lambda subject: subject.bytes_per_key,
                                   "Keys per second of a restart": Subject.restart,
                                   "`GET`s per second, pipelined": load(PIPELINED, "GET"),
                                   "`GET`s per second, one client": load(ONE_CLIENT, "GET"), **writes(first)})
        for directory in others:
            compare(arguments, directory, writes(directory))
    if "mixed" in parts:
        compare(arguments, first, {
            "Durable `SET` and `GET` in turn, pipelined": mixed(Pipelines(["SET", "GET"], 16, 32, keys)),
            "Durable, one `SET` to nine `GET`s, one client": mixed(Pipelines(["SET"] + 9 * ["GET"], 1, 100, keys)),
            "Durable `SET` and `PUBLISH` in turn, one client": mixed(Pipelines(["SET", "PUBLISH"], 1, 100, keys))})
    if "memory" in parts:
        compare(arguments, None, {"`SET`s per second, pipelined, in memory": load(PIPELINED, "SET", VALUE)})
    if "hosts" in parts:
        sets = mixed(Pipelines(["SET"], 16, 32, keys), replicas=2)
        compare(arguments, first, {"Durable `SET`s per second, pipelined, on three hosts": sets}, replicas=2)
        compare(arguments, None, {"`SET`s per second, pipelined, in memory on three hosts": sets}, replicas=2)


if __name__ == "__main__":
    main()
