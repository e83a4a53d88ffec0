"""Processes and a minimal RESP client for the tests of bruit-agent. BRUIT_AGENT names the program."""
import contextlib
import functools
import http.client
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

AGENT = os.path.abspath(os.environ.get("BRUIT_AGENT", "build/release/bin/bruit-agent"))
PATIENCE = int(os.environ.get("BRUIT_PATIENCE", 90))  # Seconds. Only a failing test waits this long.


def wait_for(condition, what="the condition"):
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out waiting for {what}")
        time.sleep(0.02)
    return result


def repeated_if_late(test):
    """Runs a test up to three times, as long as it fails after a block of within() has taken too long."""
    @functools.wraps(test)
    def run(self):
        for _ in range(2):
            self.was_late = False
            try:
                return test(self)
            except (AssertionError, OSError) as error:
                if not self.was_late:
                    raise
                print(f"\nRepeating {self.id()}, which was late and has failed: {error!s:.500}", file=sys.stderr)
            self.doCleanups()
            self.setUp()
        return test(self)

    return run


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def numbered(prefix, count):
    return [f"{prefix}-{number}" for number in range(count)]


def request(*words):
    parts = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts)


def lines_of(path):
    return path.read_text().splitlines() if path.exists() else []


def stats_in(directory):
    """The status of each file. A temporary file that a running agent renames after the listing is left out."""
    stats = []
    for path in directory.iterdir():
        with contextlib.suppress(FileNotFoundError):
            stats.append(path.stat())
    return stats


def recipe(page, name):
    """Returns the block of that page of docs/ that has this mark."""
    text = (Path(__file__).parents[2] / "docs" / page).read_text()
    return re.search(rf"<!-- test: not here, recipe {re.escape(name)} -->\n```\w+\n(.*?)```", text, re.S)[1]


def members_with(flag, agent):
    return [member["name"] for member in json.loads(agent.call("BRUIT", "MEMBERS", "JSON")) if member[flag]]


def readiness(agent):
    connection = http.client.HTTPConnection("127.0.0.1", agent.port_of("metrics"), timeout=PATIENCE)
    try:
        connection.request("GET", "/ready")
        return connection.getresponse().status
    finally:
        connection.close()


def metrics(agent):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://127.0.0.1:{agent.port_of('serving metrics')}/metrics", timeout=PATIENCE) as response:
        return dict(line.rsplit(" ", 1) for line in response.read().decode().splitlines() if line[0] != "#")


def calls(agent, command):
    return int(metrics(agent).get(f'bruit_commands_total{{command="{command}"}}', 0))


class Client:
    """An error is a string that starts with "-". Types that only RESP3 has are tagged with their first byte."""

    def __init__(self, address, source=None):
        self.socket = socket.socket(socket.AF_INET if isinstance(address, tuple) else socket.AF_UNIX)
        # With a timeout, a Unix socket would fail at a full backlog, instead of waiting for room.
        self.socket.settimeout(PATIENCE if isinstance(address, tuple) else None)
        self.file = self.socket.makefile("rb")
        try:
            if source:
                self.socket.bind((source, 0))
            self.socket.connect(address if isinstance(address, tuple) else str(address))
            self.socket.settimeout(PATIENCE)
        except OSError:
            self.close()
            raise

    def close(self):
        self.file.close()
        self.socket.close()

    def send(self, *words):
        self.socket.sendall(request(*words))

    def call(self, *words):
        self.send(*words)
        return self.read()

    def pipeline(self, requests):
        self.socket.sendall(b"".join(request(*words) for words in requests))
        return [self.read() for _ in requests]

    def read(self):
        line = self.file.readline().decode("latin-1")
        if not line.endswith("\r\n"):
            raise ConnectionError("closed")
        kind, text = line[0], line[1:-2]
        if kind in "+-_" or (kind != ":" and text == "-1"):
            return kind + text
        if kind == ":":
            return int(text)
        if kind in "$=":
            return self.file.read(int(text) + 2)[:-2].decode("latin-1")
        items = [self.read() for _ in range(int(text) * (2 if kind == "%" else 1))]
        return items if kind == "*" else [kind, *items]

    def rest(self):
        """Returns what arrives until the server closes the connection."""
        try:
            return self.file.read()
        except ConnectionResetError:
            return b""


