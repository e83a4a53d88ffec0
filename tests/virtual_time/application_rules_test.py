"""The rules of one test of an application that depend on its file: versions, exits, storms, stops and timeouts."""

from application_case import RETRYING, SMALL, ApplicationCase, findings_of


class Keys(ApplicationCase):
    def test_a_step_stops_at_its_first_failure(self):
        for keys, status in ({}, 1), ({"version": 1}, 1), ({"shell": "sh -e"}, 1), ({"shell": "sh"}, 0):
            with self.subTest(keys):
                self.write({"db": "false; sleep 1d"}, load="true", check="false\ntrue", **keys)
                run = self.run_application(status=status)
                self.assertEqual(list(findings_of(run, "violation")), ["check-failed"] * status)

    def test_a_wrong_version_or_value_is_refused_with_the_remedy(self):
        for text, error in (
                ("future-key = 1\nversion = 3", "line 2: `version` is 3.*newer release, or write version = 2"),
                ('version = "2"', "line 1: `version` must be.*Write version = 2"),
                ("version = 0", "line 1: `version` must be.*Write version = 2"),
                ('files = "own"', 'line 1: `files` must be "shared" or "private"'),
                ("blind-check = true", 'line 1: `blind-check` must be "warn" or "refuse" or "accept"'),
                ('[services]\ndb = "a"\nversion = 2', "line 3: `version` stands below .services"),
                ('[services]\ndb = "a"\nfiles = "shared"', "line 3: `files` stands below .services"),
                ("\n" + "a." * 300_000 + "a = 1", "line 2: a key has more than 16 parts"),
                ("[" + '"a" . ' * 100_000 + "a]", "line 1: a key has more than 16 parts"),
                ("x = { " + "a." * 300_000 + "a = 1 }", "line 1: a key has more than 16 parts")):
            with self.subTest(text[:40]):
                (self.directory / "bruit.toml").write_text(text)
                self.assertRegex(self.run_application(status=254).said, error)

    def test_dots_in_strings_and_comments_are_text(self):
        dots = "a." * 100
        (self.directory / "bruit.toml").write_text(
            f'# {dots}\ncheck = """\n: "{dots}" \\""" {dots}"\\""""\n[services]\ndb = \'sleep 1d # {dots}\'\n')
        self.assertNotIn("parts", self.run_application(status=(0, 1)).said)

    def test_the_new_keys_stay_valid_names_of_services(self):
        self.write({"files": "sleep 1d", "shell": "sleep 1d", "version": "sleep 1d"}, check="echo $BRUIT_NODES")
        self.run_application()
        self.assertIn("test files shell version", self.output())


class Exits(ApplicationCase):
    dying = "sleep 2; echo error: exit number $(date +%S); exit 3"

    def test_an_exit_is_expected_only_during_setup(self):
        for setup, status in ("sleep 4", 0), ("true", 1):
            self.write({"api": f"[ $(date +%S) = 00 ] || sleep 1d; {self.dying}"}, setup=setup,
                       load="sleep 4")
            self.assertEqual("exit number 02" in self.run_application(status=status).said, status == 1)

    def test_a_service_that_never_starts_again_is_dead_although_the_check_passes(self):
        for start, status in ("mkdir $BRUIT_DIR/lock", 1), ("[ $(date +%S) -lt 1 -o $(date +%S) -gt 30 ]", 0):
            with self.subTest(start):
                self.write({"worker": {"command": f"{start} && sleep 1d", "restart": True}}, setup="true")
                run = self.run_application(*self.faults("1s kill worker", "2s restart worker"), status=status)
                self.assertEqual(list(findings_of(run, "violation")), ["dead-service"] * status)

    def test_a_loop_of_crashes_ends_the_test_without_a_setup_too(self):
        for command in "echo bad configuration; exit 1", "sleep 3; echo bad configuration; exit 1":
            with self.subTest(command):
                self.write({"db": command}, load="sleep 100")
                self.assertRegex(findings_of(self.run_application(status=255), "violation")["node-failure"],
                                 r"(?s)db does not start: it exited 5 times in a row.*\n    bad configuration")

    def test_without_a_setup_the_load_waits_for_a_service_that_fails_at_first(self):
        self.write({"db": "[ $(date +%S) = 03 ] && sleep 1d"}, load="date +%S")
        self.run_application()
        self.assertIn("04", self.output())


class Storms(ApplicationCase):
    def run_outage(self, waits, *flags, status=0):
        # The store has a server that refuses, because a host that is down answers no connection at all.
        self.write({"api": f"{RETRYING} {waits}", "store": f"{SMALL} store"}, load="true")
        return self.run_application(*self.faults("2s kill store", "14s restart store"), *flags, status=status)

    def test_a_storm_can_fail_a_test_and_end_its_outage(self):
        run = self.run_outage("1 0.01", "--fail-on", "storm", "--end-outages-early", status=1)
        self.assertEqual(list(findings_of(run, "violation")), ["storm"])
        self.assertRegex(findings_of(run, "note")["outage-ended"], r"at 1[23]\.")


