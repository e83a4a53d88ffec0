"""Searches the applications of races/, each of which has a race in a real library or in a common use of one.

scripts/check-applications provides their programs. README.md describes the bugs.
"""
import os
import sys
import unittest

from corpus_test import CORPUS, SEEDS, CorpusCase

TESTS_MAX = 30
KINDS = ["--kinds", "late,race,idle,fragment"]
IDLE = ["--fail-on", "idle-connection"]


class Races(CorpusCase, unittest.TestCase):
    files = CORPUS.parent / "races"

    def environment(self, release):
        return {"NODE_PATH": f"{os.environ['CORPUS_PACKAGES']}/races/node_modules",
                "BUG": "none" if release == "fixed" else "some"}

    def assert_finds(self, name, symptom, *flags, tests_max=TESTS_MAX):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                results = self.bruit("hunt", name, "--seed", seed, *flags, status=1)
                print(f"[found after {results['found_after']}]", end=" ", file=sys.stderr, flush=True)
                self.assertLessEqual(results["found_after"], tests_max or results["application"]["round_size"])
                self.assertRegex(results["why"], "(?s)" + symptom)
                self.assertEqual((results["faults"], results["shrinking_cut_short"]), (1, False))
                self.bruit("replay", name, results["finding"], status=1)
        program = self.directory / f"{name.replace('-', '_')}.js"
        program.write_text('console.log("starting");\n' + program.read_text())
        self.bruit("replay", name, results["finding"], status=1)
        self.bruit("hunt", name, "--seed", 1, *KINDS, *flags, status=0, release="fixed")

    def test_passport_redirect(self):
        self.assert_finds("passport-redirect", "INSERT INTO session.*late.*not logged in after the login")

    def test_bull_finished(self):
        self.assert_finds("bull-finished", "SUBSCRIBE bull:q:.*late.*timed out")

    def test_job_before_commit(self):
        self.assert_finds("job-before-commit", '"COMMIT" from app to db arrived .* late.*no such user')

    def test_double_top_up(self):
        self.assert_finds("double-top-up", "was sent twice.*topped up 2 times")

    def test_find_or_create(self):
        self.assert_finds("find-or-create", "was sent twice.*a name has two accounts")

    def test_knex_idle(self):
        self.assert_finds("knex-idle", "the network had forgotten", *IDLE)

    def test_eventsource_split(self):
        self.assert_finds("eventsource-split", "from feed to app arrived in parts")

    def test_nginx_keep_alive(self):
        self.assert_finds("nginx-keep-alive", "just as api closed it.*502", *IDLE, tests_max=None)

    def test_stale_cache_fill(self):
        self.assert_finds("stale-cache-fill", "select cents.*late.*is shown")

    def test_stale_cache_fill_with_a_sequential_load(self):
        name = "stale-cache-fill-in-turn"
        for seed in SEEDS:
            with self.subTest(seed=seed):
                results = self.bruit("hunt", name, "--seed", seed, status=1)
                self.assertRegex(results["why"], '(?s)"GET /price" and "PUT /7" to app overlapped.*is shown')
        self.bruit("replay", name, results["finding"], status=1)
        self.bruit("hunt", name, "--seed", 1, "--kinds", "race", status=0, release="fixed")
