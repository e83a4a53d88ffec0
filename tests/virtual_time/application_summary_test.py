"""What a search in an application may call clean, and what its reports must then say."""
import json
import os
import re
import shutil
import signal
import subprocess
import time
import unittest
import xml.etree.ElementTree
from pathlib import Path

from application_case import PYTHON, RETRYING, SMALL, ApplicationCase
from application_test import assertion
from harness import BRUIT, NODES, Run, exhaustive

SHORT = ["--kinds", "kill", "--tests", 5]


class SummaryCase(ApplicationCase):
    def merge(self, *flags, status=0):
        run = Run(subprocess.run([BRUIT, "hunt", "merge", *self.directory.glob("hunt-*.json"), "--json", "-", *flags],
                                 cwd=self.directory, capture_output=True, text=True))
        self.assertEqual(run.status, status, run.said)
        return run


class Reports(SummaryCase):
    # By kind: its key in the JSON, and a part of its text.
    remarks = {"service-exit": ("warnings", "error: the store is gone"),
               "storm": ("warnings", "connection attempts per second"),
               "blind-check": ("warnings", "passes while all services are down"),
               "check-repeated": ("notes", "a note is lost"),
               "service-restarted": ("notes", "api exited"),
               "load-failed": ("notes", "the load has failed"),
               "outage-ended": ("notes", "was ended early"),
               "virtual-time": ("notes", "tried to signal")}

    def assert_has_all_remarks(self, run, results):
        junit = xml.etree.ElementTree.parse(self.directory / "junit.xml").find(".//system-out").text
        for kind, (key, text) in self.remarks.items():
            with self.subTest(kind):
                self.assertIn(text, results[key][kind]["example"])
                self.assertIn(text, run.said)
                self.assertIn(text, junit)
        self.assertEqual(results["never_held"], ['sometimes "never"'])
        for text in run.said, junit:
            self.assertIn('Never held: sometimes "never"', text)
        self.assertEqual({*results["warnings"], *results["notes"]}, set(self.remarks))

    def test_every_kind_of_remark_reaches_a_search_and_its_merge(self):
        (self.directory / "lines").write_text(assertion("sometimes", "never", False) + "\n")
        # After a kill, the store refuses connections for a while. A first start also reports the assertions.
        store = f"mkdir $BRUIT_DIR/started || sleep 12; {SMALL} store"
        services = {"api": f"{RETRYING} 0.5 exit", "store": store, "worker": f"{RETRYING} 0.5 0.01"}
        steps = {"load": f"sleep 0.5; {SMALL} list store 2> /dev/null || {{ echo error: the load has failed; false; }}",
                 "check": "[ $(date +%s) -lt $(($(cat $BRUIT_DIR/loaded) + 5)) ] || exit 0; echo a note is lost; false"}
        steps["load"] = f"trap 'date +%s > $BRUIT_DIR/loaded' EXIT; {steps['load']}"
        # No process has an id above 2 ** 22.
        self.write(services, setup="cat lines > $ANTITHESIS_SDK_LOCAL_OUTPUT; kill 4194305; sleep 1", shell="sh",
                   service_exit="warn", blind_check="warn", **steps)
        hunt = self.hunt("--kinds", "kill", "--tests", 12, "--junit", "junit.xml", "--shard", "0/1")
        self.assert_has_all_remarks(hunt, hunt.results)
        merge = self.merge("--junit", "junit.xml")
        self.assert_has_all_remarks(merge, merge.results)
        self.assertEqual(merge.results["warnings"], hunt.results["warnings"])

    def test_a_replay_reports_its_remarks_too(self):
        self.write({"api": "mkdir $BRUIT_DIR/started || exit 3; exec sleep 1d"}, load="sleep 0.2", setup_faults=False,
                   dead_service="warn")
        finding = self.hunt(*SHORT, "--fail-on", "dead-service", "--shrink-tests", 0, status=1).results["finding"]
        Path(finding).write_text(Path(finding).read_text().replace("--fail-on dead-service", ""))
        replay = self.bruit("replay", finding, "--tests", 5, "--junit", "junit.xml", status=(0, 2))
        warning = replay.results["findings"][0]["warnings"]["dead-service"]["example"]
        self.assertIn(warning, replay.said)
        self.assertIn(warning, xml.etree.ElementTree.parse(self.directory / "junit.xml").find(".//system-out").text)


