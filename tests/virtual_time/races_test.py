"""Searches for races in nodes/racy_app.py, and in correct applications that look as if they had one."""
import os
import shlex

from application_case import PYTHON, ApplicationCase
from harness import NODES

RACY = f"{PYTHON} {shlex.quote(str(NODES / 'racy_app.py'))}"
CALL = f"{RACY} call"
KINDS = ["--kinds", "late,race,idle,fragment"]


class RaceCase(ApplicationCase):
    def write_racy(self, load, check=f"{CALL} GET /users", **keys):
        self.write({"api": f"{RACY} api", "store": f"{RACY} store"}, setup=f"{CALL} GET /users", load=load,
                   check=check, **keys)


class Findings(RaceCase):
    def find(self, *flags):
        """Returns why the test fails. The finding must replay, and the correction must pass."""
        results = self.hunt("--tests", 20, *flags, status=1).results
        self.assertEqual(results["faults"], 1)
        self.assertIn("Still fails", self.bruit("replay", results["finding"], status=1).said)
        self.bruit("replay", results["finding"], "--tests", 5, env={**os.environ, "BUG": "none"})
        return results["why"]

    def test_a_read_overtakes_a_late_write(self):
        self.write_racy(f"[ $({CALL} POST /note GET /notes | tail -n 1) != 0 ]")
        self.assertRegex(self.find(), r'^The load failed when "POST /notes" from api to store arrived \dms late, so '
                                      r'that "GET /notes" on another connection (overtook|caught up with) it\.')

    def test_two_requests_at_once_create_two_users(self):
        self.write_racy(f"{CALL} POST /signup", check=f"[ $({CALL} GET /users) -le 1 ]")
        hunt = self.hunt("--tests", 20, status=1)
        self.assertRegex(hunt.results["why"], r'(?s)^The check failed when the request "POST /signup" to api was sent '
                                              r"twice.*GET /users.*GET /users.*POST /users.*POST /users")
        self.bruit("replay", hunt.results["finding"], status=1)

    def test_a_pool_outlasts_the_patience_of_its_server(self):
        self.write_racy(f"{CALL} GET /pooled")
        self.assertRegex(self.find(), r"^The load failed after a rest of (3\d\ds|[56]min)")

    def test_a_reader_takes_a_part_for_the_whole(self):
        self.write_racy(f"{CALL} GET /hasty")
        self.assertIn("when the data from store to api arrived in parts", self.find())


class CorrectApplications(RaceCase):
    def test_a_counter_whose_check_counts_the_requests(self):
        self.write_racy(f"echo >> $BRUIT_DIR/sent; {CALL} POST /count",
                        check=f"[ $({CALL} GET /users) -le $(wc -l < $BRUIT_DIR/sent) ]")
        self.assertIn("may not be idempotent", self.hunt(*KINDS).said)

    def test_an_api_that_refuses_a_duplicate(self):
        for path in "/user", "/exclusive":
            with self.subTest(path):
                self.write_racy(f"{CALL} POST {path}", check=f"[ $({CALL} GET /users) -le 1 ]")
                hunt = self.hunt("--kinds", "race,idle")
                self.assertGreater(hunt.results["with_fault"]["race"], 1)
                self.assertEqual("The load cannot be repeated" in hunt.said, path == "/user")

    def test_a_load_that_creates_and_then_deletes(self):
        self.write_racy(f"{CALL} POST /user DELETE /user", check=f"{CALL} POST /user DELETE /user")
        self.hunt("--kinds", "race")

    def test_a_load_with_nothing_to_copy(self):
        self.write_racy(f"{CALL} GET /users", kinds=["race", "fragment"])
        hunt = self.hunt()
        self.assertRegex(hunt.said, "no .*request")
        self.assertEqual([kind for kind, count in hunt.results["with_fault"].items() if count > 0], ["fragment"])
