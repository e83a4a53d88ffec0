#!/usr/bin/env python3
"""Upgrades three agents one after the other, while all three publish and write keys.

    tests/agent/agent_upgrade.py OLD_AGENT NEW_AGENT [--in-memory] [--avoid-hub HOST...]

Each host runs `bruit-agent subscribe --cursor`, which is upgraded with its agent. The script exits with status 1 unless
every subscriber prints every acknowledged value, in the order of its publisher, and meets no gap. All agents must also
end with the same keys, as the acknowledged writes, deletes and times to live have left them.

No agent may refuse a peer, and a key and a value must reach the agents of the other release within 2 s. The script
needs redis-py.
"""

import argparse
import collections
import itertools
import json
import math
import os
import random
import socket
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any, NamedTuple

import redis  # type: ignore

from agent_waiting import PATIENCE, wait_for

BATCH = 10
CROSSING_MAX = 2  # Seconds.
REFUSALS = ["peer_wrong_key_total", "peer_foreign_cluster_total", "peer_unknown_version_total", "peer_malformed_total"]
TTL_SLACK = 2  # Seconds by which a deadline may move in transit and in a restart.


def free_addresses(count: int) -> list[str]:
    listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    addresses = [f"127.0.0.1:{listener.getsockname()[1]}" for listener in listeners]
    for listener in listeners:
        listener.close()
    return addresses


class Entry(NamedTuple):
    value: str | None = None  # None if the key is absent.
    deadline: float = math.inf

    def matches(self, other: "Entry") -> bool:
        return self.value == other.value and math.isclose(self.deadline, other.deadline, rel_tol=0, abs_tol=TTL_SLACK)


class Host:
    """One cursor and perhaps a data directory, with the agent and the subscriber that use them."""

    def __init__(self, directory: Path, name: str, address: str, seeds: list[str], is_in_memory: bool) -> None:
        self.directory, self.name, self.is_in_memory = directory, name, is_in_memory
        self.socket = directory / f"{name}.sock"
        self.flags = ["--name", name, "--listen", address, "--key-file", "key"]
        self.flags += [] if is_in_memory else ["--data-dir", name]
        # An agent before 0.10 would refuse the flag, and only warns of the variable.
        self.environment = dict(os.environ, BRUIT_AGENT_IN_MEMORY=str(is_in_memory).lower())
        self.flags += [word for seed in seeds for word in ("--join", seed)]
        self.client = redis.Redis(unix_socket_path=str(self.socket), socket_timeout=PATIENCE, decode_responses=True)
        self.program = ""
        self.refusals = 0
        self.member = name  # Values have an order only within one member.
        self.processes: list[subprocess.Popen[bytes]] = []  # The agent, then the subscriber.

    def spawn(self, command: str, *words: str) -> None:
        with open(self.directory / f"{self.name}.values", "ab") as output, \
                open(self.directory / f"{self.name}.log", "ab") as log:
            self.processes.append(subprocess.Popen([self.program, command, "--socket", self.socket, *words],
                                                   cwd=self.directory, env=self.environment, stdout=output, stderr=log))

    def start(self, program: str) -> None:
        self.program = program
        if self.is_in_memory:  # The agent is a new member, whose subscriber must get the whole log again.
            self.member += "+"
            for suffix in "cursor", "values":
                (self.directory / f"{self.name}.{suffix}").unlink(missing_ok=True)
        self.spawn("run", *self.flags)
        if not wait_for(lambda: self.members() or self.has_failed()) or self.has_failed():
            raise RuntimeError(f"Agent {self.name} did not start:\n{self.log()}")
        self.spawn("subscribe", "t", "--cursor", f"{self.name}.cursor", "--on-gap", f"echo >> {self.name}.gaps")

    def stop(self, kills_agent: bool) -> None:
        status = self.status() if self.processes else {}
        self.refusals += sum(status.get(counter, 0) for counter in REFUSALS)
        for index, process in enumerate(self.processes):
            if kills_agent and index == 0:
                process.kill()
            else:
                process.terminate()
            process.wait(PATIENCE)
        self.processes.clear()

    def has_failed(self) -> bool:
        return any(process.poll() is not None for process in self.processes)

    def status(self) -> dict[str, Any]:
        status = subprocess.run([self.program, "status", "--json", "--socket", self.socket], capture_output=True,
                                timeout=PATIENCE, check=False)
        return dict(json.loads(status.stdout)) if status.returncode == 0 else {}

    def members(self) -> int:
        return int(self.status().get("members", 0))

    def is_ready(self) -> bool:
        return bool(self.status().get("ready"))

    def log(self) -> str:
        return (self.directory / f"{self.name}.log").read_text()

    def values(self) -> list[str]:
        return (self.directory / f"{self.name}.values").read_text().splitlines()

    def keys(self) -> dict[str, Entry]:
        keys = {}
        for key in self.client.keys():
            value, milliseconds = self.client.get(key), self.client.pttl(key)
            keys[key] = Entry(value, math.inf if milliseconds == -1 else time.time() + milliseconds / 1000)
        return keys

    def gaps(self) -> int:
        path = self.directory / f"{self.name}.gaps"
        return path.stat().st_size if path.exists() else 0


