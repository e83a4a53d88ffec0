#!/usr/bin/env python3
"""Starts a cluster of agents several times, and prints its packets per second in each of the first seconds.

The load of agent_latency.py begins two seconds after the start, so the figures show whether the traffic of joining
leaves the cluster in a more expensive plan. Needs root. BRUIT_AGENT names the program. See bench/README.md.
"""
import argparse
import time

from agent_latency import OpenLoop, percentile
from agent_systems import running


def measure_start(nodes: int, rate: int, seconds: int) -> list[str]:
    with running("bruit-memory", nodes) as system:
        loop = OpenLoop(system)
        for subscriber in loop.tails:
            subscriber.read()  # A message that precedes this confirmation would never arrive.
        cells, latencies = [], []
        for _ in range(seconds):
            start, packets = time.perf_counter(), system.packets_sent()
            latencies += loop.measure(rate, 1)
            cells.append(f"{(system.packets_sent() - packets) / (time.perf_counter() - start):,.0f}")
    latencies.sort()
    return [*cells, f"{percentile(latencies, 50)} ({percentile(latencies, 99)})"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--starts", type=int, default=10, help="Start the cluster this many times")
    parser.add_argument("--nodes", type=int, default=20, help="Start this many agents, at least three")
    parser.add_argument("--rate", type=int, default=1000, help="Publish this many messages per second")
    parser.add_argument("--seconds", type=int, default=4, help="Publish for this long after each start")
    options = parser.parse_args()
    print("| start |", *(f"second {second + 1} |" for second in range(options.seconds)),
          "median (99th percentile), ms |")
    print("|---" * (options.seconds + 2) + "|")
    for start in range(options.starts):
        cells = measure_start(options.nodes, options.rate, options.seconds)
        print(f"| {start + 1} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