class Texts(SummaryCase):
    def test_equal_replies_to_different_requests_are_different_kinds_of_packet(self):
        (self.directory / "talk.py").write_text(
            "import socket, sys\n"
            "server = sys.argv[1:] or socket.create_server(('', 7000))\n"
            "for word in sys.argv[1:]:\n"
            "    client = socket.create_connection(('s', 7000)); client.send(word.encode()); client.recv(9)\n"
            "while not sys.argv[1:]:\n"
            "    client = server.accept()[0]; client.recv(9); client.send(b'fine')\n")
        self.write({"s": f"{PYTHON} talk.py"}, load=f"{PYTHON} talk.py get get set")
        self.assertEqual(self.hunt("--tests", 1, status=2).results["application"]["packet_groups"], 4)

    def test_a_failed_assertion_of_the_load_comes_before_more_frequent_errors(self):
        self.write_store(load=f"{SMALL} ask store ant 2> /dev/null || {{ sleep 5; if {SMALL} list store 2> /dev/null; "
                              "then echo Error: refused; else echo 'E   assert 2 == 1'; fi; exit 1; }")
        said = self.hunt("--kinds", "kill", "--tests", 12, status=(0, 2)).said
        (rare, first), (frequent, _) = re.findall(r"  (\d+) times?: (.*)", said)
        self.assertIn("assert 2 == 1", first)
        self.assertLess(int(rare), int(frequent))
        self.assertIn("let the check verify it", said)

    def test_a_merge_keeps_the_ignored_and_the_further_failures_of_a_shard(self):
        (self.directory / "bruit.toml").write_text("""version = 2
setup = "cd $BRUIT_DIR; echo old | tee left right"
load = "cd $BRUIT_DIR; echo new > left; echo new > right"
check = "cd $BRUIT_DIR; for file in *; do test -s $file || { echo error: $file is empty; exit 1; }; done"
""")
        shard = ["--kinds", "kill", "--shrink-tests", 0, "--shard", "0/1"]
        ignored = self.hunt(*shard, "--ignore", "check-failed").results["ignored"]
        merge = self.merge()
        self.assertEqual(merge.results["ignored"], ignored)
        self.assertIn(f"Ignored: check-failed in {ignored['check-failed']} tests", merge.said)
        self.hunt(*shard, "--keep-going", status=1)
        shutil.rmtree(self.directory / "store")
        merge = self.merge(status=1)
        self.assertIn("Found 2 kinds of failure", merge.said)
        replays = "".join(self.bruit("replay", each["file"], status=1).said for each in merge.results["findings"])
        self.assertEqual(set(re.findall(r"error: (\w+) is empty", replays)), {"left", "right"})


class Exits(SummaryCase):
    def test_a_service_that_dies_with_another_is_a_finding(self):
        services = {"api": f"{RETRYING} 0.05 exit", "store": f"{SMALL} store"}
        self.write(services, load="sleep 0.2")
        hunt = self.hunt(*SHORT, status=1)
        self.assertRegex(hunt.results["why"], r"(?s)api exited with status 1 after store was killed.*store is gone")
        self.bruit("replay", hunt.results["finding"], status=1)
        self.write(services, load="sleep 0.2", service_exit="warn")
        self.assertIn("store is gone", self.hunt(*SHORT).results["warnings"]["service-exit"]["example"])

    def test_a_failure_with_only_some_seeds_is_a_finding(self):
        random = "$(od -An -N1 -tu1 /dev/urandom)"
        self.write(load=f"[ {random} -ge 64 ] || {{ echo unlucky; exit 1; }}")
        hunt = self.hunt("--kinds", "none", status=1)
        self.assertEqual(hunt.results["faults"], 0)
        self.assertRegex(hunt.said, r"(?s)unlucky.*It passed with another seed")
        self.assertIn("Still fails", self.bruit("replay", hunt.results["finding"], status=1).said)