class Publisher(threading.Thread):
    """Publishes "MEMBER-NUMBER" with ascending numbers, and reconnects when its agent is back."""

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
        member = self.host.member
        with connection.makefile("rb") as replies:
            while not self.ends.wait(self.pause):
                values = [f"{member}-{self.sent + offset}" for offset in range(BATCH)]
                self.sent += BATCH
                connection.sendall("".join(f"PUBLISH t {value}\r\n" for value in values).encode())
                self.acknowledged += [value for value in values if replies.readline().startswith(b":")]


class Writer(threading.Thread):
    """Changes keys that no other writer changes, so that the last acknowledged command decides each of them."""

    def __init__(self, host: Host, rate: int) -> None:
        super().__init__(daemon=True)
        self.host, self.pause, self.random = host, 1 / rate, random.Random(host.name)
        self.outcomes: dict[str, list[Entry]] = {}  # A key has several after a command without a reply.
        self.acknowledged = 0
        self.ends = threading.Event()

    def run(self) -> None:
        for number in itertools.count():
            if self.ends.wait(self.pause):
                return
            # The range grows, so that some keys keep what the old agent wrote.
            key = f"{self.host.name}:{self.random.randrange(number // 2 + 1)}"
            before = self.outcomes.get(key, [Entry()])
            command, after = self.draw(key, str(number), before)
            try:
                self.send(key, command)
                self.outcomes[key] = after
                self.acknowledged += 1
            except redis.ResponseError:  # It was refused.
                self.outcomes[key] = before
            except redis.RedisError:
                self.outcomes[key] = before + after
                self.ends.wait(0.05)

    def send(self, key: str, command: list[object]) -> None:
        """A loading agent accepts a SET without having seen the key, whose earlier value then shows when the new one
        has expired (docs/agent/guarantees.md, "Exceptions for expiry"). That agent answers the read with LOADING, which
        redis-py raises as a broken connection, so only then are both outcomes allowed."""
        pipeline = self.host.client.pipeline(transaction=False)
        if "PX" in command:
            pipeline.exists(key)
        pipeline.execute_command(*command).execute()

    def draw(self, key: str, value: str, before: list[Entry]) -> tuple[list[object], list[Entry]]:
        """Returns a command, and what the key may be after it."""
        seconds = self.random.randrange(10_000, 100_000)
        deadline = time.time() + seconds
        choices: list[tuple[list[object], list[Entry]]] = [
            (["SET", key, value], [Entry(value)]),
            (["SET", key, value, "EX", seconds], [Entry(value, deadline)]),
            (["SET", key, value, "PX", 500], [Entry()]),
            (["DEL", key], [Entry()])]
        if all(entry.value for entry in before):  # A key that seems absent may still have some of its 500 ms.
            choices += [(["EXPIRE", key, seconds], [Entry(entry.value, deadline) for entry in before]),
                        (["PERSIST", key], [Entry(entry.value) for entry in before])]
        return self.random.choice(choices)


def check_keys(hosts: list[Host], outcomes: dict[str, list[Entry]]) -> bool:
    """Prints what each agent holds, and returns whether that is correct."""
    def wrong(keys: dict[str, Entry]) -> list[str]:
        return [key for key in keys.keys() | outcomes.keys()
                if not any(keys.get(key, Entry()).matches(entry) for entry in outcomes.get(key, []))]

    def different(keys: dict[str, Entry], others: dict[str, Entry]) -> list[str]:
        return [key for key in outcomes if not keys.get(key, Entry()).matches(others.get(key, Entry()))]

    states: list[dict[str, Entry]] = []

    def have_converged() -> bool:
        states[:] = [host.keys() for host in hosts]
        return not any(wrong(keys) or different(keys, states[0]) for keys in states)

    is_correct = wait_for(have_converged)
    for host, keys in zip(hosts, states):
        expiring = sum(entry.deadline < math.inf for entry in keys.values())
        print(f"{host.name}: {len(keys)} keys, {expiring} with a time to live, {len(outcomes.keys() - keys)} absent, "
              f"{len(wrong(keys))} wrong, {len(different(keys, states[0]))} different from {hosts[0].name}")
        for key in wrong(keys)[:5]:
            print(f"{key} is {keys.get(key)}, but should be one of {outcomes.get(key)}", file=sys.stderr)
    return is_correct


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


