"""A stale reply of seq-kv is the first reason if it caused the failure, and is not mentioned otherwise."""
import subprocess

from harness import BRUIT, Case, python
from languages import NODES

CAUSE = "A stale reply of seq-kv caused the failure"
WORKLOADS = ("g-counter", "pn-counter", "g-set", "broadcast", "lin-kv", "kafka", "txn-list-append")


def node(habit, workload=""):
    return python(NODES / "on_seq_kv.py", habit, *(["set"] if workload == "g-set" else []))


class StaleCause(Case):
    def reasons(self, workload, habit, *flags):
        """Of the first seed that fails."""
        run = self.virtual("-w", workload, "--node-count", 3, "--time-limit", 3, "--rate", 30, "--seed", 1,
                           "--test-count", 12, *(flags or ["--no-report", "--no-trace"]), *node(habit, workload),
                           status=(1, 255))
        return run.results["verdict"]["why"]

    def expect_blamed(self, habit, workloads, remedy):
        for workload in workloads:
            with self.subTest(workload):
                reasons = self.reasons(workload, habit)
                self.assertIn(CAUSE, reasons[0], reasons)
                self.assertIn(remedy, reasons[2])
                self.assertNotIn("Check that", " ".join(reasons))

    def test_a_stale_read(self):
        self.expect_blamed("plain", set(WORKLOADS) - {"kafka"}, "before reading")

    def test_a_stale_swap_that_changes_nothing(self):
        self.assertIn("returned cas_ok for a cas from", self.reasons("g-counter", "confirms")[1])

    def test_a_write_after_a_stale_read(self):
        for workload in (*WORKLOADS, "unique-ids"):
            with self.subTest(workload):
                self.assertIn(CAUSE, self.reasons(workload, "overwrites")[0])

    def test_a_swap_that_fails_after_a_stale_read(self):
        self.expect_blamed("swaps-once", ("g-counter", "g-set", "kafka", "unique-ids"), "retry the cas")

    def test_a_crash_on_a_stale_missing_key(self):
        schedule = self.schedule("0s client 0 add 3", "1s client 1 read", "1s client 2 read")
        reason = self.reasons("g-counter", "crashes", *schedule)[0]
        self.assertRegex(reason, f"^{CAUSE}: n[12] crashed while handling it.\n.*returned key-does-not-exist")

    def test_another_bug_is_not_blamed_on_stale_replies(self):
        for habit, workloads in (("drops", WORKLOADS), ("doubles", ("g-counter", "kafka", "txn-list-append"))):
            for workload in workloads:
                with self.subTest(habit=habit, workload=workload):
                    self.assertNotIn("stale reply", " ".join(self.reasons(workload, habit)))

    def test_explain_and_the_report_give_the_same_reason(self):
        first = self.reasons("g-counter", "plain", "--name", "stale")[0]
        explained = subprocess.run([BRUIT, "explain", "latest"], cwd=self.directory, capture_output=True, text=True)
        self.assertEqual(explained.stdout.splitlines()[1].strip(), first)
        self.assertIn(first, (self.directory / "store/latest/report.html").read_text())

    def test_a_hunt_opens_with_it(self):
        run = self.bruit("hunt", "--challenge", 4, "--jobs", 2, "--shrink-for", "0s", "--seed", 1, *node("confirms"),
                         status=1)
        self.assertRegex(run.said, rf"Found a failure after \d+ runs?: {CAUSE}")
