"""Nodes that pass Maelstrom's checkers without doing the work keep their verdict, and get a warning."""
from harness import Case, python
from languages import NODES

TRANSACTIONS = ["-w", "txn-rw-register", "--consistency-models", "read-uncommitted", "--concurrency", "2n",
                "--rate", 100]


class Lazy(Case):
    def warnings(self, flags, *habit, nodes=2, seconds=4, status=0):
        """The warnings of a run, by kind."""
        run = self.virtual("--node-count", nodes, "--time-limit", seconds, "--seed", 1, "--no-report", "--no-trace",
                           *flags, *python(NODES / "lazy.py", *habit), status=status)
        findings = run.results.get("warnings", {}).get("list", [])
        return {each["kind"]: each["what"] for each in findings if each["breach"]}


class Transactions(Lazy):
    def test_nodes_that_send_nothing(self):
        for flags in ([], ["--nemesis", "partition", "--nemesis-interval", 1]):
            with self.subTest(flags=flags):
                found = self.warnings(TRANSACTIONS + flags, "alone")
                self.assertEqual(list(found), ["not-replicated"])
                self.assertIn("was sent no message", found["not-replicated"])

    def test_nodes_that_ignore_what_they_receive(self):
        self.assertIn("although messages reached it", self.warnings(TRANSACTIONS, "deaf")["not-replicated"])

    def test_nodes_that_stop_replicating(self):
        self.assertIn("In the last", self.warnings(TRANSACTIONS, "tiring", seconds=14)["not-replicated"])

    def test_nodes_that_store_nothing(self):
        for habit in ("echoing", "amnesic", "first-write-wins"):
            with self.subTest(habit):
                self.assertEqual(list(self.warnings(TRANSACTIONS, habit, nodes=1)), ["own-write-ignored"])

    def test_strict_makes_the_run_invalid(self):
        self.assertIn("not-replicated", self.warnings(TRANSACTIONS + ["--strict"], "alone", status=1))

    def test_correct_nodes_get_no_warning(self):
        self.assertEqual(self.warnings(TRANSACTIONS, "alone", nodes=1), {})
        self.assertEqual(self.warnings(TRANSACTIONS, "replicating"), {})
        self.assertEqual(self.warnings(TRANSACTIONS + ["--latency", 100], "batching", nodes=3), {})

    def test_a_partition_is_not_the_fault_of_the_nodes(self):
        self.assertEqual(self.warnings(TRANSACTIONS + self.schedule("0s cut n0 <-> n1"), "replicating"), {})


class Refusals(Lazy):
    def test_nodes_that_refuse_most_operations(self):
        for workload, refused in (("unique-ids", "generate"), ("broadcast", "broadcast"), ("g-counter", "add"),
                                  ("kafka", "send"), ("lin-kv", "write")):
            with self.subTest(workload):
                found = self.warnings(["-w", workload, "--rate", 200], "refusing", refused, nodes=1)
                self.assertRegex(found["mostly-refused"], rf"8 of \d+ `{refused}` operations succeeded")

    def test_nodes_that_let_additions_time_out_during_partitions_that_cannot_affect_them(self):
        flags = ["-w", "g-counter", "--rate", 100, "--nemesis", "partition", "--nemesis-interval", 1]
        self.assertIn("mostly-refused", self.warnings(flags, "ignoring", "add", nodes=1, seconds=20))

    def test_a_node_that_refuses_its_final_read(self):
        for workload, arguments in (("g-counter", []), ("g-set", ["set"])):
            with self.subTest(workload):
                found = self.warnings(["-w", workload, "--rate", 20], "shy", *arguments)
                self.assertRegex(found["final-read-refused"], "^n1 failed 1 final read")

    def test_failed_swaps_are_normal(self):
        self.assertEqual(self.warnings(["-w", "lin-kv", "--rate", 200], "alone", nodes=1), {})


class SharedState(Lazy):
    WORKLOADS = ("broadcast", "g-counter", "pn-counter", "lin-kv", "kafka", "txn-list-append")

    def test_a_shared_file_is_noticed(self):
        for workload in self.WORKLOADS:
            with self.subTest(workload):
                found = self.warnings(["-w", workload, "--rate", 40], "in-file", self.directory / workload)
                self.assertEqual(list(found), ["shared-state"])

    def test_a_service_or_a_peer_may_carry_the_data(self):
        for workload in self.WORKLOADS:
            with self.subTest(workload):
                habit = "spreading" if workload in ("broadcast", "g-counter") else "shared"
                self.assertEqual(self.warnings(["-w", workload, "--rate", 20, "--latency", 5], habit), {})


class Commits(Lazy):
    def commits(self, habit):
        """n0 polls and commits, and then n1 is asked for the committed offset 25 times."""
        operations = ["client 0 send 0", "client 0 send 0", "client 0 assign 0", "client 0 poll"]
        operations += ["client 1 assign 0"] * 25
        schedule = self.schedule(*(f"{100 * step}ms {operation}" for step, operation in enumerate(operations)))
        return self.warnings(["-w", "kafka", *schedule], habit)

    def test_commits_that_stay_on_one_node(self):
        self.assertRegex(self.commits("own-commits")["commits-not-shared"], "^n1 never listed")

    def test_commits_in_a_service(self):
        self.assertEqual(self.commits("shared"), {})