def time_crossing(writer: Host, reader: Host) -> float:
    """Returns the seconds until the reader has a new key and the value that follows it."""
    began, token = time.monotonic(), str(time.time_ns())
    name = f"crossing:{writer.name}"
    writer.client.set(name, token)
    writer.client.xadd(name + ":topic", {"value": token})
    while time.monotonic() < began + 5 * CROSSING_MAX:
        latest = reader.client.xrevrange(name + ":topic", count=1)
        if latest and latest[0][1].get("value") == token and reader.client.get(name) == token:
            break
        time.sleep(0.002)
    return time.monotonic() - began


def time_crossings(hosts: list[Host], seconds: float) -> list[float]:
    """Keeps writing from each release to the other for that long."""
    pairs = [pair for pair in itertools.permutations(hosts, 2) if pair[0].program != pair[1].program]
    times: list[float] = []
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        times += [time_crossing(*pair) for pair in pairs]
        time.sleep(0.1)
    for host in hosts:
        host.client.delete(f"crossing:{host.name}")
    return times


def upgrade(hosts: list[Host], arguments: argparse.Namespace) -> bool:
    for host in hosts:
        host.start(arguments.old_agent)
    if not wait_for(lambda: all(host.members() == len(hosts) for host in hosts)):
        raise RuntimeError("The old agents did not form a cluster:\n" + hosts[0].log())
    publishers = [Publisher(host, arguments.rate) for host in hosts]
    writers = [Writer(host, arguments.key_rate) for host in hosts]
    clients: list[Publisher | Writer] = [*publishers, *writers]
    wait_for(lambda: all(host.is_ready() for host in hosts))
    for client in clients:
        client.start()
    time.sleep(arguments.seconds)
    is_loaded = True
    crossings: list[float] = []
    for host, publisher, writer in zip(hosts, publishers, writers):
        host.stop(arguments.kill)
        before, writes_before = len(publisher.acknowledged), writer.acknowledged
        host.flags += ["--avoid-hub"] if host.name in arguments.avoid_hub else []
        host.start(arguments.new_agent)
        if not wait_for(host.is_ready):
            raise RuntimeError(f"Agent {host.name} did not become ready:\n{host.log()}")
        crossings += time_crossings(hosts, arguments.seconds)
        after, writes_after = len(publisher.acknowledged) - before, writer.acknowledged - writes_before
        print(f"{host.name}: upgraded after {before} acknowledged values and {writes_before} changes of keys, "
              f"and acknowledged {after} and {writes_after} more")
        is_loaded = is_loaded and min(before, after, writes_before, writes_after) > 0
    for client in clients:
        client.ends.set()
        client.join()
    acknowledged = {value for publisher in publishers for value in publisher.acknowledged}
    wait_for(lambda: all(acknowledged <= set(host.values()) for host in hosts))
    print(f"{len(acknowledged)} values were acknowledged")
    outcomes = {key: entries for writer in writers for key, entries in writer.outcomes.items()}
    results = [is_loaded, *(check(host, acknowledged, arguments.kill) for host in hosts), check_keys(hosts, outcomes)]
    for host in hosts:
        host.stop(kills_agent=True)
    refusals = sum(host.refusals for host in hosts)
    print(f"{refusals} peers were refused, and the slowest of {len(crossings)} writes reached the other release "
          f"after {max(crossings):.3f} s")
    return all(results) and refusals == 0 and max(crossings) <= CROSSING_MAX


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    for name in ("old_agent", "new_agent"):
        parser.add_argument(name, type=lambda path: str(Path(path).resolve()))
    parser.add_argument("--seconds", type=float, default=5, help="the time before and after each upgrade (default: 5)")
    parser.add_argument("--rate", type=int, default=500, help="the most values per second and agent (default: 500)")
    parser.add_argument("--key-rate", type=int, default=200, help="the same for changes of keys (default: 200)")
    parser.add_argument("--kill", action="store_true", help="stop the old agents with SIGKILL; values may then repeat")
    parser.add_argument("--in-memory", action="store_true", help="run the agents without data directories")
    parser.add_argument("--avoid-hub", nargs="+", choices=list("abc"), default=[],
                        help="give that flag to the new agents of these hosts; a is the oldest")
    arguments = parser.parse_args()
    if arguments.in_memory and arguments.kill:
        parser.error("an agent in memory must hand over, which --kill prevents")
    with tempfile.TemporaryDirectory(prefix="bruit-upgrade-") as name:
        directory = Path(name)
        (directory / "key").touch(0o600)
        (directory / "key").write_bytes(subprocess.check_output([arguments.old_agent, "keygen"]))
        addresses = free_addresses(3)
        hosts = [Host(directory, name, address, addresses, arguments.in_memory)
                 for name, address in zip("abc", addresses)]
        try:
            is_correct = upgrade(hosts, arguments)
        finally:
            for host in hosts:
                host.stop(kills_agent=True)
    print("passed" if is_correct else "FAILED")
    return 0 if is_correct else 1


if __name__ == "__main__":
    sys.exit(main())
