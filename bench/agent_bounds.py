#!/usr/bin/env python3
"""Measures what must not grow with the keys, the subscribers or the clients of bruit-agent.

It needs Linux, cc and redis-py, and an idle machine. It exits with status 1 if a figure exceeds its limit.
"""
import argparse
import contextlib
import os
import resource
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import NamedTuple

from agent_keys import VALUE, Server, Servers, key, pinging, wait_for

MILLION = 1_000_000
MEBIBYTE = 1 << 20


class Figure(NamedTuple):
    title: str
    value: float
    limit: float


def request(*words: bytes | str) -> bytes:
    parts = [word.encode() if isinstance(word, str) else word for word in words]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)


def connect(servers: Servers, agent: Server) -> socket.socket:
    client = servers.stack.enter_context(socket.socket(socket.AF_UNIX))
    client.connect(agent.socket)
    return client


def write_all(client: socket.socket, requests: list[bytes]) -> None:
    """Each request has the reply OK."""
    client.sendall(b"".join(requests))
    expected = b"+OK\r\n" * len(requests)
    if client.recv(len(expected), socket.MSG_WAITALL) != expected:
        raise RuntimeError("the agent has refused a write")


def cpu_seconds(agent: Server) -> float:
    """Of the thread that serves the clients."""
    return int(Path(f"/proc/{agent.process.pid}/schedstat").read_text().split()[0]) / 1e9


def value_of(number: int) -> bytes:
    return b"\xff\0" + number.to_bytes(6, "big")


def fill_expiring(servers: Servers, agent: Server) -> None:
    client = connect(servers, agent)
    for first in range(0, MILLION, 2000):
        write_all(client, [request("SET", key(number), value_of(number), "EX", str(3600 + number % 1000))
                           for number in range(first, first + 2000)])


def measure_memory(servers: Servers) -> Iterator[Figure]:
    plain, expiring = servers.agent("plain"), servers.agent("expiring")
    empty = plain.memory()
    plain.fill(0, MILLION)
    fill_expiring(servers, expiring)
    for agent, kind, limit in (plain, "key", 135), (expiring, "key that expires", 200):
        yield Figure(f"Bytes of memory per {kind}", (agent.memory() - empty) / MILLION, limit)
        agent.stop()
        agent.start()
        yield Figure("The same at the peak of a restart", (agent.peak_memory() - empty) / MILLION, limit)


def measure_growth(servers: Servers) -> Iterator[Figure]:
    agent = servers.agent("a", None, "--map-bytes", "4GiB", is_durable=False)
    client, times = connect(servers, agent), []
    for first in range(0, 10 * MILLION, 1000):
        before = cpu_seconds(agent)
        pairs = b"".join(b"$10\r\n%010d\r\n$1\r\n1\r\n" % number for number in range(first, first + 1000))
        write_all(client, [b"*2001\r\n$4\r\nMSET\r\n" + pairs])
        times.append(cpu_seconds(agent) - before)
    yield Figure("Usual CPU time of an `MSET` of 1,000 new keys, up to 10,000,000 keys, in ms",
                 1000 * statistics.mean(times), 5)
    yield Figure("The longest of them, in ms", 1000 * max(times), 50)


def measure_subscribers(servers: Servers) -> Iterator[Figure]:
    def cost(client: socket.socket, agent: Server) -> float:
        before = cpu_seconds(agent)
        for first in range(0, 50_000, 10):
            write_all(client, [request("SET", key(number), VALUE) for number in range(first, first + 10)])
        return cpu_seconds(agent) - before

    for number, words in enumerate(("SUBSCRIBE __keyspace@0__:user:N", "PSUBSCRIBE __keyspace@0__:user:N:*",
                                    "SUBSCRIBE __keyevent@0__:expired", "BRUIT WATCH user:N:*")):
        agent = servers.agent(f"a{number}", is_durable=False)
        for each in range(500):
            subscriber = connect(servers, agent)
            subscriber.sendall(request(*words.replace(":N", f":{each}").split()))
            subscriber.recv(1000)
        lonely = servers.agent(f"b{number}", is_durable=False)
        yield Figure(f"CPU time of a `SET` beside 500 clients with `{words}`, as a multiple",
                     cost(connect(servers, agent), agent) / cost(connect(servers, lonely), lonely), 3)
        servers.stack.close()


