"""One test of an application: its file, its steps, its services and its assertions."""
import json
import re
import subprocess
import xml.etree.ElementTree

from application_case import DATE, PYTHON, SMALL, ApplicationCase, findings_of
from harness import BRUIT


class Steps(ApplicationCase):
    def test_each_host_has_its_name_its_directory_and_the_environment(self):
        show = 'echo "$BRUIT_NODE $COLOUR $PWD $(date -u +%F)"'
        self.write({"db": f"{show}; sleep 1d", "api": {"command": f"{show}; sleep 1d", "replicas": 2}},
                   environment={"COLOUR": "dark red"}, setup=f"sleep 1; {show}", load="echo note > $BRUIT_DIR/file",
                   check="cat $BRUIT_DIR/file; echo to stderr >&2; echo $BRUIT_NODES")
        self.assertEqual(self.run_application("--check-repeat").obstacles, [])
        for host in "test", "db", "api0", "api1":
            self.assertIn(f"{host} dark red {self.directory.resolve()} {DATE[:10]}", self.output(host))
        self.assertEqual(self.output()[-4:-1], ["note", "to stderr", "test api0 api1 db"])

    def test_setup_is_repeated_each_second(self):
        self.write(setup="date +%S | tee -a $BRUIT_DIR/tries; test $(wc -l < $BRUIT_DIR/tries) = 3")
        self.run_application()
        self.assertEqual([line for line in self.output() if line.isdigit()], ["00", "01", "02"])

    def test_a_setup_that_never_passes_is_quoted(self):
        for setup, ending in ("echo not yet; false", "exited with status 1"), ("echo not yet; sleep 1d", "was killed"):
            with self.subTest(setup):
                self.write({"db": "echo waiting for a licence; sleep 1d"}, setup=setup, setup_timeout=3)
                self.assertRegex(findings_of(self.run_application(status=255), "violation")["start-timeout"],
                                 rf"(?s)within 3s.*{ending}.*setup-timeout.*\n    not yet\n.*db wrote: waiting for a")

    def test_the_check_is_tried_after_0_10_and_60_seconds(self):
        for faults, times in (((), [0, 10, 60]), (("0s pause idle", "30s resume idle"), [0, 10, 60]),
                              (("0s pause idle", "40s resume idle"), [0, 10, 90])):
            with self.subTest(faults):
                self.write(load="true", check="date +%s; false")
                run = self.run_application(*self.faults(*faults), status=1)
                self.assertEqual(list(findings_of(run, "violation")), ["check-failed"])
                seconds = [int(line) for line in self.output() if line.isdigit()]
                self.assertEqual([each - seconds[0] for each in seconds], times)

    def test_the_check_waits_for_what_a_cut_has_held_back(self):
        (self.directory / "late.py").write_text(
            "import socket, time\nstore = socket.create_connection(('store', 7000))\n"
            "time.sleep(0.2)\nstore.send(b'put late')\n"
            "time.sleep(1000)\n")
        (self.directory / "store.py").write_text(
            "import socket\nserver = socket.create_server(('', 7000))\nlate = server.accept()[0]\nlate.recv(99)\n"
            "server.accept()[0].send(b'corrupt\\n')\n")
        self.write({"client": f"sleep 1; {PYTHON} late.py", "store": f"{PYTHON} store.py; sleep 1d"}, load="true",
                   check=f"{SMALL} ask store a; ! grep corrupt $BRUIT_DIR/words")
        self.run_application(*self.faults("0.1s cut client <-> store", "30s heal client <-> store"), status=1)

    def test_without_a_load_the_check_serves_as_both(self):
        self.write(check="echo tested")
        self.run_application()
        self.assertEqual(self.output().count("tested"), 2)

    def test_a_check_that_serves_as_both_has_one_limit(self):
        for keys in {"check": "sleep 100"}, {"check": "sleep 200", "check_timeout": 300}:
            self.write(**keys)
            self.run_application()

    def test_a_step_is_killed_at_its_limit_with_its_children(self):
        self.write(load="(sleep 8; touch $BRUIT_DIR/late) & sleep 1d", load_timeout="7s",
                   check="sleep 5; test ! -e $BRUIT_DIR/late")
        violations = findings_of(self.run_application(status=1), "violation")
        self.assertEqual(list(violations), ["load-failed"])
        self.assertRegex(violations["load-failed"], "killed at its limit of 7s.*raise load-timeout")

    def test_a_finding_names_the_packet_that_its_fault_met(self):
        self.write_store(check="false")
        self.run_application(status=1)
        packets = [line.split("\t") for line in (self.directory / "store/latest/packets.tsv").read_text().splitlines()]
        request, reply = (int(packet[0]) - 2000 for packet in packets[3:5])
        for at, fault, end, moment in (
                (request, "pause store", "resume store", "store was paused just before the request of test"),
                (reply, "kill store", "restart store", "store was killed while it sent its reply to test"),
                (reply, "pause store", "resume store", "store was paused just after its reply to test"),
                (reply, "cut store <-> test", "heal store <-> test", "was cut just before the reply of store")):
            with self.subTest(fault):
                run = self.run_application(*self.faults(f"{at}ns {fault}", f"{at + 10**9}ns {end}"), status=1)
                self.assertRegex(findings_of(run, "violation")["check-failed"],
                                 rf"(?s)^The check failed after .*{moment}\.\n.*, for 1s\. "
                                 r"(?![^\n]*bee).*store: got put ant")

    def test_connect_outlasts_a_power_cut_before_its_reply(self):
        self.write_store(load="bash -c ': <> /dev/tcp/store/7000'", check="true")
        log = self.directory / "store/latest/packets.log"
        self.run_application(*self.faults("0s latency constant 0.4s", "0.6s power-cut store", "5s restart store"))
        self.assertEqual([line.split(maxsplit=4)[4] for line in log.read_text().splitlines()][:5],
                         ["connect", "lost connect", "lost connect", "connect", "accept"])

    def test_a_finding_names_the_sync_that_a_kill_interrupted(self):
        self.write_store("synced", check="false")
        self.run_application(status=1)
        at = int((self.directory / "store/latest/syncs.tsv").read_text().splitlines()[1].split("\t")[2]) - 2000
        run = self.run_application(*self.faults(f"{at}ns kill store", "1s restart store"), status=1)
        self.assertIn("store was killed during fsync() of words.", findings_of(run, "violation")["check-failed"])

    def test_after_a_fault_a_short_quote_marks_its_cut_and_the_check_has_one_start(self):
        for last, expected in (8, range(1, 9)), (9, ["...", *range(2, 10)]):
            self.write(load="sleep 0.3", check=f"seq {last}; false")
            run = self.run_application(*self.faults("0s kill idle", "100ms restart idle"), status=1)
            lines = findings_of(run, "violation")["check-failed"].partition("It wrote:\n")[2].splitlines()
            self.assertEqual([line.strip() for line in lines[:-1]], list(map(str, expected)))
        story = self.explain("latest")
        self.assertIn(re.search(r"did not pass \(invoked at (\d+) ms", story)[1],
                      re.findall(r"(\d+) ms .*check begins", story), story)

    def test_output_stays_text_and_is_bounded(self):
        markup = "</script><img src=x onerror=alert(1)> ]]> & {}"
        (self.directory / "text").write_bytes(b"FAIL: " + markup.encode() + b" \x1b[31m\xff\0\n")
        self.write(load="yes $(printf %01000d 0) | head -n 40000", check="cat text; seq 1000; false")
        run = self.run_application("--junit", "junit.xml", status=1)
        self.assertNotIn("\x1b", run.said)
        self.assertLess(len(run.said), 3000)
        self.assertIn(markup, xml.etree.ElementTree.parse(self.directory / "junit.xml").find(".//failure").text)
        page = (self.directory / "store/latest/report.html").read_text()
        self.assertNotIn("<img src=x", page)
        data = json.loads(re.search(r'id="data">(.*?)</script>', page, re.DOTALL)[1])
        self.assertIn(markup, "".join(data["results"]["verdict"]["why"]))
        self.assertRegex("\n".join(self.output()[-40:]), r"\[bruit: \d+ lines were omitted here\]")


