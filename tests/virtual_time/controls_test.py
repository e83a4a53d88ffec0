"""What a search blames, and which failures it knows. application_hunt_test.cpp has the rules without processes."""
from pathlib import Path

from application_case import ApplicationCase
from command_test import CommandCase


class Controls(ApplicationCase):
    def test_a_token_that_expires_is_not_the_fault_of_a_kill(self):
        self.write(blind_check="accept", setup="date +%s > $BRUIT_DIR/token", load="sleep 1",
                   check="[ $(($(date +%s) - $(cat $BRUIT_DIR/token))) -lt 20 ] || { echo expired; exit 1; }")
        hunt = self.hunt(status=1)
        self.assertEqual(hunt.results["faults"], 0)
        self.assertRegex(hunt.results["why"], r"(?s)^The check failed without any fault.*lasted for 2\ds")
        self.assertIn("Still fails", self.bruit("replay", hunt.results["finding"], status=1).said)

    def test_a_setup_can_be_run_twice(self):
        self.write(setup="mkdir $BRUIT_DIR/account", setup_timeout=3)
        self.run_application()
        self.assertIn("File exists", self.run_application("--repeat-setup", status=255).said)


class KnownFailures(CommandCase):
    def write_two_bugs(self, first=""):
        self.write_command(f"{first}echo new > left; echo new > right", setup="echo old | tee left right",
                           check="cd $BRUIT_DIR\ntest -s left\ntest -s right")

    def test_ignoring_one_finding_reports_the_other(self):
        known = self.directory / "known"
        known.mkdir()
        flags = ["--kinds", "kill"]
        self.write_two_bugs()
        for name in "one", "other":
            finding = self.hunt(*flags, status=1).results["finding"]
            (known / f"{name}.txt").write_text(Path(finding).read_text())
            flags += ["--ignore", known / f"{name}.txt"]
        self.write_two_bugs("date > log; ")
        said = self.hunt("--kinds", "kill", "--ignore", known, seed=2).said
        for name in "left", "right":
            self.assertIn(f"`test -s {name}`", said)


class FullDisks(CommandCase):
    def test_one_failed_call_and_a_disk_that_stays_full_are_both_tried(self):
        for name, load in (("one", "cat list > new || true; echo done >> new; mv new list"),
                           ("stays", "cat list > new || cat list > new || true; echo done >> new || :; mv new list")):
            with self.subTest(name):
                self.write_command(load, check="test $(wc -l < $BRUIT_DIR/list) -ge 3000")
                self.assertIn("the disk of", self.hunt("--shrink-tests", 0, status=1).results["why"].splitlines()[0])
