"""Jobs, dependencies, health checks and volumes."""
from application_case import PYTHON, SMALL
from project_case import NOBODY, ProjectCase, notes_of

STAY = "; sleep 1d"
SECOND = "date +%-S"  # since the start of the test


def job(command, **keys):
    return {"command": command, "once": True, **keys}


def after(*names):
    return {"depends-on": names}


class Order(ProjectCase):
    def write_chain(self):
        self.write({"api": {"command": SECOND + STAY, **after("migrate")},
                    "db": {"command": f"sleep 7.5; touch $BRUIT_DIR/up{STAY}", "healthcheck": "test -e $BRUIT_DIR/up",
                           "replicas": 2},
                    "migrate": job(f"{SECOND}; sleep 2", **after("db")),
                    "seed": job(f"sleep 3; {SECOND}", **after("api"))}, setup=SECOND, load="sleep 5")

    def starts(self):
        return {host: list(map(int, self.said_by(host))) for host in ("migrate", "api", "seed", "test")}

    def test_each_waits_for_its_dependencies_and_setup_for_all(self):
        self.write_chain()
        self.assertEqual(self.run_application("--check-repeat").obstacles, [])
        self.assertEqual(self.starts(), {"migrate": [8], "api": [10], "seed": [13], "test": [13]})

    def test_a_dependency_may_need_only_the_start(self):
        services = {"slow": job("sleep 4"), "late": job("sleep 3", **after("slow")),
                    "db": {"command": "sleep 1d", "healthcheck": "sleep 9"}}
        for condition, second in ("started", "4"), ("ready", "9"):
            conditions = {"late": "started", "db": condition}
            self.write({"api": {"command": SECOND + STAY, "depends-on": conditions}, **services})
            self.run_application()
            self.assertEqual(self.said_by("api"), [second])
        self.write({"api": {"command": "x", "depends-on": {"db": "healthy"}}, **services})
        self.assertIn('must be "ready" or "started"', self.run_application(status=254).said)

    def test_a_restart_waits_for_nothing_and_repeats_no_finished_job(self):
        self.write_chain()
        self.run_application(*self.faults("0s kill db", "0s kill api", "0s power-cut migrate", "1s restart api",
                                          "1s restart migrate", "4s restart db"))
        self.assertEqual(self.starts(), {"migrate": [8], "api": [10, 14], "seed": [13], "test": [13]})

    def test_a_crash_during_the_start_keeps_the_order(self):
        self.write_chain()
        self.run_application(*self.faults("setup 1s kill api", "setup 2s restart api", "setup 9s kill migrate",
                                          "setup 12s restart migrate"))
        self.assertEqual(self.starts(), {"migrate": [8, 12], "api": [14], "seed": [17], "test": [17]})

    def test_a_job_is_repeated_until_it_succeeds(self):
        self.write({"store": f"sleep 8; {SMALL} store", "seed": job(f"{SMALL} ask store ant")},
                   check=f"sleep 5; {SMALL} list store")
        self.run_application()
        self.assertEqual(self.said_by("test"), ["ant ."] * 2)

    def test_a_health_check_that_hangs_is_tried_again(self):
        self.write({"s": {"command": "sleep 1d", "healthcheck": "! mkdir $BRUIT_DIR/tried || sleep 1d"}}, setup=SECOND)
        self.run_application()
        self.assertEqual(self.said_by("test"), ["31"])

    def test_what_never_becomes_ready_is_named(self):
        for service, pattern in (
                ({"command": "sleep 1d", "healthcheck": "echo no schema; false"},
                 r"service db did not become ready within 9s. Its health check `echo no schema; false` exited with "
                 r"status 1.*\n +no schema"),
                (job("sleep 1d"), "job db did not succeed within 9s. It is still running.*`once = true`"),
                (job("echo no table; false"), r"job db did not succeed.*`once = true`.*\n +no table")):
            self.write({"api": {"command": "sleep 1d", **after("db")}, "db": service}, setup_timeout=9)
            self.assertRegex(self.run_application(status=255).said, pattern)

    def test_a_search_kills_a_job_only_while_it_runs(self):
        self.write({"s": "sleep 1d", "migrate": job("mkdir $BRUIT_DIR/lock && sleep 2 && rmdir $BRUIT_DIR/lock")})
        hunt = self.hunt("--kinds", "kill", "--shrink-tests", 0, status=1)
        self.assertRegex(hunt.results["why"], "(?s)job migrate did not succeed.*migrate was killed")
        self.write({"s": {"command": "sleep 1d", "healthcheck": "true"}, "migrate": job("sleep 2", **after("s"))})
        self.hunt()

    def test_a_wrong_key_is_refused_with_its_cause(self):
        for keys, cause in ((after("bd"), 'has "bd", which is not a service'), (after("a"), "the cycle a -> a"),
                            (after("db"), "the cycle a -> db -> a"), ({"once": "yes"}, "must be true or false"),
                            ({"depends_on": []}, "Did you mean `depends-on`"),
                            ({"once": True, "healthcheck": "true"}, "both `once` and `healthcheck`"),
                            ({"volumes": ["/data"]}, "not a name with a path"),
                            ({"volumes": ["./data:/data"]}, "use `shared`"),
                            ({"volumes": ["v:/data:ro"]}, "has an option"), ({"volumes": ["v:."]}, "hide the project"),
                            ({"volumes": ["v:/run/x"]}, "lies in /run"), ({"volumes": ["v:a", "w:a/b"]}, "overlaps"),
                            ({"volumes": ["v:a", "V:b"]}, "one spelling"), ({"volumes": ["v:a", "v:b"]}, "two paths")):
            self.write({"a": {"command": "true", **keys}, "db": {"command": "true", **after("a")}})
            self.assertIn(cause, self.run_application(status=254).said)
        self.write({"a": {"command": "true", "volumes": ["v:data"]}}, files="shared")
        self.assertIn("needs private files", self.run_application(status=254).said)


