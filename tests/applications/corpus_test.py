"""Searches the applications of corpus/, each of which has a bug of a real library or server.

scripts/check-applications provides their programs. README.md describes the bugs.
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from examples_test import DATE, EXAMPLES, INHERITED_VARIABLES

CORPUS = Path(__file__).resolve().parent / "corpus"
SEEDS = (1, 2, 3)
OPENING_TESTS_MAX = 15
FOUND_AFTER = {}  # by application, with the first seed; rounds_test.py then need not search again


class CorpusCase:
    files: Path

    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bruit-corpus-")))
        shutil.copytree(self.files, self.directory, dirs_exist_ok=True)
        for script in ("init-postgresql.sh", "start-postgresql.sh"):
            shutil.copy(EXAMPLES / "payments" / script, self.directory)
        self.directory.chmod(0o755)  # Root runs PostgreSQL as nobody.

    def bruit(self, command, name, *arguments, status, release="faulty"):
        environment = {each: os.environ[each] for each in INHERITED_VARIABLES if each in os.environ}
        environment |= self.environment(release)
        ended = subprocess.run([os.environ["BRUIT"], command, *map(str, arguments), "--app", f"{name}.toml",
                                "--date", DATE, "--json", "-"],
                               cwd=self.directory, env=environment, capture_output=True, text=True)
        self.output = ended.stderr
        self.assertEqual(ended.returncode, status, self.output)
        results = json.loads(ended.stdout)
        if command == "hunt" and arguments[:2] == ("--seed", SEEDS[0]) and results["found"]:
            FOUND_AFTER.setdefault(name, results["found_after"])
        return results


class Corpus(CorpusCase, unittest.TestCase):
    files = CORPUS

    def environment(self, release):
        return {"NODE_PATH": f"{os.environ['CORPUS_PACKAGES']}/{release}/node_modules"}

    def assert_finds(self, name, symptom, *flags, tests_max=OPENING_TESTS_MAX, has_fix=False):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                results = self.bruit("hunt", name, "--seed", seed, *flags, status=1)
                print(f"[found after {results['found_after']}]", end=" ", file=sys.stderr, flush=True)
                self.assertLessEqual(results["found_after"], tests_max or results["application"]["round_size"])
                self.assertRegex(results["why"], symptom)
                self.assertFalse(results["shrinking_cut_short"])
                self.bruit("replay", name, results["finding"], status=1)
                if has_fix and seed == SEEDS[0]:
                    self.bruit("replay", name, results["finding"], "--tests", 10, status=0, release="fixed")

    def test_bee_queue(self):
        self.assert_finds("bee-queue", "NOSCRIPT")

    def test_bullmq(self):
        self.assert_finds("bullmq", "a new job does not run", has_fix=True)

    def test_postgres_js(self):
        self.assert_finds("postgres-js", "Cannot read properties of null", has_fix=True)

    def test_socketio_postgres_adapter(self):
        self.assert_finds("socketio-postgres-adapter", "Connection terminated unexpectedly", has_fix=True)

    def test_redis_sentinel(self):
        self.assert_finds("redis-sentinel", r"lost \[")

    def test_beanstalkd(self):
        self.assert_finds("beanstalkd", "the acknowledged job 0 is lost", "--kinds", "power-cut", tests_max=None)

    def test_knex_migration(self):
        self.assert_finds("knex-migration", "(?s)does not start.*locked")

    def test_registry_tag(self):
        self.assert_finds("registry-tag", "(?s)registry was killed just before .*link.*500", tests_max=None)

    def test_gearman(self):
        self.bruit("hunt", "gearman", "--seed", 1, "--tests", OPENING_TESTS_MAX, status=0)
        self.assertRegex(self.output, r"A retry storm: worker sent \d+ connection attempts per second")
