"""Hostile requests to `bruit serve`, for a bounded time: simulations that run to their limits, all at once, and
requests that make no sense. Prints how long pages took meanwhile; fails if one took longer than the limit.

    load_test.py BRUIT [SECONDS] [LIMIT_MS]
"""
import json
import re
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time

SIMULATIONS = 64
HOSTILE = [
    b"GET /live HTTP/1.1\r\nHost: localhost:1@evil.com\r\nConnection: close\r\n\r\n",
    b"GET /store/..%2f..%2fetc/passwd/x HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n",
    b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03" * 50,
    b"GET / HTTP/1.1\r\nX: " + b"x" * 100_000,
    b"POST /api/simulate HTTP/1.1\r\nHost: localhost\r\nContent-Length: 99999999999\r\n\r\n",
]


def talk(port, request, patience=600):
    with socket.create_connection(("127.0.0.1", port), timeout=patience) as connection:
        try:
            connection.sendall(request)
            answer = b""
            while chunk := connection.recv(1 << 16):
                answer += chunk
        except ConnectionError:
            pass
        return answer


def simulation(seed):
    # As many nodes and operations as are allowed, and a protocol that sends much.
    body = json.dumps({"nodes": 100, "rate": 200, "seconds": 100, "strategy": "rounds", "max_latency_ms": 3000,
                       "median_latency_ms": 2000, "latency_ms": 50, "seed": seed}).encode()
    return (b"POST /api/simulate HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nConnection: close\r\n"
            b"Content-Length: %d\r\n\r\n" % len(body)) + body


def main():
    bruit = sys.argv[1]
    seconds = float(sys.argv[2]) if len(sys.argv) > 2 else 10
    limit = float(sys.argv[3]) if len(sys.argv) > 3 else 100
    with tempfile.TemporaryDirectory() as store:
        server = subprocess.Popen([bruit, "serve", "--port", "0", "--store", store], stdout=subprocess.PIPE, text=True)
        try:
            port = int(re.search(r":(\d+)/", server.stdout.readline()).group(1))
            for seed in range(SIMULATIONS):
                threading.Thread(target=talk, args=(port, simulation(seed)), daemon=True).start()
            time.sleep(0.5)
            took = []
            end = time.monotonic() + seconds
            while time.monotonic() < end:
                begun = time.monotonic()
                answer = talk(port, b"GET /live HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                took.append((time.monotonic() - begun) * 1000)
                assert answer.startswith(b"HTTP/1.1 200"), answer[:80]
                hostile = talk(port, HOSTILE[len(took) % len(HOSTILE)], 10)
                assert not hostile.startswith(b"HTTP/1.1 200"), hostile[:80]
                time.sleep(0.05)
            took.sort()
            print(f"{SIMULATIONS} simulations under way, {len(took)} pages: median {statistics.median(took):.1f} ms, "
                  f"99 % {took[int(len(took) * 0.99)]:.1f} ms, longest {took[-1]:.1f} ms")
            assert server.poll() is None, "the server has ended"
            return 0 if took[-1] < limit else 1
        finally:
            server.kill()
            server.wait()


if __name__ == "__main__":
    sys.exit(main())
