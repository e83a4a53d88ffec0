"""The rows of features.py for the Redis commands and for the commands of bruit-agent.

A server runs in memory, and gets pipelines on a Unix socket. For a Redis command only the server's time counts. Keys
have 24 bytes and values 8, and a message has 128.
"""
import contextlib
import itertools
import select
import socket
import subprocess
import time
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from feature_costs import Cost, Row, Trial

ITEMS, VALUE, MESSAGE = 20_000, "12345678", "m" * 128


def wait_for(condition: Callable[[], object]) -> None:
    end = time.monotonic() + 60
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError("a program did not reach the expected state within a minute")
        time.sleep(0.01)


def encode(line: str) -> bytes:
    words = line.split()
    return (f"*{len(words)}\r\n" + "".join([f"${len(word)}\r\n{word}\r\n" for word in words])).encode()


class Client:
    def __init__(self, path: Path, stack: contextlib.ExitStack) -> None:
        self.socket = stack.enter_context(socket.socket(socket.AF_UNIX))
        wait_for(lambda: self.socket.connect_ex(str(path)) == 0)
        self.socket.setblocking(False)

    def exchange(self, requests: bytes, is_complete: Callable[[bytearray], bool]) -> bytearray:
        left, replies = memoryview(requests), bytearray()
        while left or not is_complete(replies):
            readable, writable, _ = select.select([self.socket], [self.socket] if left else [], [], 60)
            if writable:
                left = left[self.socket.send(left[:1 << 16]):]
            if readable or not writable:
                if not (piece := self.socket.recv(1 << 20)):
                    raise ConnectionError("the server has closed the connection")
                replies += piece
        if replies.startswith(b"-") or b"\r\n-" in replies:
            raise RuntimeError(f"the server has refused a command: {bytes(replies[replies.find(b'-'):][:200])!r}")
        return replies

    def send(self, requests: bytes) -> bytearray:
        """Returns all replies."""
        return self.exchange(requests + encode("PING the-end"), lambda replies: replies.endswith(b"the-end\r\n"))

    def receive(self, text: str, count: int) -> None:
        def is_complete(pushes: bytearray) -> bool:
            return len(pushes) >= count * len(text) and pushes.count(text.encode()) >= count

        self.exchange(b"", is_complete)


class Server:
    def __init__(self, trial: Trial, stack: contextlib.ExitStack, name: str, command: list[str]) -> None:
        self.stack, self.path = stack, trial.directory / f"{name}.sock"
        self.process = stack.enter_context(subprocess.Popen(command, cwd=trial.directory, stdout=subprocess.DEVNULL,
                                                            stderr=subprocess.DEVNULL))
        stack.callback(self.process.kill)
        self.address = ""
        self.client = self.connect()

    def connect(self) -> Client:
        return Client(self.path, self.stack)

    def cost(self) -> Cost:
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        clock = ~self.process.pid << 3 | 2  # as clock_getcpuclockid() returns it
        return Cost(time.clock_gettime(clock), int(status.split("VmHWM:")[1].split()[0]) / 1024)

    def cost_of(self, action: Callable[[], object]) -> Cost:
        before = self.cost()
        action()
        after = self.cost()
        return Cost(after.seconds - before.seconds, after.megabytes)

    def time(self, requests: bytes) -> Cost:
        return self.cost_of(lambda: self.client.send(requests))


def start_agent(trial: Trial, stack: contextlib.ExitStack, name: str = "a", *flags: str) -> Server:
    if not (trial.directory / "secret").exists():
        trial.run(trial.agent, "keygen", "secret")
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    agent = Server(trial, stack, name, [
        str(trial.agent), "run", "--name", name, "--listen", address, "--secret-file", "secret", "--socket",
        f"{name}.sock", "--retain-bytes", "256MiB", *flags, *([] if "--data-dir" in flags else ["--in-memory"]),
        *([] if "--join" in flags else ["--map-accept-incomplete"])])
    agent.address = address
    wait_for(lambda: b"bruit_ready:true" in agent.client.send(encode("INFO bruit")))
    return agent


