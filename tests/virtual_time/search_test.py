"""What the search of `bruit hunt` tries, and when it may say that it found nothing."""
import json
import signal
import subprocess
import time
from pathlib import Path

from harness import BRUIT, NODES, Case, exhaustive, printed_command, python

RAFT = ["-w", "lin-kv", "--bin", Path(BRUIT).with_name("raft"), "--", "--timeout", 150]


def node(*arguments):
    return python("-S", NODES / "searched.py", *arguments)


class Search(Case):
    def hunt(self, *arguments, tests=40, shrink=0, seed=1, status=0):
        return self.bruit("hunt", "--tests", tests, "--shrink-tests", shrink, "--seed", seed, *arguments, status=status)


class Kinds(Search):
    def test_a_cluster_that_starts_slowly_gets_every_kind(self):
        for kind, key in (("clock-step", "clock-step"), ("pause", "freeze"), ("loss", "loss")):
            with self.subTest(kind):
                run = self.hunt("-w", "unique-ids", "--exact-node-count", 2, "--kinds", kind, *node("starts-slowly"),
                                tests=10, status=2 if kind == "loss" else 0)
                self.assertGreater(run.results["long_tests"], 0)
                self.assertGreater(2 * run.results["with_idle_fault" if kind == "loss" else "with_fault"][key],
                                   run.results["runs"])

    def test_ids_from_the_wall_clock_are_found_after_a_slow_start(self):
        run = self.hunt("-w", "unique-ids", "--node-count", 1, "--kinds", "clock-step",
                        *node("starts-slowly", "wall-clock"), tests=100, status=1)
        self.assertIn("Kind of violation: duplicate-id", run.said)

    def test_a_fault_that_no_test_can_have_makes_the_search_inconclusive(self):
        flags = ["-w", "unique-ids", "--node-count", 1]
        run = self.hunt(*flags, "--kinds", "cut,pause", *node("chatters", 1), tests=20, status=2)
        self.assertEqual(run.results["gaps"],
                         ["No test with a verdict had the fault cut. It needs at least two nodes."])
        self.assertRegex(self.hunt(*flags, *node("chatters", 1), tests=20).said, "No test had loss, duplicate, hold")

    def test_a_fault_of_links_counts_only_if_the_nodes_use_them(self):
        flags = ["-w", "unique-ids", "--exact-node-count", 2, "--kinds"]
        silent = self.hunt(*flags, "loss,pause", *node("chatters", 1000), tests=12, status=2)
        self.assertEqual(silent.results["gaps"], [
            "The fault loss met a message in no test with a verdict. The nodes sent nothing to each other."])
        self.assertNotIn("with loss", silent.said)
        self.hunt(*flags, "loss,cut", *node("chatters", 0.05), tests=16)

    def test_each_fault_of_links_counts_the_messages_that_it_met(self):
        for fault, key in (("loss 0.5", "lost"), ("duplicate 0.5", "duplicated"), ("stall n0 -> n1 300ms", "held"),
                           ("stall n0 -> n1 1min", "held"), ("cut n0 -> n1", "cut"), ("reorder 1 by 20ms", "delayed")):
            with self.subTest(fault):
                run = self.virtual("-w", "unique-ids", "--node-count", 2, "--time-limit", 1, "--seed", 1,
                                   *self.schedule(f"0s {fault}"), *node("chatters", 0.05))
                self.assertEqual({name for name, count in run.results["link-effects"].items() if count},
                                 {"between-nodes", key})

    def test_a_few_tests_are_not_enough(self):
        run = self.hunt("-w", "unique-ids", "--kinds", "none", *node("chatters", 1), tests=2, status=2)
        self.assertIn("inconclusive for these reasons:\n  Only 2 tests had a verdict", run.said)


