#!/usr/bin/env python3
"""Writes, reads and deletes keys on five agents on loopback, and kills and partitions them. Needs Linux, but not root.

    tests/agent/agent_key_chaos.py build/release/bin/bruit-agent --seconds 600

One agent is away for longer than the retention and than --remove-after. A watcher copies the keys of another one into
files, and is killed at random. The exit status is 1 if agent_key_checker.py finds a violation of the guarantees, or
if the watcher's copy differs at the end. The seed fixes the random choices, but not the timing.
"""
import argparse
import collections
import contextlib
import itertools
import json
import math
import os
import random
import select
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from agent_key_checker import History, Operation, Partition, check
from agent_waiting import PATIENCE, wait_for

AGENTS = range(5)
WATCHED, ABSENTEE = 0, 4
SHORT_TTL_MAX = 3
COPY = 'if [ "$BRUIT_EVENT" = set ]; then cat > "copy/$BRUIT_KEY"; else rm -f "copy/$BRUIT_KEY"; fi'


def require(condition: object, otherwise: str) -> None:
    if not condition:
        raise RuntimeError(otherwise)


class Agent:
    """A process, its data directory and one client. `turn` keeps the client's operations from overlapping."""

    def __init__(self, directory: Path, number: int) -> None:
        self.directory, self.number, self.socket = directory, number, str(directory / f"{number}.sock")
        self.turn = threading.Lock()
        self.process: subprocess.Popen[bytes] | None = None
        self.command: list[str] = []
        self.proxy = socket.create_server(("127.0.0.1", 0))
        self.advertised = f"127.0.0.1:{self.proxy.getsockname()[1]}"
        self.reservation = socket.socket()  # No other process gets the port while the agent is down.
        self.reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.reservation.bind(("127.0.0.1", 0))

    def start(self) -> None:
        with open(self.directory / f"{self.number}.log", "ab") as log:
            self.process = subprocess.Popen(self.command, cwd=self.directory, stdout=log, stderr=log)
        require(wait_for(self.answers), f"agent {self.number} did not start")

    def answers(self) -> bool:
        require(self.process and self.process.poll() is None, f"agent {self.number} has exited by itself")
        with contextlib.suppress(OSError):
            return bool(self.call("PING") == "PONG")
        return False

    def kill(self) -> int | None:
        process, self.process = self.process, None
        if process is None:
            return None
        process.kill()
        return process.wait()

    def call(self, *words: object) -> Any:
        """Raises ConnectionResetError if the command may have run, and returns an error reply as a ValueError."""
        def read() -> Any:
            line = replies.readline().decode()
            if not line.endswith("\r\n"):
                raise ConnectionResetError
            kind, text = line[0], line[1:-2]
            if kind in "+-":
                return text if kind == "+" else ValueError(text)
            if kind == "$":
                return None if text == "-1" else replies.read(int(text) + 2).decode()[:-2]
            return int(text) if kind == ":" else [read() for _ in range(int(text))]

        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rb") as replies:
            connection.settimeout(PATIENCE)
            connection.connect(self.socket)
            connection.sendall(" ".join(map(str, words)).encode() + b"\r\n")
            return read()

    def state(self) -> dict[str, str]:
        keys, state = self.call("KEYS", "*"), {}
        for start in range(0, len(keys), 1000):
            part = keys[start:start + 1000]
            state.update({key: value for key, value in zip(part, self.call("MGET", *part)) if value is not None})
        return state

    def status(self, name: str) -> Any:
        return json.loads(self.call("BRUIT", "STATUS", "JSON"))[name]

    def owns(self, inode: str) -> bool:
        if (process := self.process) is not None:
            with contextlib.suppress(OSError):
                for descriptor in os.scandir(f"/proc/{process.pid}/fd"):
                    with contextlib.suppress(OSError):
                        if os.readlink(descriptor) == f"socket:[{inode}]":
                            return True
        return False