def measure_clock(servers: Servers) -> Iterator[Figure]:
    """The agent gets its clock from the preloaded library of the tests."""
    library, offset = servers.directory / "host.so", servers.directory / "clock_offset"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, Path(__file__).parents[1] / "tests/agent/host.c", "-ldl"],
                   check=True)
    os.environ.update(LD_PRELOAD=str(library), BRUIT_TEST_HOST=str(servers.directory))
    try:
        agent = servers.agent("a", is_durable=False)
    finally:
        del os.environ["LD_PRELOAD"]
    fill_expiring(servers, agent)
    for title, seconds, keys in (("steps by 1 s", 1, MILLION), ("steps past all deadlines", 7200, 0),
                                 ("steps back", 0, MILLION)):
        delays: list[float] = []
        with pinging(agent, delays):
            offset.with_name("next").symlink_to(str(seconds))
            offset.with_name("next").replace(offset)
            time.sleep(0.2)
            wait_for(lambda: agent.client.dbsize() == keys)
        yield Figure(f"Slowest `PING` when the clock {title}, at 1,000,000 expiring keys, in ms",
                     1000 * max(delays), 100)


def longest_wait(servers: Servers, agent: Server, start: Callable[[], object], seconds: float = 3) -> float:
    """Returns the most CPU time in ms that the agent has spent between a PING and its reply, after start()."""
    bystander, longest = connect(servers, agent), 0.0
    with ThreadPoolExecutor(1) as pool:
        started, end = pool.submit(start), time.monotonic() + seconds
        while time.monotonic() < end or not started.done():
            before = cpu_seconds(agent)
            bystander.sendall(request("PING"))
            bystander.recv(100)
            longest = max(longest, cpu_seconds(agent) - before)
        started.result()
    return 1000 * longest


