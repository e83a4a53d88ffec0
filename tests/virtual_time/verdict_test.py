"""One verdict, which `test`, `hunt`, `explain` and the report all show, and the lines of the logs with their times."""
import gzip
import json
import os
import subprocess
import time
from pathlib import Path

from harness import BRUIT, Case, printed_command, python
from languages import NODES


def failing(*arguments):
    return python(NODES / "failing.py", *arguments)


IDS = ["-w", "unique-ids", "--rate", 20, "--time-limit", 5, "--seed", 1]


class Verdicts(Case):
    def hunt(self, *arguments):
        return self.bruit("hunt", "--kinds", "none", "--shrink-tests", 12, "--jobs", 1, "--seed", 1, *arguments,
                          status=1)

    def test_the_finding_of_a_node_that_proxies_has_one_verdict_and_its_command_confirms_the_fix(self):
        run = self.hunt("-w", "lin-kv", "--exact-node-count", 2, *failing("proxies"))
        self.assertEqual(self.assert_one_verdict(run), ["empty-read"])
        self.assertRegex(self.explain(run.results["run"]), r">> n\d: read .* -> failed :key-does-not-exist")
        self.assertIn("a read returned nil, but", self.check(run.results["run"]))
        self.bruit(*printed_command(run), "fixed")

    def test_a_value_that_one_node_lacks_is_found_whichever_node_is_read_last(self):
        for node in "n0", "n1", "n2":
            with self.subTest(node):
                run = self.hunt("-w", "broadcast", "--exact-node-count", 3, "--tests", 3, *failing("omits-peer", node))
                self.assertEqual(self.assert_one_verdict(run), ["lost-value"])
                self.assertRegex(self.explain(run.results["run"]), rf">> {node}: read")
                self.bruit(*printed_command(run)[:-1], "none")

    def check(self, run):
        return subprocess.run([BRUIT, "check", run], cwd=self.directory, capture_output=True, text=True).stderr

    def test_an_early_end_does_not_hide_a_violation(self):
        run = self.virtual(*IDS, "--node-count", 1, *failing("repeats-and-spins"), status=1)
        self.assertRegex(run.said, r"(?s)Virtual time cannot run it.*INVALID before that:\n.*more than once")
        self.assertIs(run.results["valid"], False)

    def test_the_first_of_two_crashes_is_named_and_the_interval_ends_at_the_last(self):
        self.virtual(*IDS, "--node-count", 2, *failing("crashes"), status=255)
        text = self.explain("store/latest")
        self.assertRegex(text, r"(?s)>> The log of n1 has a traceback[^\n]*the first failure.*n0 log: +KeyError")
        self.assertRegex(text.splitlines()[-1], r">> node n0 exited")
        self.assertRegex(self.check("latest"), r"own verdict is INVALID.*\n +node n0 exited")

    def test_a_crash_with_one_node_suggests_more_unless_their_number_was_given(self):
        flags = ["-w", "unique-ids", *failing("needs-peers")]
        self.assertIn("--exact-node-count 3", self.hunt(*flags).said)
        self.assertNotIn("--exact-node-count 3", self.hunt("--exact-node-count", 1, *IDS[:2], *failing("crashes")).said)


class Files(Case):
    def test_each_line_of_a_log_has_the_time_of_its_request(self):
        self.virtual(*IDS, "--node-count", 1, *failing("correct"))
        lines = self.json_lines("node-logs.jsonl.gz")
        self.assertEqual(lines[0], {"version": 1})
        self.assertEqual([line["text"] for line in lines[1:]], self.log())
        received = [event["at"] for event in self.json_lines("trace.jsonl.gz")
                    if event["event"] == "received" and event["to"] == "n0"]
        for line, at in list(zip(lines[1:], received))[1:]:
            self.assertAlmostEqual(line["at"], at, delta=0.1)
            self.assertGreaterEqual(line["at"], at, "a line does not precede its cause")

    def test_a_report_of_50_megabytes_of_log_is_small_and_has_the_lines_near_the_failure(self):
        self.virtual(*IDS, "--node-count", 1, *failing("floods"), status=1)
        report = (self.directory / "store/latest/report.html").read_text()
        self.assertLess(len(report), 10_000_000)
        self.assertTrue('"request 50 "' in report)
        self.assertFalse('"request 10 "' in report)

    def test_a_log_can_be_followed_while_the_test_runs(self):
        with self.running("--time-limit", 100, "--rate", 2):
            self.wait_for_line("request 1")

    def test_a_file_that_another_program_changes_is_not_blamed_on_the_nodes(self):
        data = self.directory / "data"
        for change, is_noted in (lambda: os.link(data, f"{data}.link"), False), (lambda: data.write_text("new"), True):
            data.write_text("old")
            time.sleep(0.05)  # the times of files are coarse
            with self.running("--virtual-time", "--time-limit", 500, "--rate", 1000, data=data) as test:
                self.wait_for_line("request 1")
                change()
                test.terminate()
                results = json.loads(test.communicate()[0])
            self.assertEqual(results["shared-files"], [])
            self.assertEqual(f"Another program changed {data}" in str(results["verdict"]["notes"]), is_noted)

    def running(self, *flags, data=os.devnull):
        (self.directory / "store/current").unlink(missing_ok=True)
        arguments = ["test", "--json", "-", "-w", "unique-ids", "--node-count", 1, "--no-report", *flags,
                     *failing("reads", data)]
        return Running([BRUIT, *map(str, arguments)], cwd=self.directory, stdout=subprocess.PIPE,
                       stderr=subprocess.DEVNULL)

    def wait_for_line(self, text):
        log = self.directory / "store/current/node-logs/n0.log"
        deadline = time.monotonic() + 60
        while not (log.exists() and text in log.read_text()):
            self.assertLess(time.monotonic(), deadline, f"{text} is not in the log")
            time.sleep(0.01)

    def json_lines(self, name):
        with gzip.open(Path(self.directory, "store/latest", name), "rt") as file:
            return [json.loads(line) for line in file]


class Running(subprocess.Popen):
    def __exit__(self, *exception):
        self.terminate()
        super().__exit__(*exception)