class Network:
    """Each agent advertises a proxy. A partition either closes the connections that cross it, or stalls them."""

    def __init__(self, agents: list[Agent]) -> None:
        self.agents = agents
        self.side: set[int] = set()
        self.stalls = False
        for agent in agents:
            threading.Thread(target=self.accept, args=[agent], daemon=True).start()

    def accept(self, target: Agent) -> None:
        while True:
            threading.Thread(target=self.relay, args=[target.proxy.accept()[0], target], daemon=True).start()

    def dialler_of(self, connection: socket.socket) -> Agent | None:
        ports = f":{connection.getpeername()[1]:04X}", f":{connection.getsockname()[1]:04X}"
        with open("/proc/net/tcp") as table:
            inode = next((row[9] for row in map(str.split, table) if (row[1][-5:], row[2][-5:]) == ports), "")
        return next((agent for agent in self.agents if agent.owns(inode)), None)

    def passes(self, source: Agent, target: Agent) -> bool:
        while (source.number in (side := self.side)) != (target.number in side):
            if not self.stalls:
                return False
            time.sleep(0.05)
        return True

    def relay(self, near: socket.socket, target: Agent) -> None:
        with near, socket.socket() as far, contextlib.suppress(OSError):
            if (source := self.dialler_of(near)) is None or not self.passes(source, target):
                return
            far.connect(target.reservation.getsockname())
            for end in near, far:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while True:
                for end in select.select([near, far], [], [])[0]:
                    if not (data := end.recv(65536)) or not self.passes(source, target):
                        return
                    (far if end is near else near).sendall(data)


class Workload:
    """Most keys get few operations, so that the checker can tell exactly what must become of them."""

    def __init__(self, history: History, rate: float) -> None:
        self.history, self.rate = history, rate
        self.serials = itertools.count()
        self.keys: list[str] = []
        self.doomed: collections.deque[str] = collections.deque()
        self.deleted: collections.deque[str] = collections.deque(maxlen=100)
        self.expiring: set[str] = set()

    def get(self, agent: Agent, key: str) -> str | None:
        start, value = time.monotonic(), agent.call("GET", key)
        require(not isinstance(value, ValueError), f"agent {agent.number} refused a read: {value}")
        self.history.operations.append(Operation("get", agent.number, key, value, start, time.monotonic()))
        return None if value is None else str(value)

    def change(self, agent: Agent, operation: Operation, *words: object) -> None:
        try:
            reply = agent.call(*words)
        except ConnectionResetError:
            reply, operation.is_acknowledged = None, False
        require(not isinstance(reply, ValueError), f"agent {agent.number} refused {words}: {reply}")
        operation.end = time.monotonic()
        if reply != 0:
            self.history.operations.append(operation)

    def set(self, agent: Agent, key: str, ttl: float = math.inf) -> None:
        value = f"v{next(self.serials)}"
        self.keys.append(key)
        if ttl <= SHORT_TTL_MAX:
            self.expiring.add(value)
        self.change(agent, Operation("set", agent.number, key, value, time.monotonic(), math.inf, ttl=ttl),
                    "SET", key, value, *([] if ttl == math.inf else ["EX", ttl]))

    def delete(self, agent: Agent, key: str) -> None:
        self.change(agent, Operation("del", agent.number, key, None, time.monotonic(), math.inf), "DEL", key)

    def contend(self, agent: Agent, key: str, generator: random.Random) -> None:
        self.get(agent, key)
        if generator.random() < 0.4:
            self.delete(agent, key)
        else:
            self.set(agent, key, generator.choice([math.inf, math.inf, generator.randint(1, SHORT_TTL_MAX)]))

    def delete_once(self, agent: Agent) -> None:
        with contextlib.suppress(IndexError):
            key = self.doomed.popleft()
            if self.get(agent, key) is None:
                self.doomed.append(key)
            else:
                self.delete(agent, key)
                self.deleted.append(key)

    def step(self, agent: Agent, generator: random.Random) -> None:
        match generator.randrange(12):
            case 0:
                self.set(agent, f"once:{next(self.serials)}", generator.choice([math.inf, 10**6, SHORT_TTL_MAX]))
            case 1:
                self.set(agent, key := f"doomed:{next(self.serials)}")
                self.doomed.append(key)
            case 2:
                self.delete_once(agent)
            case 3:
                self.contend(agent, f"hot:{generator.randrange(4)}", generator)
            case 4 | 5 | 6:  # Each of these keys is in use for four seconds.
                self.contend(agent, f"brief:{int(time.monotonic() * 2) + generator.randrange(8)}", generator)
            case 7:
                agent.call("PUBLISH", "t", "a value for the retention to drop")
            case _:
                if keys := generator.choice([self.keys, self.keys[-30:], list(self.deleted)]):
                    self.get(agent, generator.choice(keys))

    def run(self, agent: Agent, generator: random.Random, done: threading.Event) -> None:
        while not done.wait(generator.expovariate(self.rate)):
            with agent.turn, contextlib.suppress(ConnectionError, FileNotFoundError):
                self.step(agent, generator)

    def read_all(self, agent: Agent) -> dict[str, str]:
        start, state, end = time.monotonic(), agent.state(), time.monotonic()
        self.history.operations += [Operation("get", agent.number, key, state.get(key), start, end)
                                    for key in {*self.keys, *state}]
        return state


