"""Runs the examples of examples/servers with the programs that BRUIT and BRUIT_AGENT name.

A test is skipped if virtual time is unavailable or its server is not on the PATH, unless BRUIT_NEVER_SKIP is set.
Servers that Debian lacks may be missing even then.
"""
import json
import os
import shlex
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import NamedTuple

EXAMPLES = Path(__file__).resolve().parents[2] / "examples/servers"
ASLR = "this system enforces address randomisation"
ALL_KINDS = "cut,kill,power-cut,clock,preempt"
BLACKOUT = ["--schedule", EXAMPLES / "blackout.txt"]


class Example(NamedTuple):
    program: str
    workload: str
    script: str
    adapter: str
    is_in_debian: bool = True

    def flags(self, server_flags=""):
        command = f"{shlex.quote(str(EXAMPLES / self.script))} {server_flags}".strip()
        return ["-w", self.workload, "--server", command, "--bin", EXAMPLES / self.adapter]


TOPICS = Example("bruit-agent", "broadcast", "start-agent.sh", "agent_topics.py")
KEYS = Example("bruit-agent", "g-set", "start-agent.sh", "agent_keys.py")
REDIS = Example("redis-server", "g-set", "start-redis.sh", "redis_set.py")
ETCD = Example("etcd", "lin-kv", "start-etcd.sh", "etcd_kv.py")
JETSTREAM = Example("nats-server", "g-set", "start-jetstream.sh", "jetstream_set.py")
SERF = Example("serf", "g-set", "start-serf.sh", "serf_tags.py")
POSTGRESQL = Example("postgres", "txn-list-append", "start-postgresql.sh", "postgresql_txn.py")
ZOOKEEPER = Example("java", "lin-kv", "start-zookeeper.sh", "zookeeper_kv.py")
CONSUL = Example("consul", "lin-kv", "start-consul.sh", "consul_kv.py", is_in_debian=False)
MONGODB = Example("mongod", "g-set", "start-mongodb.sh", "mongodb_set.py", is_in_debian=False)
MYSQL = Example("mysqld", "txn-list-append", "start-mysql.sh", "mysql_txn.py", is_in_debian=False)
RABBITMQ = Example("rabbitmq-server", "g-set", "start-rabbitmq.sh", "rabbitmq_set.py", is_in_debian=False)


class Case(unittest.TestCase):
    def setUp(self):
        temporary = tempfile.TemporaryDirectory(prefix="bruit-servers-")
        self.addCleanup(temporary.cleanup)
        self.directory = Path(temporary.name)
        programs = self.directory / "bin"
        programs.mkdir()
        (programs / "bruit-agent").symlink_to(os.environ["BRUIT_AGENT"])
        # In Debian, redis-server is a link to this program of redis-tools.
        if redis := shutil.which("redis-server") or shutil.which("redis-check-rdb"):
            (programs / "redis-server").symlink_to(redis)
        self.path = f"{programs}:{os.environ['PATH']}"
        self.environment = {**os.environ, "PATH": self.path}
        self.wrapper = []  # The command that runs bruit.

    def skip(self, reason):
        if "BRUIT_NEVER_SKIP" in os.environ:
            self.fail(reason)
        self.skipTest(reason)

    def require(self, module):
        if subprocess.run(["python3", "-c", f"import {module}"], env=self.environment, capture_output=True).returncode:
            self.skip(f"the Python module {module} is missing")

    def use_template(self):
        """Spares each test of PostgreSQL its initdb."""
        self.directory.chmod(0o755)  # Root runs PostgreSQL as nobody.
        template = self.directory / "template"
        subprocess.run([EXAMPLES / "init-postgresql.sh", template], env=self.environment, check=True,
                       capture_output=True)
        self.environment["POSTGRESQL_TEMPLATE"] = str(template)

    def bruit(self, command, *arguments, status=0):
        """Returns the results, and keeps the text for people in `self.output`. `status` may be a tuple of choices."""
        ended = subprocess.run([*self.wrapper, os.environ["BRUIT"], command, "--json", "-", *map(str, arguments)],
                               cwd=self.directory, env=self.environment, capture_output=True, text=True, timeout=1800)
        self.output = ended.stderr
        if "virtual time is unavailable" in self.output:
            self.skip(self.output)
        self.assertIn(ended.returncode, status if isinstance(status, tuple) else (status,), self.output)
        return json.loads(ended.stdout)

    def run_example(self, command, example, *flags, server_flags="", seed=1, status=0):
        if not shutil.which(example.program, path=self.path):
            (self.skip if example.is_in_debian else self.skipTest)(f"{example.program} is missing")
        return self.bruit(command, *example.flags(server_flags), "--seed", seed, *flags, status=status)

    def run_test(self, example, *flags, nodes=3, seconds=10, rate=10, **options):
        return self.run_example("test", example, "--node-count", nodes, "--time-limit", seconds, "--rate", rate,
                                "--no-report", *flags, **options)

    def schedule(self, *lines):
        path = self.directory / "schedule.txt"
        path.write_text("\n".join(["scenario 4", *lines, ""]))
        return ["--schedule", path]

    def assert_loses_values(self, example, *flags, **options):
        results = self.run_test(example, *flags, status=1, **options)
        self.assertGreater(results["workload"]["lost-count"], 0, self.output)

    def assert_second_run_is_the_same(self, example, *flags, **options):
        results = self.run_test(example, "--check-repeat", *flags, **options)
        if ASLR in results["not-repeatable-because"]:
            self.skipTest(ASLR)
        self.assertIn("repeatable, and a second run was the same", self.output)
        self.assertGreater(results["stats"]["ok-count"], 10)

    def assert_repeats(self, example, runs, interval=2, **options):
        """One seed has one hash of all bytes and times under partitions and kills, and another seed has another."""
        hashes = []
        for seed in [1] * runs + [2]:
            results = self.run_test(example, "--nemesis", "partition,kill", "--nemesis-interval", interval,
                                    "--recovery", 30, seed=seed, **options)
            if ASLR in results["not-repeatable-because"]:
                self.skipTest(ASLR)
            self.assertEqual(results["not-repeatable-because"], [])
            hashes.append(results["trace-hash"])
        self.assertEqual(hashes[:-1], hashes[:1] * runs)
        self.assertNotEqual(hashes[-1], hashes[0])

    def assert_hunt_finds(self, example, *flags, **options):
        """Returns the results of a hunt whose printed command fails."""
        results = self.run_example("hunt", example, "--for", "10min", "--shrink-for", "2min", *flags, status=1,
                                   **options)
        self.assertEqual((results["failed_again"], results["repeated"]), (2, 2))
        command = next(line for line in self.output.splitlines() if line.startswith("  bruit test "))
        self.bruit(*shlex.split(command)[1:], status=1)
        return results
