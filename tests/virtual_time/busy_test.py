"""A node that makes progress is busy, however much CPU time it needs. One that makes none is stopped."""
from pathlib import Path

from harness import Case, NODES, python


class Busy(Case):
    def run_worker(self, requests, *arguments, **options):
        if not Path("/proc/self/schedstat").exists():
            self.skipTest("this kernel does not report CPU time in /proc/self/schedstat")
        schedule = self.schedule(*(f"{number}ms client 0 echo {number}" for number in range(requests)))
        return self.virtual("-w", "echo", "--node-count", 1, "--time-limit", 3, "--seed", 1, "--no-report", *schedule,
                            *python("-S", NODES / "hard_worker.py", *arguments), **options)

    def test_a_node_that_answers_its_requests(self):
        self.assertEqual(self.run_worker(115, "serves").results["stats"]["ok-count"], 115)

    def test_a_node_that_is_interrupted_in_every_request(self):
        run = self.run_worker(20, "computes")
        self.assertEqual(run.results["stats"]["ok-count"], 20)
        self.assertEqual(run.obstacles, ["n0 had to be interrupted while computing or spinning"])

    def test_a_node_that_loads_its_files(self):
        modules = self.directory / "modules"
        modules.mkdir()
        for number in range(115):
            (modules / str(number)).touch()
        self.assertEqual(self.run_worker(1, "boots", modules).results["stats"]["ok-count"], 1)

    def test_a_node_that_keeps_reading_one_file_and_logging_spins(self):
        self.assertIn("node n0 spins: it keeps using the CPU while virtual time hardly passes",
                      self.run_worker(3, "rereads", status=2).said)
