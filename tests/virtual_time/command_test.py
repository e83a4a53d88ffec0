"""An application without services is a command, whose own host the faults strike."""
from pathlib import Path

from application_case import ApplicationCase, toml

WHOLE = "test $(wc -l < $BRUIT_DIR/list) = 3000"


class CommandCase(ApplicationCase):
    def write_command(self, load, check=WHOLE, setup="seq 3000 > list"):
        steps = {"setup": f"cd $BRUIT_DIR; {setup}", "load": f"cd $BRUIT_DIR; {load}", "check": check}
        (self.directory / "bruit.toml").write_text(
            "version = 2\n" + "".join(f"{step} = {toml(command)}\n" for step, command in steps.items()))


class Searches(CommandCase):
    def test_a_rename_without_a_sync_is_found_and_its_correction_passes_a_round(self):
        self.write_command("sort -r list > new; mv new list")
        hunt = self.hunt(status=1)
        self.assertIn("list, which was renamed from new, was not synced", hunt.results["why"])
        self.bruit("replay", hunt.results["finding"], status=1)
        self.write_command("sort -r list > new; sync new; mv new list")
        self.bruit("replay", hunt.results["finding"], "--tests", 5)
        hunt = self.hunt()
        self.assertRegex(hunt.said, r"has \d+ calls that change or sync a file. The search injected")
        self.assertEqual(hunt.results["untried"], [])
        self.assertEqual(hunt.results["with_fault"]["cut"], 0)

    def test_a_kill_strikes_between_two_calls_and_names_the_second(self):
        self.write_command("lines=$(cat list); echo \"$lines\" > list")
        hunt = self.hunt("--kinds", "kill", status=1)
        self.assertRegex(hunt.results["why"], r"(?s)killed just before write\(\) of list.*The crash had ended the load")
        self.assertIn("# aim: kill change test ", Path(hunt.results["finding"]).read_text())

    def test_a_full_disk_names_the_deletion_that_follows(self):
        self.write_command("cat list > copy || true; rm list", check="test $(cat $BRUIT_DIR/* | wc -l) -ge 3000")
        self.assertRegex(self.hunt("--kinds", "disk-full", status=1).results["why"],
                         r"(?s)on copy (failed with ENOSPC|wrote only).*on list then deleted that file")

    def test_a_round_is_conclusive_without_a_sync_but_not_without_a_file(self):
        self.write_command("echo more > other")
        self.assertIn("No test had disk-error or disk-slow", self.hunt("--kinds", "disk").said)
        self.write_command("true", check="test -d $BRUIT_DIR", setup="true")
        self.assertIn("It affects only the files in $BRUIT_DIR", self.hunt(status=2).said)

    def test_a_load_that_changes_no_file_is_inconclusive(self):
        self.write_command("sort -r list > /dev/null")
        self.assertIn("The load changed no file in $BRUIT_DIR", self.hunt(status=2).said)

    def test_a_fault_without_a_moment_asks_for_no_further_tests(self):
        self.write_command("echo more > other")
        self.assertIn("disk-error. The load has no moment for it", self.hunt("--kinds", "disk-error", status=2).said)

    def test_keep_going_counts_the_failures(self):
        self.write_command("sort -r list > new; cp new list")
        self.assertRegex(self.hunt("--keep-going", "--kinds", "kill", status=1).said,
                         r"The search had \d+ runs, of which [1-9]\d* failed")

    def test_other_kinds_are_refused(self):
        self.write_command("true")
        for kinds in "cut", "kill,pause":
            self.assertIn("only kill, power-cut and disk", self.hunt("--kinds", kinds, status=254).said)
        self.assertIn("always synced", self.hunt("--no-initial-sync", status=254).said)
        for line, reason in ("0s pause test", "only crashes and disk faults"), ("setup 0s kill test", "once `setup`"):
            self.assertIn(reason, self.run_application(*self.faults(line), status=254).said)


class Tests(CommandCase):
    def test_the_check_knows_whether_the_load_has_passed(self):
        self.write_command("echo a > one; echo b > two", check="cd $BRUIT_DIR; echo $BRUIT_LOAD: $(ls) $(cat one)")
        for change, text in (1, "failed: list"), (2, "failed: list one"), (4, "failed: list one two a"):
            run = self.run_application(*self.faults(f"0s kill test before change {change}", "1s restart test"))
            self.assertNotIn("interrupted no call", run.said)
            self.assertIn(text, self.output())
        run = self.run_application(*self.faults("0s kill test before change 9", "1s restart test"))
        self.assertIn("interrupted no call", run.said)
        self.assertRegex("\n".join(self.output()), r"(?s)the host was killed.*passed: list one two a\n")

    def test_a_power_cut_spares_what_setup_has_written(self):
        self.write_command("sort -r list > new; sync new; mv new list")
        self.run_application(*self.faults("0s power-cut test before change 1", "1s restart test"))

    def test_the_losses_that_matter_come_first(self):
        self.write_command("for name in $(seq 20); do echo a > early$name; done; cp list copy; rm list; "
                           "for name in $(seq 20); do echo a > late$name; done",
                           check="cd $BRUIT_DIR; test -s copy || { echo error: copy is empty; exit 1; }")
        run = self.run_application(*self.faults("0s sync", "1s power-cut test"), status=1)
        events = [each["text"][0] for each in run.results["verdict"]["findings"] if each["kind"] == "disk-event"]
        self.assertIn("copy was not synced", events[0])
        self.assertIn("list had been deleted", events[1])
        self.assertIn("30 further events", events[-1])