# --- Redis commands ---

Requests = Callable[[Trial], bytes]
Load = Callable[[Trial, Server], Cost]


def keys_of(trial: Trial) -> list[str]:
    return [f"user:{number:019}" for number in trial.shuffled()]


def each_key(*lines: str) -> Requests:
    """`{}` stands for the key."""
    parts = b"".join(encode(line.format("?" * 24)) for line in lines).split(b"?" * 24)
    return lambda trial: b"".join([key.encode().join(parts) for key in keys_of(trial)])


def hundreds(command: str, suffix: str = "") -> Requests:
    def requests(trial: Trial) -> bytes:
        items = [key + suffix for key in keys_of(trial)]
        return b"".join(encode(" ".join([command, *items[first:first + 100]])) for first in range(0, len(items), 100))
    return requests


def repeated(*lines: str) -> Requests:
    return lambda trial: b"".join(map(encode, lines)) * trial.size


def once(*lines: str) -> Requests:
    return lambda trial: b"".join(map(encode, lines))


KEYS, ENTRIES = hundreds("MSET", f" {VALUE}"), repeated(f"XADD log * text {MESSAGE}")


def pipeline(requests: Requests, preparation: Requests = once()) -> Load:
    def load(trial: Trial, server: Server) -> Cost:
        server.client.send(preparation(trial))
        return server.time(requests(trial))
    return load


def scan(trial: Trial, server: Server) -> Cost:
    def walk() -> None:
        cursor = "0"
        while (cursor := server.client.send(encode(f"SCAN {cursor} COUNT 1000")).split(b"\r\n")[2].decode()) != "0":
            pass

    server.client.send(KEYS(trial))
    return server.cost_of(walk)


def pages(command: str) -> Load:
    """Reads the stream in pages of 100 entries, in a random order. `{}` stands for the first id."""
    def load(trial: Trial, server: Server) -> Cost:
        ids = server.client.send(ENTRIES(trial)).decode().split("\r\n")[1::2]
        return server.time(b"".join(encode(command.format(ids[n])) for n in trial.shuffled() if n % 100 == 0))
    return load


def subscribers(trial: Trial, server: Server) -> Cost:
    def publish() -> None:
        server.client.send(encode(f"PUBLISH news {MESSAGE}") * 500)
        for client in clients:
            client.receive(MESSAGE, 500)

    clients = [server.connect() for _ in range(trial.size)]
    for client in clients:
        client.send(encode("SUBSCRIBE news"))
    return server.cost_of(publish)


def patterns(trial: Trial, server: Server) -> Cost:
    keys = keys_of(trial)
    for first in range(0, len(keys), 100):
        server.connect().send(encode(" ".join(["PSUBSCRIBE", *(f"{key}.*" for key in keys[first:first + 100])])))
    return server.time(encode(f"PUBLISH news {MESSAGE}") * 2000)


def notifications(trial: Trial, server: Server) -> Cost:
    def write() -> None:
        for request in requests:
            server.client.send(request)
            subscriber.receive("user:", 1000)

    subscriber, keys = server.connect(), keys_of(trial)
    requests = [b"".join(encode(f"SET {key} {VALUE}") for key in keys[first:first + 1000])
                for first in range(0, len(keys), 1000)]
    server.client.send(encode("CONFIG SET notify-keyspace-events E$"))
    subscriber.send(encode("SUBSCRIBE __keyevent@0__:set"))
    return server.cost_of(write)


def redis_row(name: str, load: Load, size: int = ITEMS, unit: str = "keys") -> Row:
    def in_agent(trial: Trial) -> Cost:
        with contextlib.ExitStack() as stack:
            cost = load(trial, start_agent(trial, stack))
        return cost

    def in_valkey(trial: Trial) -> Cost | None:
        if not trial.valkey:
            return None
        with contextlib.ExitStack() as stack:
            command = [trial.valkey, "--port", "0", "--unixsocket", "valkey.sock", "--save", ""]
            cost = load(trial, Server(trial, stack, "valkey", command))
        return cost

    return Row(name, size, unit, in_agent, in_valkey)