class Reader:
    """Reads the topic "t" of one agent from its start, and continues across the agent's restarts."""

    def __init__(self, agent):
        self.agent, self.cursor, self.values, self.gaps = agent, "0-0", [], []

    def read(self):
        """Returns all values so far."""
        with contextlib.closing(Client(self.agent.socket)) as client:
            while True:
                [[_, entries, self.cursor]] = client.call("XREAD", "EXTENDED", "STREAMS", "t", self.cursor)
                if not entries:
                    return self.values
                self.values += [fields[1] for _, fields, _ in entries if fields[0] != "gap"]
                self.gaps += [fields[1:] for _, fields, _ in entries if fields[0] == "gap"]

    def has(self, values):
        return set(values) <= set(self.read())


class Agent:
    def __init__(self, test, name, flags, environment, awaits_peers=False):
        self.awaits_peers = awaits_peers
        self.test, self.name, self.flags, self.environment = test, name, flags, environment
        self.reader = Reader(self)
        self.socket = test.directory / f"{name}.sock"
        self.log = test.directory / f"{name}.log"
        self.port = test.reserve_port()
        self.listen = f"127.0.0.1:{self.port}"
        self.start()

    def implied_flags(self):
        """Unless a test asks for it, the first agent of a cluster does not wait 5 s to be dialled."""
        storage = [] if any(str(flag).startswith("--data-dir") for flag in self.flags) else ["--in-memory"]
        return storage if self.awaits_peers or "--join" in self.flags else [*storage, "--map-accept-incomplete"]

    def start(self):
        self.process = self.test.spawn(AGENT, "run", "--name", self.name, "--listen", self.listen, "--key-file", "key",
                                       "--socket", self.socket, *self.flags, *self.implied_flags(), log=self.log,
                                       env={**os.environ, **self.environment})
        wait_for(self.answers, f"agent {self.name}")

    def answers(self):
        assert self.process.poll() is None, self.log.read_text()
        with contextlib.suppress(OSError):
            return bool(self.status())
        return False

    def kill(self):
        self.process.kill()
        self.process.wait()

    def pause(self):
        """Returns when all threads have stopped. On a busy machine, some of them run on long after the signal."""
        self.process.send_signal(signal.SIGSTOP)
        self.test.assertTrue(os.WIFSTOPPED(os.waitpid(self.process.pid, os.WUNTRACED)[1]), self.log.read_text())

    def resume(self):
        self.process.send_signal(signal.SIGCONT)

    def stop(self):
        self.process.terminate()
        self.test.assertEqual(self.process.wait(PATIENCE), 0, self.log.read_text())

    def call(self, *words):
        with contextlib.closing(Client(self.socket)) as client:
            return client.call(*words)

    def publish(self, values):
        """Publishes to the topic "t", and returns `values` when all are acknowledged."""
        with contextlib.closing(Client(self.socket)) as client:
            for reply in client.pipeline([("XADD", "t", "*", "value", value) for value in values]):
                self.test.assertRegex(reply, r"^\d+-\d+$")
        return values

    def cli(self, command, *words, **options):
        return self.test.cli(command, "--socket", self.socket, *words, **options)

    def subscribe(self, *words):
        return self.test.spawn(AGENT, "subscribe", "--socket", self.socket, *words)

    def status(self):
        return json.loads(self.call("BRUIT", "STATUS", "JSON"))

    def wait_for_status(self, **expected):
        found = {}

        def matches():
            status = self.status()
            found.update((key, status[key]) for key in expected)
            return found == expected

        try:
            wait_for(matches)
        except AssertionError:
            self.test.fail(f"agent {self.name} has {found}; expected {expected}. Its log:\n{self.log.read_text()}")

    def wait_for_clients(self, count):
        """The count includes the connection that asks, which reads no key."""
        wait_for(lambda: f"connected_clients:{count}\r" in self.call("INFO", "clients"), "the end of the sessions")

    def client(self):
        return self.test.connect(self.socket)

    def port_of(self, what):
        line = wait_for(lambda: [line for line in lines_of(self.log) if what in line])[-1]
        return int(line.rsplit(":", 1)[1])


