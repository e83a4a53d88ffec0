"""`bruit hunt` and `bruit replay` with an application."""
import json
import os
import re
import shutil
import subprocess
import sys
import xml.etree.ElementTree
from pathlib import Path

from application_case import DATE, SMALL, ApplicationCase
from application_test import assertion
from harness import BRUIT, IS_EXHAUSTIVE, NODES

SHOP = NODES.parents[2] / "examples/applications/shop"


class Shop(ApplicationCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(SHOP, self.directory, dirs_exist_ok=True, ignore=shutil.ignore_patterns("store", "__pycache__"))
        self.environment = {**os.environ, "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "BUG": "lost"}

    def find(self, seed):
        hunt = self.hunt("--jobs", 4, seed=seed, status=1, env=self.environment)
        self.assertLessEqual(hunt.results["found_after"], 150)
        self.assertEqual(hunt.results["faults"], 1)
        self.assertRegex(hunt.results["why"],
                         r"(?s)^The check failed after .*shop: the warehouse did not.*test_each_order")
        return hunt

    def test_a_plain_hunt_finds_the_bug_and_every_view_agrees(self):
        hunt = self.find(seed=1)
        self.assertEqual(self.assert_one_verdict_of_application(hunt), ["check-failed"])
        lines = [line for line in hunt.said.splitlines() if not re.match(r"\d+ s, ", line)]
        self.assertLessEqual(len(lines), 30, hunt.said)
        self.assertRegex("\n".join(lines[:10]), r'(?s)request "POST /order-.*shop: the warehouse did not take')
        self.assertNotIn('HTTP/1.1" 200', hunt.said, "the pilot has logged such lines too")
        self.assertIn("AssertionError: Lists differ", hunt.said)
        explanation = self.explain("latest")
        for cause in "test -> shop +POST /order-", "ms  kill warehouse":
            self.assertRegex(explanation, rf"(?s){cause}.*warehouse -> shop +the connection")
        self.assertNotIn(":abort", explanation)
        replay = self.bruit("replay", "latest", status=1, env=self.environment)
        if hunt.results["repeatable"]:
            self.assertIn("Still fails, in the same run", replay.said)

    def assert_one_verdict_of_application(self, hunt):
        results = json.loads((Path(hunt.results["run"]) / "results.json").read_text())
        # Only a search knows which lines of the logs are usual.
        stored, found = (re.sub(r"\nThe services logged this.*(\n    .*)*", "", why)
                         for why in ("\n".join(results["verdict"]["why"]), hunt.results["why"]))
        self.assertEqual(stored, found)
        explanation = self.explain(hunt.results["run"])
        self.assertIn(hunt.results["why"].splitlines()[0], explanation)
        self.assertNotRegex(explanation, "client -> |-> client", "an application has no such host")
        self.assertNotIn(str(self.directory), Path(hunt.results["finding"]).read_text())
        return [each["kind"] for each in results["verdict"]["findings"] if each["severity"] == "violation"]


class Kinds(ApplicationCase):
    def test_a_power_cut_convicts_a_store_that_does_not_sync(self):
        self.write_store()
        hunt = self.hunt("--kinds", "power-cut", status=1)
        self.assertRegex(hunt.results["why"],
                         r"(?s)store lost power.*words are missing.*On store .*words was not synced")
        self.write_store("synced")
        self.bruit("replay", hunt.results["finding"], "--tests", 8)

    def test_a_kill_comes_between_a_write_and_its_reply(self):
        ask = f"{SMALL} ask store ant"
        self.write_store(load=f"{ask} || {{ sleep 40; {ask}; }}",
                         check=f"! {SMALL} list store | grep 'ant ant'")
        hunt = self.hunt("--kinds", "kill", status=1)
        self.assertRegex(hunt.results["why"], r"(?s)store was killed while it sent its reply.*never arrived.*ant ant")
        self.assertLessEqual(hunt.results["found_after"], 8)

    def test_a_step_of_the_clock_convicts_ids_that_are_times(self):
        steps = {"load": f"{SMALL} ask ids a b c", "check": f"{SMALL} audit ids", "blind_check": "accept"}
        self.write({"ids": f"{SMALL} ids"}, **steps)
        hunt = self.hunt("--kinds", "clock-step", status=1)
        self.assertRegex(hunt.results["why"], r"(?s)the clock of ids jumped back.*do not ascend")
        self.assertEqual(hunt.results["faults"], 1)
        if IS_EXHAUSTIVE:
            self.write({"ids": f"{SMALL} ids counted"}, **steps)
            self.bruit("replay", hunt.results["finding"], "--tests", 8)

    def test_every_kind_strikes_and_none_accuses_a_correct_store(self):
        self.write_store("synced")
        results = self.hunt("--kinds", "all,disk").results
        counts = results["with_fault"]
        self.assertEqual(results["untried"], ["race", "refuse", "burst", "move"])  # No HTTP, and no dependency
        counts["loss"] += results["with_idle_fault"]["loss"]  # Chance decides whether it meets one of so few packets.
        self.assertLessEqual({kind for kind, count in counts.items() if count < 3},
                             {"fragment", "idle", "quiet-power-cut", "between", *results["untried"]})

    def test_shrinking_keeps_the_message(self):
        # A short outage makes the load fail too, but for another reason.
        load = f"a=$(date +%s); {SMALL} ask store ant; echo $(($(date +%s) - a)) > $BRUIT_DIR/took"
        self.write_store(load=load, check=r"read took < $BRUIT_DIR/took; [ $took -lt 2 ] || { echo slow; exit 1; }; "
                                          r"[ -s $BRUIT_DIR/words ] || { echo refused; exit 1; }", shell="sh")
        hunt = self.hunt("--kinds", "pause", status=1)
        self.assertRegex(hunt.results["why"], r"(?s), for 3s\..*\n    slow")


class Results(ApplicationCase):
    def test_a_test_that_fails_without_faults_is_no_finding(self):
        self.write_store()
        finding = self.hunt("--kinds", "power-cut", status=1).results["finding"]
        for step in "setup", "load", "check":
            with self.subTest(step):
                self.write_store(**{step: "echo the test is broken; false"}, setup_timeout=2)
                for command in ["hunt", "--seed", 1, "--date", DATE], ["replay", finding]:
                    run = self.bruit(*command, "--junit", "junit.xml", status=2)
                    self.assertRegex(run.said, r"(?s)must pass without faults.*\n    the test is broken")
                    junit = xml.etree.ElementTree.parse(self.directory / "junit.xml")
                    self.assertIn("the test is broken", junit.find(".//error").text)
                self.assertEqual("--date now" in run.said, step == "setup")

    def test_a_violated_assertion_is_a_finding_even_without_faults(self):
        self.write(load=f"echo '{assertion('always', 'sound', False)}' > $ANTITHESIS_SDK_LOCAL_OUTPUT")
        hunt = self.hunt(status=1)
        self.assertEqual(hunt.results["faults"], 0)
        self.bruit("replay", hunt.results["finding"], status=1)

    def test_a_search_lists_what_held_in_no_test(self):
        lines = [assertion("sometimes", message, False) for message in ("never", "failed")]
        report = "echo '{}' > $ANTITHESIS_SDK_LOCAL_OUTPUT".format
        self.write_store("synced", load=f"{report(lines[0])}; {report(lines[1])}; "
                                        f"{SMALL} ask store ant || {report(assertion('sometimes', 'failed', True))}")
        hunt = self.hunt("--tests", 12)
        self.assertIn('\nNever held: sometimes "never"\n', hunt.said)
        self.assertEqual(hunt.results["application"]["never_held"], ['sometimes "never"'])

    def test_a_search_says_that_it_has_neither_a_check_nor_assertions(self):
        report = f"echo '{assertion('always', 'sound', True)}' > $ANTITHESIS_SDK_LOCAL_OUTPUT"
        for load, is_said in ("true", True), (report, False):
            self.write(load=load, check="true")
            said = self.hunt("--kinds", "pause", "--tests", 5).said
            self.assertEqual("no test has reported an assertion" in said, is_said, said)

    def test_a_finding_survives_a_new_service_and_names_a_missing_one(self):
        self.write_store()
        finding = self.hunt("--kinds", "power-cut", status=1).results["finding"]
        steps = {"load": f"{SMALL} ask store ant", "check": f"{SMALL} audit store"}
        self.write({"cache": "sleep 1d", "store": f"{SMALL} store"}, **steps)
        self.assertIn("store lost power", self.bruit("replay", finding, "--app", "bruit.toml", status=1).said)
        self.write({"db": f"{SMALL} store"}, **steps)
        self.assertIn("does not have", self.bruit("replay", finding, status=254).said)
        (self.directory / "bruit.toml").unlink()
        self.assertIn("this directory has no bruit.toml", self.bruit("replay", finding, status=254).said)

    def test_two_shards_merge(self):
        self.write_store()
        for index, date in enumerate((DATE, "2031-05-06T08:00")):
            self.bruit("hunt", "--seed", 1, "--date", date, "--kinds", "power-cut", "--shard", f"{index}/2", status=1)
        merge = subprocess.run([BRUIT, "hunt", "merge", *self.directory.glob("hunt-*.json"), "--findings", "found"],
                               cwd=self.directory, capture_output=True, text=True)
        self.assertEqual(merge.returncode, 1, merge.stderr)
        self.assertIn("--app bruit.toml", merge.stdout + merge.stderr)
        self.bruit("replay", *(self.directory / "found").iterdir(), status=1)
