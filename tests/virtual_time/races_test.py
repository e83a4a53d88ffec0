"""Searches for the races and other bugs of nodes/racy_app.py, and in correct applications that look as if they had
one."""
import os
import shlex

from application_case import PYTHON, ApplicationCase, findings_of
from harness import IS_EXHAUSTIVE, NODES

RACY = f"{PYTHON} {shlex.quote(str(NODES / 'racy_app.py'))}"
CALL = f"{RACY} call"
AT_MOST_ONE_USER = f"[ $({CALL} GET /users) -le 1 ]"
KINDS = ["--kinds", "late,race,idle,fragment"]


class RaceCase(ApplicationCase):
    def write_racy(self, load, check=f"{CALL} GET /users", api=None, **keys):
        self.write({"api": {"command": f"{RACY} api", **(api or {})}, "store": f"{RACY} store"},
                   setup=f"{CALL} GET /users", load=load, check=check, **keys)


class Findings(RaceCase):
    def assert_correction_passes(self, finding):
        self.bruit("replay", finding, "--tests", 5, env={**os.environ, "BUG": "none"})

    def find(self, *flags, tries_correction=IS_EXHAUSTIVE):
        """Returns why the test fails. The finding must replay."""
        results = self.hunt("--tests", 20, *flags, status=1).results
        self.assertEqual(results["faults"], 1)
        self.assertIn("Still fails", self.bruit("replay", results["finding"], status=1).said)
        if tries_correction:
            self.assert_correction_passes(results["finding"])
        return results["why"]

    def test_a_read_overtakes_a_late_write(self):
        self.write_racy(f"[ $({CALL} POST /note GET /notes | tail -n 1) != 0 ]")
        self.assertRegex(self.find(tries_correction=True),
                         r'^The load failed when "POST /notes" from api to store arrived \dms late, so '
                         r'that "GET /notes" on another connection (overtook|caught up with) it\.')

    def test_two_requests_at_once_create_two_users(self):
        self.write_racy(f"{CALL} POST /signup", check=AT_MOST_ONE_USER)
        hunt = self.hunt("--tests", 20, status=1)
        self.assertRegex(hunt.results["why"], r'(?s)^The check failed when the request "POST /signup" to api was sent '
                                              r"twice.*GET /users.*GET /users.*POST /users.*POST /users")
        self.bruit("replay", hunt.results["finding"], status=1)

    def test_two_different_requests_have_different_locks(self):
        self.write_racy(f"{CALL} POST /join POST /invite", check=AT_MOST_ONE_USER)
        self.assertRegex(self.find("--kinds", "race"),
                         '^The check failed when the requests "POST /join" and "POST /invite" to api overlapped')

    def test_a_lock_does_not_reach_the_other_replica(self):
        self.write_racy(f"{CALL} POST /join", check=AT_MOST_ONE_USER, api={"replicas": 2, "aliases": ["api"]})
        self.assertRegex(self.hunt("--kinds", "race", status=1).results["why"], r"was sent twice, once to api\d")

    def test_the_delay_of_a_control_does_not_excuse_a_slow_race(self):
        self.write_racy(f"{CALL} POST /slow POST /note", check=f"{AT_MOST_ONE_USER}; [ $({CALL} GET /notes) -ge 1 ]")
        self.assertIn('"POST /slow" to api was sent twice', self.hunt("--kinds", "race", status=1).results["why"])

    def test_a_caller_ignores_a_refusal(self):
        self.write_racy(f"{CALL} POST /careless", check=f"[ $BRUIT_LOAD = failed -o $({CALL} GET /users) = 1 ]")
        self.assertRegex(self.find("--kinds", "refuse"), "^The check failed after store answered each request with an")
        run = self.run_application(*self.faults("0s refuse api -> store segment 1"), status=1)
        self.assertIn('The check failed after store refused the request "POST', run.said)

    def test_a_load_passes_over_a_server_error(self):
        self.write_racy(f"{CALL} POST /checked || true")
        self.assertRegex(self.find("--kinds", "late"), '^The reply to "POST /checked" had status 500 when')

    def test_a_subscriber_stays_deaf_after_a_power_cut(self):
        self.write({"api": {"command": f"{RACY} api", "environment": {"FEED": "yes"}}, "feed": f"{RACY} feed"},
                   setup=f"{CALL} GET /heard", check=f"sleep 4; {CALL} GET /heard")
        self.assertRegex(self.find("--kinds", "quiet-power-cut"), "^The check failed after feed lost power")

    def test_each_outage_costs_a_place_of_a_pool(self):
        self.write_racy(f"{CALL} GET /leaky", check=f"{CALL} GET /leaky", setup_faults=False)
        results = self.hunt("--kinds", "kill", status=1).results
        self.assertRegex(results["why"], "^The check failed after store was killed 5 times, and the load ran during")
        self.bruit("replay", results["finding"], status=1)
        if IS_EXHAUSTIVE:
            self.assert_correction_passes(results["finding"])

    def test_a_pool_outlasts_the_patience_of_its_server(self):
        self.write_racy(f"{CALL} GET /pooled")
        self.assertRegex(self.find(), r"^The load failed after a rest of (3\d\ds|[56]min)")

    def test_a_reader_takes_a_part_for_the_whole(self):
        self.write_racy(f"{CALL} GET /hasty")
        self.assertIn("when the data from store to api arrived in parts", self.find())