# --- Commands of bruit-agent ---

@contextlib.contextmanager
def filled_agent(trial: Trial, contents: Requests, *flags: str) -> Iterator[Server]:
    with contextlib.ExitStack() as stack:
        agent = start_agent(trial, stack, "a", *flags)
        agent.client.send(contents(trial))
        yield agent


def with_agent(agent: Server, client: Callable[[], Cost]) -> Cost:
    """The time of both programs, and the memory of the client."""
    before = agent.cost()
    cost = client()
    return Cost(cost.seconds + agent.cost().seconds - before.seconds, cost.megabytes)


def command(name: str, arguments: Callable[[Trial], Iterable[str]] = lambda _: (), contents: Requests = KEYS,
            stdin: Callable[[Trial], bytes] = lambda _: b"") -> Callable[[Trial], Cost]:
    def measure(trial: Trial) -> Cost:
        with filled_agent(trial, contents) as agent:
            words = [trial.agent, name, "--socket", agent.path, *arguments(trial)]
            return with_agent(agent, lambda: trial.run(*words, stdin=stdin(trial)))
    return measure


def follower(contents: Requests, name: str, *arguments: str) -> Callable[[Trial], Cost]:
    """For a command that prints a line for each item, and then waits."""
    def measure(trial: Trial) -> Cost:
        def follow() -> Cost:
            with trial.start(trial.agent, name, "--socket", agent.path, *arguments) as running:
                wait_for(lambda: running.said().count("\n") >= trial.size)
                running.interrupt()
                return running.finish((0, 130))

        with filled_agent(trial, contents) as agent:
            return with_agent(agent, follow)
    return measure


def import_keys(trial: Trial) -> Cost:
    with filled_agent(trial, KEYS) as agent:
        trial.run(trial.agent, "export", "--socket", agent.path, "keys.jsonl")
    return command("import", lambda _: ["keys.jsonl"], once())(trial)


def restart(trial: Trial) -> Cost:
    with filled_agent(trial, KEYS, "--data-dir", "data"):
        pass
    with filled_agent(trial, once(), "--data-dir", "data") as agent:
        return agent.cost()


def first_sync(trial: Trial) -> Cost:
    with filled_agent(trial, KEYS) as first:
        def join() -> Cost:
            return start_agent(trial, first.stack, "b", "--join", first.address).cost()
        return with_agent(first, join)


def departure(name: str) -> Callable[[Trial], Cost]:
    def measure(trial: Trial) -> Cost:
        with filled_agent(trial, KEYS) as first:
            second = start_agent(trial, first.stack, "b", "--join", first.address)
            words = [second.path] if name == "leave" else [first.path, Path("b")]
            return with_agent(first, lambda: trial.run(trial.agent, name, "--socket", *words))
    return measure


def alone(*words: str) -> Row:
    return Row(f"`bruit-agent {words[0]}`", 0, "", lambda trial: trial.run(trial.agent, *words))


