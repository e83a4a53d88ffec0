"""What a finding tells follows its verdict, and `latest` leads to it."""
import re
import subprocess

from harness import BRUIT, NODES, Case, python

RELAYING = python(NODES / "relaying.py")


class Stories(Case):
    def test_the_message_that_carries_the_named_operation_is_told_among_many_late_ones(self):
        schedule = self.directory / "schedule.txt"
        schedule.write_text("scenario 4\n0s latency n0 -> n1 exponential 400ms\n200ms client n0 write 5 1\n"
                            "1900ms latency n1 -> n0 constant 2700ms\n2s client n1 write 5 77\n"
                            "2100ms latency n1 -> n0 exponential 400ms\n9s client n0 read 5\n")
        self.virtual("-w", "lin-kv", "--node-count", 2, "--time-limit", 10, "--network", "ideal", "--seed", 1,
                     "--allow-failures", "--schedule", schedule, *RELAYING, status=1)
        self.assertRegex(self.explain("latest"), r"(?s)n1 -> n0 +relay slot=5 content=77.*n0 <- n1 +relay")

    def test_an_unseen_message_is_shown_with_a_poll_that_missed_it(self):
        run = self.bruit("hunt", "--challenge", "5a", "--seed", 1, "--tests", 3, "--shrink-tests", 12, *RELAYING,
                         status=1)
        self.assertRegex(run.said, r"(?s)unseen.*Messages of one failing run.*send_ok.*poll_ok.*>> n0: poll")

    def test_the_first_example_is_an_anomaly_that_the_named_model_forbids(self):
        rounds = [[[("w", 3, 10)]],
                  [[("r", 3, 10), ("w", 3, 11)], [("r", 3, 10), ("w", 3, 12)]],  # a lost update
                  [[("w", 4, 1), ("r", 5, 1)], [("w", 5, 1), ("r", 4, 1)]]]  # each reads the other's write
        lines = []
        for concurrent in rounds:
            for kind in "invoke", "ok":
                for process, steps in enumerate(concurrent):
                    value = " ".join(f"[:{f} {key} {'nil' if (f, kind) == ('r', 'invoke') else seen}]"
                                     for f, key, seen in steps)
                    lines.append(f"{{:index {len(lines)} :type :{kind} :process {process} :f :txn :value [{value}]}}")
        (self.directory / "history.edn").write_text("\n".join(lines))
        ended = subprocess.run([BRUIT, "check", "history.edn", "-w", "txn-rw-register"], cwd=self.directory,
                               capture_output=True, text=True)
        said = ended.stdout + ended.stderr
        self.assertIn("model read-committed is violated", said)
        self.assertEqual(re.findall(r"\(([\w-]+), found", said)[:2], ["G1c", "lost-update"])

    def test_latest_is_the_newer_of_a_run_and_a_finding(self):
        flood = ["--strategy", "flood", "--seed", 1]
        self.assertIn("there is no finding in store", self.bruit("replay", "latest", *flood[:2], status=254).said)
        self.bruit("test", *flood, "--time-limit", 2)
        self.bruit("hunt", *flood, "--tests", 200, status=1)
        self.assertIn("INVALID", self.explain("latest"))
        self.assertIn("The test is valid", self.explain("store/latest"))
        self.bruit("test", *flood, "--time-limit", 2)
        self.assertIn("The test is valid", self.explain("latest"))
        self.assertIn("Still fails", self.bruit("replay", "latest", *flood[:2], status=1).said)