class Checks(SummaryCase):
    def test_a_check_that_passes_without_its_services(self):
        skipping = {"load": "true", "check": f"{SMALL} list store || echo skipped"}
        for keys, status, is_said in (({}, 2, True), ({"blind_check": "warn"}, 0, True), ({"check": "true"}, 0, False),
                                      ({"check": f"{SMALL} list store\necho done"}, 0, False)):
            with self.subTest(keys):
                self.write_store(**{**skipping, **keys})
                hunt = self.hunt("--kinds", "pause", "--tests", 5, status=status)
                self.assertEqual(hunt.results["runs"], 5)
                self.assertEqual("passes while all services are down" in hunt.said, is_said, hunt.said)

    def test_a_replay_does_not_advise_more_tests_for_such_a_check(self):
        self.write_store()
        finding = self.hunt("--kinds", "power-cut", "--shrink-tests", 0, status=1).results["finding"]
        self.write_store(check=f"{SMALL} audit store || echo skipped")
        replay = self.bruit("replay", finding, "--tests", 3, status=2)
        self.assertRegex(replay.said, "inconclusive: The check passes while all services are down")
        self.assertNotIn("With --tests", replay.said)
        self.assertNotIn("tests_needed", replay.results["findings"][0])

    @unittest.skipUnless(shutil.which("go"), "Go is not installed")
    @exhaustive
    def test_a_result_that_go_has_cached(self):
        (self.directory / "go.mod").write_text("module example\n")
        (self.directory / "store_test.go").write_text(
            'package example\nimport ("net"; "testing")\nfunc TestStore(t *testing.T) {\n'
            '\tif _, err := net.Dial("tcp", "store:7000"); err != nil { t.Fatal(err) }\n}\n')
        for name in "go.mod", "store_test.go":
            os.utime(self.directory / name, (0, 0))  # Go caches nothing about a file that has just changed.
        environment = {**os.environ, "GOCACHE": str(self.directory / "cache"), "GOPROXY": "off",
                       "GOFLAGS": "-vet=off", "CGO_ENABLED": "0"}
        subprocess.run(["go", "test", "-c", "-o", os.devnull], cwd=self.directory, env=environment, check=True)
        self.write({"store": f"{SMALL} store"}, check="GOFLAGS=-vet=off go test ./...")  # without bruit's -count=1
        hunt = self.hunt("--tests", 2, "--jobs", 1, status=2, env=environment)
        self.assertRegex(hunt.said, r"passes while all services are down.*\(cached\).*cached the result")

    def test_a_slow_recovery_names_the_key_that_allows_it(self):
        services = {"store": f"mkdir $BRUIT_DIR/started || sleep 300; {SMALL} store"}
        steps = {"load": "true", "check": f"{SMALL} list store"}
        self.write(services, **steps)
        hunt = self.hunt(*SHORT, "--shard", "0/1", "--junit", "junit.xml", status=1)
        for text in (hunt.said, hunt.results["late_check"], (self.directory / "junit.xml").read_text(),
                     self.merge(status=1).said, self.bruit("replay", hunt.results["finding"], status=1).said):
            self.assertRegex(text, "The check passes later.*recovery-timeout = .*8min")
        self.assertRegex(hunt.said, "(?s)\nReport: .*The check passes later", "the finding precedes the wait")
        kept = Path(hunt.results["finding"]).parent
        self.assertEqual([each for each in kept.iterdir() if each.is_dir()], [Path(hunt.results["run"]).parents[1]])
        self.write(services, recovery_timeout="8min", **steps)
        self.hunt(*SHORT)


class Files(SummaryCase):
    def test_a_disk_fault_counts_only_if_it_met_a_file(self):
        self.write()
        hunt = self.hunt("--kinds", "torn-write,disk-full", "--tests", 12, status=2)
        self.assertIn("The fault disk-full met a file in no test", hunt.said)
        self.assertEqual(sorted(hunt.results["untried"]), ["disk-full", "torn-write"])

    def test_the_summary_names_the_kinds_that_it_never_tried(self):
        self.write_store("synced")
        hunt = self.hunt("--kinds", "all", "--tests", 5, status=2)
        self.assertGreater(len(hunt.results["untried"]), 3)
        for kind in hunt.results["untried"]:
            self.assertRegex(hunt.said, rf"\nNo test had .*{kind}")
        counts = self.hunt("--kinds", "clock-offset", "--tests", 5).results["with_fault"]
        self.assertEqual([kind for kind, count in counts.items() if count > 0], ["clock-offset"])


