"""Random pipelines from several connections, with kills and a failing disk, against a sequential model.

Each connection writes its own keys and its own topic, so its replies are those of a server that executes one request
after the other. It also reads the keys of the others. No value is written twice, so each that it sees names one write,
which must have survived. BRUIT_SEEDS sets the number of seeds. A seed fixes the requests and the order of the faults.
"""
import copy
import os
import random
import re
import time
from concurrent.futures import ThreadPoolExecutor

from harness import PATIENCE, AgentTest, request, wait_for
from host import Host

CONNECTIONS, KEYS, DATABASES = 4, 5, 2
FAULTS = ["none", "kill", "kill", "kill_unwritten", "kill_unwritten", "kill_unwritten", "disk_is_full", "syncs_fail"]
WRITES = {"SET", "SETEX", "MSET", "DEL", "PERSIST", "PUBLISH", "XADD"}
FAILURE = re.compile("-(ERR DISK|EXECABORT DISK|UNKNOWN) ")


def without_ids(reply):
    if isinstance(reply, list):
        return [without_ids(item) for item in reply]
    return "id" if isinstance(reply, str) and re.fullmatch(r"\d+-\d+", reply) else reply


class Model:
    """What one connection owns. A key has its value, and whether it expires."""

    def __init__(self):
        self.database = 0
        self.keys = [{} for _ in range(DATABASES)]
        self.streams = [[] for _ in range(DATABASES)]
        self.written = set()  # every value that a key has had

    def execute(self, name, *words):
        keys, stream = self.keys[self.database], self.streams[self.database]
        if name in ("SET", "SETEX", "MSET"):
            pairs = [(words[0], words[2])] if name == "SETEX" else list(zip(words[::2], words[1::2]))
            keys.update((key, (value, name == "SETEX")) for key, value in pairs)
            self.written.update(value for _, value in pairs)
            return "+OK"
        if name in ("GET", "MGET"):
            values = [keys[key][0] if key in keys else "$-1" for key in words]
            return values[0] if name == "GET" else values
        if name == "PERSIST":
            value, expires = keys.get(words[0], (None, False))
            if expires:
                keys[words[0]] = (value, False)
            return int(expires)
        if name == "SELECT":
            self.database = words[0]
            return "+OK"
        return {
            "DEL": lambda: sum(keys.pop(key, None) is not None for key in words),
            "EXISTS": lambda: sum(key in keys for key in words),
            "PUBLISH": lambda: self.streams[0].append(words[-1]) or 0,
            "XADD": lambda: stream.append(words[-1]) or "id",
            "XLEN": lambda: len(stream),
            "XREVRANGE": lambda: [["id", ["value", value]] for value in stream[:-3:-1]],
            "PING": lambda: "+PONG",
        }[name]()

    def state(self):
        return self.keys, self.streams


