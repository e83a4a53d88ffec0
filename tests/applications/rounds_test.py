"""What a default round costs, how soon it finds the known bugs, and that it accuses no correct application.

scripts/check-applications provides the programs. The figures of release 0.10.0 are those of seed 1.
"""
import os
import statistics
import sys
import unittest

from corpus_test import CORPUS, FOUND_AFTER, CorpusCase
from examples_test import EXAMPLES
from races_test import IDLE

ROUND_SIZES_OF_0_10 = {"shop": 158, "signup": 179, "jobs": 334, "lock": 235, "payments": 305}
EARLY_TESTS = 40
FLAGS = {"beanstalkd": ["--kinds", "power-cut"], "knex-idle": IDLE, "nginx-keep-alive": IDLE}


def show(text):
    print(f"[{text}]", end=" ", file=sys.stderr, flush=True)


class RoundCase(CorpusCase):
    files = CORPUS

    def use(self, files):
        self.files = files
        self.setUp()

    def environment(self, release):
        packages = release if self.files == CORPUS else "races"
        return {"NODE_PATH": f"{os.environ['CORPUS_PACKAGES']}/{packages}/node_modules",
                "BUG": "none" if release == "fixed" else "some"}

    def clean_round(self, name):
        results = self.bruit("hunt", name, "--seed", 1, status=0, release="fixed")
        self.assertEqual(results["application"]["finished_rounds"], 1, self.output)
        return results


class Costs(RoundCase, unittest.TestCase):
    def test_the_rounds_of_the_examples_have_not_grown(self):
        size = 0
        for name in ROUND_SIZES_OF_0_10:
            self.use(EXAMPLES / name)
            # The first test tells how many the round may have.
            results = self.bruit("hunt", "bruit", "--seed", 1, "--tests", 1, status=2, release="fixed")
            size += results["application"]["round_size"]
        show(f"up to {size} tests, against {sum(ROUND_SIZES_OF_0_10.values())}")
        self.assertLessEqual(size, sum(ROUND_SIZES_OF_0_10.values()))

    def test_nine_tenths_of_the_known_bugs_are_found_early(self):
        counts = []
        for folder in "corpus", "races":
            self.use(CORPUS.parent / folder)
            for name in sorted({file.stem for file in self.files.glob("*.toml")} - {"gearman"}):
                if name not in FOUND_AFTER:
                    FOUND_AFTER[name] = self.bruit("hunt", name, "--seed", 1, "--shrink-tests", 0,
                                                   *FLAGS.get(name, []), status=1)["found_after"]
                counts.append(FOUND_AFTER[name])
        show(f"median {statistics.median(counts)}, maximum {max(counts)}")
        self.assertGreaterEqual(sum(count <= EARLY_TESTS for count in counts), 0.9 * len(counts))


class NoFalseAlarm(RoundCase, unittest.TestCase):
    def test_in_four_corrected_applications(self):
        self.use(CORPUS.parent / "races")
        for name in "bull-finished", "double-top-up", "eventsource-split", "stale-cache-fill-in-turn":
            with self.subTest(name):
                self.clean_round(name)

    def test_in_correct_apis_that_could_be_misjudged(self):
        self.use(CORPUS.parent / "correct")
        for name, words in [("conflicts", "Nothing found"), ("cookie", "Nothing found"),
                            ("deadline", "had status 503"), ("single-load", "The load cannot be repeated")]:
            with self.subTest(name):
                self.clean_round(name)
                self.assertIn(words, self.output)

    def test_in_apis_that_shed_load_wait_or_get_emptied(self):
        self.use(CORPUS.parent / "correct")
        for name in "shedding", "waiting", "emptying":
            with self.subTest(name):
                warnings = self.clean_round(name)["warnings"]
                # nginx resolves the name of its upstream only at its start.
                expected = {"stale-address"} if name == "shedding" else set()
                self.assertEqual(set(warnings) - {"idle-connection"}, expected)