class Identity(SummaryCase):
    def shard(self, index):
        environment = {name: value for name, value in os.environ.items() if name != "PYTHONDONTWRITEBYTECODE"}
        self.hunt(*SHORT, "--shard", f"{index}/2", env=environment)

    def test_shards_must_have_run_the_same_code(self):
        (self.directory / "the worker.py").write_text("import time, rules\ntime.sleep(1e6)\n")
        (self.directory / "rules.py").write_text("")
        self.write({"worker": f"date >> worker.log; {PYTHON} 'the worker.py'"})
        self.shard(0)
        (self.directory / "notes.txt").write_text("No program reads this.")
        self.shard(1)
        self.merge()
        for name in "rules.py", "the worker.py":
            with open(self.directory / name, "a") as file:
                file.write("# changed\n")
            self.shard(1)
            self.shard(1)  # This one reads only the compiled module.
            self.assertRegex(self.merge(status=254).said, f"different versions of .*{name}")
        for path in self.directory.glob("hunt-*.json"):
            part = json.loads(path.read_text())
            del part["files"]
            path.write_text(json.dumps({**part, "hunt_part": 1}))
        self.merge()

    def test_a_replay_names_the_file_that_has_changed(self):
        (self.directory / "the store.sh").write_text(f"{SMALL} store\n")
        self.write({"store": "sh 'the store.sh'"}, load=f"{SMALL} ask store ant", check=f"{SMALL} audit store")
        finding = self.hunt("--kinds", "power-cut", status=1).results["finding"]
        self.assertFalse(self.bruit("replay", finding, status=1).results["findings"][0]["program_changed"])
        (self.directory / "the store.sh").write_text(f"sleep 0.1; date; {SMALL} store\n")
        replay = self.bruit("replay", finding, status=1)
        self.assertTrue(replay.results["findings"][0]["program_changed"])
        self.assertIn("The application has changed in the store.sh", replay.said)

    def test_a_replay_without_a_failure_names_the_changed_file_too(self):
        (self.directory / "store.sh").write_text(f"{SMALL} store\n")
        self.write({"store": "sh store.sh"}, load=f"{SMALL} ask store ant", check=f"{SMALL} audit store")
        finding = self.hunt("--kinds", "power-cut", status=1).results["finding"]
        fixed = f"{SMALL} store synced\n"
        for text, tests, status in (fixed, 8, 0), (fixed, 1, 2), ("sleep 1d\n", 1, 2):
            with self.subTest(text, tests=tests):
                (self.directory / "store.sh").write_text(text)
                replay = self.bruit("replay", finding, "--tests", tests, status=status)
                self.assertIn("has changed in store.sh", replay.said)
                self.assertEqual("With --tests 10," in replay.said, (text, tests) == (fixed, 1))