class Services(ApplicationCase):
    def failure(self, kind="node-failure"):
        return findings_of(self.run_application(status=255), "violation")[kind]

    def starts(self):
        """A test goes on after its check, until each service has stayed up or is dead."""
        return [int(line) for line in self.output("worker") if line.isdigit()]

    def test_a_service_that_exits_restarts_after_a_second(self):
        self.write({"worker": "date +%S; sleep 2; exit 3"}, load="sleep 9", service_exit="warn", dead_service="warn")
        self.assertIn("worker does not start again", findings_of(self.run_application(), "warning")["dead-service"])
        self.assertEqual(self.starts()[:4], [0, 3, 6, 9])

    def test_a_service_that_keeps_failing_restarts_less_often_until_it_has_run_for_a_while(self):
        for command, expected in (
                ("exit 3", [0, 1, 2, 3, 4, 5, 7, 11, 19, 27, 35, 43]),
                ("exit 0", range(45)),
                ("[ $(date +%S) = 19 ] && sleep 20; exit 3", [0, 1, 2, 3, 4, 5, 7, 11, 19, 40, 41, 42, 43, 44])):
            with self.subTest(command):
                self.write({"worker": f"date +%S; {command}"}, setup="true", load="sleep 44.5", service_exit="warn",
                           dead_service="warn")
                self.run_application()
                self.assertEqual(self.starts()[:len(expected)], list(expected))

    def test_a_killed_or_paused_host_restarts_nothing(self):
        for fault, end in ("kill", "restart"), ("pause", "resume"):
            with self.subTest(fault):
                self.write({"worker": "date +%S; sleep 2"}, load="true", check="sleep 0.5")
                self.run_application(*self.faults(f"1.5s {fault} worker", f"9s {end} worker"))
                self.assertEqual(self.starts()[:2], [0, 10])

    def test_an_exit_despite_restart_false_and_a_crash_are_violations(self):
        self.write({"db": {"command": "sleep 2; echo bye", "restart": False}}, load="sleep 5")
        self.assertRegex(self.failure(), r"(?s)db exited with status 0, and has restart = false.*\n    bye")
        for signal in "SEGV", "BUS", "ILL", "ABRT":
            for command in f"kill -{signal} $$", f"sh -c 'kill -{signal} $$'; exit $?":
                with self.subTest(command):
                    self.write({"db": f"ulimit -c 0; sleep 2; {command}"}, load="sleep 5")
                    self.assertIn(f"db crashed with SIG{signal}", self.failure())

    def test_a_service_that_never_starts_is_given_up_after_five_exits(self):
        self.write({"db": "echo bad configuration; exit 1"}, setup="false")
        self.assertRegex(self.failure(), r"(?s)db does not start: it exited 5 times.*\n    bad configuration")
        self.write({"db": "sleep 1d &"}, setup="false")
        self.assertIn("in the foreground", self.failure())

    def test_a_missing_program_is_named(self):
        missing = r"(?s)Install it on this machine.*no-such-program: .*not found"
        self.write({"db": "no-such-program"})
        self.assertRegex(self.failure(), missing)
        self.write(setup="no-such-program")
        self.assertRegex(self.failure("start-timeout"), missing)
        self.write(load="no-such-program")
        self.assertRegex(findings_of(self.run_application(status=1), "violation")["load-failed"], missing)

    def test_a_wrong_address_is_explained(self):
        for host, hint in (("shop.example", "The name shop.example did not resolve. .* test, idle and store"),
                           ("localhost", "port 7000 of its own host"), ("idle", "port 7000 of idle.*0.0.0.0")):
            with self.subTest(host):
                self.write({"store": f"{SMALL} store", "idle": "sleep 1d"}, load=f"{SMALL} ask {host} ant")
                self.assertRegex(self.run_application(status=1).said, hint)


