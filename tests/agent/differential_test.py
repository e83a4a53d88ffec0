"""Sends the same generated commands to an agent and to redis-server, and compares the replies.

Each reply is equal, or is one of REFUSALS, or has a difference that docs/agent/redis.md lists under "Differences". A
refused command does not go to Redis, so any effect of it shows later. conformance_test.py compares the wording of
errors, and the commands of the connection. BRUIT_SEEDS sets the number of seeds.
"""
import collections
import os
import random
import re
import time
from typing import Any

from harness import AgentTest, Client

Command = list[str]
STEPS = 2500
REFUSALS = re.compile("|".join([
    "cannot be atomic", "is a stream, and only the retention", "cannot delete the stream", "exact trimming is refused",
    "its ids are not times", "SCAN lists no streams", "assigns the ids", "EXECABORT"]))
NOT_GENERATED = {"auth", "bruit", "client", "command", "config", "discard", "hello", "info", "quit", "reset", "waitaof"}
NOW = int(time.time())
FAR = 4_000_000_000  # A time in seconds.
JUNK = ["", "x", "-1", "01", "1.5", "99999999999999999999"]
CHANNELS, PATTERNS = ["c0", "c1"], ["c*", "c[^0]", "?0x"]

# A word in angle brackets is generated. Any number of the options replaces "...".
GRAMMAR: dict[str, list[str]] = {
    "GET <key>": [], "MGET <key> <key>": [], "EXISTS <key> <key>": [], "STRLEN <key>": [], "TYPE <key>": [],
    "TTL <key>": [], "PTTL <key>": [], "KEYS <glob>": [], "DBSIZE": [], "PERSIST <key>": [],
    "SCAN 0 COUNT 1000 ...": ["MATCH <glob>", "TYPE string", "TYPE stream", "TYPE hash"],
    "SET <key> <value>": [], "MSET <key> <value> <key> <value>": [], "DEL <key> ...": ["<key>"], "UNLINK <key>": [],
    "SET <key> <value> ...": ["EX <s>", "PX <ms>", "EXAT <at>", "PXAT <ms-at>", "KEEPTTL", "NX", "XX", "GET"],
    "SETEX <key> <s> <value>": [], "PSETEX <key> <ms> <value>": [],
    "GETEX <key> ...": ["EX <s>", "PX <ms>", "EXAT <at>", "PXAT <ms-at>", "PERSIST"],
    "EXPIRE <key> <s> ...": ["NX", "XX", "GT", "LT"], "PEXPIRE <key> <ms>": [], "EXPIREAT <key> <at>": [],
    "PEXPIREAT <key> <ms-at>": [], "FLUSHDB ...": ["SYNC", "ASYNC"], "FLUSHALL ...": ["SYNC", "ASYNC"],
    "XADD <stream> * <field> <value>": [], "XLEN <stream>": [],
    "XADD <stream> ... <new-id> <field> <value> <field> <value>": [
        "NOMKSTREAM", "MAXLEN <count>", "MAXLEN = <count>", "MAXLEN ~ 1000", "MINID <id>", "MINID ~ 0",
        "LIMIT <count>"],
    "XRANGE <stream> <bound> <bound> ...": ["COUNT <count>"], "XRANGE <stream> <bound> +": [],
    "XREVRANGE <stream> <bound> <bound> ...": ["COUNT <count>"], "XREVRANGE <stream> <bound> -": [],
    "XREAD ... STREAMS <stream> <id>": ["COUNT <count>", "BLOCK 1"], "XREAD STREAMS <stream> <stream> <id> $": [],
    "PUBLISH <channel> <value>": [], "SPUBLISH <channel> <value>": [], "PUBSUB NUMSUB <channel> <channel>": [],
    "PUBSUB SHARDNUMSUB <channel>": [], "SELECT <database>": [], "PING": [], "ECHO <value>": [], "WAIT 0 <count>": [],
    "UNWATCH": []}