class Crashes(Search):
    def crash(self, workload, *arguments, flags=(), **options):
        return self.hunt("-w", workload, "--exact-node-count", 1, "--kinds", "power-cut", *flags,
                         *node("commits-groups", "{node}", *arguments), **options)

    def test_a_reply_before_its_sync_is_found_in_each_workload(self):
        for workload in ("g-set", "lin-kv", "txn-list-append", "unique-ids"):
            with self.subTest(workload):
                run = self.crash(workload, 0, "late", tests=8, status=1)
                self.assertEqual(run.results["aimed_crashes"], 1)
                self.bruit(*printed_command(run)[:-1], "right")

    def test_a_reply_before_its_sync_is_found_for_each_type_of_change(self):
        for change in ("write", "cas"):
            with self.subTest(change):
                self.crash("lin-kv", 0, f"late-{change}", tests=32, status=1)

    def test_a_group_that_is_acknowledged_too_early_is_found(self):
        for arguments in (0.7, "late"), (0, "overlap"):
            with self.subTest(arguments):
                run = self.crash("g-set", *arguments, tests=32, shrink=40, status=1)
                self.assertIn("Kind of violation: lost-value", run.said)
                self.assertLess(run.results["operations"], 8)

    def test_a_node_that_syncs_first_passes_although_it_never_syncs_its_first_file(self):
        self.assertGreater(self.crash("g-set", 0.01, "right", tests=16).results["aimed_crashes"], 0)
        run = self.crash("g-set", 0.01, "right", flags=["--no-initial-sync"], status=1)
        self.assertIn("the file identity is empty", run.said)

    def test_a_known_failure_is_counted_and_another_is_found_behind_it(self):
        run = self.crash("g-set", 0, "late", flags=["--ignore", "Lost-Value"], tests=16)
        self.assertEqual(run.results["ignored"], {"lost-value": 3})
        self.assertIn("Ignored: lost-value in 3 tests.", run.said)
        self.assertFalse((self.directory / "store").exists())
        self.crash("g-set", 0, "late", flags=["--ignore", "node-failure,G2-item"], tests=16, status=1)
        self.assertIn("Did you mean lost-value?", self.bruit("hunt", "--ignore", "lost-values", status=254).said)

    def test_tests_that_an_ignored_crash_has_ended_have_no_verdict(self):
        run = self.crash("g-set", 0, "right", flags=["--no-initial-sync", "--ignore", "node-failure"], tests=12,
                         status=2)
        self.assertEqual(run.results["undecided"], run.results["ignored"]["node-failure"])

    def test_the_raft_survives_power_cuts_only_if_it_syncs(self):
        flags = ["--exact-node-count", 3, "--kinds", "power-cut", *RAFT, "--data", "{node}"]
        self.hunt(*flags, status=1)
        self.assertGreater(self.hunt(*flags, "--sync", tests=12).results["checked_recovery"], 0)


class Counts(Search):
    def test_a_search_and_its_shrinking_do_not_depend_on_the_number_of_jobs(self):
        def finding(jobs):
            run = self.hunt("--jobs", jobs, "--kinds", "cut,kill", *RAFT, "--data", "{node}", "--bug", "leader-read",
                            tests=100, shrink=25, status=1)
            schedule = (Path(run.results["run"]).parents[2] / "schedule.txt").read_text()
            return schedule, [run.results[key] for key in ("found_after", "runs", "with_fault", "messages", "why")]
        self.assertEqual(finding(1), finding(4))

    def test_the_count_is_exact(self):
        run = self.hunt("-w", "unique-ids", *node("chatters", 1), tests=27)
        self.assertEqual((run.results["runs"], run.results["in_virtual_time"]), (27, 27))


