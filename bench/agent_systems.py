"""The systems that agent_faults.py compares: their servers, and raw clients.

A client sends prepared bytes and searches the bytes that it receives, so that it costs little and the same for each
system. Each server has a network namespace of its own, on a bridge without a route to anywhere else. This needs root.
"""
import contextlib
import ctypes
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path

NODES = (0, 1, 2)
PORT = 7000  # For clients. Servers reach each other on the next one.
CLONE_NEWNET = 0x40000000


def address(node: int) -> str:
    return f"198.18.0.{node + 1}"


class Network:
    def __init__(self) -> None:
        self.nodes = NODES
        self.names = [f"bruit-bench-{os.getpid()}-{name}" for name in (*self.nodes, "switch")]

    def ip(self, node: int, command: str) -> None:
        subprocess.run(["ip", "-n", self.names[node], *command.split()], check=True)

    def create(self) -> None:
        subprocess.run(["ip", "netns", "add", self.names[-1]], check=True)
        self.ip(-1, "link add switch up type bridge")
        for node in self.nodes:
            self.add_host(node)

    def add_host(self, node: int) -> None:
        subprocess.run(["ip", "netns", "add", self.names[node]], check=True)
        self.ip(-1, f"link add port{node} up master switch type veth "
                    f"peer name eth0 address 02:00:00:00:00:{node:02x} netns {self.names[node]}")
        for command in (f"address add {address(node)}/24 dev eth0", "link set eth0 up", "link set lo up"):
            self.ip(node, command)

    def replace_host(self, node: int) -> None:
        """Discards the node's sockets, which would otherwise deliver what a killed server had written to them."""
        self.ip(-1, f"link delete port{node}")
        subprocess.run(["ip", "netns", "delete", self.names[node]], check=True)
        self.add_host(node)

    def remove(self) -> None:
        for name in self.names:
            subprocess.run(["ip", "netns", "delete", name], check=False)

    def isolate(self, node: int, isolated: bool) -> None:
        self.ip(-1, f"link set port{node} " + ("nomaster" if isolated else "master switch"))

    def connect(self, node: int, server: int) -> socket.socket:
        """Moves the calling thread into the node's namespace, and connects from there."""
        with open(f"/run/netns/{self.names[node]}") as namespace:
            if ctypes.CDLL(None).setns(namespace.fileno(), CLONE_NEWNET) != 0:
                raise OSError("setns failed")
        connection = socket.create_connection(("127.0.0.1" if node == server else address(server), PORT), timeout=2)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return connection


def receive(connection: socket.socket) -> bytes:
    if data := connection.recv(100_000):
        return data
    raise ConnectionError("closed")


def exchange(connection: socket.socket, data: bytes, pattern: bytes) -> bytes:
    connection.sendall(data)
    reply = b""
    while not re.search(pattern, reply):
        reply += receive(connection)
    return reply


class System:
    program = ""
    acknowledgement = b""  # Occurs once in the reply to each accepted publish. Empty if there is no reply.
    barrier = b""  # Without acknowledgements: a request whose reply, PONG, confirms the publishes before it.
    notice = b"\0never"  # What tells a subscriber that it has missed values.

    def __init__(self, network: Network, directory: Path, durable: bool) -> None:
        self.network, self.directory, self.durable = network, directory, durable
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    def arguments(self, node: int) -> list[str]:
        raise NotImplementedError

    def publish(self, value: bytes) -> bytes:
        raise NotImplementedError

    def subscribe(self, node: int) -> socket.socket:
        raise NotImplementedError

    def prepare(self) -> None:
        time.sleep(2)

    def publisher(self, node: int) -> socket.socket:
        return self.network.connect(node, node)

    def publish_and_wait(self, connection: socket.socket, value: bytes) -> None:
        """Returns when the value is acknowledged. Raises OSError at the connection's timeout."""
        if self.acknowledgement:
            exchange(connection, self.publish(value), re.escape(self.acknowledgement))
        else:
            exchange(connection, self.publish(value) + self.barrier, b"PONG")

    def start(self, node: int) -> None:
        with open(self.directory / f"{node}.log", "ab") as log:
            self.processes[node] = subprocess.Popen(
                ["ip", "netns", "exec", self.network.names[node], self.program, *self.arguments(node)],
                cwd=self.directory, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self, node: int) -> None:
        self.processes[node].kill()
        self.processes[node].wait()

    def destroy_disk(self, node: int) -> None:
        """The server must not be running."""
        shutil.rmtree(self.directory / str(node), ignore_errors=True)


def resp(*words: bytes) -> bytes:
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words)


