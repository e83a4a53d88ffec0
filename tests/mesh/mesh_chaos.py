#!/usr/bin/env python3
"""Runs mesh members with journals on loopback, under load, and kills, pauses, adds and retires them.

    tests/mesh/mesh_chaos.py build/release/bin/mesh-member --seconds 600

Each subscriber resumes from the last cursor that it printed. The checker sees only the members' output. It exits with
status 1 if an acknowledged value is missing, reordered or skipped without a gap, or if a gap is reported although the
retention was never reached.
"""

import argparse
import collections
import pathlib
import random
import secrets
import signal
import sys
import tempfile
import time

from mesh_process import Member, listen, wait_for

VALUE_SIZE = 128
RETAIN_BYTES = 64 << 20


class Host:
    """One data directory, and the processes that have used it. Each listens on a new port."""

    def __init__(self, program: str, directory: pathlib.Path, name: int) -> None:
        self.command = [program, f"key={directory}/key", f"data={directory}/{name}", "listen=127.0.0.1:0"]
        self.runs: list[Member] = []
        self.address = ""
        self.is_paused = False

    def start(self, seeds: list[str], retain_bytes: int) -> None:
        cursor = next((line[1] for line in reversed(self.output()) if line[0] in ("value", "gap")), "0-0")
        joins = [f"seed={seed}" for seed in seeds]
        member = Member([*self.command, f"cursor={cursor}", f"retain_bytes={retain_bytes}", *joins])
        self.runs.append(member)
        if not wait_for([member], lambda: member.lines or member.has_ended, 120) or member.has_ended:
            raise RuntimeError("a member did not start")
        self.address = member.lines[0][1]

    def output(self) -> list[list[str]]:
        return [line for run in self.runs for line in run.lines]


def check_subscriber(output: list[list[str]], places: dict[str, tuple[str, int]], required: set[str]) -> list[str]:
    """`places` gives the origin and sequence number of each token, and is filled on the way."""
    problems = []
    expected: dict[str, int] = collections.defaultdict(int)
    gaps_seen: dict[str, int] = collections.defaultdict(int)
    newest_token: dict[str, int] = collections.defaultdict(int)
    seen: set[str] = set()
    gaps = 0
    for line in output:
        gaps += line[0] == "gap"
        if line[0] != "value":
            continue
        token, origin, sequence = line[2], line[3], int(line[4])
        if places.setdefault(token, (origin, sequence)) != (origin, sequence):
            problems.append(f"value {token} has two identities")
        if token in seen:
            continue  # a repeat after a crash
        if sequence < expected[origin] or int(token) < newest_token[origin]:
            problems.append(f"value {token} is out of order")
        if sequence > expected[origin] and gaps == gaps_seen[origin]:
            problems.append(f"values before {token} were skipped without a gap")
        seen.add(token)
        expected[origin], gaps_seen[origin], newest_token[origin] = sequence + 1, gaps, int(token)
    for token in required - seen:
        origin, sequence = places.get(token, ("", 0))
        if sequence >= expected[origin] and gaps == gaps_seen[origin]:
            problems.append(f"acknowledged value {token} is missing")
    return problems


class Chaos:
    def __init__(self, options: argparse.Namespace, directory: pathlib.Path) -> None:
        self.options, self.directory = options, directory
        self.hosts: list[Host] = []
        self.active: list[Host] = []
        self.published = 0
        self.faults: collections.Counter[str] = collections.Counter()
        (directory / "key").write_text(secrets.token_hex(32))

    def members(self) -> list[Member]:
        return [host.runs[-1] for host in self.active]

    def start(self, host: Host) -> None:
        host.start([other.address for other in self.active], self.options.retain_bytes)
        self.active.append(host)

    def join(self) -> None:
        self.hosts.append(Host(self.options.program, self.directory, len(self.hosts)))
        self.start(self.hosts[-1])

    def load(self, seconds: float) -> None:
        start = time.monotonic()
        for number in range(round(seconds * self.options.rate)):
            listen(self.members(), start + number / self.options.rate - time.monotonic())
            self.published += 1
            publisher = random.choice([host for host in self.active if not host.is_paused])
            publisher.runs[-1].tell(f"publish {self.published} {VALUE_SIZE}")

    def kill(self) -> None:
        victims = random.sample(self.active, random.choice([1, 1, 2]))
        for host in victims:
            host.runs[-1].kill()
            self.active.remove(host)
        self.load(random.uniform(0, 2))
        for host in victims:
            self.start(host)

    def pause(self) -> None:
        host = random.choice(self.active)
        host.runs[-1].process.send_signal(signal.SIGSTOP)
        host.is_paused = True
        self.load(random.uniform(0.2, 5))
        host.runs[-1].process.send_signal(signal.SIGCONT)
        host.is_paused = False

    def leave(self) -> None:
        host = random.choice(self.active)
        member = host.runs[-1]
        member.tell("leave")
        while not member.last("left"):
            if member.last("stayed") or member.has_ended:
                raise RuntimeError("a member could not leave")
            self.load(0.1)
        member.kill()
        self.active.remove(host)

    def run(self) -> None:
        for _ in range(4):
            self.join()
        end = time.monotonic() + self.options.seconds
        while time.monotonic() < end:
            faults = [self.kill, self.kill, self.pause, self.join, self.leave]
            for fault in random.sample(faults, len(faults)):
                self.load(random.uniform(0.2, 1.5))
                fault()
                self.faults[fault.__name__] += 1

    def problems(self) -> list[str]:
        outputs = {host: host.output() for host in self.hosts}
        acknowledged = {line[1] for output in outputs.values() for line in output if line[0] == "ack"}
        places: dict[str, tuple[str, int]] = {}
        problems = [p for output in outputs.values() for p in check_subscriber(output, places, set())]
        problems += [p for host in self.active for p in check_subscriber(outputs[host], places, acknowledged)]
        gaps = sum(line[0] == "gap" for output in outputs.values() for line in output)
        if gaps and self.published * (VALUE_SIZE + 100) < self.options.retain_bytes:
            problems.append(f"{gaps} gaps were reported within the retention")
        if len(acknowledged) < self.published / 2:
            problems.append("fewer than half of the values were acknowledged")
        print(f"published {self.published}, acknowledged {len(acknowledged)}, subscribers {len(self.hosts)}, "
              f"gaps {gaps}, faults {dict(self.faults)}, problems {len(problems)}")
        return problems

    def settle(self) -> list[str]:
        """Gives the members up to a minute to converge."""
        for seconds in (3, 12, 45):
            listen(self.members(), seconds)
            if not (problems := self.problems()):
                break
        return problems + ["a member has crashed" for member in self.members() if member.has_ended]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("--seconds", type=float, default=600, help="inject faults for this long")
    parser.add_argument("--rate", type=float, default=200, help="publish this many values per second")
    parser.add_argument("--retain-bytes", type=int, default=RETAIN_BYTES, help="set the members' retention")
    parser.add_argument("--seed", type=int, default=1, help="seed the choice of faults")
    options = parser.parse_args()
    random.seed(options.seed)
    with tempfile.TemporaryDirectory() as directory:
        chaos = Chaos(options, pathlib.Path(directory))
        try:
            chaos.run()
            problems = chaos.settle()
        finally:
            for host in chaos.hosts:
                for run in host.runs:
                    run.process.kill()
                    run.process.wait()
    print(*problems[:20], sep="\n", end="\n" if problems else "")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