class Interrupts(Search):
    def interrupt(self, when, *arguments):
        """Interrupts a search once a file matches `when`. Returns its output, and checks its reports."""
        command = [BRUIT, "hunt", "-w", "unique-ids", "--kinds", "none", "--tests", 100_000, "--jobs", 1, "--seed", 1,
                   "--json", "result.json", "--junit", "result.xml", *arguments]
        with subprocess.Popen(list(map(str, command)), cwd=self.directory, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True) as hunt:
            while hunt.poll() is None and not any(self.directory.glob(when)):
                time.sleep(0.01)
            hunt.send_signal(signal.SIGTERM)
            said = hunt.communicate()[0]
        self.assertEqual(hunt.returncode, 2, said)
        results = json.loads((self.directory / "result.json").read_text())
        self.assertEqual((results["inconclusive"], results["interrupted"]), (True, True))
        self.assertRegex((self.directory / "result.xml").read_text(), "<(error|skipped).*was interrupted")
        self.assertNotRegex(said, "--for|--jobs")
        self.assertIn("a second signal stops it immediately", said)
        return said

    def test_no_report_of_an_interrupted_search_is_clean(self):
        self.interrupt("store/hunt/*/??", "--node-count", 1, *node("chatters", 1))
        self.assertFalse((self.directory / "store").exists())

    def test_an_interrupt_between_two_tests_leaves_no_clean_report(self):
        for command in (["test", "--strategy", "rounds", "--test-count", 1000, "--time-limit", 5],
                        ["challenge", "all", "--sim"]):
            with self.subTest(command), subprocess.Popen(
                    [BRUIT, *map(str, command), "--store", command[0], "--junit", "result.xml"], cwd=self.directory,
                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as tests:
                # The results precede the report, which an interrupt does not stop.
                while tests.poll() is None and not any(self.directory.glob(f"{command[0]}/broadcast/*/results.edn")):
                    time.sleep(0.001)
                tests.send_signal(signal.SIGTERM)
                self.assertEqual(tests.wait(), 2)
                self.assertIn("<error", (self.directory / "result.xml").read_text())

    def test_the_test_that_was_running_away_is_explained(self):
        said = self.interrupt("many", "--exact-node-count", 3, "--event-limit", 10**9,
                              *node("leaks-timers", 0.01, self.directory / "many"))
        self.assertIn("messages of the type `beat`", said)


class Budget(Search):
    def test_a_test_whose_messages_multiply_is_kept_and_explained(self):
        run = self.hunt("-w", "unique-ids", "--exact-node-count", 3, "--kinds", "none", "--event-limit", 8000,
                        *node("leaks-timers", 0.05), tests=3, status=2)
        explanation = r"messages of the type `beat` in .* their rate grew from \d+ to \d+ per second"
        self.assertRegex(run.said, explanation)
        self.assertRegex(self.explain(run.results["stopped_run"]), explanation)
        self.assertRegex(self.bruit(*printed_command(run), status=2).said, explanation)

    @exhaustive
    def test_the_default_budget_stops_it_too(self):
        run = self.hunt("-w", "unique-ids", "--exact-node-count", 3, "--kinds", "none", *node("leaks-timers", 0.01),
                        tests=6, status=2)
        self.assertGreater(run.results["runaways"], 0)

    def test_a_test_that_ends_while_its_messages_multiply_has_not_passed(self):
        run = self.hunt("-w", "unique-ids", "--exact-node-count", 3, "--kinds", "none", "--event-limit", 10_000_000,
                        *node("leaks-timers", 0.12), tests=5, status=2)
        explanation = r"messages of the type `beat` in .* their rate grew"
        self.assertRegex(run.said, "The first test that ran away has .*\n.*" + explanation)
        self.assertRegex(self.bruit(*printed_command(run)).said, "note: .*" + explanation)

    def test_messages_have_also_multiplied_if_the_nodes_can_send_no_more_of_them(self):
        run = self.virtual("-w", "unique-ids", "--node-count", 3, "--rate", 10, "--time-limit", 0.6, "--seed", 1,
                           *node("leaks-timers", 0.03))
        self.assertRegex(run.said, r"note: .*messages of the type `beat` in .* their rate grew")

    def test_messages_that_pile_up_or_come_in_a_burst_do_not_multiply(self):
        for arguments in (("piles-up", 0.02), ("bursts", 0.05)):
            with self.subTest(arguments[0]):
                run = self.virtual("-w", "unique-ids", "--node-count", 3, "--rate", 10, "--time-limit", 5, "--seed", 1,
                                   *node(*arguments))
                self.assertGreater(run.results["net"]["servers"]["send-count"], 4000)
                self.assertNotIn("runaway", [finding["kind"] for finding in run.results["verdict"]["findings"]])

    def test_a_node_whose_timers_keep_it_from_its_input_is_stopped_and_named(self):
        run = self.hunt("-w", "unique-ids", "--exact-node-count", 1, "--kinds", "none", *node("leaks-quietly"),
                        tests=6, status=2)
        explanation = "n0 ran in a busy loop and did not read its stdin"
        self.assertIn(explanation, run.said)
        self.assertIn(explanation, self.bruit(*printed_command(run), status=2).said)

    def test_the_budget_is_one_of_ten_seconds_and_steady_messages_are_no_runaway(self):
        flags = ["-w", "unique-ids", "--node-count", 2, "--rate", 1, "--time-limit", 25, "--seed", 1]
        self.virtual(*flags, "--event-limit", 2500, *node("chatters", 0.05))
        run = self.virtual(*flags, "--event-limit", 15000, *node("chatters", 0.002), status=2)
        kinds = [finding["kind"] for finding in run.results["verdict"]["findings"] if finding["severity"] == "doubt"]
        self.assertEqual(kinds, ["event-limit", "many-messages"])


class Transactions(Search):
    def test_crossing_transactions_show_write_skew_and_shrink_to_one_round(self):
        run = self.hunt("-w", "txn-list-append", "--exact-node-count", 2, "--kinds", "none", "--consistency-models",
                        "serializable", *node("skews-writes"), tests=3, shrink=20, seed=3, status=1)
        self.assertEqual((run.results["crossing_tests"], run.results["operations"]), (1, 2))
        self.assertIn("G2-item", run.said)
