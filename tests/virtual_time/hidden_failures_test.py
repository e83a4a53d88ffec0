"""With its defaults, bruit does not exit with 0 after a failure, or after a test of nothing."""
import re
import shutil
import subprocess
from pathlib import Path

from application_case import DATE, PYTHON, ApplicationCase, findings_of
from command_test import CommandCase
from harness import BRUIT, Case, python
from languages import NODES

# The first requests fail in the ways that the arguments name, as with a pool that has a dead connection.
POOL = """
import socket, struct, sys
server = socket.create_server(("", 80))
for failure in sys.argv[1:] + [""] * 9:
    with server.accept()[0] as peer:
        if failure == "early":
            continue
        peer.recv(999)
        if failure == "reset":
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        elif failure != "close":
            peer.sendall(f"HTTP/1.1 {failure or 200} X\\r\\n\\r\\n".encode())
"""
ASK = """
import socket
peer = socket.create_connection(("api", 80))
peer.sendall(b"GET / HTTP/1.1\\r\\n\\r\\n")
assert b"200" in peer.recv(999), "no order"
"""
# Its first reply is an error, and it serves one connection at a time for as long as that is open.
KEEPING = """
from http.server import BaseHTTPRequestHandler, HTTPServer
statuses = [500]
class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(statuses.pop() if statuses else 503 if self.path == "/broken" else 200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)
HTTPServer(("", 80), Handler).serve_forever()
"""
ASK_THRICE = """
from http.client import HTTPConnection
api = HTTPConnection("api", timeout=0.5)
for path, body, status in ("/", b"a" * 2_000_000, 200), ("/broken", b"b", 503), ("/", b"c", 200):
    api.request("POST", path, body)
    reply = api.getresponse()
    assert (reply.status, reply.read()) == (status, body)
"""


class SecondAttempts(ApplicationCase):
    def write_forgetful_service(self):
        """A restart loses the order, and the check clears its record of that order."""
        (self.directory / "check.sh").write_text(
            "cd $BRUIT_DIR; [ -e order ] || exit 0; rm order; bash -c ': < /dev/tcp/api/80' || "
            "{ echo an order is lost; exit 1; }")
        (self.directory / "pool.py").write_text(POOL)
        self.write({"api": f"mkdir $BRUIT_DIR/started || sleep 1d; exec {PYTHON} pool.py 200"},
                   setup_faults=False, load="touch $BRUIT_DIR/order; sleep 1", check="sh check.sh")

    def test_a_check_that_clears_its_data_makes_a_test_and_a_search_inconclusive(self):
        self.write_forgetful_service()
        self.run_application()
        run = self.run_application(*self.faults("0s kill api", "1s restart api"), status=2)
        self.assertRegex(findings_of(run, "doubt")["check-repeated"], "(?s)In a control.*an order is lost")
        self.assertIn("an order is lost", self.hunt("--kinds", "kill", "--tests", 6, status=2).said)

    def test_a_replay_is_inconclusive_once_the_check_clears_its_data(self):
        self.write_forgetful_service()
        check = self.directory / "check.sh"
        clearing = check.read_text()
        check.write_text(clearing.replace("rm order;", ""))
        finding = self.hunt("--kinds", "kill", "--shrink-tests", 0, status=1).results["finding"]
        check.write_text(clearing)
        self.assertRegex(self.bruit("replay", finding, "--tests", 2, status=2).said, "(?s)In a control.*order is lost")

    def test_a_check_that_only_needs_time_passes(self):
        self.write(load="date +%s > $BRUIT_DIR/then", check="[ $(($(date +%s) - $(cat $BRUIT_DIR/then))) -ge 30 ]")
        self.assertIn("attempt 3, 1min after", findings_of(self.run_application(), "note")["check-repeated"])
        self.assertFalse((self.directory / "store/latest/control").exists())

    def test_a_pool_that_reconnects_only_after_a_failed_query_passes(self):
        (self.directory / "pool.py").write_text(POOL)
        (self.directory / "ask.py").write_text(ASK)
        for failure, status in ("500", 0), ("503", 0), ("reset", 0), ("close", 0), ("early", 0), ("404", 2):
            with self.subTest(failure):
                self.write({"api": f"exec {PYTHON} pool.py {failure}"}, load="true", check=f"{PYTHON} ask.py")
                self.assertEqual(len(self.run_application(status=status).results["application"]["checks"]), 2)

    def test_the_control_resends_until_a_reply_is_no_error(self):
        (self.directory / "pool.py").write_text(POOL)
        (self.directory / "ask.py").write_text(ASK)
        for failures, status in ("500 500", 0), ("500 404", 2):
            with self.subTest(failures):
                self.write({"api": f"exec {PYTHON} pool.py {failures}"}, load="true", check=f"{PYTHON} ask.py")
                self.run_application(status=status)

    def test_lost_data_that_shows_as_an_error_is_not_excused(self):
        (self.directory / "pool.py").write_text(POOL)
        (self.directory / "ask.py").write_text(ASK)
        for failure in "500", "reset", "close":
            for count, status in (10, 0), (11, 2):
                with self.subTest(failure=failure, count=count):
                    self.write({"api": f"exec {PYTHON} pool.py {f'{failure} ' * count}"}, load="touch $BRUIT_DIR/order",
                               check=f"if rm $BRUIT_DIR/order; then {PYTHON} ask.py; fi")
                    self.run_application(status=status)

    def test_a_client_keeps_its_connection_its_time_and_the_errors_that_it_expects(self):
        (self.directory / "api.py").write_text(KEEPING)
        (self.directory / "ask.py").write_text(ASK_THRICE + "raise SystemExit(len(__import__('sys').argv) - 1)")
        self.write({"api": f"exec {PYTHON} api.py"}, load="true", check=f"{PYTHON} ask.py")
        self.assertEqual(len(self.run_application().results["application"]["checks"]), 2)
        # The control now fails at its very end, and so keeps its logs.
        self.write({"api": f"exec {PYTHON} api.py"}, load="touch $BRUIT_DIR/first",
                   check=f"{PYTHON} ask.py $(rm $BRUIT_DIR/first && echo fail)")
        self.run_application(status=2)
        log = (self.directory / "store/latest/control/node-logs/api.server.log").read_text()
        self.assertEqual(re.findall(r'HTTP/1.1" (\d+)', log), ["500", "200", "503", "200"])

    def test_a_reset_does_not_overtake_the_reply_of_a_server_that_ignores_the_end_of_a_request(self):
        (self.directory / "pool.py").write_text(POOL)
        ask = 'exec 3<> /dev/tcp/api/80; printf "GET / HTTP/1.0\\r\\n" >&3; printf "\\r\\n" >&3; read -r line <&3'
        self.write({"api": f"exec {PYTHON} pool.py {'200 ' * 100}"},
                   load=f"for _ in $(seq 100); do bash -c '{ask}'; done")
        self.run_application()