def assertion(kind, message, condition, hit=True, must_hit=True, **more):
    return json.dumps({"antithesis_assert": {"assert_type": kind, "message": message, "condition": condition,
                                             "hit": hit, "must_hit": must_hit, **more}})


class Assertions(ApplicationCase):
    def report(self, *lines, status=0):
        (self.directory / "lines").write_text("".join(line + "\n" for line in lines))
        self.write({"api": "cat lines > $ANTITHESIS_OUTPUT_DIR/sdk.jsonl; sleep 1d"})
        return self.run_application(status=status)

    def test_a_second_process_cannot_erase_a_violation(self):
        (self.directory / "sdk.py").write_text(
            "import os, sys\nprint(sys.argv[1], file=open(os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT'], 'w'))\n")
        violated = assertion("always", "one charge", False, location={"file": "api.py", "begin_line": 7},
                             details={"order": 5, "ratio": float("nan")})
        held = assertion("always", "one charge", True)
        self.write({"api": f"{PYTHON} sdk.py '{violated}'; {PYTHON} sdk.py '{held}'; sleep 1d"})
        run = self.run_application("--check-repeat", status=1)
        self.assertRegex(findings_of(run, "violation")["assertion"],
                         r'(?s)always "one charge" was false on api.*api.py:7.*"order":5')
        self.assertEqual((run.obstacles, run.results["shared-files"]), ([], []))

    def write_reporter(self, *statements):
        """A service that runs these statements with the file's `path` and a violation in `line`, and then sleeps."""
        (self.directory / "sdk.py").write_text("\n".join([
            "import ctypes, os, time", "path = os.environ['ANTITHESIS_SDK_LOCAL_OUTPUT']",
            f"line = {assertion('always', 'one charge', False)!r}", *statements, "time.sleep(1e6)"]))
        self.write({"api": f"{PYTHON} sdk.py"}, load="sleep 2")

    def test_a_violation_arrives_without_a_flush(self):
        for name, *statements in (
                ("python", "file = open(path, 'w')", "print('{}', file=file, flush=True)", "print(line, file=file)"),
                ("stdio", "c = ctypes.CDLL(None)", "c.fopen.restype = ctypes.c_void_p",
                 "c.fputs(line.encode() + b'\\n', ctypes.c_void_p(c.fopen(path.encode(), b'w')))"),
                ("no line break", "os.write(os.open(path, os.O_WRONLY), line.encode())")):
            with self.subTest(name):
                self.write_reporter(*statements)
                self.assertIn('"one charge" was false', self.run_application(status=1).said)

    def test_a_buffer_that_a_kill_may_have_lost_is_noted(self):
        buffers = "file = open(path, 'wb', buffering=9999); file.write(line.encode())"
        for name, statements, flags in (
                ("end of the test", [buffers], []),
                ("fault", [f"if not os.path.exists('ran'): open('ran', 'w'); {buffers}"],
                 self.faults("1s kill api", "1.5s restart api")),
                ("signal", [f"if os.fork() == 0: {buffers}; os.kill(os.getpid(), 15)"], []),
                ("after another writer", ["open(path, 'w').write('{}\\n')", buffers.replace("wb", "ab")], []),
                ("overflow", ["os.write(os.open(path, os.O_WRONLY), line[:40].encode())"], [])):
            with self.subTest(name):
                self.write_reporter(*statements)
                self.assertIn("Assertions of api may have been lost in a buffer",
                              findings_of(self.run_application(*flags), "note")["unread-assertions"])

    def test_a_file_that_was_written_or_closed_causes_no_note(self):
        self.write_reporter("file = open(path, 'wb'); file.write(b'{}\\n'); file.flush()", "open(path, 'w').close()",
                            "reader = open(path)", "os.dup2(file.fileno(), 1)",
                            "assert not reader.isatty() and not os.isatty(1) and os.path.isfile(path)")
        self.assertEqual({"unread-assertions", "service-restarted"} & set(findings_of(self.run_application(), "note")),
                         set())

    def test_what_never_held_is_listed_and_is_no_violation(self):
        run = self.report(assertion("sometimes", "a retry", False), assertion("sometimes", "a hit", False),
                          assertion("sometimes", "a hit", True), assertion("always", "declared", False, hit=False),
                          assertion("always", "optional", False, hit=False, must_hit=False),
                          assertion("reachability", "dead", False, hit=False, must_hit=False),
                          '{"antithesis_setup": {"status": "complete"}}', "other text")
        self.assertEqual(findings_of(run, "note")["never-held"],
                         'Never held: always "declared" and sometimes "a retry"')

    def test_reaching_the_unreachable_is_a_violation(self):
        self.report(assertion("reachability", "fine", True))
        self.assertIn('unreachable "dead" was reached',
                      self.report(assertion("reachability", "dead", False, must_hit=False), status=1).said)

    def test_a_line_that_cannot_be_read_leaves_a_doubt(self):
        for line in assertion("always", "cut", False)[:-9], assertion("always", "long", False, details="x" * 2**20):
            self.assertIn("unread-assertions", findings_of(self.report(line, status=2), "doubt"))

    def test_a_violation_counts_beyond_the_limit(self):
        run = self.report(*(assertion("always", f"number {i}", True) for i in range(10_002)),
                          assertion("always", "the last", False), status=1)
        self.assertIn('"the last"', findings_of(run, "violation")["assertion"])
        self.assertIn("2 reports were not counted", findings_of(run, "note")["unread-assertions"])


