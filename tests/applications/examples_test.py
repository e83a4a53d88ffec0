"""Searches the applications of examples/applications with the program that BRUIT names.

scripts/check-applications provides their programs. Each command of bruit prints its figures.
"""
import json
import os
import resource
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[2] / "examples/applications"
DATE = "2027-03-01"
JOBS = len(os.sched_getaffinity(0))
ASLR = "this system enforces address randomisation"
SEARCH_TESTS_MAX = 100
CORRECTED_TESTS_MIN = 100
REPLAY_TESTS_MAX = 100
# Other variables could change the examples, as BUG and PYTHONDONTWRITEBYTECODE do.
INHERITED_VARIABLES = ("HOME", "PATH", "POSTGRESQL_TEMPLATE", "TMPDIR")


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


class Example:
    """Runs bruit in a copy of an example."""
    name: str

    @classmethod
    def setUpClass(cls):
        cls.directory = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="bruit-applications-")))
        cls.directory.chmod(0o755)  # Root runs PostgreSQL as nobody.
        shutil.copytree(EXAMPLES / cls.name, cls.directory / cls.name,
                        ignore=shutil.ignore_patterns("store", "__pycache__", ".pytest_cache", "node_modules"))
        cls.searches = {}  # by seed

    def bruit(self, *arguments, bug, statuses, **options):
        """Returns the results, and keeps the text for people in `self.output`. The bug None leaves BUG unset."""
        environment = {name: os.environ[name] for name in INHERITED_VARIABLES if name in os.environ}
        if bug:
            environment["BUG"] = bug
        cpu_before = cpu_seconds()
        ended = subprocess.run([os.environ["BRUIT"], *map(str, arguments), "--date", DATE, "--json", "-"],
                               cwd=self.directory / self.name, env=environment, capture_output=True, text=True,
                               **options)
        self.output = ended.stderr
        self.figures(f"{arguments[0]}: status {ended.returncode}, {cpu_seconds() - cpu_before:.1f} s of CPU time")
        self.assertIn(ended.returncode, statuses, self.output)
        return json.loads(ended.stdout)

    def hunt(self, seed, tests, *flags, **options):
        results = self.bruit("hunt", "--seed", seed, "--tests", tests, "--jobs", JOBS, *flags, **options)
        self.figures(f"{results['runs']} tests, a round has {results['application']['round_size']}"
                     + (f", found after {results['found_after']}" if results["found"] else ""))
        return results

    def figures(self, text):
        print(f"[{text}]", end=" ", file=sys.stderr, flush=True)


class Bug(Example):
    """One bug, whose failed check prints `symptom`."""
    bug = None
    symptom: str

    def search(self, seed):
        if seed not in self.searches:
            self.searches[seed] = self.hunt(seed, SEARCH_TESTS_MAX, bug=self.bug, statuses=[0, 1, 2]), self.output
        results, output = self.searches[seed]
        self.assertTrue(results["found"], output)
        self.assertFalse(results["inconclusive"] or results["doubtful"], output)
        return results

    def replay(self, seed, **options):
        result = self.bruit("replay", self.search(seed)["finding"], "--jobs", JOBS, **options)["findings"][0]
        self.figures(f"{result['result']} after {result['runs']} tests")
        return result

    def assert_is_found(self, seed):
        results = self.search(seed)
        self.assertLessEqual(results["found_after"], SEARCH_TESTS_MAX)
        self.assertEqual(results["faults"], 1, results["why"])
        replayed = self.replay(seed, bug=self.bug, statuses=[1])
        self.assertIn(self.symptom, results["why"])
        self.assertIn(self.symptom, replayed["why"])

    def test_is_found_with_seed_1(self):
        self.assert_is_found(1)

    def test_is_found_with_seed_2(self):
        self.assert_is_found(2)

    def test_is_found_with_seed_3(self):
        self.assert_is_found(3)

    def test_replay_passes_after_the_correction(self):
        self.assertLessEqual(self.replay(1, bug="none", statuses=[0])["runs"], REPLAY_TESTS_MAX)


class Application(Example):
    corrected_tests_min = CORRECTED_TESTS_MIN

    def test_a_second_run_is_the_same(self):
        results = self.bruit("test", "--app", "bruit.toml", "--seed", 1, "--check-repeat", bug=None, statuses=[0])
        if ASLR in results["not-repeatable-because"]:
            self.skipTest(ASLR)
        self.assertIn("repeatable, and a second run was the same", self.output)
        self.assertEqual(results["not-repeatable-because"], [])

    def test_the_correction_passes_a_whole_round(self):
        # The first test tells the size of the round. The second run of each test has no warm starts, and a
        # difference between the two would leave it undecided.
        round_size = self.hunt(1, 1, bug="none", statuses=[0, 2])["application"]["round_size"]
        results = self.hunt(1, max(round_size, self.corrected_tests_min), "--check-repeat", bug="none", statuses=[0])
        self.assertGreaterEqual(results["application"]["finished_rounds"], 1, self.output)
        self.assertGreaterEqual(results["runs"], max(results["application"]["round_size"], self.corrected_tests_min))
        self.assertEqual(results["undecided"], 0, self.output)


class Shop(Application, Bug, unittest.TestCase):
    name = "shop"
    symptom = "Lists differ"


class SignUp(Application, Bug, unittest.TestCase):
    name = "signup"
    symptom = "['ada', 'ada']"


class Jobs(Application, Bug, unittest.TestCase):
    name = "jobs"
    symptom = "an accepted order has no invoice"


class Lock(Application, Bug, unittest.TestCase):
    name = "lock"
    symptom = "but belongs to"


class Notes(Application, Bug, unittest.TestCase):
    name = "notes"
    symptom = "a note that the page has confirmed is stored"
    corrected_tests_min = 1  # One round suffices, because each test starts a browser.

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        (cls.directory / "notes/node_modules").symlink_to(Path(os.environ["CORPUS_PACKAGES"], "notes/node_modules"))

    def test_the_finding_replays_exactly(self):
        self.replay(1, bug=self.bug, statuses=[1])
        self.assertIn("Still fails, in the same run", self.output)


class Payments(Application, Bug, unittest.TestCase):
    name = "payments"
    symptom = "an order was charged twice"


class PaymentsPool(Bug, unittest.TestCase):
    name = "payments"
    bug = "pool"
    symptom = "HTTP Error 50"