class Pipes(ApplicationCase):
    def test_a_check_whose_pipe_hides_its_status_is_refused(self):
        self.write(check="false 2>&1 | tee check.log")
        for command in "test", "hunt":
            self.assertRegex(" ".join(self.bruit(command, status=254).said.split()), "pipe that ends in `tee`.*keeps")

    def test_a_pipe_whose_last_command_decides_runs(self):
        self.write(load="seq 3 | tail -n 1", check="yes | grep -q y")
        self.run_application()


class WrongData(Case):
    def liar(self, workload, lie, *flags, status=1):
        return self.virtual("-w", workload, "--node-count", 1, "--time-limit", 2, "--rate", 20, "--no-report", *flags,
                            *python(NODES / "liar.py", lie), status=status)

    def test_what_maelstrom_accepts_is_a_violation_unless_its_verdict_is_asked_for(self):
        for workload, lie, kind, flags in (
                ("broadcast", "invents", "phantom", []),
                ("broadcast", "keeps-refused", "phantom", []),
                ("broadcast", "first-final-read-is-empty", "lost-value", ["--concurrency", 2]),
                ("g-counter", "counts-ahead", "wrong-sum", []),
                ("lin-kv", "forgets", "empty-read", []),
                ("txn-rw-register", "invents", "invented-value", ["--consistency-models", "read-committed"])):
            with self.subTest(workload=workload, lie=lie):
                self.assertEqual(list(findings_of(self.liar(workload, lie, *flags), "violation")), [kind])
                self.liar(workload, lie, *flags, "--no-complete", status=0)
                for check_flags, status in ([], 1), (["--no-complete"], 0):
                    ended = subprocess.run([BRUIT, "check", "latest", *check_flags], cwd=self.directory,
                                           capture_output=True, text=True)
                    self.assertEqual(ended.returncode, status, ended.stderr)

    def test_a_challenge_and_a_search_fail_such_a_node(self):
        node = python(NODES / "liar.py", "invents")
        for command in ["challenge", "3a", "--virtual-time"], ["hunt", "--tests", 20, "--shrink-tests", 0]:
            with self.subTest(command[0]):
                self.assertIn("never broadcast", self.bruit(*command, *node, status=1).said)
                self.bruit(*command, "--no-complete", *node, status=(0, 2))

    def test_under_the_name_of_maelstrom_it_is_a_warning(self):
        link = self.directory / "maelstrom"
        link.symlink_to(shutil.which(BRUIT))
        ended = subprocess.run([link, "test", "--virtual-time", "--node-count", "1", "--time-limit", "3", "--seed", "1",
                                *python(NODES / "liar.py", "invents")], cwd=self.directory, capture_output=True,
                               text=True)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        self.assertRegex(ended.stderr, "warning: .* never broadcast")

    def test_a_run_that_compares_nothing_does_not_pass(self):
        self.assertIn("no-final-read", findings_of(self.liar("g-counter", "refuses-final-reads", status=2), "doubt"))
        idle = ["-w", "lin-kv", "--rate", 0, "--time-limit", 1, "--no-report", *python(NODES / "liar.py", "forgets")]
        self.assertIn("unchecked-history", findings_of(self.virtual(*idle, status=2), "doubt"))
        self.virtual("--no-complete", *idle, status=0)
        for command in "test", "hunt":
            run = self.bruit(command, "-w", "txn-list-append", "--consistency-models", "linearizable",
                             *python(NODES / "liar.py", "invents"), status=254)
            self.assertIn("Use strict-serializable", run.said)