SUBSCRIPTIONS = [f"{verb} <{kind}> <{kind}>" for prefix, kind in (("", "channel"), ("S", "channel"), ("P", "pattern"))
                 for verb in (prefix + "SUBSCRIBE", prefix + "UNSUBSCRIBE")]


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.ids = ["0-1"]  # With those that the agent has returned.
        self.step = 0

    def word(self, kind: str) -> str:
        pick = self.random.choice
        # A stream stays, so the names change from time to time.
        keys, streams = ([f"{letter}{self.step // 200}-{number}" for number in range(2)] for letter in "ks")
        seconds, deadline = pick([0, -5, 100_000, 200_000, 300_000]), pick([1, NOW - 1000, FAR])
        times = [(NOW - 3600) * 1000, (NOW + 3600) * 1000]
        ids = [*[pick(self.ids[-20:]) for _ in range(8)], "0", "1", "0-0", "5-5", pick(times), f"{pick(times)}-0"]
        words: dict[str, list[Any]] = {
            "key": keys * 4 + streams + CHANNELS[:1], "stream": streams * 4 + keys, "channel": CHANNELS,
            "pattern": PATTERNS, "glob": ["*", "k*", "*-[^0]", "?*-1"], "field": ["value", "f", ""],
            "value": ["", "v", f"v{self.step}", "\r\n"], "database": [0, 0, 1, 2, 15, 16], "count": [0, 1, 2, 100],
            "s": [seconds], "ms": [seconds * 1000], "at": [deadline], "ms-at": [deadline * 1000], "id": ids,
            "new-id": ["*"] * 8 + ["0-0", "1-1", "1-*"], "bound": [*ids, f"({pick(ids)}", f"({pick(ids)}", *"--++"]}
        is_name = kind in ("key", "stream", "channel", "pattern")
        return pick(JUNK) if not is_name and self.random.random() < 0.04 else str(pick(words[kind]))

    def expand(self, form: str) -> Command:
        options = GRAMMAR.get(form) or [""]
        form = form.replace("...", " ".join(self.random.choices(options, k=self.random.choice([0, 1, 1, 2]))))
        words = [self.word(word[1:-1]) if word[0] == "<" else word for word in form.split()]
        words = [word.lower() if self.random.random() < 0.1 else word for word in words]
        return words[:-1] if form in GRAMMAR and len(words) > 1 and self.random.random() < 0.02 else words

    def command(self) -> Command:
        # The first steps have no streams, which would make the agent refuse every flush.
        return self.expand(self.random.choice([form for form in GRAMMAR if self.step > 300 or "XADD" not in form]))


def is_error(reply: Any) -> bool:
    return isinstance(reply, str) and re.match("-[A-Z]{3}", reply) is not None


def is_id(reply: Any) -> bool:
    return isinstance(reply, str) and re.fullmatch(r"\d{15,}-\d+", reply) is not None


class Comparison:
    """An id of the agent becomes the time NOW with the same position in Redis."""

    def __init__(self, test: AgentTest, seed: int, agent: Client, redis: Client) -> None:
        self.test, self.generator, self.agent, self.redis = test, Generator(seed), agent, redis
        self.equal: collections.Counter[str] = collections.Counter()

    def translated(self, value: Any) -> Any:
        if isinstance(value, list):
            return [self.translated(item) for item in value]
        return re.sub(r"\d{19}(?=-\d+$)", str(NOW * 1000), value) if isinstance(value, str) else value

    def for_redis(self, command: Command, reply: Any) -> Command:
        if command[0].upper() == "XADD" and is_id(reply):
            self.generator.ids.append(reply)
            command = [reply if word == "*" else word for word in command]
        return [self.translated(word) for word in command]

    def normal(self, command: Command, reply: Any) -> Any:
        name = command[0].upper()
        if is_error(reply):
            return "an error"  # A command with two faults may get the error of either.
        if name in ("TTL", "PTTL") and reply > 0:
            return float(f"{reply:.0e}")
        if name in ("KEYS", "SCAN"):
            return sorted(reply if name == "KEYS" else reply[1])
        return self.translated(reply)

    def without_streams(self, command: Command, reply: Any) -> Any:
        if is_error(reply) or command[0].upper() not in ("KEYS", "SCAN", "DBSIZE"):
            return self.normal(command, reply)
        streams = self.redis.call("SCAN", 0, "COUNT", 100_000, "TYPE", "stream")[1]
        if command[0].upper() == "DBSIZE":
            return self.redis.call("DBSIZE") - len(streams)  # The scan has removed the expired keys, which it counts.
        return [key for key in self.normal(command, reply) if key not in streams]

    def compare(self, command: Command, ours: Any, theirs: Any, context: object) -> None:
        if is_error(ours) and REFUSALS.search(ours):
            return
        if command[0].upper() == "GETEX" and ours in ("$-1", "_") and re.search("integer|expire time", str(theirs)):
            return
        self.test.assertEqual(self.normal(command, ours), self.without_streams(command, theirs),
                              f"step {self.generator.step}: {context} got {ours!r} and {theirs!r}")
        self.equal[command[0].lower()] += not is_error(ours)

    def run_command(self) -> None:
        command = self.generator.command()
        ours = self.agent.call(*command)
        if not (is_error(ours) and REFUSALS.search(ours)):
            self.compare(command, ours, self.redis.call(*self.for_redis(command, ours)), command)

    def run_transaction(self) -> None:
        # without_streams() needs the state just after its command.
        commands = [command for command in (self.generator.command() for _ in range(4))
                    if command[0].upper() not in ("KEYS", "SCAN", "DBSIZE")]
        ours = self.agent.pipeline([["MULTI"], *commands, ["EXEC"]])[-1]
        if is_error(ours):
            return self.test.assertRegex(ours, "^-EXECABORT")
        theirs = self.redis.pipeline([["MULTI"], *map(self.for_redis, commands, ours), ["EXEC"]])[-1]
        self.test.assertFalse(is_error(theirs), commands)
        for command, our, their in zip(commands, ours, theirs, strict=True):
            self.compare(command, our, their, f"{command} in {commands}")
        self.equal.update(["multi", "exec"])

    def change_subscriptions(self, subscribers: list[Client]) -> None:
        command = self.generator.expand(self.generator.random.choice(SUBSCRIPTIONS))
        pushes = []
        for subscriber in subscribers:
            subscriber.send(*command)
            subscriber.send("PING", "end")
            # The order in which several patterns get one message is unspecified.
            pushes.append(sorted(map(repr, iter(lambda: without_pong(subscriber.read()), "end"))))
        self.compare(command, pushes[0], pushes[1], command)


