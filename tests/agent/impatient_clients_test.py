"""Random clients time out, close their connection and go on with a new one, across restarts and stalled disks.

Each key gets a few writes from one client, one after the other. It must end with the value of the last acknowledged
write, or of a later one. If the client has given up the last write of a key, that write must take effect, unless the
agent was killed, was stopping or had a full disk, or the write was behind a blocked XREAD.

BRUIT_SEEDS sets the number of seeds. A seed fixes the requests and the order of the faults.
"""
import contextlib
import os
import random
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness import Agent, AgentTest, Client, request, wait_for
from host import Host

Command = tuple[object, ...]
CLIENTS = 6
FAULTS = ["restart", "kill", "disk_hangs", "writes_hang", "disk_is_full", "pause"]
FAILURES_PER_FAULT = 40
ABSENT = "$-1"
# What precedes a write in its pipeline, and can make it wait.
PRELUDES: list[list[Command]] = [[]] * 6 + [
    [("DEL", "absent")], [("SET", "other", 1), ("INFO", "clients")], [("WAIT", 2, 150)],
    [("XREAD", "BLOCK", 150, "STREAMS", "quiet", "$")], [("SET", "other", "x" * 5000), ("WAITAOF", 1, 1, 150)]]


class ImpatientClient:
    def __init__(self, agent: Agent, name: str) -> None:
        self.agent, self.name, self.random = agent, name, random.Random(name)
        self.connection: Client | None = None
        self.allowed: dict[str, set[str]] = {}  # The values with which each key may end.
        self.given_up: dict[str, tuple[str, float, float]] = {}  # A last write's value, start and end.
        self.has_timed_out = False  # The latest request was sent whole, and got no reply in time.
        self.failures = self.overtaken = 0

    def write(self, key: str, value: str) -> tuple[list[Command], str]:
        """Returns commands, and the value that they leave."""
        plain: tuple[list[Command], str] = [("SET", key, value)], value
        return self.random.choice([
            plain, plain, ([("MSET", f"{key}:{value}", 1, key, value)], value),
            ([("SET", key, value, "EX", 9000)], value), ([("DEL", key)], ABSENT),
            ([("MULTI",), ("PUBLISH", "t", key), ("SETEX", key, 9000, value), ("EXEC",)], value)])

    def is_acknowledged(self, commands: list[Command]) -> bool:
        is_sent = self.has_timed_out = False
        try:
            self.connection = self.connection or Client(self.agent.socket)
            self.connection.socket.settimeout(0.05)
            self.connection.socket.sendall(b"".join(request(*words) for words in commands))
            is_sent = True
            return not str([self.connection.read() for _ in commands][-1]).startswith("-")
        except OSError as error:
            self.has_timed_out = is_sent and isinstance(error, TimeoutError)
            self.close()
            return False

    def close(self) -> None:
        if self.connection:
            self.connection.close()
        self.connection = None

    def run(self, done: threading.Event) -> None:
        while not done.wait(0.005):
            key = f"{self.name}:{len(self.allowed)}"
            allowed, has_failed = self.allowed.setdefault(key, {ABSENT}), False
            for number in range(self.random.randint(2, 4)):
                commands, value = self.write(key, f"value{number}")
                prelude, start = self.random.choice(PRELUDES), time.monotonic()
                if self.is_acknowledged(prelude + commands):
                    allowed.clear()
                    self.overtaken += has_failed
                else:
                    self.failures += 1
                    has_failed = True
                allowed.add(value)
            if self.has_timed_out and not any(words[0] == "XREAD" for words in prelude):
                self.given_up[key] = value, start, time.monotonic()
        self.close()


class ImpatientClients(AgentTest):
    excused: list[tuple[float, float]]  # A write may fail if it was under way between two such times.

    def inject(self, fault: str, a: Agent, b: Agent, host: Host, clients: list[ImpatientClient]) -> None:
        def await_failures() -> None:
            goal = sum(client.failures for client in clients) + FAILURES_PER_FAULT
            wait_for(lambda: sum(client.failures for client in clients) >= goal, f"requests to fail under {fault}")

        start = time.monotonic()
        if fault in ("restart", "kill"):
            b.pause()  # The first sync then has to wait.
            (a.stop if fault == "restart" else a.kill)()
            # A kill also loses the writes that were waiting, and a full disk fails them. A stop gives them 2 s.
            has_drained = fault == "restart" and time.monotonic() - start < 2
            a.start()
            self.excused.append((start if has_drained else self.settled, time.monotonic()))
            await_failures()
            b.resume()
        elif fault == "pause":
            a.pause()
            await_failures()
            a.resume()
        else:
            host.set(fault)
            await_failures()
            host.set(fault, 0)
        wait_for(lambda: a.call("SET", "recovered", 1, "EX", 9000) == "+OK", "the recovery")
        if fault == "disk_is_full":
            self.excused.append((self.settled, time.monotonic()))
        self.settle(a)
        goal = sum(client.overtaken for client in clients) + 3
        wait_for(lambda: sum(client.overtaken for client in clients) >= goal, "writes that succeed after a failed one")

    def settle(self, agent: Agent) -> None:
        """Returns when the requests that were given up before the call have ended. Their preludes are no longer."""
        self.settled = time.monotonic()
        with contextlib.closing(agent.client()) as client:
            client.pipeline([("DEL", "absent"), ("WAIT", 2, 300), ("SET", "settled", 1)])

    def check(self, seed: int, host: Host) -> None:
        a = self.agent(f"a{seed}", environment=host.environment)
        b = self.agent(f"b{seed}", "--join", a.listen)
        b.wait_for_status(ready=True)
        clients = [ImpatientClient(a, f"{seed}-{number}") for number in range(CLIENTS)]
        done, self.excused = threading.Event(), []
        self.settle(a)
        with ThreadPoolExecutor(CLIENTS) as pool:
            runs = [pool.submit(client.run, done) for client in clients]
            try:
                for fault in random.Random(seed).sample(FAULTS, len(FAULTS)):
                    self.inject(fault, a, b, host, clients)
            finally:
                done.set()
            for run in runs:
                run.result()
        a.wait_for_clients(1)
        self.assertEqual(a.client().pipeline([("SET", "end", 1), ("WAIT", 1, 0)]), ["+OK", 1])
        allowed = {key: values for client in clients for key, values in client.allowed.items()}
        given_up = {key: {value} for client in clients for key, (value, start, end) in client.given_up.items()
                    if not any(start <= last and first <= end for first, last in self.excused)}
        self.assertGreater(len(given_up), 10)
        allowed |= given_up
        for agent in a, b:
            reader = agent.client()
            found = {key: reader.call("GET", key) for key in allowed}
            wrong = {key: (value, allowed[key]) for key, value in found.items() if value not in allowed[key]}
            self.assertEqual(wrong, {}, f"of {len(allowed)} keys on agent {agent.name}, with the allowed values")
            agent.kill()

    def test_each_key_ends_with_its_latest_write(self) -> None:
        host = Host(self)
        for seed in range(int(os.environ.get("BRUIT_SEEDS", 2))):
            self.check(seed, host)
