"""`hunt` finds the bug of each design of nodes/durable_set.cpp, names the loss, and passes the correct variants."""
import os
import re
from pathlib import Path

from harness import IS_EXHAUSTIVE, Case, printed_command

NODE = os.environ["DURABLE_SET"]


class DiskSearch(Case):
    def hunt(self, design, variant, kinds, *flags, tests=200, seed=1, **options):
        """Without kinds, an idle server selects those that a search of servers has by default."""
        choice = ["--kinds", kinds] if kinds else ["--server", "exec sleep infinity"]
        return self.bruit("hunt", "-w", "g-set", "--exact-node-count", 1, *choice, "--tests", tests, "--seed", seed,
                          *flags, "--bin", NODE, "--", design, variant, *(["{node}"] if kinds else []), **options)

    def check(self, design, kinds, *texts, flags=(), correct=("right",), tests=64, shrinks=30):
        """Returns the run that has found the bug. Its `schedule` is that of the shrunk test."""
        run = self.hunt(design, "wrong", kinds, *flags, "--shrink-tests", shrinks, status=1)
        for text in texts:
            self.assertRegex(run.results["why"], text)
        command = printed_command(run)
        run.schedule = Path(command[command.index("--schedule") + 1]).read_text()
        self.assertGreaterEqual(tests, run.results["found_after"], "the correct variants must meet the same test")
        if not IS_EXHAUSTIVE:
            tests = max(run.results["found_after"], 16)
        for variant in correct:
            self.hunt(design, variant, kinds, *flags, tests=tests)
        return run


class Kinds(DiskSearch):
    def test_a_store_to_a_mapping_is_lost(self):
        self.check("mapped", "power-cut", "slots was not synced: 1 of 1 changed sectors are lost")

    def test_a_torn_record_is_found(self):
        run = self.check("records", "torn-write", "a record is damaged", "log was not synced")
        self.assertRegex(run.schedule, r"(?s)\nscenario 10\n.* power-cut n0 tear \d+\n")
        self.assertLess(run.results["operations"], 16, "a burst of the pilot has so many")

    def test_a_lost_rename_is_found(self):
        run = self.check("replaced", "lost-name", "the rename of set.new to set was lost, because no sync followed it",
                         correct=("right", "file-each"))
        self.assertIn(" power-cut n0 undo 1\n", run.schedule)

    def test_a_short_write_is_found(self):
        self.check("short-write", "disk-full", r"pwrite64\(\) on log wrote only \d+ of 2800 bytes",
                   correct=("right", "exits"))

    def test_damage_that_the_next_write_would_repair_is_found(self):
        for seed in 1, 2, 3:
            self.hunt("empty-copy", "wrong", "disk-full", "--shrink-tests", 0, tests=30, seed=seed, status=1)
        self.hunt("empty-copy", "right", "disk-full", tests=30)

    def test_a_repeated_sync_is_found(self):
        self.check("sync-again", "disk-error", r"fdatasync\(\) on log failed with EIO", "log had a sync that failed",
                   correct=("right", "exits"))

    def test_the_group_has_every_kind_and_no_kill_meets_a_failing_disk(self):
        run = self.hunt("sync-again", "exits", "disk,kill", tests=64)
        for kind in "torn-write", "lost-name", "disk-full", "disk-error", "disk-slow":
            self.assertGreaterEqual(run.results["with_fault"][kind], 3)
        self.assertNotIn("--kinds disk", run.said)

    def test_a_store_that_acknowledges_nothing_is_not_suspected_of_failing_reads(self):
        (self.directory / "full.txt").write_text("scenario 6\n0s disk n0 full\n")
        run = self.virtual("-w", "g-set", "--node-count", 1, "--time-limit", 1, "--seed", 1, "--allow-failures",
                           "--schedule", "full.txt", "--bin", NODE, "--", "short-write", "right", "{node}", status=2)
        self.assertIn("No value was acknowledged", run.said)

    def test_a_search_without_them_suggests_them_to_a_program_that_syncs(self):
        for variant, is_suggested in ("right", True), ("wrong", False):
            run = self.hunt("mapped", variant, "pause", tests=8)
            self.assertEqual("search with --kinds disk" in run.said, is_suggested)

    def test_all_has_none_of_them(self):
        run = self.hunt("replaced", "wrong", "all", tests=24, status=2)
        self.assertEqual(run.results["with_fault"]["lost-name"], 0)