class Trial:
    def __init__(self, arguments: argparse.Namespace, directory: Path) -> None:
        self.program, self.seconds, self.directory = str(arguments.program.resolve()), arguments.seconds, directory
        self.generator = random.Random(arguments.seed)
        self.history, self.counts = History(), collections.Counter[str]()
        self.workload = Workload(self.history, arguments.rate)
        self.agents = [Agent(directory, number) for number in AGENTS]
        self.network = Network(self.agents)
        self.watcher: subprocess.Popen[bytes] | None = None
        self.settling_max = 0.0

    def start(self) -> None:
        subprocess.run([self.program, "keygen", "key"], cwd=self.directory, check=True, capture_output=True)
        (self.directory / "copy").mkdir()
        for agent in self.agents:
            agent.command = [
                self.program, "run", f"--name={agent.number}", "--key-file=key", f"--data-dir={agent.number}",
                f"--socket={agent.socket}", f"--listen=127.0.0.1:{agent.reservation.getsockname()[1]}",
                f"--advertise={agent.advertised}", *(f"--join={seed.advertised}" for seed in self.agents),
                "--retain-for=2s", f"--remove-after={max(3, self.seconds // 30)}s"]
            agent.start()
        require(wait_for(lambda: all(agent.status("ready") for agent in self.agents)), "the agents did not get ready")
        self.restart_watcher()

    def stop(self) -> None:
        if self.watcher:
            self.watcher.kill()
            self.watcher.wait()
        for agent in self.agents:
            agent.kill()

    def running(self) -> list[Agent]:
        return [agent for agent in self.agents if agent.process]

    def restart_watcher(self) -> None:
        if self.watcher:
            self.watcher.kill()
            require(self.watcher.wait() == -9, "the watcher has exited by itself")
            self.counts["kills of the watcher"] += 1
        with open(self.directory / "watcher.log", "ab") as log:
            self.watcher = subprocess.Popen(
                [self.program, "watch", "*", "--socket", self.agents[WATCHED].socket, "--state=state", "--exec", COPY],
                cwd=self.directory, stdout=log, stderr=log)

    def pause(self, seconds_max: float) -> None:
        time.sleep(self.generator.uniform(0.2, 1) * seconds_max)
        if self.generator.random() < 0.5:
            self.restart_watcher()

    def kill(self, agent: Agent) -> None:
        require(agent.kill() == -9, f"agent {agent.number} has exited by itself")
        self.history.crashes.append((agent.number, time.monotonic()))
        self.counts["kills of agents"] += 1

    def restart(self, agent: Agent) -> None:
        self.history.crashes.append((agent.number, time.monotonic()))
        agent.start()

    def crash(self) -> None:
        victims = self.generator.sample(self.running(), self.generator.choice([1, 1, 1, 2, len(self.running())]))
        for agent in victims:
            self.kill(agent)
        self.pause(1)
        for agent in victims:
            self.restart(agent)

    @contextlib.contextmanager
    def partition(self, side: set[int]) -> Iterator[None]:
        self.network.stalls, self.network.side = self.generator.random() < 0.5, side
        start = time.monotonic()
        yield
        self.history.partitions.append(Partition(start, time.monotonic(), side))
        self.network.side = set()
        self.counts["partitions"] += 1

    def split(self) -> None:
        """A write on one side precedes a delete of that key on the other, and must outlast it."""
        writer, deleter, third = self.generator.sample(self.running(), 3)
        key = f"duel:{next(self.workload.serials)}"
        with deleter.turn:
            self.workload.set(deleter, key)
        self.pause(0.3)
        with self.partition({writer.number, self.generator.choice([writer, third]).number}):
            with writer.turn:
                self.workload.set(writer, key)
                value = self.workload.get(writer, key)
            self.pause(min(8, self.seconds / 8))
            if self.generator.random() < 0.5:
                self.crash()
            with deleter.turn:
                require(self.workload.get(deleter, key) != value, "a write has crossed a partition")
                self.workload.delete(deleter, key)

    def are_equal(self) -> bool:
        first, *others = (agent.state() for agent in self.running())
        return all(state == first for state in others)

    def settle(self) -> None:
        """Holds the clients back until the running agents are equal, and records all that they show."""
        with contextlib.ExitStack() as turns:
            for agent in self.agents:
                turns.enter_context(agent.turn)
            start = time.monotonic()
            require(wait_for(self.are_equal), f"connected agents still differ after {PATIENCE} s")
            self.settling_max = max(self.settling_max, time.monotonic() - start)
            self.counts["comparisons of all running agents"] += 1
            for agent in self.running():
                self.workload.read_all(agent)

    def inject_faults(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        for number in itertools.count(1):
            (self.split if number % 2 else self.crash)()
            self.pause(min(3, self.seconds / 20))
            if time.monotonic() > end:
                return
            if number % 7 == 0:
                self.settle()

    def absence(self) -> None:
        """The agent leaves with writes that only it holds, and returns with keys that the others have deleted."""
        absentee = self.agents[ABSENTEE]
        self.settle()
        with self.partition({ABSENTEE}):
            self.pause(2)
            self.kill(absentee)
        start = time.monotonic()
        self.inject_faults(self.seconds * 0.35)
        require(wait_for(lambda: all(agent.status("missing_members") for agent in self.running())),
                "the absent agent was not removed")
        self.counts["seconds of the long absence"] = round(time.monotonic() - start)
        with self.partition({ABSENTEE}):
            self.restart(absentee)
            self.pause(2)
        self.settle()

    def copy(self) -> dict[str, str] | None:
        with contextlib.suppress(FileNotFoundError):
            return {path.name: path.read_text() for path in (self.directory / "copy").iterdir()}
        return None

    def run(self) -> list[str]:
        self.start()
        done = threading.Event()
        with ThreadPoolExecutor(len(AGENTS)) as pool:
            clients = [pool.submit(self.workload.run, agent, random.Random(self.generator.random()), done)
                       for agent in self.agents]
            try:
                end = time.monotonic() + self.seconds
                self.inject_faults(self.seconds * 0.25)
                self.absence()
                self.inject_faults(end - time.monotonic())
            finally:
                done.set()
        for client in clients:
            client.result()
        return self.finish()

    def finish(self) -> list[str]:
        def have_expired() -> bool:
            return all(self.workload.expiring.isdisjoint(agent.state().values()) for agent in self.agents)

        time.sleep(SHORT_TTL_MAX)
        wait_for(lambda: have_expired() and self.are_equal())
        self.history.final = {agent.number: self.workload.read_all(agent) for agent in self.agents}
        self.history.final_time = time.monotonic()
        verdict = check(self.history)
        if not have_expired():
            verdict.violations.append("Unexpired value: a short time to live has not ended")
        if not wait_for(lambda: self.copy() == self.history.final[WATCHED]):
            verdict.violations.append(f"Wrong copy: the watcher's files differ from the keys of agent {WATCHED}")
        self.counts.update(f"{operation.kind}, {'acknowledged' if operation.is_acknowledged else 'outcome unknown'}"
                           for operation in self.history.operations)
        self.counts["keys at the end"] = len(self.history.final[WATCHED])
        for name, count in [*sorted(self.counts.items()), *sorted(verdict.counts.items())]:
            print(f"{count:8} {name}")
        print(f"{self.settling_max:8.1f} seconds was the longest wait for equal agents")
        require(verdict.counts["writes that had to stay"] and verdict.counts["values that had to stay deleted"],
                "the run was too short to check anything")
        return verdict.violations


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path, help="the path of bruit-agent")
    parser.add_argument("--seconds", type=int, default=600, help="how long to inject faults (default: 600)")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--rate", type=float, default=10, help="steps per second of each agent's client (default: 10)")
    arguments = parser.parse_args()
    directory = Path(tempfile.mkdtemp(prefix="bruit-key-chaos-"))
    trial = Trial(arguments, directory)
    try:
        violations = trial.run()
    except (RuntimeError, OSError) as error:
        violations = [f"The run failed: {error}"]
    finally:
        trial.stop()
    if violations:
        (directory / "history").write_text("".join(f"{event}\n" for event in [
            *trial.history.partitions, *trial.history.crashes, *trial.history.operations]))
        print(*violations[:20], f"{len(violations)} violations. The history and the logs are in {directory}", sep="\n")
        return 1
    shutil.rmtree(directory)
    print("No violation: the agents and the watcher ended equal, no write was lost, and no deleted value returned.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