class Connection:
    """An operation is a tuple with one command, or a list of those that form a transaction."""

    def __init__(self, test, number, seed):
        self.test, self.number, self.random = test, number, random.Random(f"{seed} {number}")
        self.model, self.values = Model(), 0
        self.topic = f"topic{number}"
        self.seen = []  # the owner and the value of each read of another connection's key

    def key(self, owner=None):
        return f"{self.number if owner is None else owner}:{self.random.randrange(KEYS)}"

    def value(self):
        self.values += 1
        return f"v{self.values}" + "." * self.random.choice([0] * 9 + [1500])

    def command(self):
        return self.random.choice([
            lambda: ("SET", self.key(), self.value()), lambda: ("SET", self.key(), self.value()),
            lambda: ("SETEX", self.key(), 9000, self.value()), lambda: ("PERSIST", self.key()),
            lambda: ("MSET", self.key(), self.value(), self.key(), self.value()),
            lambda: ("DEL", self.key(), self.key()), lambda: ("GET", self.key()), lambda: ("GET", self.key()),
            lambda: ("MGET", self.key(), self.key()), lambda: ("EXISTS", self.key(), self.key()),
            lambda: ("PUBLISH", self.topic, self.value()), lambda: ("XADD", self.topic, "*", "value", self.value()),
            lambda: ("XLEN", self.topic), lambda: ("PING",)])()

    def operation(self):
        kind = self.random.random()
        if kind < 0.12:
            return [self.command() for _ in range(self.random.randint(1, 4))]
        if kind < 0.24:
            return ("GET", self.key((self.number + self.random.randrange(1, CONNECTIONS)) % CONNECTIONS))
        if kind < 0.26:
            return ("SELECT", self.random.randrange(DATABASES))
        return ("XREVRANGE", self.topic, "+", "-", "COUNT", 2) if kind < 0.27 else self.command()

    def plan(self):
        self.pipelines = [[self.operation() for _ in range(self.random.choice([1, 5, 20, 60]))] for _ in range(25)]
        self.unanswered, self.answered, self.failures = [], 0, 0
        self.model.database = 0

    def run(self, client):
        """Ends early if the agent is killed."""
        try:
            for pipeline in self.pipelines:
                self.unanswered = list(pipeline)
                commands = ([("MULTI",), *each, ("EXEC",)] if isinstance(each, list) else [each] for each in pipeline)
                client.socket.sendall(b"".join(request(*words) for each in commands for words in each))
                for operation in pipeline:
                    self.check(operation, client)
                    self.unanswered.pop(0)
                    self.answered += 1
        except ConnectionError:
            pass

    def is_foreign(self, operation):
        return operation[0] == "GET" and not operation[1].startswith(f"{self.number}:")

    def check(self, operation, client):
        is_transaction = isinstance(operation, list)
        commands = operation if is_transaction else [operation]
        if is_transaction:
            self.test.assertEqual([client.read() for _ in range(len(commands) + 1)],
                                  ["+OK"] + ["+QUEUED"] * len(commands))
        reply = without_ids(client.read())
        if self.is_foreign(operation):
            self.seen.append((int(operation[1].split(":")[0]), reply))
        elif FAILURE.match(str(reply)) and any(words[0] in WRITES for words in commands):
            self.failures += 1
        else:
            expected = [self.model.execute(*words) for words in commands]
            self.test.assertEqual(reply, expected if is_transaction else expected[0], operation)

    def stored_state(self, client):
        keys, streams = [], []
        for database in range(DATABASES):
            client.call("SELECT", database)
            names = client.call("KEYS", f"{self.number}:*")
            keys.append({name: (client.call("GET", name), client.call("TTL", name) > 0) for name in names})
            streams.append([fields[1] for _, fields in client.call("XRANGE", self.topic, "-", "+")])
        return keys, streams

    def recover(self, client):
        """The agent has executed some of the unanswered operations, and those are the first ones."""
        stored, model, survivor = self.stored_state(client), self.model, None
        for operation in [[], *self.unanswered]:
            for words in operation if isinstance(operation, list) else [operation]:
                model.execute(*words)
            if model.state() == stored:
                survivor = copy.deepcopy(model)
        self.test.assertIsNotNone(survivor, f"no prefix of {self.unanswered} leads to the stored keys {stored[0]}")
        self.model = survivor


class RandomPipelines(AgentTest):
    def inject(self, fault, agent, host, connections, chance):
        """Each fault begins when a random part of the first quarter of the operations has been answered."""
        start = chance.randrange(sum(len(pipeline) for each in connections for pipeline in each.pipelines) // 4)
        deadline = time.monotonic() + PATIENCE
        while sum(each.answered for each in connections) < start and time.monotonic() < deadline:
            time.sleep(0.0005)
        if fault in ("disk_is_full", "syncs_fail"):
            host.set(fault)
            time.sleep(0.02)
            host.set(fault, 0)
        elif fault == "kill_unwritten":
            # A kill alone keeps what the agent has written but not synced.
            host.set("writes_hang")
            time.sleep(0.05)
            agent.kill()
            host.set("writes_hang", 0)
        elif fault == "kill":
            agent.kill()

    def run_round(self, fault, agent, host, connections, chance):
        for each in connections:
            each.plan()
        with ThreadPoolExecutor(CONNECTIONS) as pool:
            runs = [pool.submit(each.run, agent.client()) for each in connections]
            self.inject(fault, agent, host, connections, chance)
            for run in runs:
                run.result()
        if fault.startswith("kill"):
            agent.start()
        else:
            self.assertEqual([each.unanswered for each in connections], [[]] * CONNECTIONS)
        # The next transaction also overwrites one whose sync has failed, which a restart could otherwise find.
        wait_for(lambda: agent.call("SET", "recovered", 1) == "+OK", "the disk")
        for each in connections:
            each.recover(agent.client())
            if fault not in ("disk_is_full", "syncs_fail"):
                self.assertEqual(each.failures, 0)
        for each in connections:
            lost = [value for owner, value in each.seen if value not in connections[owner].model.written | {"$-1"}]
            self.assertEqual(lost, [], "a reply has shown a write that is not durable")
            each.seen.clear()

    def test_every_reply_agrees_with_the_model_and_shows_only_durable_writes(self):
        host = Host(self)
        for seed in range(int(os.environ.get("BRUIT_SEEDS", 2))):
            chance = random.Random(seed)
            agent = self.agent(f"seed{seed}", environment=host.environment)
            connections = [Connection(self, number, seed) for number in range(CONNECTIONS)]
            for fault in chance.sample(FAULTS, len(FAULTS)):
                try:
                    self.run_round(fault, agent, host, connections, chance)
                except AssertionError as error:
                    raise AssertionError(f"seed {seed}, fault {fault}") from error
            agent.kill()
