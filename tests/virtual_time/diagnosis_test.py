"""What bruit says about a beginner's mistakes, in a node or on the command line."""
import gzip
import os
import shutil
import subprocess
import sys
from pathlib import Path

from harness import BRUIT, Case, printed_command, python
from languages import NODES

# With an argument it accepts additions, and keeps them in memory.
BUSY_SET = '''
import json, sys

values = []
for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"init": {"type": "init_ok"}, "read": {"type": "read_ok", "value": values},
             "add": {"type": "error", "code": 11, "text": "try later"}}[body["type"]]
    if body["type"] == "add" and sys.argv[1:]:
        values.append(body["element"])
        reply = {"type": "add_ok"}
    reply["in_reply_to"] = body["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
'''

ECHO = ["-w", "echo", "--node-count", 1, "--time-limit", 1, "--rate", 10, "--seed", 1, "--no-report"]


def beginner(*habit):
    return python(NODES / "beginner.py", *habit)


class HandledMessage(Case):
    def test_a_crash_shows_the_message(self):
        for flags in ([], ["--virtual-time"]):
            with self.subTest(flags=flags):
                run = self.bruit("test", *ECHO, *flags, *beginner("crashes"), status=255)
                self.assertRegex(run.said, r'it was handling.*:\s+\{"id":\d+,"src":"c\d+","dest":"n0".*"msg_id":3')
                self.assertNotIn('"msg_id":2', run.said)

    def test_a_swapped_reply_shows_its_request(self):
        for kind, flags, status in (("init", ["--virtual-time"], 255), ("echo", ["--virtual-time"], 1),
                                    ("echo", ["--skip-waiting"], 1), ("echo", ["--strict"], 255)):
            with self.subTest(kind=kind, flags=flags):
                run = self.bruit("test", *ECHO, *flags, *beginner("swaps-" + kind), status=status)
                self.assertRegex(run.said, r'src and dest are swapped.* from "n0" to "c\d+"')
                self.assertRegex(run.said, rf'handling \{{"id".*"type":"{kind}"')
                self.assertNotIn("did not reply to `init`", run.said)


class Interpreters(Case):
    def setUp(self):
        super().setUp()
        shutil.copy(NODES / "beginner.py", self.directory / "my_echo.py")
        self.python = Path(sys.executable).name
        self.environment = dict(os.environ, PATH=f"{Path(sys.executable).parent}:/usr/bin:/bin")

    def test_an_interpreter_runs_a_script_of_the_current_directory(self):
        commands = (["test", *ECHO, "--virtual-time"], ["challenge", 1, "--virtual-time", "--no-report"],
                    ["hunt", "-w", "echo", "--kinds", "none", "--tests", 5, "--seed", 3])
        for command in commands:
            for words in ([self.python, "my_echo.py"], [f"{self.python} my_echo.py"], [sys.executable, "my_echo.py"]):
                with self.subTest(command=command[0], words=words):
                    self.bruit(*command, "--bin", *words, env=self.environment)

    def test_other_commands_get_the_exact_spelling(self):
        for command, advice in ((["test", "--bin", "env my_echo.py"], r"--bin /\S+/env -- /\S+/my_echo.py"),
                                (["test", "--bin", "echo"], r"write --bin /\S+/echo"),
                                (["test", "--bin", self.python], f"write --bin {self.python} SCRIPT"),
                                (["test", "--bin", self.python, "typo.py"], "the script typo.py does not exist"),
                                (["challenge", "--bin", self.python, "my_echo.py"],
                                 f"NAME --bin {self.python} my_echo.py")):
            with self.subTest(command=command):
                self.assertRegex(self.bruit(*command, env=self.environment, status=(254, 255)).said, advice)


class Hunts(Case):
    def hunt(self, *arguments, status=1):
        return self.bruit("hunt", "--jobs", 2, "--seed", 1, *arguments, status=status)

    def test_the_traceback_of_a_thread_is_mentioned(self):
        run = self.hunt("--challenge", "3b", "--shrink-for", "1ms", *beginner("thread-dies"))
        traceback = r"The log of n\d has a traceback.*KeyError: 'pending' \(File .* in retransmit\)"
        self.assertRegex(run.said, traceback)
        self.assertRegex(subprocess.run([BRUIT, "explain", run.results["run"]], capture_output=True, text=True).stdout,
                         traceback)
        self.assertIn("Shrinking was cut short", run.said)

    def test_a_lost_message_in_an_unknown_format_is_mentioned(self):
        run = self.hunt("--kinds", "cut", "--exact-node-count", 2, "--shrink-for", "0s", *beginner())
        self.assertRegex(run.said, r"A message from n\d to n\d at .* was lost, and may have carried it")
        self.assertNotIn("Shrinking was cut short", run.said)

    def test_an_inconclusive_run_has_a_reason(self):
        run = self.hunt("-w", "g-counter", "--kinds", "none", "--for", "1ms", *beginner("refuses"),
                        status=2)
        self.assertRegex(run.said, r"Inconclusive: \d+ runs?. For example: No `\w+` succeeded")
        self.assertNotIn("Nothing found", run.said)

    def test_a_test_without_a_verdict_can_be_run_again(self):
        run = self.hunt("-w", "g-counter", "--kinds", "kill", "--tests", 4, *beginner("refuses"), status=2)
        self.assertIn("This command runs the first test without a verdict again:", run.said)
        self.assertEqual([file.name for file in self.directory.glob("store/hunt/2*/*")], ["schedule.txt"])
        self.assertRegex(self.bruit(*printed_command(run), status=2).said, r"No `\w+` succeeded")

    def test_allowed_failures_are_noted_with_the_error_of_the_node(self):
        (self.directory / "node.py").write_text(BUSY_SET)
        flags = ["--time-limit", 2, "--seed", 1, "--allow-failures"]
        run = self.virtual("-w", "g-set", *flags, *python(self.directory / "node.py"), status=2)
        self.assertRegex(run.said, r"note: No `add` succeeded in \d+ attempts?\. First example: .*try later")
        self.assertIn('received the error temporarily-unavailable, "try later"', run.said)
        found = self.hunt("-w", "g-set", "--exact-node-count", 1, "--kinds", "kill", "--tests", 20, "--shrink-tests", 0,
                          *python(self.directory / "node.py", "accepts"))
        run = self.bruit("replay", found.results["finding"], "--tests", 1, *python(self.directory / "node.py"),
                         status=2)
        self.assertRegex(run.said, "had no verdict. For example: No value was acknowledged.*try later")
        run = self.virtual("-w", "g-counter", *flags, *beginner("refuses"), status=1)
        self.assertEqual(run.said.count("No `add` succeeded"), 1, run.said)


class Flags(Case):
    def test_clock_stands_for_all_faults_of_clocks(self):
        self.virtual(*ECHO, "--time-limit", 30, "--faults", "clock", *beginner())
        trace = gzip.decompress((self.directory / "store/latest/trace.jsonl.gz").read_bytes()).decode()
        self.assertRegex(trace, r"clock n0 \S+ppm")
        self.assertGreater(trace.count("clock n0 step"), 1)

    def test_a_single_node_is_not_a_range(self):
        run = self.virtual(*ECHO, *self.schedule("0s pause n1"), *beginner(), status=254)
        self.assertRegex(run.said, "expected n0\n")
