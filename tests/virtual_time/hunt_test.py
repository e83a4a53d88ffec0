"""`bruit hunt` with programs in virtual time, and with failures that do not repeat."""
import os
import shutil
import subprocess
from pathlib import Path

from harness import BRUIT, Case, NODES, WRONG_NODES, printed_command, python
from languages import EXAMPLES


class Findings(Case):
    def find(self, *arguments):
        """Returns a hunt whose printed command fails with the same verdict."""
        run = self.bruit("hunt", "--for", "4min", "--shrink-tests", 200, *arguments, status=1)
        self.assertEqual((run.results["failed_again"], run.results["repeated"]), (2, 2))
        self.assertIn("--virtual-time", printed_command(run))
        self.assertIn(run.results["why"].splitlines()[0], self.bruit(*printed_command(run), status=1).said)
        return run

    def test_a_retry_timer_that_gives_up_after_20_seconds(self):
        run = self.find("--kinds", "cut", "--exact-node-count", 2, "--seed", 1, *python(WRONG_NODES / "gives-up"))
        self.assertEqual((run.results["operations"], run.results["faults"]), (1, 1))
        command = printed_command(run)
        self.assertIn(command[command.index("--time-limit") + 1], ("19", "20", "21"), "shrinking shortens the outage")

    def test_ids_from_the_wall_clock(self):
        run = self.find("-w", "unique-ids", "--kinds", "clock-step", "--node-count", 1, "--seed", 1,
                        *python(WRONG_NODES / "wall-clock-ids"))
        self.assertIn("a wall clock that is wrong or jumps", run.said)

    def test_the_number_of_nodes_can_be_fixed(self):
        run = self.find("--kinds", "none", "--exact-node-count", 4, "--shrink-tests", 20, "--seed", 1,
                        *python(WRONG_NODES / "keeps-to-itself"))
        self.assertEqual(run.results["nodes"], 4)


class Upgrade(Case):
    def test_a_hunt_goes_on_with_its_own_build_when_that_file_is_deleted_or_replaced(self):
        installed = self.directory / "bruit"
        for successor in (None, shutil.which("false")):
            with self.subTest(successor=successor), open(shutil.copy(BRUIT, installed), "rb") as image:
                installed.unlink()
                if successor:
                    shutil.copy(successor, installed)
                hunt = subprocess.run([installed, "hunt", "--kinds", "none", "--tests", "20", "--seed", "1",
                                       *python(EXAMPLES / "broadcast.py")],
                                      executable=f"/proc/self/fd/{image.fileno()}", pass_fds=[image.fileno()],
                                      cwd=self.directory, capture_output=True, text=True, timeout=300, check=False)
                self.assertIn("Nothing found in 20 runs.", hunt.stdout, hunt.stderr)


class Explanations(Case):
    def hunt(self, workload, bug, *flags, shrink_tests=20, status=1, **options):
        return self.bruit("hunt", "-w", workload, "--kinds", "none", "--shrink-tests", shrink_tests, "--seed", 1,
                          *flags, *python(NODES / "misleading.py", bug), status=status, **options)

    def test_a_file_that_tests_share_is_named_and_the_result_is_inconclusive(self):
        run = self.hunt("lin-kv", "shared-file", "--node-count", 1, status=2,
                        env={**os.environ, "HOME": str(self.directory)})
        self.assertEqual(run.results["shared_files"], [str(self.directory / "n0.writes")])
        self.assertRegex(run.said, r"n0\.writes, which other tests see too.*\{node\}")

    def test_a_directory_that_tests_share_is_named(self):
        (self.directory / "values").mkdir()
        run = self.virtual("-w", "g-set", "--node-count", 1, "--time-limit", 2, "--rate", 10, "--seed", 1,
                           *python(NODES / "misleading.py", "shared-directory"),
                           env={**os.environ, "HOME": str(self.directory)})
        self.assertEqual(run.results["shared-files"], [str(self.directory / "values")])

    def test_a_key_that_has_lost_its_writes_is_a_failure(self):
        run = self.hunt("lin-kv", "forgets-keys", "--node-count", 1)
        self.assertRegex(run.results["why"],
                         r"A key had no value after a write to it was acknowledged.*\nKey \d+: the read that ended at")
        self.bruit(*printed_command(run), status=1)

    def test_polls_that_are_always_empty_are_a_failure_although_maelstrom_is_undecided(self):
        run = self.hunt("kafka", "empty-polls", "--node-count", 1, shrink_tests=4)
        self.assertIn("Kind of violation: unseen", run.said)
        command, *flags = (word for word in printed_command(run) if word != "--require-proof")
        self.bruit(command, *flags, status=1)
        self.bruit(command, "--no-complete", *flags, status=2)

    def test_a_poll_that_timed_out_is_named(self):
        self.assertRegex(self.hunt("kafka", "slow-polls", "--node-count", 1).results["why"],
                         "timed out without a reply; the last was the `poll` invoked at ")

    def test_a_message_with_the_value_in_an_unknown_field_is_not_denied(self):
        runs = [self.hunt("broadcast", "drops-gossip", "--exact-node-count", 2, shrink_tests=tests) for tests in (0, 4)]
        self.assertEqual(["Maelstrom's checker misses this loss" in run.said for run in runs], [False, True])
        for run in runs:
            self.assertRegex(run.said, r"lacks value (\d+)\. A message from n\d to n\d at .* contains \1 and arrived")