class Calls(DiskSearch):
    def test_a_write_to_a_new_file_is_cut_short(self):
        run = self.check("cut-copy", "disk-full", r"write\(\) on set.new wrote only \d+ of", tests=40, shrinks=8)
        self.assertRegex(run.schedule, r"(?s)\nscenario 10\n.* disk n0 full after \d blocks?\n")

    def test_it_is_cut_short_even_if_only_an_aged_store_has_long_writes(self):
        self.check("cut-later", "disk-full", r"write\(\) on set.new wrote only", correct=(), tests=100, shrinks=0)

    def test_a_sync_of_data_keeps_no_name(self):
        self.check("recycles", "lost-name", r"the rename of spare to \d+ was lost, because the syncs after it did not",
                   tests=40, shrinks=0)

    def test_a_sync_of_a_range_keeps_no_other_page(self):
        self.check("ranged", "power-cut", "slots was not synced", tests=24, shrinks=0)

    def test_a_sync_through_io_submit_counts(self):
        self.check("submits", "power-cut", "log was not synced", tests=16, shrinks=0)

    def test_a_kill_strikes_between_two_calls_and_a_replay_aims_there_again(self):
        run = self.check("in-place", "kill", "(was|were) lost", tests=40, shrinks=20)
        self.assertRegex(run.schedule, r" kill n0 before change \d+\n")
        finding = Path(run.results["finding"])
        finding.write_text(re.sub(r"(?m)^(\S+ +kill n0) before change \d+", r"\1", finding.read_text()))
        replay = self.bruit("replay", finding, "--bin", NODE, "--", "in-place", "wrong", "{node}", status=1)
        self.assertEqual(replay.results["findings"][0]["step"], "aim")

    def test_a_power_cut_follows_a_kill(self):
        run = self.check("trusting", "disk", "(was|were) lost", tests=80, shrinks=0)
        self.assertRegex(run.schedule, r"(?s) kill n0\n.* power-cut n0")

    def test_a_node_gets_its_time_for_an_orderly_stop(self):
        run = self.check("buffered", "stop", "(was|were) lost", tests=24, shrinks=10)
        self.assertIn(" stop n0\n", run.schedule)


class Aims(DiskSearch):
    def test_a_crash_meets_a_compaction_and_a_replay_aims_at_it_again(self):
        run = self.check("compacts", "power-cut", "(was|were) lost")
        finding = Path(run.results["finding"])
        self.assertRegex(finding.read_text(), r"power-cut 32 load fsync\(\) ")
        self.bruit("replay", finding, "--bin", NODE, "--", "compacts", "right", "{node}")
        # With another seed and an earlier crash, only a new pilot can find the moment again.
        moved = "\n".join(line for line in finding.read_text().splitlines() if "power-cut n0" not in line)
        finding.write_text(moved + "\n")
        self.bruit("replay", finding, "--bin", NODE, "--", "compacts", "wrong", "{node}", status=1)

    def test_a_crash_meets_work_in_the_background(self):
        self.check("idle", None, "(was|were) lost", tests=96)

    def test_a_crash_meets_a_recovery(self):
        self.check("recovers", "power-cut", "(was|were) lost")

    def test_a_second_crash_shows_what_a_recovery_has_left(self):
        run = self.check("tail", "torn-write", "(was|were) lost", "log was not synced")
        self.assertEqual(run.results["faults"], 2)

    def test_a_crash_meets_the_first_start(self):
        run = self.check("identity", "power-cut", "the identity is empty", flags=["--no-initial-sync"], tests=64)
        self.assertIn("wipe n0", run.schedule)

    def test_a_crash_follows_hundreds_of_changes(self):
        self.check("aged", None, "snapshot, which was renamed from .*, was not synced: it has 0 of its", shrinks=0)

    def test_a_crash_follows_thousands_of_changes_unless_the_limit_of_events_forbids_it(self):
        self.check("very-aged", "power-cut", "snapshot.* was not synced", tests=53, shrinks=0)
        run = self.hunt("very-aged", "wrong", "power-cut", "--event-limit", 20000, tests=53)
        self.assertEqual(run.results["aged_pilots"], 1)