class Schedules(RaceCase):
    def test_a_silent_connection_makes_a_request_time_out(self):
        self.write_racy(f"{CALL} GET /pooled")
        run = self.run_application(*self.faults("0s idle 200s drop"))
        self.assertIn("silently forgotten", findings_of(run, "warning")["idle-connection"])
        self.assertIn("timed out", "\n".join(self.output("api") + self.output()))

    def test_the_check_waits_for_a_further_load(self):
        self.write(load="sleep 4; echo >> $BRUIT_DIR/loads", check="[ $(wc -l < $BRUIT_DIR/loads) = 2 ]")
        run = self.run_application(*self.faults("1s load", "5s load", "6s load"))
        self.assertNotIn("check-repeated", findings_of(run, "note"))

    def test_a_start_has_its_whole_time_again_after_a_crash(self):
        services = {"db": {"command": "sleep 40; touch /run/up; sleep 1d", "healthcheck": "test -e /run/up"}}
        self.write(services)
        self.run_application(*self.faults("setup 35s kill db", "setup 36s restart db"))

    def test_a_start_that_hangs_after_a_crash_names_the_crash(self):
        self.write({"db": {"command": "mkdir $BRUIT_DIR/lock && sleep 2 && touch /run/up; sleep 1d",
                           "healthcheck": "test -e /run/up"}}, setup_timeout=5)
        said = self.run_application(*self.faults("setup 1s kill db", "setup 1.1s restart db"), status=(1, 255)).said
        self.assertIn("After db was killed during `setup`, the service db did not become ready", said)
        self.assertNotIn("raise setup-timeout", said)

    def test_a_dead_service_is_seldom_started_while_a_late_check_is_awaited(self):
        self.write({"db": "echo start; mkdir $BRUIT_DIR/lock && sleep 1d"}, load="true", check="false")
        self.run_application(*self.faults("1s kill db", "2s restart db"), "--wait-for-check", status=1)
        self.assertIn(self.output("db").count("start"), range(20, 60))


class CorrectApplications(RaceCase):
    def test_an_api_that_answers_conflicts_with_409(self):
        self.write_racy(f"{CALL} POST /book PUT /book", check=AT_MOST_ONE_USER)
        self.assertGreater(self.hunt("--kinds", "race").results["with_fault"]["race"], 9)

    def test_a_counter_whose_check_counts_the_requests(self):
        self.write_racy(f"echo >> $BRUIT_DIR/sent; {CALL} POST /count",
                        check=f"[ $({CALL} GET /users) -le $(wc -l < $BRUIT_DIR/sent) ]")
        self.assertIn("may not be idempotent", self.hunt(*KINDS).said)

    def test_an_api_that_refuses_a_duplicate(self):
        for path in "/user", "/exclusive":
            with self.subTest(path):
                self.write_racy(f"{CALL} POST {path}", check=AT_MOST_ONE_USER)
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
