#!/usr/bin/env python3
"""Measures one in-memory agent's CPU time per operation and its memory, at N and 10 N clients, topics and values.

An operation is a PUBLISH that one client receives, followed by an XREAD of one entry, an XRANGE and an XLEN.
"""
import argparse
import os
import resource
import socket
import subprocess
import tempfile
import time
from pathlib import Path

from agent_systems import Bruit, exchange, resp

OPERATIONS = 20_000


def connect(path: str) -> socket.socket:
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(path)
    return connection


def send_all(connection: socket.socket, requests: list[bytes]) -> None:
    for start in range(0, len(requests), 200):
        exchange(connection, b"".join(requests[start:start + 200]) + b"PING\r\n", rb"\+PONG\r\n$")


def measure(path: str, pid: int, clients: int, topics: int, values: int) -> str:
    def cpu_nanoseconds() -> int:
        return int(Path(f"/proc/{pid}/schedstat").read_text().split()[0])

    others = [connect(path) for _ in range(clients)]
    for index, other in enumerate(others):
        waits = b"XREAD BLOCK 0 STREAMS idle%d $\r\n" % index
        other.sendall((waits, resp(b"SUBSCRIBE", b"c%d" % index), resp(b"PSUBSCRIBE", b"p%d.*" % index))[index % 3])
    main = connect(path)
    send_all(main, [resp(b"PUBLISH", b"t%d" % (index % topics), b"x" * 32) for index in range(values)])
    operation = resp(b"PUBLISH", b"c1", b"x") + b"XREAD COUNT 1 STREAMS t7 0\r\nXRANGE t8 - + COUNT 1\r\nXLEN t9\r\n"
    before = cpu_nanoseconds()
    send_all(main, [operation] * OPERATIONS)
    microseconds = (cpu_nanoseconds() - before) / 1000 / OPERATIONS
    megabytes = int(Path(f"/proc/{pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE") / 1e6
    return f"| {clients} | {topics} | {values} | {microseconds:.1f} | {megabytes:.0f} |"


if __name__ == "__main__":
    argparse.ArgumentParser(description=__doc__).parse_args()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    print("| clients | topics | values | CPU time per operation, µs | memory, MB |\n|---|---|---|---|---|")
    for sizes in [(300, 4000, 40_000), (3000, 4000, 40_000), (300, 40_000, 40_000), (300, 4000, 400_000)]:
        with tempfile.TemporaryDirectory() as directory:
            subprocess.run([Bruit.program, "keygen", "key"], cwd=directory, check=True, capture_output=True)
            words = "run --key-file key --in-memory --socket s --listen 127.0.0.1:0".split()
            agent = subprocess.Popen([Bruit.program, *words], cwd=directory, stderr=subprocess.DEVNULL)
            try:
                time.sleep(1)
                print(measure(f"{directory}/s", agent.pid, *sizes), flush=True)
            finally:
                agent.kill()
