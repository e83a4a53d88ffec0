"""The errors of the fault `refuse`, with real databases and their real clients.

scripts/check-applications provides their programs.
"""
import itertools
import os
import unittest

from corpus_test import CORPUS, CorpusCase

ERRORS = {"node": {"pg-simple": "53000", "pg-extended": "53000", "pg-prepared": "53000", "ioredis-single": "LOADING",
                   "ioredis-parallel": "LOADING", "ioredis-multi": "EXECABORT"},
          "python": {"psycopg-simple": "53000", "psycopg-extended": "53000", "psycopg-prepared": "53000",
                     "psycopg2": "53000", "redis-py-single": "LOADING", "redis-py-multi": "LOADING"}}


class Errors(CorpusCase, unittest.TestCase):
    files = CORPUS.parent / "errors"

    def environment(self, release):
        return {"NODE_PATH": f"{os.environ['CORPUS_PACKAGES']}/races/node_modules",
                "BUG": "none" if release == "fixed" else "some"}

    def test_each_client_gets_an_ordinary_error_and_goes_on_with_its_connection(self):
        (self.directory / "faults.txt").write_text(
            "scenario 10\n2.5s refuse db\n2.5s refuse redis\n5.5s serve db\n5.5s serve redis\n")
        self.bruit("test", "clients", "--seed", 1, "--schedule", "faults.txt", status=0)
        for host, errors in ERRORS.items():
            log = (self.directory / f"store/latest/node-logs/{host}.server.log").read_text()
            for way, error in errors.items():
                with self.subTest(way):
                    results = [line.split()[-1] for line in log.splitlines() if way in line.split()]
                    self.assertEqual([each for each, _ in itertools.groupby(results)],
                                     [results[0], error, results[0]], log)

    def test_a_leak_of_the_pool_is_found(self):
        results = self.bruit("hunt", "pool-leak", "--seed", 1, "--tests", 30, status=1)
        self.assertIn("db answered each request with an error during 10 loads", results["why"])
        self.bruit("replay", "pool-leak", results["finding"], "--tests", 10, status=0, release="fixed")
