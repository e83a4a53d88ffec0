#!/usr/bin/env python3
"""Measures syncs and expiry of bruit-agent's keys, on loopback. It needs Linux, redis-py and redis-tools.

Keys have 24 bytes and values 8. Run it on an idle machine. agent_valkey.py measures commands.
"""
import argparse
import contextlib
import json
import random
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import redis  # type: ignore

VALUE = "12345678"


def key(number: int) -> str:
    return f"benchmarked:{number:012}"  # redis-benchmark replaces __rand_int__ with twelve digits.


def wait_for(condition: Callable[[], object]) -> None:
    end = time.monotonic() + 300
    while True:
        with contextlib.suppress(redis.RedisError):
            if condition():
                return
        if time.monotonic() > end:
            raise TimeoutError("a server did not reach the expected state")
        time.sleep(0.01)


class Server:
    def __init__(self, directory: Path, name: str, command: list[str], executable: str | None = None) -> None:
        self.directory, self.name, self.command, self.executable = directory, name, command, executable
        self.socket = str(directory / f"{name}.sock")
        self.client = redis.Redis(unix_socket_path=self.socket)
        self.start()

    def start(self) -> None:
        self.process = subprocess.Popen(self.command, executable=self.executable, cwd=self.directory,
                                        stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        wait_for(self.client.ping)

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def fill(self, first: int, end: int) -> None:
        for start in range(first, end, 2000):
            self.client.mset({key(number): VALUE for number in range(start, min(start + 2000, end))})

    def status(self, name: str) -> str:
        return str(json.loads(self.client.execute_command("BRUIT", "STATUS", "JSON"))[name])

    def peer_bytes(self) -> int:
        return int(self.status("peer_sent_bytes_total")) + int(self.status("peer_received_bytes_total"))

    def memory(self) -> int:
        return int(Path(f"/proc/{self.process.pid}/statm").read_text().split()[1]) * 4096

    def peak_memory(self) -> int:
        return int(Path(f"/proc/{self.process.pid}/status").read_text().split("VmHWM:")[1].split()[0]) * 1024

    def journal_bytes(self, pattern: str = "*") -> int:
        return sum(path.stat().st_size for path in (self.directory / self.name).glob(pattern))

    def rate(self, requests: int, options: str, keys: int, *command: str) -> float:
        output = subprocess.check_output(
            ["redis-benchmark", "-s", self.socket, "--csv", "-n", str(requests), "-r", str(keys), *options.split(),
             command[0], "benchmarked:__rand_int__", *command[1:]], stderr=subprocess.DEVNULL, text=True)
        return float(output.splitlines()[-1].split(",")[1].strip('"'))


class Servers:
    def __init__(self, program: str, directory: Path, stack: contextlib.ExitStack) -> None:
        self.program, self.directory, self.stack = program, directory, stack
        subprocess.run([program, "keygen", "key"], cwd=directory, check=True, capture_output=True)

    def keep(self, server: Server) -> Server:
        self.stack.callback(server.stop)
        return server

    def agent(self, name: str, seed: Server | None = None, *flags: str, is_durable: bool = True) -> Server:
        with socket.create_server(("127.0.0.1", 0)) as probe:
            port = probe.getsockname()[1]
        return self.keep(Server(self.directory, name, [
            self.program, "run", "--key-file", "key", "--listen", f"127.0.0.1:{port}", "--socket", f"{name}.sock",
            *(["--data-dir", name] if is_durable else ["--in-memory"]), "--map-bytes", "1GiB",
            *(["--join", seed.status("address")] if seed else ["--map-accept-incomplete"]), *flags]))


@contextlib.contextmanager
def pinging(server: Server, delays: list[float]) -> Iterator[None]:
    done = threading.Event()

    def ping() -> None:
        client = redis.Redis(unix_socket_path=server.socket)
        while not done.wait(0.002):
            start = time.monotonic()
            client.ping()
            delays.append(time.monotonic() - start)

    thread = threading.Thread(target=ping)
    thread.start()
    yield
    done.set()
    thread.join()


def measure_syncs(servers: Servers, count: int) -> None:
    sweep = 4  # seconds; a 16th of --remove-after
    flags = ["--remove-after", f"{16 * sweep}s"]
    a = servers.agent("a", None, *flags)
    a.fill(0, count)
    delays: list[float] = []
    with pinging(a, delays):
        start = time.monotonic()
        b = servers.agent("b", a, *flags)
        wait_for(lambda: b.client.dbsize() == count)
        complete = time.monotonic() - start
        b.client.set(key(0), VALUE)
    print(f"a new member is complete after {complete:.1f} s "
          f"and has that on disk after {time.monotonic() - start:.1f} s; "
          f"{a.peer_bytes() / 1e6:.0f} MB; the slowest PING of its peer took {1000 * max(delays):.0f} ms")
    print(f"journal: {b.journal_bytes() / count:.0f} bytes per key")

    time.sleep(1)
    before = a.peer_bytes()
    time.sleep(2 * sweep)
    print(f"two equal members exchange {(a.peer_bytes() - before) / 2:,.0f} bytes per sweep, the log's included")

    b.stop()
    changed = [key(number) for number in random.sample(range(count), 10)]
    a.client.delete(*changed[:5])
    a.client.mset({name: "changed" for name in changed[5:]})
    before = a.peer_bytes()
    b.start()
    wait_for(lambda: b.client.mget(changed) == a.client.mget(changed))
    time.sleep(2)
    print(f"ten differences cost {a.peer_bytes() - before:,} bytes")


def receive_keys(member: Server, count: int) -> int:
    """Waits until the member has `count` keys. Returns the largest write-ahead log, which bounds each transaction."""
    sizes = []

    def has_keys() -> bool:
        sizes.append(member.journal_bytes("*-wal"))
        return int(member.status("keys")) >= count

    wait_for(has_keys)
    return max(sizes)


def measure_steps(servers: Servers, count: int) -> None:
    def received(member: Server) -> int:
        return int(member.status("peer_received_bytes_total"))

    def finish(member: Server) -> str:
        start = time.monotonic()
        wait_for(lambda: member.client.dbsize() == count)
        return f"complete after {time.monotonic() - start:.1f} s"

    a = servers.agent("a")
    a.fill(0, count)
    b = servers.agent("b", a)
    log_bytes = receive_keys(b, count)
    finish(b)
    b.client.set(key(0), VALUE)  # The reply waits for the disk.
    log_bytes = max(log_bytes, b.journal_bytes("*-wal"))
    time.sleep(2)
    print(f"a whole sync receives {received(b) / 1e6:.1f} MB; largest write-ahead log {log_bytes / 1e6:.1f} MB; "
          f"memory {b.peak_memory() / 1e6:.0f} MB at its peak and {b.memory() / 1e6:.0f} MB afterwards")

    c = servers.agent("c", a)
    receive_keys(c, count // 2)
    held, before = int(c.status("keys")), received(c)
    c.kill()
    c.start()
    print(f"receiver killed with {held:,} keys after {before / 1e6:.1f} MB: it restarts with "
          f"{int(c.status('keys')):,} keys, is {finish(c)}, and receives {received(c) / 1e6:.1f} MB more")
    c.stop()

    b.stop()  # So that a serves the first half alone.
    d = servers.agent("d", a)
    receive_keys(d, count // 2)
    a.kill()
    time.sleep(1)
    held, before = int(d.status("keys")), received(d)
    b.start()
    print(f"peer killed at {held:,} keys after {before / 1e6:.1f} MB: with another peer the receiver is {finish(d)}, "
          f"and receives {(received(d) - before) / 1e6:.1f} MB more")


def measure_expiry(servers: Servers, count: int) -> None:
    default_limit = ("--map-bytes", "256MiB")  # It also bounds the expired keys.
    a = servers.agent("a", None, *default_limit)
    b = servers.agent("b", a, *default_limit)
    pipeline, start, rate = a.client.pipeline(transaction=False), time.monotonic(), 20_000
    for number in range(1, count + 1):
        pipeline.set(key(number), VALUE, px=1000)
        if number % 1000 == 0:
            pipeline.execute()
            time.sleep(max(0.0, start + number / rate - time.monotonic()))
        if number % (count // 4) == 0:
            print(f"after {number:,} keys that live for 1 s: " + "; ".join(
                f"{role} {server.memory() / 1e6:.0f} MB of memory, {server.journal_bytes() / 1e6:.1f} MB of journal"
                for role, server in (("writer", a), ("peer", b))))


def main() -> None:
    parts = {"syncs": measure_syncs, "steps": measure_steps, "expiry": measure_expiry}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("agent", type=Path, help="the program bruit-agent")
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--only", choices=parts, action="append", help="run only this part; may be repeated")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # So that the servers are stopped.
    for name in arguments.only or parts:
        with tempfile.TemporaryDirectory() as directory, contextlib.ExitStack() as stack:
            parts[name](Servers(str(arguments.agent.resolve()), Path(directory), stack), arguments.keys)


if __name__ == "__main__":
    main()