class Subjects(ApplicationCase):
    def test_the_file_of_the_directory_is_tested_and_otherwise_a_subject_is_required(self):
        self.assertIn("--strategy rounds", self.bruit("test", status=254).said)
        self.write(check="false")
        self.bruit("test", "--date", DATE, status=1)
        self.assertIn("--strategy rounds", self.bruit("test", "-w", "broadcast", status=254).said)
        self.bruit("test", "--strategy", "rounds", "--time-limit", 2, "--no-report")


TWO_ASSERTIONS = """
import os, unittest


class Files(unittest.TestCase):
    def test_sizes(self):
        self.assertEqual(os.path.getsize("left"), 4)
        self.assertEqual(os.path.getsize("right"), 4)

    def test_total(self):
        self.assertEqual(os.path.getsize("total"), 4)


os.chdir(os.environ["BRUIT_DIR"])
unittest.main()
"""


class Identities(CommandCase):
    def write_bug(self, load, heading=""):
        (self.directory / "check.py").write_text(heading + TWO_ASSERTIONS)
        self.write_command(load, setup="echo old | tee left right total", check=f"{PYTHON} -B check.py")

    def search(self, *flags, status):
        return self.hunt("--kinds", "kill", "--shrink-tests", 0, *flags, status=status)

    def known_finding(self):
        self.write_bug("echo new > right")
        known = self.directory / "known.txt"
        known.write_text(Path(self.search(status=1).results["finding"]).read_text())
        return known

    def test_a_known_assertion_hides_no_other_one_wherever_its_line_moves(self):
        known = self.known_finding()
        self.write_bug("echo new > right", heading="# a new line\n")
        self.search("--ignore", known, status=0)
        self.write_bug("echo new > left")
        self.search("--ignore", known, status=1)

    def test_a_known_test_hides_no_other_one_that_fails_with_it(self):
        known = self.known_finding()
        self.write_bug("exec 3> right 4> total; echo new >&4; echo new >&3")
        self.assertRegex(self.search("--ignore", known, status=1).results["why"], "new failure is: FAIL: test_total")

    def test_a_known_line_of_a_makefile_hides_no_other_one(self):
        def write(load):
            self.write_command(load, setup="echo old | tee left right", check="make check")

        (self.directory / "Makefile").write_text("check:\n\t@test -s $$BRUIT_DIR/left\n\t@test -s $$BRUIT_DIR/right\n")
        write("echo new > right")
        known = self.directory / "known.txt"
        known.write_text(Path(self.search(status=1).results["finding"]).read_text())
        self.search("--ignore", known, status=0)
        write("echo new > left")
        self.search("--ignore", known, status=1)

    def test_a_finding_of_version_4_still_hides_only_its_own_failure(self):
        known = self.known_finding()
        known.write_text(known.read_text().replace("# finding: 5", "# finding: 4"))
        for load, status in (("echo new > right", 0), ("echo new > left", 1), ("echo new > new; mv new right", 0)):
            self.write_bug(load)
            self.search("--ignore", known, status=status)

    def test_an_older_finding_is_replayed_for_its_identity_and_refused_once_it_passes(self):
        known = self.known_finding()
        lines = known.read_text().splitlines(keepends=True)
        for version, identity in (2, ""), (3, "# identity: 0123456789abcdef\n"):
            with self.subTest(version):
                known.write_text("".join(identity if line.startswith("# identity:") else line for line in lines)
                                 .replace("# finding: 5", f"# finding: {version}"))
                self.write_bug("echo new > right")
                self.assertIn("Ignored: check-failed", self.search("--ignore", known, status=0).said)
                self.assertIn("Still fails", self.bruit("replay", known, "--ignore", known, status=1).said)
                self.write_bug("echo new > right; echo new > left")
                self.search("--ignore", known, status=1)
                self.write_bug("echo new > new; mv new right")
                self.assertIn("no longer has its failure", self.search("--ignore", known, status=254).said)
