"""How `bruit hunt` checks that a cluster serves again after its faults, and that its data can be read."""
from pathlib import Path

from harness import WRONG_NODES, exhaustive, printed_command, python
from search_test import RAFT, Search, node


class Recovery(Search):
    def test_a_raft_that_elects_no_leader_again_is_found(self):
        run = self.hunt("--exact-node-count", 3, "--kinds", "cut", *RAFT, "--bug", "vote-not-cleared", status=1)
        self.assertEqual(self.assert_one_verdict(run), ["no-recovery"])
        self.assertNotIn("keeps sending request_vote", run.said)
        self.bruit(*printed_command(run)[:-2])

    def test_the_correct_raft_recovers_and_its_time_scale_is_not_the_timeout_of_a_client(self):
        run = self.hunt("--exact-node-count", 3, "--kinds", "cut", *RAFT, tests=12)
        self.assertGreater(run.results["checked_recovery"], 5)
        self.assertLess(run.results["time_scale"], 0.7)
        self.assertEqual(run.results["indispensable_nodes"], [])

    def test_a_cluster_without_directories_need_not_recover_from_a_kill(self):
        run = self.hunt("--exact-node-count", 3, "--kinds", "kill", "--ignore", "empty-read,not-linearizable", *RAFT,
                        tests=12)
        self.assertEqual((run.results["checked_recovery"], run.results["long_tests"] > 0), (0, True))

    def test_a_node_may_rely_on_its_services_in_a_workload_with_final_reads(self):
        run = self.hunt("-w", "g-counter", "--exact-node-count", 2, "--kinds", "loss",
                        *python(WRONG_NODES / "right_node.py", "shared"), tests=60, seed=2, status=2)
        self.assertFalse(run.results["found"])
        self.assertGreater(run.results["checked_recovery"], 0)

    @exhaustive
    def test_a_store_with_shards_recovers(self):
        for workload, shift in ("lin-kv", 0), ("lin-kv", 1), ("txn-list-append", 2):
            with self.subTest(workload, shift=shift):
                run = self.hunt("-w", workload, "--exact-node-count", 3, "--kinds", "pause", *node("has-shards", shift),
                                tests=36)
                self.assertGreater(run.results["checked_recovery"], 0)

    def test_each_node_of_a_store_with_shards_is_asked_for_a_key_of_its_own(self):
        for shift in range(3):
            self.virtual("-w", "lin-kv", "--node-count", 3, "--concurrency", 6, "--allow-failures", "--time-limit", 1,
                         "--seed", 1, "--expect-recovery", 60, "--serving-nodes", 3, *node("has-shards", shift))

    def test_a_cluster_that_needs_every_node_gets_a_note(self):
        flags = ["-w", "unique-ids", "--exact-node-count", 3, "--kinds", "none"]
        run = self.hunt(*flags, *node("needs-all"), tests=26)
        self.assertIn("note: The cluster tolerated no cut of a single node", run.said)
        self.assertEqual(run.results["indispensable_nodes"], ["n0", "n1", "n2"])

    def test_nodes_that_all_send_beats_have_no_leader(self):
        run = self.hunt("-w", "unique-ids", "--exact-node-count", 3, "--kinds", "cut", *node("stops-for-good", 0.25),
                        tests=100, status=1)
        self.assertIn("Outline of one failing run", run.said)
        self.assertNotIn("leads until", run.said)

    def recover(self, *arguments, wait, serving=3, status=0):
        return self.virtual("-w", "unique-ids", "--node-count", 3, "--time-limit", 3, "--seed", 1,
                            *self.schedule("1s cut n0 <-> n1,n2"), "--expect-recovery", wait,
                            "--serving-nodes", serving, *node("stops-for-good", 0.1, *arguments), status=status)

    def test_the_flags_say_how_many_nodes_must_serve_and_when(self):
        run = self.recover(wait="30s", status=1)
        self.assertRegex(run.said, r"all faults ended at 3\.\d+ s, and 30s later n0 still accepted no change")
        self.assertEqual(run.results["recovery"], {"valid": False, "serving-nodes": 2})
        self.recover(wait="30s", serving=2)
        self.recover("returns", wait="30s")
        self.recover("returns", wait="10s", status=1)
        self.assertIn("only 3 nodes", self.recover(wait=1, serving=4, status=254).said)


class Reads(Search):
    FOREVER = 1e9

    def crash(self, workload, *arguments, **options):
        return self.hunt("-w", workload, "--exact-node-count", 1, "--kinds", "kill",
                         *node("blocks-reads", "{node}", *arguments), tests=8, **options)

    def test_data_that_stays_unreadable_is_a_failure_in_each_workload(self):
        for workload, *arguments in (("g-set",), ("g-set", "silently"), ("g-counter", "counter"), ("lin-kv",),
                                     ("lin-kv", "silently"), ("txn-list-append",)):
            with self.subTest(workload, arguments=arguments):
                run = self.crash(workload, self.FOREVER, *arguments, status=1)
                self.assertEqual(self.assert_one_verdict(run), ["unreadable-data"])

    def test_data_that_becomes_readable_within_the_time_of_a_recovery_passes(self):
        for workload in "g-set", "lin-kv":
            with self.subTest(workload):
                self.assertEqual(self.crash(workload, 50).results["undecided"], 0)

    def test_a_test_without_that_check_is_kept_and_named(self):
        run = self.hunt("-w", "g-set", "--exact-node-count", 1, "--kinds", "drift", "--ignore", "unreadable-data",
                        *node("stops-reading"), tests=8, status=2)
        self.assertIn("The first test that could not read its data", run.said)
        self.assertTrue(Path(run.results["stopped_run"], "report.html").exists())

    def test_the_flags_say_how_many_nodes_must_answer_and_when(self):
        def read(wait, reading, status):
            return self.virtual("-w", "lin-kv", "--node-count", 2, "--concurrency", 4, "--time-limit", 1, "--seed", 1,
                                "--allow-failures", *self.schedule("0s client 0 write 7 1", "0.5s kill n1"),
                                "--expect-reads", wait, "--reading-nodes", reading,
                                "--no-complete",  # Only n0 has the key, and any reply shall count.
                                *node("blocks-reads", "{node}", 20), status=status)
        self.assertEqual(read(10, 2, status=1).results["read-back"], {"valid": False, "reading-nodes": 1})
        read(10, 1, status=0)
        read(30, 2, status=0)
        self.assertIn("only 2 nodes", read(10, 3, status=254).said)
        self.assertIn("no read to repeat", self.virtual("-w", "unique-ids", "--expect-reads", 1, *node("chatters", 1),
                                                        status=254).said)
