"""Errors of a dependency, bursts, a proxy without a backend, and moves."""
import shlex

from application_case import PYTHON, ApplicationCase, findings_of
from harness import NODES

APP = f"{PYTHON} {shlex.quote(str(NODES / 'dependent_app.py'))}"
COUNT = f"{APP} call 'GET /count'"
MOVE = ["0s kill store then move", "1s restart store"]


class DependencyCase(ApplicationCase):
    def use(self, habit, store=None, **keys):
        self.write({"api": f"{APP} api {habit}", "store": store or f"{APP} store"},
                   **{"setup": COUNT, "load": f"{APP} call 'POST /order'", "check": COUNT, **keys})


class Schedules(DependencyCase):
    def test_errors_reach_no_dependency_and_end(self):
        self.use("correct", check=f"test $({COUNT}) = 1")
        run = self.run_application(*self.faults("0s refuse store", "1s load", "2s serve store", "3s load"))
        self.assertIn("status 503", findings_of(run, "warning")["load-failed"])

    def test_the_load_gets_a_successful_reply_of_a_burst_that_is_shed(self):
        self.use("shedding", check=f"test $BRUIT_LOAD = passed && test $({COUNT}) = 2")
        self.run_application(*self.faults("0s burst test -> api segment 1"))
        burst = self.seen()["segments"]["burst"]
        self.assertEqual((burst["original"]["status"], len(burst["copies"])), (429, 20))

    def test_copies_in_turn_do_not_overlap(self):
        self.use("shedding", check=f"test $({COUNT}) = 6")
        self.run_application(*self.faults("0s burst test -> api segment 1 copies 5 in turn"))

    def test_a_proxy_closes_connections_only_until_its_service_listens(self):
        self.use("correct", load=f"sleep 0.1; {COUNT}")
        for line, error in ("kill store", "refused"), ("kill store behind proxy", "closed|reset"):
            run = self.run_application(*self.faults(f"0s {line}", "1s restart store"))
            self.assertRegex(findings_of(run, "warning")["load-failed"], error)

    def test_the_names_and_the_variables_follow_a_move(self):
        self.use("correct", store=f"echo $BRUIT_ADDRESS $(hostname -i); {APP} store")
        self.assertEqual(set(findings_of(self.run_application(*self.faults(*MOVE)), "warning")), {"load-failed"})
        self.assertEqual([line for line in self.output("store") if line.startswith("10.")],
                         ["10.77.0.3 10.77.0.3", "10.77.0.4 10.77.0.4"])

    def test_a_stale_address_is_a_warning_but_what_the_crash_alone_does_is_not(self):
        self.use("caching")
        warning = findings_of(self.run_application(*self.faults(*MOVE)), "warning")["stale-address"]
        self.assertRegex(warning, "store was killed and got another address.* api still tried the old one")
        self.use("correct", setup=f"{APP} call 'POST /order'", check=f"test $({COUNT}) != 0")
        run = self.run_application(*self.faults(*MOVE), status=1)
        self.assertEqual(set(findings_of(run, "violation")), {"check-failed"})

    def test_a_full_subnet_is_reported(self):
        self.write(subnet="10.0.0.0/30")
        run = self.run_application(*self.faults("0s kill idle then move", "1s restart idle"), status=2)
        self.assertIn("the subnet has no unused address", run.said)


class Searches(DependencyCase):
    def assert_finds(self, habit, kind, first_line, *flags):
        self.use(habit, setup_faults=False)
        found = self.hunt("--kinds", kind, "--tests", 6, *flags, status=1).results
        self.assertRegex(found["why"].splitlines()[0], first_line)
        self.bruit("replay", found["finding"], status=1)

    def test_a_leak_on_the_path_of_errors(self):
        self.assert_finds("leaking", "refuse", "check failed after store answered each request with an error during 5 ")

    def test_a_pool_that_deadlocks(self):
        self.assert_finds("deadlocking", "burst", '"POST /order" to api was sent 8 times at once')

    def test_a_client_that_gives_up_on_a_closed_connection(self):
        self.assert_finds("linked", "kill", "check failed after store was killed behind a proxy")

    def test_an_address_that_is_kept(self):
        self.assert_finds("caching", "move", "store was killed and got another address", "--fail-on", "stale-address")

    def test_the_summary_does_not_say_that_the_check_of_a_stale_address_has_passed(self):
        self.use("caching")
        said = self.hunt("--kinds", "move").said
        self.assertIn("The check failed after store was killed and got another address", said)
        self.assertNotIn("The check passed", said)

    def test_a_service_can_be_spared(self):
        self.use("linked", store={"command": f"{APP} store", "faults": ["pause, cut"]}, setup_faults=False)
        said = self.hunt("--kinds", "kill,move", status=2).said
        self.assertIn("The key `faults` has limited what strikes store.", said)
        self.assertIn("had the fault move. The key `faults` of a service excludes it.", said)
        self.use("linked", store={"command": f"{APP} store", "faults": ["sleep"]})
        self.assertIn('has "sleep", which is not a kind of fault. Choose among', self.hunt(status=254).said)