class Volumes(ProjectCase):
    def test_hosts_share_a_volume_that_begins_as_prepare_has_left_it(self):
        self.put("data/real", "mine")
        top = f"/{self.top.name}"
        self.write({"fill": job(f"echo job >> {top}/log", volumes=[f"v:{top}"]),
                    "deep": job(f"echo deep >> /opt{top}/a/log", volumes=[f"v:/opt{top}/a"], **after("fill")),
                    "s": {"prepare": "echo prepared > data/log", "command": f"ls data; cat data/log{STAY}",
                          "volumes": ["v:data"], **after("deep")}})
        before = self.real_files()
        run = self.run_application("--test-count", 2, "--check-repeat")
        self.assertEqual(self.said_by("s"), ["log", "prepared", "job", "deep"])
        self.assertEqual(notes_of(run),
                         "No disk fault or power cut reaches the volume v, because deep, fill and s share it.")
        self.hunt("--kinds", "kill", "--tests", 5)
        self.assertEqual(self.real_files(), before)

    def test_a_power_cut_reaches_the_volume_of_one_host(self):
        self.put("data/real", "mine")
        for path in "data", f"/{self.top.name}":
            self.write({"s": {"prepare": f"echo prepared > {path}/log", "volumes": [f"v:{path}"],
                              "command": f"cd {path}; cat *; echo kept >> log; sync; echo lost >> log{STAY}"}})
            self.run_application(*self.faults("0s power-cut s", "1s restart s"))
            self.assertEqual(self.said_by("s"), ["prepared", "prepared", "kept"])

    def test_a_lock_passes_between_hosts_in_virtual_time(self):
        locker = (f"{PYTHON} -c 'import fcntl, time; file = open(\"data/lock\", \"w\"); "
                  f"fcntl.lockf(file, fcntl.LOCK_EX); time.sleep(3)'")
        self.write({"s": job(locker, replicas=2, volumes=["v:data"])}, setup=SECOND)
        self.assertEqual((self.run_application().obstacles, self.said_by("test")), ([], ["6"]))


class OrdinaryVolumes(Volumes):
    user = NOBODY