class Stops(ApplicationCase):
    def test_a_crash_ends_a_graceful_shutdown(self):
        self.write({"s": "trap 'echo flushing; sleep 5; echo flushed; exit' TERM; echo up; sleep 1d & wait"})
        for crash, said in ("kill", []), ("power-cut", []), ("stop", ["flushed"]):
            with self.subTest(crash):
                self.run_application(*self.faults("0s stop s", f"1s {crash} s", "8s restart s"))
                self.assertEqual([line for line in self.output("s") if not line.startswith("[bruit")],
                                 ["up", "flushing", *said, "up"])

    def seconds(self, host="api"):
        return [line for line in self.output(host) if line[:2].isdigit()]

    def test_a_restart_waits_until_every_process_has_shut_down(self):
        (self.directory / "api.sh").write_text("trap 'sleep 3; date +%S:saved; exit 1' TERM\nsleep 1d & wait\n")
        self.write({"api": "date +%S; sh api.sh; echo the shell goes on"}, setup="true")
        run = self.run_application(*self.faults("1s stop api", "1.1s restart api"), "--check-repeat")
        self.assertEqual((self.seconds(), run.obstacles), (["00", "04:saved", "04"], []))
        self.assertEqual(findings_of(run, "note"), {})

    def test_what_is_left_is_killed_after_ten_seconds(self):
        self.write({"api": "date +%S; trap '' TERM; sleep 1d"}, setup="true", load="true", check="sleep 1")
        for faults, starts in ((["1s stop api", "2s restart api"], ["00", "11"]),
                               (["1s stop api", "20s restart api"], ["00", "20"]),
                               (["0.5s pause api", "1s stop api"], ["00", "11"]),
                               (["1s stop api", "2s power-cut api", "3s restart api"], ["00", "03"])):
            with self.subTest(faults):
                self.run_application(*self.faults(*faults))
                self.assertEqual(self.seconds(), starts)

    def test_a_crash_during_the_shutdown_is_a_violation(self):
        self.write({"api": "ulimit -c 0; trap 'kill -SEGV $$' TERM; sleep 1d & wait"})
        self.assertIn("api crashed with SIGSEGV", self.run_application(*self.faults("1s stop api"), status=255).said)

    def test_the_load_waits_for_the_faults_during_setup(self):
        self.write({"api": "date +%S; sleep 1d"}, setup="true", load="date +%S")
        self.run_application(*self.faults("setup 0s kill api", "setup 5s restart api", "2s kill api", "3s restart api"))
        self.assertEqual((self.seconds(), self.seconds("test")), (["05", "08"], ["05"]))

    def test_a_service_may_exit_during_an_outage_in_setup(self):
        self.write({"api": f"{SMALL} list store && sleep 1d", "store": f"{SMALL} store"}, setup=f"{SMALL} list store")
        self.run_application(*self.faults("setup 0s kill store", "setup 8s restart store"))

    def test_the_name_of_a_service_stands_for_its_replicas(self):
        self.write({"Db": {"command": "sleep 1d", "replicas": 2}})
        self.run_application(*self.faults("1s kill Db", "2s cut test <-> Db"))
        history = (self.directory / "store/latest/history.edn").read_text()
        self.assertRegex(history, r"(?s)kill Db0.*kill Db1.*cut test <-> Db0,Db1")

    def test_the_new_lines_are_refused_where_they_do_not_apply(self):
        self.write()
        for lines, error in ((["1s kill idle", "setup 2s kill idle"], "line 3: .*with `setup` first"),
                             (["setup 1s"], "line 2: expected `setup TIME FAULT`")):
            self.assertRegex(self.run_application(*self.faults(*lines), status=254).said, error)
        for line, reason in ("1s stop n1", "in virtual time"), ("setup 1s kill n1", "applies only to an application"):
            self.assertIn(reason, self.bruit("test", "--strategy", "tree", *self.faults(line), status=254).said)
        self.assertIn("in virtual time", self.bruit("hunt", "--strategy", "tree", "--kinds", "stop", status=254).said)


class Times(ApplicationCase):
    def test_an_explicit_timeout_holds_if_the_check_serves_as_the_load(self):
        for key in "check_timeout", "load_timeout":
            with self.subTest(key):
                self.write(check="sleep 30", **{key: 5})
                self.assertRegex(findings_of(self.run_application(status=1), "violation")["load-failed"],
                                 f"killed at its limit of 5s.*raise {key.replace('_', '-')}")

    def test_the_check_is_tried_until_the_timeout_of_recovery(self):
        for timeout, times in ("5min", [0, 10, 60, 120, 240, 300]), (5, [0, 5]):
            with self.subTest(timeout):
                self.write(load="true", check="date +%s; false", recovery_timeout=timeout)
                self.run_application(status=1)
                seconds = [int(line) for line in self.output() if line.isdigit()]
                self.assertEqual([each - seconds[0] for each in seconds], times)

    def test_a_long_wait_keeps_the_verdict_and_says_whether_the_check_passes(self):
        for check, note in (("[ $(date +%M) -ge 05 ]", 'passes later.*recovery-timeout = "8min"'),
                            ("false", r"still fails 4h after its first attempt\.")):
            with self.subTest(check):
                self.write(load="true", check=check)
                run = self.run_application("--wait-for-check", status=1)
                self.assertIn("tried 3 times", findings_of(run, "violation")["check-failed"])
                self.assertRegex(findings_of(run, "note")["late-check"], note)
