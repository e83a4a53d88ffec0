"""`bruit replay`: a finding fails through harmless edits, and is not found again after the fix."""
import contextlib
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import xml.etree.ElementTree as ElementTree
from pathlib import Path

from harness import BRUIT, WRONG_NODES, Case, printed_command, python

RAFT = Path(BRUIT).with_name("raft")

# It drops its first addition if a random delay is short. The clock seeds that delay, as it often seeds a timeout.
COUNTER = '''
import json, random, sys, time

total, additions = 0, 0
for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    pass  # The edits go here.
    if body["type"] == "add" and body["delta"]:
        additions += 1
        if additions > 1 or random.Random(time.time_ns()).random() > 0.25:
            total += body["delta"]
    elif body["type"] == "read":
        reply["value"] = total
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
'''


class Findings(Case):
    def find(self, *arguments, name="finding.txt"):
        self.hunt = self.bruit("hunt", "--seed", 1, "--tests", 200, *arguments, status=1)
        return shutil.copy(self.hunt.results["finding"], self.directory / name)

    def replay(self, *arguments, status=1, **options):
        self.run_of_replay = self.bruit("replay", *arguments, status=status, **options)
        return self.run_of_replay.results["findings"][0]

    def refused(self, *arguments):
        return self.bruit("replay", *arguments, status=254).said


class Edits(Findings):
    def write_node(self, line="pass", bound="0.25"):
        (self.directory / "node.py").write_text(COUNTER.replace("pass", line).replace("0.25", bound))

    def setUp(self):
        super().setUp()
        self.write_node()
        self.node = python("-S", self.directory / "node.py")
        self.finding = self.find("-w", "g-counter", "--exact-node-count", 1, "--kinds", "none", "--shrink-tests", 40,
                                 *self.node)

    def test_a_finding_fails_through_a_log_line_and_is_not_found_after_the_fix(self):
        if "# trace: none" in self.finding.read_text():
            self.skipTest("runs do not repeat here")
        short, long = [line for line in self.hunt.said.splitlines() if line.startswith("  bruit ")]
        self.assertEqual(self.replay(*shlex.split(short)[2:])["result"], "same-run")
        self.assertNotIn("differs", self.bruit(*shlex.split(long)[1:], status=1).said)
        self.assertNotIn(str(self.directory), self.finding.read_text())

        # Each read of the clock moves the seed of the delay, so some number of them hides the bug from the one test.
        for reads in range(1, 20):
            self.write_node(f"print([time.time() for _ in range({reads})], file=sys.stderr)")
            test = self.bruit(*printed_command(self.hunt), status=(0, 1))
            if test.status == 0:
                break
        self.assertEqual(test.status, 0)
        self.assertRegex(test.said, r"differs from that of the finding. The program .* changed.*\n  bruit replay ")
        result = self.replay(self.finding, *self.node)
        self.assertEqual((result["result"], result["program_changed"]), ("another-course", True))
        self.bruit(*shlex.split(result["command"])[1:], status=1)

        self.write_node(bound="-1")
        self.assertEqual(self.replay(self.finding, "--tests", 10, *self.node, status=0)["result"], "not-found-again")
        self.assertNotIn("fixed", self.run_of_replay.said)

    def test_a_crash_is_a_failure_and_silence_is_no_evidence(self):
        self.write_node("assert body['type'] != 'read'")
        result = self.replay(self.finding, *self.node)
        self.assertEqual((result["result"], result["violations"]), ("another-way", ["node-failure"]))
        self.write_node("reply.update({} if body['type'] == 'init' else {'type': 'error', 'code': 11})")
        self.assertEqual(self.replay(self.finding, "--tests", 6, *self.node, status=2)["result"], "cannot-tell")
        self.assertIn("This command runs the first test without a verdict again:", self.run_of_replay.said)
        self.assertNotIn("With --tests", self.run_of_replay.said)
        self.bruit(*printed_command(self.run_of_replay), status=2)

    def test_each_finding_of_a_shared_search_names_its_test_without_a_verdict(self):
        text = self.finding.read_text()
        self.assertIn("--exact-node-count 1", text)
        files = [self.directory / name for name in ("first.txt", "second.txt")]
        for file in files:  # Only the search has two nodes, and only they refuse.
            file.write_text(text.replace("--exact-node-count 1", "--exact-node-count 2"))
        self.write_node("peers = body['node_ids'][1:] if body['type'] == 'init' else peers; "
                        "reply.update({'type': 'error', 'code': 11} if peers and body['type'] != 'init' else {})", "-1")
        self.replay(*files, "--tests", 6, *self.node, status=2)
        self.assertEqual(self.run_of_replay.said.count("runs the first test without a verdict again:"), 2)

    def test_a_terminal_shows_the_progress(self):
        self.write_node(bound="-1")
        terminal, errors = os.openpty()
        self.addCleanup(os.close, terminal)
        command = [BRUIT, "replay", self.finding, "--tests", "1", "--jobs", "1", *map(str, self.node)]
        shown = b""
        with subprocess.Popen(command, cwd=self.directory, stdout=subprocess.DEVNULL, stderr=errors,
                              env=dict(os.environ, TERM="xterm")):
            os.close(errors)
            with contextlib.suppress(OSError):  # Linux ends a terminal's output with EIO.
                while output := os.read(terminal, 4096):
                    shown += output
        self.assertRegex(shown.decode(), r"\d+ s, \d+ of about \d+ tests near the finding")