class AgentTest(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.directory = Path(tempfile.mkdtemp(prefix="bruit-agent-"))
        self.addCleanup(shutil.rmtree, self.directory, ignore_errors=True)
        self.addCleanup(self.assert_invariants_held)
        self.write_secret("key", self.cli("keygen").stdout)

    def assert_invariants_held(self):
        """A test may not notice that its agent has aborted, or may expect it to be gone."""
        logs = (log.read_bytes() for log in self.directory.glob("*.log") if log.is_file())
        self.assertEqual([line for log in logs for line in log.splitlines() if b": check failed: " in line], [])

    @contextlib.contextmanager
    def within(self, seconds):
        """Marks steps that race with a fixed time limit of the agent. The test needs @repeated_if_late."""
        start = time.monotonic()
        try:
            yield
        finally:
            self.was_late |= time.monotonic() - start >= seconds

    def write_secret(self, name, text):
        (self.directory / name).write_text(text)
        (self.directory / name).chmod(0o600)

    def cli(self, *words, check=True, **options):
        ended = subprocess.run([AGENT, *map(str, words)], cwd=self.directory, capture_output=True, text=True,
                               timeout=PATIENCE, check=False, **options)
        if check:
            self.assertEqual(ended.returncode, 0, ended.stderr)
        return ended

    def spawn(self, *words, log=None, **options):
        with open(log or self.directory / "others.log", "ab") as output:
            process = subprocess.Popen(list(map(str, words)), cwd=self.directory, stdin=subprocess.DEVNULL,
                                       stdout=output, stderr=output, **options)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def shell_environment(self, agent):
        """In it, `bruit-agent` uses this agent, and the programs in the test's directory come first."""
        path = f"{self.directory}/bin:{os.path.dirname(AGENT)}:{os.environ['PATH']}"
        return dict(os.environ, PATH=path, BRUIT_AGENT_SOCKET=str(agent.socket))

    def run_recipe(self, page, name, agent):
        return self.spawn("sh", "-c", "exec " + recipe(page, name), env=self.shell_environment(agent))

    def connect(self, address, source=None):
        client = Client(address, source)
        self.addCleanup(client.close)
        return client

    def reserve_port(self):
        """On Linux the port stays bound, so that no other process gets it while its agent is stopped."""
        if sys.platform != "linux":
            return free_port()
        holder = socket.socket()
        self.addCleanup(holder.close)
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return holder.getsockname()[1]

    def agent(self, name="a", *flags, durable=True, environment=None, awaits_peers=False):
        return Agent(self, name, [*flags, *(["--data-dir", name] if durable else [])], environment or {}, awaits_peers)

    def redis_server(self, *flags):
        """Starts a real redis-server, and returns the path of its socket."""
        # In Debian, redis-server is a link to this program of redis-tools.
        program = shutil.which("redis-server") or shutil.which("redis-check-rdb")
        self.spawn("redis-server", "--port", 0, "--unixsocket", "redis.sock", "--save", "", *flags, executable=program,
                   log=self.directory / "redis.log")
        wait_for(lambda: "ready to accept" in "".join(self.lines("redis.log")).lower(), "redis-server")
        return self.directory / "redis.sock"

    def wait_for_roster(self, *agents):
        for agent in agents:
            agent.wait_for_status(members=len(agents))

    def assert_delivers(self, agent, values):
        """The agent's reader has these values, in this order, and has had no other value and no gap."""
        wait_for(lambda: agent.reader.has(values) or agent.reader.gaps, f"the values on agent {agent.name}")
        self.assertEqual((agent.reader.values, agent.reader.gaps), (values, []))

    def cluster(self, names, *flags):
        first = self.agent(names[0], *flags)
        agents = [first, *(self.agent(name, "--join", first.listen, *flags) for name in names[1:])]
        for agent in agents:
            agent.wait_for_status(members=len(agents), ready=True)
        return agents

    def lines(self, name):
        return lines_of(self.directory / name)
