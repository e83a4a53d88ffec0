#!/usr/bin/env python3
"""Compares the durable SET of bruit-agent programs and Valkey. It needs Linux, redis-py and redis-tools.

Each server is alone in its cluster, and replies to a SET after a sync of its disk: the agents have a data directory,
and Valkey has `appendfsync always`. Clients overwrite random keys of 24 bytes with values of 8. The servers take turns,
so that a change in the load of the machine affects all of them.
"""
import argparse
import contextlib
import signal
import statistics
import sys
import tempfile
from dataclasses import dataclass, field
from pathlib import Path

from agent_keys import VALUE, Server, Servers, wait_for

# The options of redis-benchmark, and the requests of a first turn that only estimates the rate.
LOADS = {"pipelined": ("-c 16 -P 32", 10_240), "one client": ("-c 1", 300)}


def process_figure(server: Server, file: str, name: str) -> int:
    lines = Path(f"/proc/{server.process.pid}/{file}").read_text().splitlines()
    return next(int(line.split()[1]) for line in lines if line.startswith(name + ":"))


@dataclass
class Turns:
    rates: list[float] = field(default_factory=list)
    requests: int = 0
    written: int = 0  # bytes that the server and its children have sent to the disk


class Subject:
    def __init__(self, name: str, server: Server, keys: int) -> None:
        self.name, self.server, self.keys = name, server, keys
        self.empty_memory = server.memory()
        server.fill(0, keys)
        self.wait_until_idle()
        self.turns = {load: Turns() for load in LOADS}

    def wait_until_idle(self) -> None:
        """A rewrite of Valkey's log belongs to its own turn."""
        wait_for(lambda: not self.server.client.info("persistence").get("aof_rewrite_in_progress"))

    def take_turn(self, load: str, seconds: float) -> None:
        options, trial_requests = LOADS[load]
        turns = self.turns[load]
        rate = turns.rates[-1] if turns.rates else self.server.rate(trial_requests, options, self.keys, "SET", VALUE)
        requests = max(trial_requests, int(rate * seconds))
        before = process_figure(self.server, "io", "write_bytes")
        turns.rates.append(self.server.rate(requests, options, self.keys, "SET", VALUE))
        self.wait_until_idle()
        turns.requests += requests
        turns.written += process_figure(self.server, "io", "write_bytes") - before

    def row(self) -> list[str]:
        if self.server.client.dbsize() != self.keys:
            raise RuntimeError(f"{self.name} does not have {self.keys} keys, so the load was not one of overwrites")
        cells = [self.name]
        for turns in self.turns.values():
            cells += [f"{statistics.median(turns.rates):,.0f} ({min(turns.rates):,.0f} to {max(turns.rates):,.0f})",
                      f"{turns.written / turns.requests:,.0f}"]
        memory = (self.server.memory(), 1024 * process_figure(self.server, "status", "VmHWM"))
        return cells + [f"{(size - self.empty_memory) / self.keys:.0f}" for size in memory]


def start_valkey(program: Path, directory: Path, stack: contextlib.ExitStack) -> Server:
    server = Server(directory, "valkey", [str(program.absolute()), "--port", "0", "--unixsocket", "valkey.sock",
                                          "--save", "", "--appendonly", "yes", "--appendfsync", "always"])
    stack.callback(server.stop)
    return server


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("agents", type=Path, nargs="+", metavar="agent", help="a program bruit-agent")
    parser.add_argument("--valkey", type=Path, metavar="PROGRAM", help="the program valkey-server")
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--turns", type=int, default=5, help="of each server under each load (default: 5)")
    parser.add_argument("--seconds", type=float, default=3, help="the length of a turn (default: 3)")
    parser.add_argument("--directory", type=Path, help="on the disk to measure (default: the temporary directory)")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # So that the servers are stopped.
    with contextlib.ExitStack() as stack:
        def new_directory() -> Path:
            return Path(stack.enter_context(tempfile.TemporaryDirectory(dir=arguments.directory)))

        servers = [(str(agent), Servers(str(agent.resolve()), new_directory(), stack).agent("agent"))
                   for agent in arguments.agents]
        if arguments.valkey:
            servers.append(("Valkey", start_valkey(arguments.valkey, new_directory(), stack)))
        subjects = [Subject(name, server, arguments.keys) for name, server in servers]
        for _ in range(arguments.turns):
            for load in LOADS:
                for subject in subjects:
                    subject.take_turn(load, arguments.seconds)
        header = ["server", *(f"{load}: {unit}" for load in LOADS for unit in ("SET/s", "bytes written per SET")),
                  "memory per key, B", "at its peak, B"]
        for cells in (header, ["---"] * len(header), *(subject.row() for subject in subjects)):
            print("| " + " | ".join(cells) + " |")


if __name__ == "__main__":
    main()