def measure_stalls(servers: Servers) -> Iterator[Figure]:
    """The clients that get the output never read it, so the agent's work is all that is measured."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    publishes = request("PUBLISH", "t", b"x" * 100) * 1000
    writes = request("MSET", *(word for number in range(2000) for word in (f"hot:{number}", VALUE)))
    for number, (title, count, words, burst) in enumerate((
            ("1,000 messages go to 4,000 subscribers", 4000, "SUBSCRIBE t", publishes),
            ("a message of 1 MB goes to 500 subscribers", 500, "SUBSCRIBE t", request("PUBLISH", "t", b"x" * MILLION)),
            ("1,000 messages wake 4,000 blocked readers", 4000, "XREAD BLOCK 0 STREAMS t $", publishes),
            ("2,000 keys go to 1,000 watches", 1000, "BRUIT WATCH hot:*", writes),
            ("2,000 keys go to 1,000 subscribers of keyspace events", 1000, "PSUBSCRIBE __keyspace@0__:*", writes))):
        agent = servers.agent(f"a{number}", is_durable=False)
        for _ in range(count):
            connect(servers, agent).sendall(request(*words.split()))
        writer = connect(servers, agent)
        write_all(writer, [request("SELECT", "0")])
        yield Figure(f"Longest wait of a `PING` while {title}, in ms of CPU time",
                     longest_wait(servers, agent, partial(writer.sendall, burst)), 100)
        servers.stack.close()

    agent = servers.agent("b")
    agent.fill(0, 300_000)
    watchers = [connect(servers, agent) for _ in range(1000)]
    write_all(watchers[-1], [request("SELECT", "0")])

    def start_watches() -> None:
        for each in watchers:
            each.sendall(request("BRUIT", "WATCH", "*:absent"))

    yield Figure("The same while 1,000 watches start at 300,000 keys", longest_wait(servers, agent, start_watches), 100)
    servers.stack.close()

    agent = servers.agent("c")
    writer, deadline = connect(servers, agent), time.time() + 60
    for first in range(0, MILLION, 2000):
        write_all(writer, [request("SET", key(number), VALUE, "PXAT", str(int(1000 * deadline)))
                           for number in range(first, first + 2000)])
    if time.time() > deadline - 0.1:
        raise RuntimeError("the keys expired before all were written; run this on an idle machine")
    time.sleep(max(0.0, deadline - time.time() - 0.1))
    yield Figure("The same while 1,000,000 durable keys expire together, beside a writer", longest_wait(
        servers, agent, lambda: wait_for(lambda: agent.client.set("k", VALUE) and agent.client.dbsize() == 1)), 100)


def measure_requests(servers: Servers) -> Iterator[Figure]:
    large = request("SET", "k", b"x" * MEBIBYTE)
    blocking = request("XREAD", "BLOCK", "0", "STREAMS", "t", "$") + request("SET", "k", b"x" * 2000)
    for number, (title, requests) in enumerate((("Peak memory under 600 simultaneous `SET`s of 1 MiB, in MiB", large),
                                                ("The same if each client then blocks", large + blocking))):
        agent = servers.agent(f"a{number}")
        clients = [connect(servers, agent) for _ in range(600)]
        with ThreadPoolExecutor(len(clients)) as pool:
            agent.process.send_signal(signal.SIGSTOP)  # So that all requests begin together.
            results = pool.map(write_all, clients, [[requests]] * len(clients))
            time.sleep(1)
            agent.process.send_signal(signal.SIGCONT)
            list(results)
        yield Figure(title, agent.peak_memory() / MEBIBYTE, 500)
        servers.stack.close()


def run_client(servers: Servers, agent: Server, command: str, *words: str) -> Iterator[Figure]:
    """It reads the peak from /proc, because that of wait4() includes the memory of this process."""
    start, peak = time.monotonic(), 0
    with subprocess.Popen([servers.program, command, "--socket", agent.socket, *words], cwd=servers.directory) as child:
        while child.poll() is None:
            with contextlib.suppress(IndexError):  # The process has just ended.
                peak = int(Path(f"/proc/{child.pid}/status").read_text().split("VmHWM:")[1].split()[0])
            time.sleep(0.01)
    if child.returncode != 0:
        raise RuntimeError(f"{command} has failed")
    yield Figure(f"Seconds of an `{command}` of 1,000,000 keys with deadlines and binary values",
                 time.monotonic() - start, 60)
    yield Figure("Its peak memory, in MB", peak * 1024 / 1e6, 100)


def measure_backup(servers: Servers) -> Iterator[Figure]:
    a = servers.agent("a")
    b, c = servers.agent("b", a), servers.agent("c", a)

    def deadlines(agent: Server) -> list[float]:
        return [time.time() + agent.client.pttl(key(number)) / 1000 for number in range(0, MILLION, 997)]

    fill_expiring(servers, a)
    wait_for(lambda: b.client.dbsize() == c.client.dbsize() == MILLION)
    before = deadlines(a)
    yield from run_client(servers, b, "export", "keys.jsonl")
    a.client.flushall()
    wait_for(lambda: b.client.dbsize() == c.client.dbsize() == 0)
    yield from run_client(servers, c, "import", "keys.jsonl", "--wait-durable", "2", "--wait-timeout", "1m")
    wrong, shift = 0, 0.0
    for agent in a, b, c:
        for first in range(0, MILLION, 4000):
            numbers = range(first, first + 4000)
            values = agent.client.mget([key(number) for number in numbers])
            wrong += sum(value != value_of(number) for number, value in zip(numbers, values))
        shift = max(shift, *(abs(one - other) for one, other in zip(before, deadlines(agent))))
    yield Figure("Keys that three agents lack or have wrong after `export`, `FLUSHALL` and `import`", wrong, 0)
    yield Figure("Largest shift of a deadline in a sample of them, in seconds", shift, 2)


def main() -> int:
    parts = {"memory": measure_memory, "growth": measure_growth, "subscribers": measure_subscribers,
             "clock": measure_clock, "stalls": measure_stalls, "requests": measure_requests, "backup": measure_backup}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("agent", type=Path, help="the program bruit-agent")
    parser.add_argument("--only", choices=parts, action="append", help="run only this part; may be repeated")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # So that the servers are stopped.
    print("| measurement | result | limit |\n|---|---|---|")
    status = 0
    for name in arguments.only or parts:
        with tempfile.TemporaryDirectory() as directory, contextlib.ExitStack() as stack:
            for title, value, limit in parts[name](Servers(str(arguments.agent.resolve()), Path(directory), stack)):
                print(f"| {title} | {value:.{1 if 0 < value < 10 else 0}f} | {limit} |", flush=True)
                status = max(status, int(value > limit))
    return status


if __name__ == "__main__":
    sys.exit(main())
