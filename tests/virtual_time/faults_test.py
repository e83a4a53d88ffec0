"""Workloads, services and faults, including those of clocks, with programs in virtual time."""
from harness import Case, NODES, WRONG_NODES, python

RIGHT_NODE = WRONG_NODES / "right_node.py"


class Workloads(Case):
    def test_each_workload_passes_with_a_correct_node(self):
        nodes = {"echo": (NODES / "awkward.py", "show_randomness"), "unique-ids": (WRONG_NODES / "wall-clock-ids",),
                 "broadcast": (RIGHT_NODE, "spreading"), "g-set": (RIGHT_NODE, "spreading", "set"),
                 "pn-counter": (RIGHT_NODE, "spreading")}
        for workload in (*nodes, "g-counter", "lin-kv", "kafka", "txn-list-append", "txn-rw-register"):
            with self.subTest(workload):
                run = self.virtual("-w", workload, "--node-count", 2, "--time-limit", 20, "--seed", 1,
                                   *python(*nodes.get(workload, (RIGHT_NODE, "shared"))))
                self.assertEqual((run.results["virtual-time"], run.obstacles), (True, []))
                for name in ("report.html", "trace.jsonl.gz", "history.edn"):
                    self.assertTrue((self.directory / "store/latest" / name).exists(), name)

    def test_a_run_with_every_fault_repeats(self):
        runs = [self.virtual("--node-count", 3, "--time-limit", 30, "--nemesis-interval", 4, "--latency", 20,
                             "--faults", "chaos,slow-link,stall,clock-step,clock-offset", "--seed", 3,
                             *python(RIGHT_NODE, "spreading", "{node}")).results for _ in range(2)]
        history = (self.directory / "store/latest/history.edn").read_text()
        for fault in ("kill", "restart", "pause", "ppm", "step", "start-partition"):
            self.assertIn(fault, history)
        self.skip_unless_repeatable(runs[0])
        self.assertEqual(runs[0]["trace-hash"], runs[1]["trace-hash"])

    def test_a_killed_node_loses_its_memory(self):
        run = self.virtual("--node-count", 1, "--time-limit", 2, *self.schedule(
            "0s client 0 broadcast", "1s kill n0"), *python(NODES / "gossip.py", "threads"), status=1)
        self.assertEqual(run.results["workload"]["lost-count"], 1)

    def test_time_passes_while_nodes_reply_to_each_other_without_latency(self):
        run = self.virtual("--node-count", 2, "--time-limit", 0.1, "--recovery", 0.1, *self.schedule(
            "0s client 0 broadcast"), *python(WRONG_NODES / "passes-on-for-ever"))
        self.assertGreater(run.results["net"]["servers"]["msg-count"], 100)


class Clocks(Case):
    def clocks(self, *faults):
        """Rows of the wall clock at the node's start, its wall clock and its monotonic clock, a second apart."""
        self.awkward("show_clocks", flags=self.schedule("0s client 0 echo 1", "0s client 0 echo 2", *faults,
                                                        "7.5s client 0 echo 3"))
        return [[float(word) for word in line.split()] for line in self.log()]

    def test_a_step_moves_only_the_wall_clock(self):
        rows = self.clocks("2.5s clock n0 step -1h")
        self.assertEqual([round(after[1] - before[1]) for before, after in zip(rows, rows[1:5])], [1, 1, -3599, 1])
        self.assertEqual([round(after[2] - before[2]) for before, after in zip(rows, rows[1:5])], [1, 1, 1, 1])

    def test_an_offset_is_in_force_from_the_start(self):
        usual, offset = self.clocks()[-1], self.clocks("0s clock n0 step +90s")[-1]
        self.assertEqual([round(after - before) for before, after in zip(usual, offset)], [90, 90, 0])

    def test_a_fast_clock_shortens_sleeps(self):
        self.assertEqual((len(self.clocks()), len(self.clocks("0s clock n0 +500000ppm"))), (8, 12))

    def test_a_paused_node_sees_the_time_that_it_missed(self):
        rows = self.clocks("0.5s pause n0", "5s resume n0")
        self.assertEqual(round(rows[1][2] - rows[0][2]), 5)

    def test_faults_of_clocks_are_refused_in_real_time(self):
        for fault in ("drift", "clock-step", "clock-offset"):
            run = self.bruit("test", "--faults", fault, *python(RIGHT_NODE, "spreading"), status=254)
            self.assertIn("Add --virtual-time", run.said)
        run = self.bruit("hunt", "--kinds", "clock", "--real-time", *python(RIGHT_NODE, "spreading"), status=254)
        self.assertIn("clock faults need a program in virtual time", run.said)