class Files(ApplicationCase):
    def refusal(self, text, *flags):
        (self.directory / "bruit.toml").write_bytes(text if isinstance(text, bytes) else text.encode())
        return self.run_application(*flags, status=254).said

    def test_an_error_names_the_line_the_key_and_the_remedy(self):
        start = 'check = "true"\n[services]\n'
        for text, error in (
                ('chek = "true"', "line 1: `chek` is not a key of the file. Did you mean `check`"),
                ('[services]\ndb = "a"', "the file has no `check`. Add"),
                ('check = "true"', "the file has no service. Add"),
                ("check = pytest", "line 1: invalid TOML in `check = pytest`.* key = \"value\""),
                ("check = \u201cpytest\u201d", "line 1: invalid TOML.*typographic quote"),
                ('check = "pytest \u2013x"', "line 1: `check` has a typographic dash"),
                ('check = ["pytest", "-x"]', "line 1: `check` must be one shell command"),
                ('check = "a"\ncheck = "b"', "line 2: .*only once"),
                ('load-timeout = "soon"', "line 1: `load-timeout` must be a time"),
                ("load-timeout = -1", "line 1: `load-timeout` must be a time"),
                ('date = "01.03.2027"', "line 1: `date` is invalid"),
                ('[environment]\nPATH = "bin:$PATH"', "line 2: `PATH` refers to a variable.*in the command"),
                ('[environment]\nBRUIT_DIR = "x"', "line 2: `BRUIT_DIR` is a variable that bruit sets"),
                ('[environment]\nload = "x"', "line 2: `load` stands below .environment."),
                (start + 'db = "a"\nload = "b"', "line 4: `load` stands below .services.*Move"),
                ('files = "shared"\n' + start + 'db = { image = "./a.tar" }', "line 4: `db` has an image, .*Remove"),
                (start + 'db = { command = "a", replica = 2 }', "line 3: `replica` .*Did you mean `replicas`"),
                (start + 'db = { command = "a", replicas = "2" }', "line 3: `replicas` must be a whole number"),
                (start + 'db = { command = "a", restart = "no" }', "line 3: `restart` must be true or false"),
                (start + "db = { replicas = 2 }", "line 3: `db` has no command"),
                (start + 'test = "a"', "line 3: `test` is the name of the host.*Rename"),
                (start + '"../db" = "a"', "line 3: `../db` is not a valid name"),
                (start + 'c = { command = "a", replicas = 1 }',
                 "line 3: `c` gives a host the name c0, which is reserved"),
                (start + 'db = { command = "a", replicas = 1 }\nDB0 = "b"', "line 3: `db` .*and so does `DB0`"),
                (start + 'a = { command = "a", replicas = 50 }\nb = "b"', "line 4: `b` exceeds the limit of 50 hosts"),
                (start.encode("utf-16"), "the file is in UTF-16.*Save it as UTF-8"),
                (b'check = "a"\nload = "caf\xe9"', "line 2: the line is not valid UTF-8"),
                ("#" * 2**20 + "\n", "the file exceeds the limit of 1 MiB")):
            with self.subTest(text[:80]):
                self.assertRegex(self.refusal(text), "bruit.toml: " + error)

    def test_a_file_from_windows_gives_the_same_run(self):
        text = ('check = """\necho one\necho two"""\ndate = 2031-05-06 09:00:00+02:00\n\n'
                '[services.db]\ncommand = "sleep 1d"\n')
        runs = []
        for data in text.encode(), b"\xef\xbb\xbf" + text.replace("\n", "\r\n").encode():
            (self.directory / "bruit.toml").write_bytes(data)
            results = self.bruit("test", "--app", ".", "--seed", 1).results
            log = (self.directory / "store/latest/node-logs/test.server.log").read_bytes()
            runs.append((results["date"], results["trace-hash"], log))
        self.assertEqual(runs[0], runs[1])
        self.assertEqual(runs[0][0], DATE)

    def test_flags_and_faults_that_do_not_apply_are_refused(self):
        self.write()
        for flags, error in ((["--nemesis", "kill"], "--nemesis: .*bruit hunt"), (["--time-limit", 5], "load-timeout"),
                             (["--bin", "/bin/true"], "--bin: .*either"), (["--strategy", "tree"], "--strategy: ")):
            self.assertRegex(self.run_application(*flags, status=254).said, error)
        for line, error in (("0s kill test", "Only its links"), ("0s kill db", "idle"),
                            ("0s client none", "no clients"),
                            ("0s client 0 read", "no clients"), ("0s lose test -> idle message 1", "single messages")):
            self.assertIn(error, self.run_application(*self.faults(line), status=254).said)

    def test_the_stored_run_can_be_checked_explained_and_reported(self):
        self.write(load="true", check="echo the books differ; false")
        self.run_application(status=1)
        for command, status, text in (("check", 1, "No attempt"), ("explain", 0, "the books differ"),
                                      ("report", 0, "report.html")):
            ended = subprocess.run([BRUIT, command, "latest"], cwd=self.directory, capture_output=True, text=True)
            self.assertEqual(ended.returncode, status, ended.stderr)
            self.assertIn(text, ended.stdout + ended.stderr)
