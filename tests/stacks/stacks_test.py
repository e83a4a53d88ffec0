"""Tests the applications in the given directories with the program that BRUIT names.

scripts/check-stacks installs them. Each test prints its figures.
"""
import json
import os
import resource
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path


def cpu_seconds():
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


class Stack(unittest.TestCase):
    def __init__(self, project):
        super().__init__()
        self.project = project

    def __str__(self):
        return self.project.name

    def bruit(self, *arguments, statuses=(0,)):
        environment = {name: os.environ[name] for name in ("HOME", "PATH", "TMPDIR") if name in os.environ}
        ended = subprocess.run([os.environ["BRUIT"], *arguments, "--app", self.project, "--seed", "1", "--date",
                                "2027-03-01", "--json", "-"],
                               cwd=self.directory, env=environment, capture_output=True, text=True)
        self.assertIn(ended.returncode, statuses, ended.stderr)
        return json.loads(ended.stdout), ended.stderr

    def runTest(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bruit-stacks-")))
        self.directory.chmod(0o755)  # Root runs PostgreSQL as nobody.
        before = cpu_seconds()
        _, said = self.bruit("test", "--check-repeat")
        self.assertIn("repeatable, and a second run was the same", said)
        print(f"[two runs take {cpu_seconds() - before:.1f} s of CPU time]", end=" ", file=sys.stderr, flush=True)
        # A search of one test plans its round, and is too short for a verdict.
        search, said = self.bruit("hunt", "--tests", "1", "--jobs", "1", statuses=(0, 2))
        self.assertGreater(search["application"]["packet_groups"], 0, said)
        print(f"[a round has {search['application']['round_size']} tests]", end=" ", file=sys.stderr, flush=True)


if __name__ == "__main__":
    suite = unittest.TestSuite(Stack(Path(directory).resolve()) for directory in sys.argv[1:])
    sys.exit(not unittest.TextTestRunner(verbosity=2).run(suite).wasSuccessful())
