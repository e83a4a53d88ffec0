"""The tests that scripts/check-arm64 runs in its emulated machine, besides some of tests/virtual_time.

They are smaller than their counterparts there. Their nodes are compiled outside the machine, into BRUIT_NODES_BUILT.
"""
import os
from pathlib import Path

from harness import COUNTER, HAS_REAL_COUNTER, NODES, Case, printed_command, python

ROOT = Path(__file__).resolve().parents[2]
BUILT = Path(os.environ["BRUIT_NODES_BUILT"])


class MachineCase(Case):
    needs_virtual_time = False  # Its absence is a failure here.

    def time_a_sleep(self, *flags, status=0):
        _, interpreter, _, *arguments = python("-S", NODES / "probes.py", "echo")
        return self.virtual("-w", "echo", "--node-count", 1, "--time-limit", 2, "--seed", 1, *flags,
                            "--bin", BUILT / "time-a-sleep", "--", interpreter, *arguments, status=status)


class Languages(MachineCase):
    def check(self, *node):
        run = self.virtual("-w", "broadcast", "--node-count", 3, "--time-limit", 10, "--rate", 5, "--seed", 1,
                           "--nemesis", "partition", "--nemesis-interval", 2, "--check-repeat", "--no-report", *node)
        self.assertEqual((run.results["valid"], run.results["not-repeatable-because"]), (True, []))
        self.assertIn("repeatable, and a second run was the same", run.said)
        self.assertGreater(run.results["workload"]["stable-count"], 10)
        self.assertIn(":start-partition", (self.directory / "store/latest/history.edn").read_text())

    def test_cpp(self):
        self.check("--bin", BUILT / "gossip-cpp")

    def test_go(self):
        self.check("--bin", BUILT / "broadcast-go")

    def test_python(self):
        self.check(*python(NODES / "gossip.py", "threads"))

    def test_node_js(self):
        self.check("--bin", NODES / "gossip.js")

    def test_java(self):
        (java,) = Path("/usr/lib/jvm").glob("java-??-openjdk-arm64/bin/java")
        self.check("--bin", java, "--", "-cp", BUILT, "Gossip")


class Hunt(MachineCase):
    def test_a_hunt_finds_the_bug_of_a_counter_and_prints_a_replay(self):
        hunt = self.bruit("hunt", "-w", "g-counter", "--bin", ROOT / "tests/wrong_nodes/counts-twice",
                          "--kinds", "loss", "--seed", "1", "--tests", "100", status=1)
        self.assertIn("final reads is wrong", hunt.said)
        runs = 10 if HAS_REAL_COUNTER else 2  # A test that is known to repeat needs fewer.
        self.assertIn(f"2 nodes, 1 operation, 1 fault. It fails in {runs} of {runs} runs", hunt.said)
        self.assertIn("--virtual-time", printed_command(hunt))
        self.assertIn("final reads is wrong", self.bruit(*printed_command(hunt), status=1).said)


class Agents(MachineCase):
    def test_three_agents_keep_their_keys_through_a_power_cut(self):
        examples = ROOT / "examples/servers"
        run = self.bruit("test", "-w", "g-set", "--node-count", 3, "--time-limit", 6, "--rate", 10, "--seed", 1,
                         "--schedule", examples / "blackout.txt", "--check-repeat", "--no-report",
                         "--server", examples / "start-agent.sh", "--bin", examples / "agent_keys.py")
        self.assertGreater(run.results["workload"]["stable-count"], 10)
        self.assertIn("repeatable, and a second run was the same", run.said)
        self.assertIn("a power cut has undone", "".join(self.log("n0.server")))


class HiddenCounter(MachineCase):
    def test_a_program_that_reads_the_counter_repeats(self):
        self.assertIs(self.time_a_sleep().results["repeatable"], True)
        self.assertIs(self.time_a_sleep("--check-repeat").results["repeatable"], True)
        self.assertRegex(self.log()[0], "^slept 1000 ms ")


class RealCounter(MachineCase):
    def test_a_program_that_reads_the_counter_is_not_called_repeatable(self):
        run = self.time_a_sleep()
        self.assertEqual((run.results["repeatable"], run.results["not-repeatable-because"]), (False, [COUNTER]))
        self.assertIn("not known to repeat", run.said)
        self.assertIn(f"note: The run may not repeat: {COUNTER}", run.said)
        run = self.time_a_sleep("--check-repeat", status=2)
        self.assertEqual((run.results["repeatable"], run.obstacles), (False, ["a second run differed"]))

    def test_a_second_run_confirms_another_program(self):
        self.assertIs(self.awkward("show_randomness").results["repeatable"], False)
        run = self.awkward("show_randomness", flags=["--check-repeat"])
        self.assertEqual((run.results["repeatable"], run.results["not-repeatable-because"]), (True, []))
        self.assertNotIn(COUNTER, run.said)

    def test_hunt_has_a_note(self):
        hunt = self.bruit("hunt", "-w", "echo", "--tests", 1, *python("-S", NODES / "probes.py", "echo"), status=2)
        self.assertIn(f"note: a failure may not repeat: {COUNTER}", hunt.said)