class CommandLine(Case):
    needs_virtual_time = False

    def test_a_list_flag_leaves_the_arguments_of_the_node_alone(self):
        _, interpreter, _, script = python(NODES / "awkward.py")
        for command in (["test", "--time-limit", "0.3", "--rate", 50, "--nemesis", "none"],
                        ["test", "--time-limit", "0.3", "--rate", 50, "-n", "a"],
                        ["hunt", "--tests", 5, "--kinds=none"]):
            with self.subTest(command):
                self.bruit(command[0], "-w", "echo", "--bin", interpreter, *command[1:],
                           "--", "-u", script, "show_randomness")

    def test_mistaken_arguments_get_a_suggestion(self):
        self.assertIn("Did you mean --for?", self.bruit("hunt", "--time-limit=5", status=254).said)
        self.assertIn("Did you mean --for?", self.bruit("hunt", "--time-limit", 5, "--", "a", "b", status=254).said)
        self.assertIn("`go build -o node ", self.bruit("hunt", "--bin", EXAMPLES / "broadcast.go", status=254).said)

    def test_the_bound_of_the_whole_command_is_printed(self):
        run = self.bruit("hunt", "--for", "20s", "--shrink-for", "10s", "--strategy", "flood", "--seed", 1, status=1)
        self.assertIn("with shrinking and reruns, at most 90s", run.said)


class Coverage(Case):
    def test_the_default_faults_leave_clocks_alone(self):
        run = self.bruit("hunt", "-w", "unique-ids", "--tests", 20, "--seed", 1,
                         *python(WRONG_NODES / "wall-clock-ids"))
        self.assertEqual([run.results["with_fault"][kind] for kind in ("clock-offset", "drift", "clock-step")], [0] * 3)
        self.assertRegex(run.said, r"\d+ tests? ran in virtual time, and \d+ with real threads")

    def test_a_node_that_spins_is_hunted_in_real_time(self):
        run = self.bruit("hunt", "-w", "echo", "--kinds", "none", "--jobs", 1, "--shrink-for", "0s", "--for", "1ms",
                         "--seed", 3, *python(NODES / "busy_thread.py"), status=2)
        self.assertIn("only 1 test passed in real time", run.said)
        self.assertIn("The search left virtual time, because node n0 spins", run.said)


class RareFailures(Case):
    needs_virtual_time = False

    def hunt(self, factor, status):
        """Hunts a counter that multiplies one addition of the whole search by `factor`."""
        run = self.bruit("hunt", "-w", "g-counter", "--node-count", 1, "--kinds", "none", "--tests", 12,
                         "--shrink-tests", 4, "--jobs", 2, "--seed", 1,
                         *python(WRONG_NODES / "miscounts-once", factor), status=status,
                         env={**os.environ, "ONCE": str(self.directory / "once")})
        self.assertEqual(run.results["failed_again"], 0)
        self.assertIn("The run that failed is kept", run.said)
        self.assertNotIn("only with a shorter recovery", run.said)
        self.assertIn(":valid? false", (Path(run.results["run"]) / "results.edn").read_text())
        return run

    def test_too_high_a_sum_is_a_failure_even_if_it_never_repeats(self):
        self.assertFalse(self.hunt(2, status=1).results["doubtful"])

    def test_a_crash_before_the_first_operation_is_a_failure_if_other_tests_begin(self):
        wrapper = self.directory / "crashes-once"
        wrapper.write_text(f'#!/bin/sh\nmkdir "{self.directory}/once" && exit 3\nexec "$@"\n')
        wrapper.chmod(0o755)
        _, interpreter, _, *arguments = python(NODES / "awkward.py", "show_randomness")
        # A pause makes tests of echo inconclusive, and the probe that follows could cancel the crashed test.
        run = self.bruit("hunt", "-w", "echo", "--kinds", "none", "--shrink-for", "1s", "--seed", 1, "--bin", wrapper,
                         "--", interpreter, *arguments, status=1)
        self.assertIn("exited with status 3", run.results["why"])

    def test_too_low_a_sum_that_never_repeats_is_inconclusive(self):
        self.assertIn("The result is inconclusive", self.hunt(0, status=2).said)