class Bruit(System):
    program = os.path.abspath(os.environ.get("BRUIT_AGENT", "build/release/bin/bruit-agent"))
    acknowledgement = b":"
    notice = b"\r\ngap\r\n"

    def arguments(self, node: int) -> list[str]:
        key = self.directory / "key"
        if not key.exists():
            key.touch(0o600)
            key.write_bytes(subprocess.check_output([self.program, "keygen"]))
        return ["run", "--key-file=key", f"--listen={address(node)}:{PORT + 1}", f"--socket={node}.sock",
                f"--client-listen=127.0.0.1:{PORT}", *(f"--join={address(peer)}:{PORT + 1}" for peer in NODES),
                f"--data-dir={node}" if self.durable else "--in-memory"]

    def publish(self, value: bytes) -> bytes:
        return resp(b"PUBLISH", b"t", value)

    def subscribe(self, node: int) -> socket.socket:
        connection = self.network.connect(node, node)
        connection.sendall(resp(b"SUBSCRIBE", b"t"))
        return connection


class BruitWaitAof(Bruit):
    """A value is acknowledged when WAITAOF has confirmed it on the disks of its agent and of another one."""

    def publish_and_wait(self, connection: socket.socket, value: bytes) -> None:
        exchange(connection, self.publish(value) + resp(*b"WAITAOF 1 1 1000".split()), rb"^:\d+\r\n\*2\r\n:1\r\n:[1-9]")


