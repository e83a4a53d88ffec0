"""Requests that a running service never answers, and those that are meant to wait."""
import shlex

from application_case import PYTHON, ApplicationCase, findings_of
from harness import NODES

APP = f"{PYTHON} {shlex.quote(str(NODES / 'hanging_app.py'))}"
KILL_DURING_CALL = ["0s kill worker", "500ms restart worker"]


class Unanswered(ApplicationCase):
    def run_load(self, load, *faults, flags=(), api="", status=0):
        self.write({"api": f"{APP} api {api}", "worker": f"{APP} worker"}, load=f"{APP} {load}")
        return self.run_application(*self.faults(*faults), *flags, status=status)

    def assert_quiet(self, run):
        self.assertLessEqual(set(findings_of(run, "warning")), {"load-failed"})

    def test_a_request_that_hangs_after_a_fault_is_a_violation(self):
        run = self.run_load("call 'POST /forgotten'", *KILL_DURING_CALL, status=1)
        self.assertRegex(findings_of(run, "violation")["unanswered-request"],
                         '(?s)^api never answered the request "POST /forgotten" after worker was killed.* after 20')

    def test_a_request_that_hangs_under_an_overlap_is_a_violation(self):
        run = self.run_load("call 'PUT /profile' 'GET /profile'",
                            "0s overlap test -> api segment 1 holding api -> worker segment 1 by 100ms", status=1)
        self.assertIn('"GET /profile"', findings_of(run, "violation")["unanswered-request"])

    def test_a_reply_after_the_recovery_timeout_is_a_warning(self):
        run = self.run_load("call 'POST /slow'", *KILL_DURING_CALL)
        self.assertIn("it replied after 5min", findings_of(run, "warning")["unanswered-request"])
        self.run_load("call 'POST /slow'", *KILL_DURING_CALL, flags=["--fail-on", "unanswered-request"], status=1)

    def test_a_proxy_may_give_up_after_a_minute(self):
        run = self.run_load("call 'POST /proxied'", *KILL_DURING_CALL)
        self.assertEqual(set(findings_of(run, "warning")), {"load-failed"})

    def test_a_request_that_its_client_abandons_during_a_fault_does_not_count(self):
        self.assert_quiet(self.run_load("call 'POST /forgotten'", "0s kill worker", "30s restart worker"))

    def test_long_polls_streams_and_upgrades_may_wait(self):
        for request in "GET /poll", "GET /events", "GET /socket":
            with self.subTest(request):
                self.assert_quiet(self.run_load(f"listen '{request}'", "0s kill worker", "2s restart worker"))

    def test_a_server_may_serve_one_connection_at_a_time(self):
        self.assert_quiet(self.run_load("call 'PUT /profile'", "0s race test -> api segment 1", api="single"))