def without_pong(reply: Any) -> Any:
    return "end" if reply == ["pong", "end"] else reply


class Differential(AgentTest):
    def test_each_reply_is_that_of_redis_or_a_refusal(self) -> None:
        redis_socket, equal = self.redis_server("--hz", 500), collections.Counter[str]()
        for seed in range(int(os.environ.get("BRUIT_SEEDS", 4))):
            agent = self.agent(f"seed{seed}")
            clients = [self.connect(address) for address in (agent.socket, redis_socket) * 2]
            for client in clients:
                client.pipeline([("HELLO", 2 + seed % 2), ("FLUSHALL",)])
            comparison = Comparison(self, seed, clients[0], clients[1])
            for step in range(STEPS):
                comparison.generator.step = step
                kind = comparison.generator.random.random()
                if kind < 0.04:
                    comparison.change_subscriptions(clients[2:])
                else:
                    (comparison.run_transaction if kind < 0.15 else comparison.run_command)()
            equal += comparison.equal
            accepted = {name.split("|")[0] for name in agent.call("COMMAND", "LIST")}
            for client in clients:
                client.call("RESET")
            agent.kill()
        self.assertEqual(accepted - set(equal), NOT_GENERATED)

    def test_a_command_that_cannot_have_the_effect_of_redis_is_refused(self) -> None:
        agent = self.agent()
        agent.publish(["a", "b"])
        later = (NOW + 3600) * 1000
        for command in (("XRANGE", "t", "-", later), ("XRANGE", "t", later, "+"), ("XREVRANGE", "t", f"{later}-0", "-"),
                        ("XREAD", "STREAMS", "t", later), ("XADD", "t", "MAXLEN", 1, "*", "f", "v"),
                        ("XADD", "t", "MINID", later, "*", "f", "v"), ("XADD", "new", "NOMKSTREAM", "*", "f", "v"),
                        ("DEL", "t"), ("EXPIRE", "t", 1), ("SET", "t", 1), ("FLUSHDB",), ("FLUSHALL",)):
            self.assertRegex(str(agent.call(*command)), REFUSALS, command)
        self.assertEqual(agent.client().pipeline([("XLEN", "t"), ("XLEN", "new"), ("TYPE", "t")]), [2, 0, "+stream"])

    def test_a_pipeline_sees_the_stream_that_it_has_just_added(self) -> None:
        _, kind, deleted = self.agent().client().pipeline([("XADD", "t", "*", "f", "v"), ("TYPE", "t"), ("DEL", "t")])
        self.assertEqual(kind, "+stream")
        self.assertRegex(deleted, REFUSALS)