class Redis(Bruit):
    """A primary on node 0, and replicas. Publishers use the primary. Durable: a stream, with an append-only file.

    Only the primary can sync before it replies. The other agents too deliver a message before it is on their disks.
    """
    program = "redis-server"
    sync = "everysec"

    def __init__(self, network: Network, directory: Path, durable: bool) -> None:
        super().__init__(network, directory, durable)
        self.acknowledgement = b"$" if durable else b":"

    def arguments(self, node: int) -> list[str]:
        (self.directory / str(node)).mkdir(exist_ok=True)
        return (f"--port {PORT} --protected-mode no --dir {node} --appendonly {'yes' if self.durable else 'no'}"
                f" --appendfsync {'everysec' if node else self.sync} --repl-diskless-sync-delay 0"
                + (f" --replicaof {address(0)} {PORT}" if node else "")).split()

    def publisher(self, node: int) -> socket.socket:
        return self.network.connect(node, 0)

    def publish(self, value: bytes) -> bytes:
        if self.durable:
            return resp(b"XADD", b"t", b"MAXLEN", b"~", b"%d" % ((64 << 20) // (len(value) + 66)), b"*", b"v", value)
        return super().publish(value)


class RedisAlways(Redis):
    sync = "always"


class Valkey(Redis):
    program = "valkey-server"


class ValkeyAlways(Valkey):
    sync = "always"


class Nats(System):
    """Durable: JetStream, with a stream in files on three replicas, and a push consumer for each subscriber."""
    program = "nats-server"
    barrier = b"PING\r\n"
    local = threading.local()  # Holds the reply subject of the thread's latest connection.

    def __init__(self, network: Network, directory: Path, durable: bool) -> None:
        super().__init__(network, directory, durable)
        self.acknowledgement = b'{"stream":"T"' if durable else b""

    def arguments(self, node: int) -> list[str]:
        routes = ",".join(f"nats://{address(peer)}:{PORT + 1}" for peer in self.network.nodes if peer != node)
        return (f"-n n{node} -p {PORT} --cluster_name c --cluster nats://{address(node)}:{PORT + 1} --routes {routes}"
                + (f" -js -sd {node}" if self.durable else "")).split()

    def publisher(self, node: int) -> socket.socket:
        connection = self.network.connect(node, node)
        self.local.inbox = f"inbox{time.time_ns():x}".encode()
        exchange(connection, b'CONNECT {"verbose":false}\r\nSUB %s 1\r\nPING\r\n' % self.local.inbox, b"PONG")
        return connection

    def publish(self, value: bytes) -> bytes:
        return b"PUB t %s%d\r\n%s\r\n" % (self.local.inbox + b" " if self.durable else b"", len(value), value)

    def call(self, node: int, subject: bytes, body: object) -> None:
        data = json.dumps(body).encode()
        with self.publisher(node) as connection:
            message = b"PUB $JS.API.%s %s %d\r\n%s\r\n" % (subject, self.local.inbox, len(data), data)
            reply = exchange(connection, message, rb"\}\r\n")
        if b'"error"' in reply:
            raise ConnectionError(reply)

    def prepare(self) -> None:
        super().prepare()
        for _ in range(30 if self.durable else 0):
            with contextlib.suppress(OSError):
                return self.call(0, b"STREAM.CREATE.T", {"name": "T", "subjects": ["t"], "num_replicas": 3,
                                                         "storage": "file", "max_bytes": 64 << 20})
            time.sleep(1)

    def subscribe(self, node: int) -> socket.socket:
        connection = self.publisher(node)
        subject = f"deliver{time.time_ns():x}" if self.durable else "t"
        exchange(connection, b"SUB %s 2\r\nPING\r\n" % subject.encode(), b"PONG")
        if self.durable:
            self.call(node, b"CONSUMER.CREATE.T", {"stream_name": "T", "config": {
                "deliver_subject": subject, "ack_policy": "none", "num_replicas": 1, "mem_storage": True}})
        return connection


def msgpack(item: object) -> bytes:
    if isinstance(item, dict):
        return bytes([0x80 + len(item)]) + b"".join(msgpack(key) + msgpack(value) for key, value in item.items())
    if isinstance(item, int):
        return bytes([item])
    data = item if isinstance(item, bytes) else str(item).encode()
    return b"\xda" + len(data).to_bytes(2, "big") + data


class Serf(System):
    """User events, with the LAN profile and a snapshot file."""
    program = "serf"
    acknowledgement = b"\xa5Error\xa0"

    def arguments(self, node: int) -> list[str]:
        return ["agent", f"-node=n{node}", f"-bind={address(node)}:{PORT + 1}", f"-rpc-addr=127.0.0.1:{PORT}",
                f"-snapshot={node}.snapshot", "-rejoin", "-retry-interval=1s", "-log-level=warn",
                *(f"-retry-join={address(peer)}:{PORT + 1}" for peer in NODES if peer != node)]

    def publisher(self, node: int) -> socket.socket:
        connection = super().publisher(node)
        exchange(connection, msgpack({"Command": "handshake", "Seq": 0}) + msgpack({"Version": 1}), b"Seq")
        return connection

    def publish(self, value: bytes) -> bytes:
        return msgpack({"Command": "event", "Seq": 1}) + msgpack({"Name": "t", "Payload": value})

    def subscribe(self, node: int) -> socket.socket:
        connection = self.publisher(node)
        connection.sendall(msgpack({"Command": "stream", "Seq": 2}) + msgpack({"Type": "user"}))
        return connection


SYSTEMS: dict[str, tuple[type[System], bool]] = {
    "bruit": (Bruit, True), "bruit-waitaof": (BruitWaitAof, True),
    "redis-always": (RedisAlways, True), "valkey-always": (ValkeyAlways, True),
    "redis-stream": (Redis, True), "valkey-stream": (Valkey, True), "jetstream": (Nats, True),
    "bruit-memory": (Bruit, False), "redis-pubsub": (Redis, False), "valkey-pubsub": (Valkey, False),
    "nats": (Nats, False), "serf": (Serf, False),
}


class Subscriber:
    """A durable system is read from its start."""

    def __init__(self, system: System, node: int) -> None:
        self.is_stream = isinstance(system, Bruit) and system.durable
        self.connection = system.network.connect(node, node) if self.is_stream else system.subscribe(node)
        self.cursor, self.tail = b"0", b""
        if self.is_stream:
            self.request()

    def fileno(self) -> int:
        return self.connection.fileno()

    def request(self) -> None:
        """The reply to PING marks the end of the reply to XREAD."""
        self.connection.sendall(resp(*b"XREAD COUNT 2000 BLOCK 200 STREAMS t".split(), self.cursor) + b"PING\r\n")

    def read(self) -> bytes:
        data = receive(self.connection)
        if self.is_stream:
            self.tail = (self.tail + data[-2000:])[-2000:]
            if self.tail.endswith((b"+PONG\r\n", b"memory\r\n")):
                self.cursor, self.tail = (re.findall(rb"\n(\d+-\d+)\r", self.tail) or [self.cursor])[-1], b""
                self.request()
        elif b"P" in data and b"PING\r\n" in data:  # The first search is much faster.
            self.connection.sendall(b"PONG\r\n")
        return data


def values_from(system: System, node: int) -> Iterator[bytes]:
    """Yields what a subscriber receives, and b"" when it is idle."""
    subscriber = Subscriber(system, node)
    with subscriber.connection:
        subscriber.connection.settimeout(0.5)
        while True:
            try:
                yield subscriber.read()
            except TimeoutError:
                yield b""


@contextlib.contextmanager
def running(name: str) -> Iterator[System]:
    kind, durable = SYSTEMS[name]
    if not shutil.which(kind.program):
        sys.exit(f"{kind.program} is missing. bench/README.md says how to install each system.")
    with tempfile.TemporaryDirectory(prefix="bruit-bench-", dir="/var/tmp") as directory:
        system = kind(Network(), Path(directory), durable)
        try:
            system.network.create()
            for node in system.network.nodes:
                system.start(node)
            system.prepare()
            yield system
        finally:
            for node in system.processes:
                system.kill(node)
            system.network.remove()