class Files(Findings):
    needs_virtual_time = False

    def setUp(self):
        super().setUp()
        self.finding = self.find("--strategy", "flood")

    def edited(self, old, new, name="edited.txt"):
        text = self.finding.read_text()
        self.assertIn(old, text)
        (self.directory / name).write_text(text.replace(old, new, 1))
        return name

    def test_a_file_cannot_name_a_server(self):
        name = self.edited("# hunt:", "# hunt: --server touch")
        self.assertRegex(self.refused(name, "--strategy", "flood"), r"edited.txt: line \d+: .*--server")

    def test_a_wrong_value_of_the_search_names_its_line(self):
        name = self.edited("# hunt:", "# hunt: --kinds frost")
        self.assertRegex(self.refused(name, "--strategy", "flood"), r"edited.txt: line 10: .*frost")

    def test_the_subject_must_be_that_of_the_finding(self):
        self.assertIn("Give --strategy", self.refused(self.finding, "--bin", sys.executable))
        name = self.edited("subject: strategy", "subject: server")
        self.assertIn("Give --server", self.refused(name, "--bin", sys.executable))

    def test_a_rare_bug_needs_a_longer_search(self):
        rare = self.finding.read_text().split("# original-fails: ")[1].split("\n")[0]
        name = self.edited(f"original-fails: {rare}", "original-fails: 0/20")
        needed = self.replay(name, "--strategy", "tree", "--tests", 20, status=2)["tests_needed"]
        self.assertEqual(needed, 20 * self.hunt.results["found_after"])
        self.assertIn(f"With --tests {needed}", self.run_of_replay.said)
        self.replay(name, "--strategy", "tree", "--tests", needed, status=0)

    def test_every_format_has_each_file_and_a_failure_outranks_a_doubt(self):
        other = self.find("--strategy", "flood", "--kinds", "kill", name="other.txt")
        self.replay(self.finding, other, "--strategy", "tree", "--tests", 2, "--junit", "replay.xml")
        self.assertEqual([each["status"] for each in self.run_of_replay.results["findings"]], [2, 1])
        cases = ElementTree.parse(self.directory / "replay.xml").iter("testcase")
        self.assertEqual([[child.tag for child in case] for case in cases], [["error"], ["failure"]])

    def test_a_report_replaces_no_finding_and_outlives_no_refusal(self):
        text = self.finding.read_text()
        self.assertIn("would overwrite", self.refused("--strategy", "tree", "--junit", self.finding, self.finding))
        self.assertEqual(self.finding.read_text(), text)
        self.replay(self.finding, "--strategy", "tree", "--junit", "replay.xml", status=0)
        self.refused(self.finding, "missing.txt", "--strategy", "tree", "--junit", "replay.xml")
        self.assertFalse((self.directory / "replay.xml").exists())

    def test_an_interrupt_is_no_evidence(self):
        copy = shutil.copy(self.finding, self.directory / "copy.txt")  # The two files share one search.
        command = [BRUIT, "replay", self.finding, copy, "--strategy", "tree", "--tests", "100000000",
                   "--junit", "replay.xml"]
        with subprocess.Popen(command, cwd=self.directory, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                              text=True) as replay:
            next(line for line in replay.stderr if "a new search" in line)
            replay.send_signal(signal.SIGINT)
            said = replay.communicate(timeout=120)[0]
        self.assertEqual(len(re.findall(r"tests of an unfinished search\.\n.* was interrupted", said)), 2, said)
        self.assertEqual(replay.returncode, 2)
        self.assertIn("<error", (self.directory / "replay.xml").read_text())


class Environment(Findings):
    def test_another_seed_of_pythons_hashes_does_not_hide_a_finding(self):
        node = python(WRONG_NODES / "chance-ids")
        plain = {name: value for name, value in os.environ.items() if name != "PYTHONHASHSEED"}
        self.hunt = self.bruit("hunt", "-w", "unique-ids", "--seed", 1, "--tests", 100, "--shrink-tests", 60, *node,
                               status=1, env=plain)
        result = self.replay(self.hunt.results["finding"], *node, env=dict(plain, PYTHONHASHSEED="0"))
        self.assertEqual((result["result"], result["program_changed"]), ("another-course", False))
        self.assertIn("The program file is unchanged", self.run_of_replay.said)

        fixed = self.directory / "fixed.py"
        fixed.write_text((WRONG_NODES / "chance-ids").read_text().replace("1000", "2 ** 60"))
        self.replay(self.hunt.results["finding"], *python(fixed), status=0, env=dict(plain, PYTHONPATH=WRONG_NODES))


class Raft(Findings):
    def edited_raft(self, statement):
        timer = "void reset_timer() { "
        source = (WRONG_NODES / "raft.cpp").read_text()
        self.assertIn(timer, source)
        subprocess.run([os.environ["CXX"], "-std=c++23", "-x", "c++", "-", "-o", self.directory / "raft"],
                       input=source.replace(timer, timer + statement), text=True, check=True)
        return self.directory / "raft"

    def test_a_read_of_a_deposed_leader(self):
        bug = "--bug", "leader-read"
        finding = self.find("-w", "lin-kv", "--shrink-tests", 80, "--bin", RAFT, "--", *bug)

        def replay(*arguments, program=RAFT, status=1):
            return self.replay(finding, "--bin", program, "--", *arguments, status=status)

        self.assertEqual(replay(*bug)["step"], "test")
        self.assertEqual(replay(*bug, program=self.edited_raft('std::fprintf(stderr, "%ld\\n", now_ms());'))["step"],
                         "test")
        self.assertIn(replay(*bug, "--timeout", 4000)["step"], ("other-seeds", "original"))
        self.assertEqual(replay(*bug, "--timeout", 20000)["step"], "search")
        replay(status=0)
        replay("--timeout", 20000, status=0)
