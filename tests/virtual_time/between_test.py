"""The fault `between`: an outage that the load cannot notice, and the controls that excuse a correct application."""
import shlex
import shutil

from application_case import PYTHON, ApplicationCase, findings_of
from harness import NODES

APP = f"{PYTHON} {shlex.quote(str(NODES / 'forgetful_app.py'))}"
KILL_API = "between kill api at reply 1"


class BetweenCase(ApplicationCase):
    def write_design(self, design, load="write_and_read", hosts=("store",), api=None, **keys):
        others = {each: f"{APP} {each}" for each in hosts}
        self.write({"api": {"command": f"{APP} api {design}", **(api or {})}, **others}, load=f"{APP} {load}", **keys)

    def strike(self, fault, *flags, status=0):
        return self.run_application(*self.faults("0s sync", f"0s {fault}"), *flags, status=status)

    def violation(self, fault):
        return findings_of(self.strike(fault, status=1), "violation")["load-failed"]

    def assert_unnoticed(self, fault):
        self.assertEqual(findings_of(self.strike(fault), "warning"), {})
        self.assertTrue(any("was killed" in line for host in ("api", "store") for line in self.output(host)))

    def remarks(self, fault):
        """Those beside the load's own failure, which it expects."""
        run = self.strike(fault)
        warnings = findings_of(run, "warning")
        del warnings["load-failed"]
        return warnings, findings_of(run, "note")


class Hiding(BetweenCase):
    def test_the_load_keeps_its_connection_and_its_timeout(self):
        self.write_design("durable", "stream_after")
        self.assert_unnoticed(KILL_API)

    def test_the_load_waits_until_the_service_listens(self):
        self.write_design("durable", api={"environment": {"START_SECONDS": "20"}}, setup="sleep 21")
        self.assert_unnoticed("between kill api at start")

    def test_a_stale_pool_does_not_fail_the_load(self):
        self.write_design("pooled")
        self.assert_unnoticed("between power-cut store at reply 1 after 5s")

    def test_an_error_of_the_baseline_is_not_resent(self):
        self.write_design("durable", "expect_error")
        self.assert_unnoticed(f"{KILL_API} expecting errors")


class Clients(BetweenCase):
    """Each keeps its connection open if it can, and has a timeout that is shorter than the outage."""

    def assert_client_passes(self, program, arguments):
        if not shutil.which(program):
            self.skipTest(f"{program} is not installed")
        self.write({"api": f"{APP} api durable", "store": f"{APP} store"}, load=f"{program} {arguments}")
        self.assert_unnoticed("between power-cut api at reply 1 wait 1min")

    def test_curl(self):
        self.assert_client_passes("curl", "--fail-early -fsS -m 2 -X POST http://api/a http://api/b http://api/c")

    def test_fetch_of_node(self):
        script = ("for (const method of ['POST', 'POST', 'GET']) await (await fetch('http://api/a', "
                  "{method, signal: AbortSignal.timeout(2000)})).text()")
        self.assert_client_passes("node", f"--input-type=module -e {shlex.quote(script)}")


class Findings(BetweenCase):
    def test_a_reply_precedes_the_write(self):
        self.write_design("early")
        self.assertRegex(self.violation(KILL_API), '(?s)^The load failed when api was killed just after the reply to '
                                                   '"POST /note".*It passes if api is killed 60 s later')

    def test_a_file_is_never_synced(self):
        self.write_design("unsynced", hosts=())
        self.assertIn("written, but not synced", self.violation("between power-cut api at reply 1 after 5s"))

    def test_a_dead_connection_is_not_blamed_on_a_file_that_the_load_does_not_need(self):
        store = f"while sleep 1; do echo >> $BRUIT_DIR/log; done & {APP} store"
        self.write({"api": f"{APP} api swallowing", "store": store}, load=f"{APP} write_and_read")
        self.assertIn("fails even if the power cut loses no data",
                      self.violation("between power-cut store at reply 1 after 5s"))

    def test_a_subscriber_never_returns(self):
        self.write_design("subscribed", hosts=("store", "subscriber"), setup="sleep 1")
        self.assertIn("does not recover from a restart of api", self.violation("between kill api at start"))