class LargeProjects(ApplicationCase):
    def find(self, names):
        for name in names:
            (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
            (self.directory / name).write_text("")
        self.write({"store": f"cat {' '.join(names)}; {SMALL} store"}, load=f"{SMALL} ask store ant",
                   check=f"{SMALL} audit store", setup=f"{SMALL} list store")
        self.finding = Path(self.directory, self.hunt("--kinds", "power-cut", status=1).results["finding"])
        self.assertLess(self.finding.stat().st_size, 5000)
        self.assertFalse(self.bruit("replay", self.finding, status=1).results["findings"][0]["program_changed"])

    def change(self, *names):
        for name in names:
            (self.directory / name).write_text("changed\n")
        return re.search("has changed in (.*)[.]", self.bruit("replay", self.finding, status=1).said)[1]

    def test_a_small_finding_names_a_changed_source_or_else_its_directory(self):
        self.find(["main.js", "web/src/a.js", *(f"web/node_modules/p{n % 9}/{n}.js" for n in range(300)),
                   *(f"generated/{n}.js" for n in range(300))])
        self.assertEqual(self.change("main.js", "web/src/a.js", "web/node_modules/p1/1.js", "generated/7.js"),
                         "generated/, main.js, web/node_modules/ and web/src/a.js")

    def test_a_project_without_directories_has_one_hash(self):
        self.find([f"{n}.js" for n in range(300)])
        self.assertEqual(self.change("7.js"), "./")


class SuitesInOneProcess(ApplicationCase):
    client = f"{PYTHON} {NODES / 'store_client.py'}"

    def stores(self, load, **clients):
        """Each further service sends its requests at its start."""
        services = {"db": self.client} | {
            name: f"sleep 0.2; {self.client} {requests}; {self.client}" for name, requests in clients.items()}
        return self.stores_of(services, load)

    def stores_of(self, services, load):
        self.write(services, check=f"{self.client} {load}")
        self.search = self.hunt("--tests", 1, status=2)
        stores = self.search.results["application"]["direct_stores"]
        self.assertEqual("test-suites.md" in self.search.said, bool(stores))
        return stores

    def test_the_summary_says_that_the_code_in_the_load_is_never_crashed(self):
        self.assertEqual(self.stores("sql:db"), ["db"])
        self.assertIn("faults reach only db. To test your code under them, start it as a service", self.search.said)
        self.assertEqual(self.stores("redis:db"), ["db"])

    def test_a_stub_a_worker_or_a_migration_does_not_hide_it(self):
        self.assertEqual(self.stores("sql:db http:stub", stub=""), ["db"])
        self.assertEqual(self.stores("sql:db", worker="sql:db"), ["db"])
        migration = {"command": f"sleep 0.2; {self.client} redis:db", "once": True}
        self.assertEqual(self.stores_of({"db": self.client, "migrate": migration}, "redis:db"), ["db"])

    def test_a_store_without_labels_is_known_by_its_program(self):
        (self.directory / "mongod").write_text(self.client)
        self.assertEqual(self.stores_of({"db": "sh ./mongod --quiet"}, "other:db"), ["db"])

    def test_a_load_that_calls_the_application_gets_no_such_advice(self):
        self.assertEqual(self.stores("http:api sql:db", api="sql:db"), [])
        self.assertEqual(self.stores("redis:db", worker="redis:db"), [])
        self.assertEqual(self.stores("other:db"), [])


class WhileASearchRuns(ApplicationCase):
    def search_until(self, lines, action, *flags):
        """Calls `action` with the search when its commands have written so many lines to out/lines."""
        (self.directory / "out").mkdir()
        (self.directory / "out/lines").touch()
        with subprocess.Popen([BRUIT, "hunt", "--seed", "1", "--jobs", "1", "--kinds", "pause", "--for", "4min",
                               *flags], cwd=self.directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True) as search:
            while search.poll() is None and (self.directory / "out/lines").read_text().count("\n") < lines:
                time.sleep(0.01)
            action(search)
            return search.communicate()[0]

    def test_an_edit_is_named_instead_of_chance(self):
        (self.directory / "check.sh").write_text("true\n")
        self.write(load="echo >> out/lines", check="sh check.sh", shared=["out"], blind_check="accept")
        said = self.search_until(3, lambda _: (self.directory / "check.sh").write_text("false\n"))
        self.assertRegex(said, r"(?s)Found a failure.*has changed in check.sh during the search")
        self.assertNotIn("on chance", said)

    def test_an_interrupt_before_the_first_load_says_nothing_of_the_load(self):
        self.write({"s": {"prepare": "while echo >> out/lines; do /bin/true; done", "command": "sleep 1d"}},
                   shared=["out"])
        said = self.search_until(20, lambda search: search.send_signal(signal.SIGINT), "--json", "results.json")
        self.assertIn("Interrupted", said)
        self.assertNotIn("the load", said)
        self.assertEqual(json.loads((self.directory / "results.json").read_text())["application"]["round_size"], 0)
