#!/usr/bin/env python3
"""Upgrades three agents with data directories one after the other, while all three publish.

    bench/agent_upgrade.py OLD_AGENT NEW_AGENT

Each host runs `bruit-agent subscribe --cursor`, which is upgraded with its agent. Members of different wire versions
refuse each other, so the cluster is partitioned until the last upgrade. The script exits with status 1 unless every
subscriber prints every acknowledged value, in the order of its publisher, and meets no gap.
"""

import argparse
import collections
import json
import socket
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

from agent_waiting import PATIENCE, wait_for

BATCH = 10


def free_addresses(count: int) -> list[str]:
    listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    addresses = [f"127.0.0.1:{listener.getsockname()[1]}" for listener in listeners]
    for listener in listeners:
        listener.close()
    return addresses


class Host:
    """One data directory and one cursor, with the agent and the subscriber that use them."""

    def __init__(self, directory: Path, name: str, address: str, seeds: list[str]) -> None:
        self.directory, self.name = directory, name
        self.socket = directory / f"{name}.sock"
        self.flags = ["--name", name, "--listen", address, "--key-file", "key", "--data-dir", name]
        self.flags += [word for seed in seeds for word in ("--join", seed)]
        self.program = ""
        self.processes: list[subprocess.Popen[bytes]] = []  # The agent, then the subscriber.

    def spawn(self, command: str, *words: str) -> None:
        with open(self.directory / f"{self.name}.values", "ab") as output, \
                open(self.directory / f"{self.name}.log", "ab") as log:
            self.processes.append(subprocess.Popen([self.program, command, "--socket", self.socket, *words],
                                                   cwd=self.directory, stdout=output, stderr=log))

    def start(self, program: str) -> None:
        self.program = program
        self.spawn("run", *self.flags)
        if not wait_for(lambda: self.members() or self.has_failed()) or self.has_failed():
            raise RuntimeError(f"Agent {self.name} did not start:\n{self.log()}")
        self.spawn("subscribe", "t", "--cursor", f"{self.name}.cursor", "--on-gap", f"echo >> {self.name}.gaps")

    def stop(self, kills_agent: bool) -> None:
        for index, process in enumerate(self.processes):
            if kills_agent and index == 0:
                process.kill()
            else:
                process.terminate()
            process.wait(PATIENCE)
        self.processes.clear()

    def has_failed(self) -> bool:
        return any(process.poll() is not None for process in self.processes)

    def members(self) -> int:
        status = subprocess.run([self.program, "status", "--json", "--socket", self.socket], capture_output=True,
                                timeout=PATIENCE, check=False)
        return json.loads(status.stdout)["members"] if status.returncode == 0 else 0

    def log(self) -> str:
        return (self.directory / f"{self.name}.log").read_text()

    def values(self) -> list[str]:
        return (self.directory / f"{self.name}.values").read_text().splitlines()

    def gaps(self) -> int:
        path = self.directory / f"{self.name}.gaps"
        return path.stat().st_size if path.exists() else 0


class Publisher(threading.Thread):
    """Publishes "HOST-NUMBER" with ascending numbers, and reconnects when its agent is back."""

    def __init__(self, host: Host, rate: int) -> None:
        super().__init__(daemon=True)
        self.host, self.pause = host, BATCH / rate
        self.sent = 0
        self.acknowledged: list[str] = []
        self.ends = threading.Event()

    def run(self) -> None:
        while not self.ends.wait(0.05):
            try:
                with socket.socket(socket.AF_UNIX) as connection:
                    connection.settimeout(PATIENCE)
                    connection.connect(str(self.host.socket))
                    self.publish(connection)
            except OSError:
                continue

    def publish(self, connection: socket.socket) -> None:
        with connection.makefile("rb") as replies:
            while not self.ends.wait(self.pause):
                values = [f"{self.host.name}-{self.sent + offset}" for offset in range(BATCH)]
                self.sent += BATCH
                connection.sendall("".join(f"PUBLISH t {value}\r\n" for value in values).encode())
                self.acknowledged += [value for value in values if replies.readline().startswith(b":")]


def check(host: Host, acknowledged: set[str], allows_repeats: bool) -> bool:
    """Prints what the host's subscriber has seen, and returns whether that is correct."""
    values = host.values()
    distinct = list(dict.fromkeys(values))
    highest: dict[str, int] = collections.defaultdict(int)
    reordered = 0
    for value in distinct:
        publisher, number = value.split("-")
        reordered += int(number) < highest[publisher]
        highest[publisher] = max(highest[publisher], int(number))
    missing, repeated = len(acknowledged - set(values)), len(values) - len(distinct)
    print(f"{host.name}: {len(distinct)} values, {missing} missing, {reordered} out of order, {repeated} repeated, "
          f"{host.gaps()} gaps")
    is_correct = not (missing or reordered or host.gaps() or host.has_failed() or (repeated and not allows_repeats))
    if not is_correct:
        print(host.log(), file=sys.stderr)
    return is_correct


def upgrade(hosts: list[Host], arguments: argparse.Namespace) -> bool:
    for host in hosts:
        host.start(arguments.old_agent)
    if not wait_for(lambda: all(host.members() == len(hosts) for host in hosts)):
        raise RuntimeError("The old agents did not form a cluster:\n" + hosts[0].log())
    publishers = [Publisher(host, arguments.rate) for host in hosts]
    for publisher in publishers:
        publisher.start()
    time.sleep(arguments.seconds)
    is_loaded = True
    for host, publisher in zip(hosts, publishers):
        host.stop(arguments.kill)
        before = len(publisher.acknowledged)
        host.start(arguments.new_agent)
        time.sleep(arguments.seconds)
        after = len(publisher.acknowledged) - before
        print(f"{host.name}: upgraded after {before} acknowledged values, and acknowledged {after} more")
        is_loaded = is_loaded and before > 0 and after > 0
    for publisher in publishers:
        publisher.ends.set()
        publisher.join()
    acknowledged = {value for publisher in publishers for value in publisher.acknowledged}
    wait_for(lambda: all(acknowledged <= set(host.values()) for host in hosts))
    print(f"{len(acknowledged)} values were acknowledged")
    return all([is_loaded, *(check(host, acknowledged, arguments.kill) for host in hosts)])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("old_agent", "new_agent"):
        parser.add_argument(name, type=lambda path: str(Path(path).resolve()))
    parser.add_argument("--seconds", type=float, default=5, help="the time before and after each upgrade (default: 5)")
    parser.add_argument("--rate", type=int, default=500, help="the most values per second and agent (default: 500)")
    parser.add_argument("--kill", action="store_true", help="stop the old agents with SIGKILL; values may then repeat")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="bruit-upgrade-") as name:
        directory = Path(name)
        (directory / "key").touch(0o600)
        (directory / "key").write_bytes(subprocess.check_output([arguments.old_agent, "keygen"]))
        addresses = free_addresses(3)
        hosts = [Host(directory, name, address, addresses) for name, address in zip("abc", addresses)]
        try:
            is_correct = upgrade(hosts, arguments)
        finally:
            for host in hosts:
                host.stop(kills_agent=True)
    print("passed" if is_correct else "FAILED")
    return 0 if is_correct else 1


if __name__ == "__main__":
    sys.exit(main())
