#!/usr/bin/env python3
"""Measures whether peers without the key delay the members of a mesh. It starts every party itself, on loopback.

    bench/mesh_strangers.py build/release/bin/mesh-member

Three members publish 100 values per second with a budget of 1 ms, so no batching hides a delay. A stranger opens 100
connections per second to each of them, and a fourth member joins meanwhile. It exits with status 1 if a value is
missing, or if a stranger receives more than a TLS alert.
"""

import argparse
import collections
import contextlib
import multiprocessing
import os
import secrets
import socket
import ssl
import subprocess
import sys
import tempfile
import time
from multiprocessing.connection import Connection
from pathlib import Path

from mesh_process import Member, listen, wait_for

RATE = 100
HELD_MAX = 900  # open connections of the stranger; a member allows 128 handshakes
ALERT_BYTES = 7


def start(stack: contextlib.ExitStack, program: str, key: Path, seed: str | None) -> tuple[Member, str]:
    member = Member([program, f"key={key}", "listen=127.0.0.1:0", "budget_ms=1", *([f"seed={seed}"] if seed else [])])
    stack.callback(member.kill)
    wait_for([member], lambda: member.lines, 30)
    return member, member.lines[0][1]


def new_key(path: Path) -> Path:
    path.write_text(secrets.token_hex(32))
    return path


def hello_with_wrong_key(program: str, directory: Path) -> bytes:
    """Returns the first bytes that a member of another cluster sends."""
    with contextlib.ExitStack() as stack, socket.create_server(("127.0.0.1", 0)) as server:
        start(stack, program, new_key(directory / "other.key"), f"127.0.0.1:{server.getsockname()[1]}")
        hello = stack.enter_context(server.accept()[0]).recv(4096)
    return hello


def hello_with_certificate(directory: Path) -> bytes:
    """Returns the first bytes that an ordinary TLS client with a certificate sends."""
    subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=stranger -keyout tls.key -out tls.crt".split(),
                   cwd=directory, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_cert_chain(directory / "tls.crt", directory / "tls.key")
    output = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), output, server_hostname="member").do_handshake()
    return output.read()


def stranger(addresses: list[str], hello: bytes, control: Connection) -> None:
    """Connects until it is told to stop, and then reports its connections and the longest answer."""
    held: collections.deque[socket.socket] = collections.deque()
    count, longest, begin = 0, 0, time.monotonic()

    def close_oldest() -> int:
        with held.popleft() as connection, contextlib.suppress(OSError):
            return len(connection.recv(1 << 16, socket.MSG_DONTWAIT))
        return 0

    while not control.poll(max(0.0, begin + count / len(addresses) / RATE - time.monotonic())):
        port = int(addresses[count % len(addresses)].rpartition(":")[2])
        held.append(socket.create_connection(("127.0.0.1", port)))
        held[-1].sendall(hello)
        count += 1
        if len(held) > HELD_MAX:
            longest = max(longest, close_oldest())
    control.send((count, max([longest, *(close_oldest() for _ in range(len(held)))])))


def publish_for(members: list[Member], seconds: float) -> list[float]:
    """Returns how long each value took to reach all members, in ascending order."""
    published, begin = [], time.monotonic()
    for number in range(round(seconds * RATE)):
        listen(members, begin + number / RATE - time.monotonic())
        published.append(time.monotonic())
        members[number % len(members)].tell(f"publish {number} 32")
    listen(members, 0.5)
    held = [{line[2]: int(line[5]) / 1e9 for line in member.lines if line[0] == "value"} for member in members]
    return sorted(max(times.get(str(number), float("inf")) for times in held) - at
                  for number, at in enumerate(published))


def measure(program: str, key: Path, name: str, hello: bytes | None, seconds: float) -> bool:
    with contextlib.ExitStack() as stack:
        cluster = [start(stack, program, key, None)]
        cluster += [start(stack, program, key, cluster[0][1]) for _ in range(2)]
        ours, theirs = multiprocessing.Pipe()
        if hello is not None:
            process = multiprocessing.Process(target=stranger, args=([each[1] for each in cluster], hello, theirs))
            process.start()
            stack.callback(process.kill)
        time.sleep(2)
        latencies = publish_for([each[0] for each in cluster], seconds)
        begin = time.monotonic()
        newcomer = start(stack, program, key, cluster[0][1])[0]
        has_joined = wait_for([newcomer], lambda: len(newcomer.lines) > len(latencies), 30)
        joining = time.monotonic() - begin
        ours.send("stop")
        count, longest = (0, 0) if hello is None else ours.recv()
    median, tail = (1000 * latencies[len(latencies) * percent // 100] for percent in (50, 99))
    print(f"| {name} | {count} | {longest} | {median:.2f} | {tail:.1f} | {1000 * joining:.0f} |", flush=True)
    return has_joined and latencies[-1] < float("inf") and longest <= ALERT_BYTES


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--seconds", type=float, default=10, help="publish for this long beside each stranger")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        hellos = {"none": None, "wrong key": hello_with_wrong_key(options.program, directory),
                  "certificate": hello_with_certificate(directory), "garbage": os.urandom(4096), "silent": b""}
        print("| stranger | connections | longest answer, bytes | median, ms | 99th percentile, ms | join, ms |")
        print("|---|---|---|---|---|---|")
        key = new_key(directory / "key")
        results = [measure(options.program, key, kind, hello, options.seconds) for kind, hello in hellos.items()]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