class Excuses(BetweenCase):
    def test_state_that_is_never_stored_is_a_warning(self):
        self.write_design("cached")
        self.assertIn("also fails if the kill comes 60 s later", self.remarks(KILL_API)[0]["volatile-state"])
        run = self.strike(KILL_API, "--fail-on", "volatile-state", status=1)
        self.assertEqual(set(findings_of(run, "violation")), {"volatile-state"})

    def test_a_service_without_storage_gets_at_most_a_warning(self):
        self.write_design("stubbed", hosts=("stub",))
        self.assertIn("stub writes no file", self.remarks("between kill stub at reply 1")[0]["volatile-state"])

    def test_a_write_that_was_resent_is_a_warning(self):
        self.write_design("notifying", "write_twice", hosts=("store", "stub"))
        self.assertIn("taken effect twice", self.remarks("between kill stub at reply 1")[0]["volatile-state"])

    def test_a_lost_session_a_clock_and_a_stream_are_notes(self):
        for design, load, fault, kind in [("session", "write_and_read", KILL_API, "lost-session"),
                                          ("durable", "compare_clocks", KILL_API, "void-outage"),
                                          ("early", "stream_before", "between kill api at reply 2", "void-outage")]:
            with self.subTest(load):
                self.write_design(design, load)
                warnings, notes = self.remarks(fault)
                self.assertEqual(warnings, {})
                self.assertIn(kind, notes)

    def test_a_slow_recovery_passes(self):
        self.write_design("warming")
        self.assertEqual(self.remarks(KILL_API)[0], {})

    def test_only_the_kill_is_judged_if_it_fails_as_a_power_cut_does(self):
        self.write_design("cached")
        self.assertEqual(self.remarks("between power-cut api at reply 1 after 5s")[0], {})


class RepeatedChecks(BetweenCase):
    def run_check(self, check, status):
        self.write_design("notifying", "write_own_note", hosts=("store", "stub"), check=check)
        return self.run_application(*self.faults("1s kill stub", "2s restart stub"), status=status)

    def test_a_control_that_has_written_twice_does_not_blame_the_check(self):
        run = self.run_check(f"{APP} write_own_note", 0)
        self.assertIn("the write has failed", findings_of(run, "note")["check-repeated"])

    def test_a_control_that_has_written_twice_does_not_excuse_another_failure(self):
        # Only the first attempt after the restart fails, as with a check that clears what it compares.
        check = (f"mkdir $BRUIT_DIR/seen || exit 0; {APP} read_notice || is_lost=yes; {APP} write_own_note || true; "
                 '[ -z "$is_lost" ] || { echo a notice is lost; exit 1; }')
        self.assertIn("a notice is lost", findings_of(self.run_check(check, 2), "doubt")["check-repeated"])


class Searches(BetweenCase):
    def test_the_default_search_finds_an_early_reply_and_the_finding_replays(self):
        self.write_design("early")
        results = self.hunt("--tests", 30, status=1).results
        self.assertRegex(results["why"], "^The load failed when api was killed just after the reply")
        self.assertIn("Still fails", self.bruit("replay", results["finding"], status=1).said)
        self.hunt("--kinds", "between", "--ignore", results["finding"])

    def test_a_search_finds_a_file_that_is_never_synced(self):
        self.write_design("unsynced", hosts=())
        results = self.hunt("--kinds", "between", status=1).results
        self.assertRegex(results["why"], "^The load failed when api lost power")

    def test_a_search_only_warns_of_a_stub_and_names_the_flag(self):
        self.write_design("stubbed", hosts=("stub",))
        self.assertRegex(self.hunt("--kinds", "between").said,
                         r"--fail-on volatile-state.*\n  in 1 run: .* when stub was")

    def test_a_volatile_service_is_exempt(self):
        self.write_design("early", api={"volatile": True})
        counts = self.hunt("--kinds", "between,quiet-power-cut").results["with_fault"]
        self.assertEqual((counts["between"], counts["quiet-power-cut"]), (3, 1))  # These strike the store.

    def test_the_summary_says_if_the_load_has_no_moment(self):
        self.write_store("synced")
        self.assertIn("No outage came between two requests", self.hunt("--kinds", "between").said)