ROWS = [
    redis_row("`GET`", pipeline(each_key("GET {}"), KEYS)),
    redis_row("`MGET` of 100 keys", pipeline(hundreds("MGET"), KEYS)),
    redis_row("`EXISTS`, `TTL`, `TYPE`", pipeline(each_key("EXISTS {}", "TTL {}", "TYPE {}"), KEYS)),
    redis_row("`SET` of new keys", pipeline(each_key(f"SET {{}} {VALUE}"))),
    redis_row("`SET` of existing keys", pipeline(each_key(f"SET {{}} {VALUE}"), KEYS)),
    redis_row("`SETEX`", pipeline(each_key(f"SETEX {{}} 1000 {VALUE}"))),
    redis_row("`MSET` of 100 new keys", pipeline(KEYS)),
    redis_row("`MSET` of 100 existing keys", pipeline(KEYS, KEYS)),
    redis_row("`DEL`", pipeline(each_key("DEL {}"), KEYS)),
    redis_row("`DEL` of 100 keys", pipeline(hundreds("DEL"), KEYS)),
    redis_row("`EXPIRE`", pipeline(each_key("EXPIRE {} 1000"), KEYS)),
    redis_row("`SCAN`", scan),
    redis_row("`KEYS`", pipeline(once("KEYS *"), KEYS)),
    redis_row("`KEYS` in another database", pipeline(once("SELECT 1", "SET a b", *["KEYS *"] * 1000), KEYS)),
    redis_row("`FLUSHDB`", pipeline(once("FLUSHDB SYNC"), KEYS)),
    redis_row("`MULTI`, `EXEC`", pipeline(each_key("MULTI", f"SET {{}} {VALUE}", "GET {}", "EXEC")), 5000),
    redis_row("`WAIT`", pipeline(each_key(f"SET {{}} {VALUE}", "WAIT 0 0")), 5000),
    redis_row("Keyspace notifications", notifications, 5000),
    redis_row("`XADD`", pipeline(ENTRIES), unit="entries"),
    redis_row("`XRANGE` of a whole stream", pipeline(once("XRANGE log - +"), ENTRIES), unit="entries"),
    redis_row("`XRANGE` of 100 entries", pages("XRANGE log {} + COUNT 100"), unit="entries"),
    redis_row("`XREVRANGE` of 100 entries", pages("XREVRANGE log {} - COUNT 100"), unit="entries"),
    redis_row("`XREAD` of 100 entries", pages("XREAD COUNT 100 STREAMS log {}"), unit="entries"),
    redis_row("`PUBLISH` to subscribers", subscribers, 30, "subscribers"),
    redis_row("`PUBLISH` beside patterns", patterns, 300, "patterns"),
    redis_row("`SUBSCRIBE`, `UNSUBSCRIBE`", pipeline(each_key("SUBSCRIBE {}", "UNSUBSCRIBE {}")), 2000, "channels"),
    redis_row("`PUBSUB NUMSUB`", pipeline(each_key("PUBSUB NUMSUB {}")), 2000, "channels"),
    redis_row("`PING`, `SELECT`, `CLIENT ID`", pipeline(repeated("PING", "SELECT 1", "CLIENT ID")), unit="times"),
    redis_row("`INFO`, `COMMAND INFO`", pipeline(repeated("INFO", "COMMAND INFO get")), 100, "times"),
    Row("`bruit-agent run`, a restart", ITEMS, "keys", restart),
    Row("`bruit-agent run`, a first sync", ITEMS, "keys", first_sync),
    Row("`bruit-agent publish`", 2000, "messages",
        command("publish", lambda _: ["news"], once(), lambda trial: f"{MESSAGE}\n".encode() * trial.size)),
    Row("`bruit-agent subscribe`", 2000, "messages", follower(ENTRIES, "subscribe", "log", "--from", "start")),
    Row("`bruit-agent set`", 50, "kB", command("set", lambda _: ["a", "-"], once(), lambda t: b"x" * 1000 * t.size)),
    Row("`bruit-agent get`", 50, "kB",
        command("get", lambda _: ["a"], lambda trial: encode("SET a " + "x" * 1000 * trial.size))),
    Row("`bruit-agent del`", 1000, "keys", command("del", keys_of)),
    Row("`bruit-agent list`", ITEMS, "keys", command("list", lambda _: ["user:*"])),
    Row("`bruit-agent watch`", 5000, "keys", follower(KEYS, "watch", "user:*")),
    Row("`bruit-agent export`", ITEMS, "keys", command("export", lambda _: ["keys.jsonl"])),
    Row("`bruit-agent import`", ITEMS, "keys", import_keys),
    *(Row(f"`bruit-agent {name}`", 5000, "keys", command(name)) for name in ("members", "status")),
    *(Row(f"`bruit-agent {name}`", 5000, "keys", departure(name)) for name in ("leave", "remove")),
    *itertools.starmap(alone, [["keygen"], ["manual"], ["completion", "bash"]]),
]
