"""`bruit serve` in a real browser: the store browsed, two runs compared, a live cluster broken and mended.

Usage: serve_test.py BRUIT [unittest arguments]
"""
import csv
import json
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
import urllib.parse

from selenium.webdriver.common.by import By

from browser import console_errors, open_browser, set_dark, set_viewport, wait_for
from live_page import LivePageTests
from register_histories import call, write_history

BRUIT = sys.argv.pop(1) if len(sys.argv) > 1 and not sys.argv[1].startswith("-") else "bruit"


def start_server(store):
    """The process, the address it answers at, and the query with its token."""
    server = subprocess.Popen([BRUIT, "serve", "--port", "0", "--store", store], stdout=subprocess.PIPE, text=True)
    return server, *re.match(r"(http://\S+)/(\?token=\w+)  runs in", server.stdout.readline()).groups()


def take_challenge(store, *arguments):
    """Adds one run to the store, and returns its directory. The test with partitions is removed."""
    ended = subprocess.run([BRUIT, "challenge", *arguments, "--sim", "--store", store, "--json", "-"],
                           capture_output=True, text=True, check=False, timeout=60)
    first, *others = (outcome["folder"] for outcome in json.loads(ended.stdout))
    for folder in others:
        shutil.rmtree(folder)
    return first


def random_faults(generator, nodes, seconds):
    """Lines of a schedule, as the buttons of the live page write them."""
    lines = []
    for _ in range(generator.randint(1, 4)):
        a, b = (f"n{node}" for node in generator.sample(range(nodes), 2))
        faults = generator.choice([(f"kill {a}", f"restart {a}"), (f"pause {a}", f"resume {a}"),
                                   (f"cut {a} <-> {b}", f"mend {a} <-> {b}"), (f"cut {a} -> {b}", f"mend {a} <-> {b}")])
        times = sorted(generator.sample(range(seconds * 1_000_000), generator.randint(1, 2)))
        lines += [f"{time}us {fault}" for time, fault in zip(times, faults, strict=False)]
    return lines


class ServeTest(LivePageTests, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory(prefix="bruit-browser-")
        for strategy in ("tree", "rounds"):
            name = ["--name", "with retries " * 9] if strategy == "tree" else []
            take_challenge(cls.folder.name, "3d", "--strategy", strategy, *name)
        cls.server, cls.address, cls.login = start_server(cls.folder.name)
        cls.driver = open_browser(1366, 900)

    @classmethod
    def tearDownClass(cls):
        cls.driver.quit()
        cls.server.terminate()
        cls.server.wait(timeout=10)
        cls.server.stdout.close()
        cls.folder.cleanup()

    def tearDown(self):
        # The page requests one simulation per cluster and shows the first refusal, so the second can be logged at any
        # later time. Leaving the page keeps it out of the next test's log.
        self.driver.get("about:blank")
        errors = console_errors(self.driver)
        if self.expects_refusals:
            errors = [error for error in errors if not re.search(r"/api/simulate - .* status of 400", error["message"])]
        self.assertEqual(errors, [])

    def open(self, path):
        self.driver.get(self.address + path + (self.login.replace("?", "&") if "?" in path else self.login))

    def open_live(self, address_part):
        self.driver.get("about:blank")  # a new part of an address alone loads nothing
        self.driver.get(f"{self.address}/live{address_part}")

    def assert_agrees_with_sim(self, column):
        """Runs the command that the page offers for a cluster, and returns whether that cluster has passed."""
        command = self.copy_box(("left_command", "right_command")[column])
        ended = subprocess.run(["sh", "-c", command.replace("bruit sim", shlex.quote(BRUIT) + " sim --csv -", 1)],
                               capture_output=True, text=True, timeout=120, check=False)
        status = {"passed": 0, "failed": 1, "unknown": 2}[self.figure("Verdict", column).partition(":")[0]]
        self.assertEqual(ended.returncode, status, command + ended.stderr)
        self.assertNotIn("without effect", ended.stderr)
        (run,) = csv.DictReader(ended.stdout.splitlines())
        shown = [self.figure(name, column).replace(",", "")
                 for name in ("Trace hash", "Values lost", "Values lost with their only holder")]
        self.assertEqual(shown, [run["trace_hash"], run["lost"], run["died"]], command)
        return status == 0

    def test_offers_commands_that_repeat_the_scene(self):
        for address in ("#schedule=8s kill n0&schedule=8s restart n0",
                        "#nodes=7&rate=33.3&latency_ms=12.5&distribution=exponential&seconds=4.25&seed=9&faults=chaos"
                        "&network=maelstrom&deadline=330&median_latency_ms=200&left=batched-tree&flush_ms=70"):
            self.start(address)
            for column in 0, 1:
                self.assert_agrees_with_sim(column)

    def test_agrees_with_sim_on_random_schedules(self):
        scene = {"nodes": 5, "rate": 20, "seconds": 6, "flush_ms": 100}
        self.start("#" + urllib.parse.urlencode(scene))
        generator, verdicts = random.Random(1), set()
        for _ in range(50 if "BRUIT_EXHAUSTIVE" in os.environ else 10):
            faults = random_faults(generator, scene["nodes"], scene["seconds"])
            for strategies in ("flood", "reliable-flood"), ("tree", "batched-tree"), ("flood", "rounds"):
                address = urllib.parse.urlencode({**scene, "left": strategies[0], "right": strategies[1],
                                                  "schedule": faults}, doseq=True)
                self.driver.execute_script("location.hash = arguments[0]", address)
                wait_for(self.driver, f"document.getElementById('right_command').value.includes('y {strategies[1]} ')")
                verdicts |= {self.assert_agrees_with_sim(column) for column in (0, 1)}
        self.assertEqual(verdicts, {True, False})

    def test_shows_only_the_live_page_without_the_token(self):
        self.open("/")
        for page in "Live", "Runs":
            self.driver.find_element(By.LINK_TEXT, page).click()
            wait_for(self.driver, f"document.querySelector('header [aria-current]')?.textContent === '{page}'")
        wait_for(self.driver, "document.querySelectorAll('tbody tr').length === 2")
        self.assertEqual(self.driver.get_cookies(), [], "a cookie would reach every port of the host")
        self.driver.get(self.address)
        self.assertIn("lacks the token", self.text("body"))
        self.driver.get("about:blank")
        console_errors(self.driver)  # the refusal
        self.start()

    def test_lists_runs_and_opens_one(self):
        self.open("/")
        wait_for(self.driver, "document.querySelectorAll('tbody tr').length === 2")
        first = self.text("tbody tr")
        self.assertIn("rounds", first)
        self.assertIn("valid", first)
        self.driver.find_element(By.CSS_SELECTOR, "tbody tr a").click()
        wait_for(self.driver, "document.querySelector('pre')")
        self.assertIn("rounds", self.text("table"))
        self.assertIn("history.edn", self.text("main"))
        self.driver.find_element(By.CSS_SELECTOR, "summary").click()
        self.assertIn('"stable-latencies"', self.text("pre"))

    def test_shows_the_reason_and_the_picture_of_a_jepsen_run(self):
        run = os.path.join(self.folder.name, "etcd", "20260101T000000.000-0500")
        os.makedirs(run)
        self.addCleanup(shutil.rmtree, os.path.dirname(run))
        write_history(os.path.join(run, "history.edn"), [*call(0, "write", 1), *call(1, "read", '"<u>"')])
        with open(os.path.join(run, "results.edn"), "w", encoding="utf-8") as file:
            file.write("{:linear {:valid? false}, :valid? false}")
        self.open("/run/etcd/" + os.path.basename(run))
        wait_for(self.driver, "document.querySelector('#check a')")
        self.assertIn('A read returned "<u>"', self.text("#check"))
        self.driver.find_element(By.LINK_TEXT, "Open the report").click()
        wait_for(self.driver, "document.documentElement.dataset.ready === 'true'", 30)
        self.assertIn("fits no valid order", self.text("#register figcaption"))

    def test_the_list_fits_a_phone_and_is_filtered_by_words(self):
        try:
            for width in (390, 768, 1024, 1280):
                for dark in (False, True):
                    set_viewport(self.driver, width, 844)
                    set_dark(self.driver, dark)
                    self.open("/")
                    wait_for(self.driver, "document.querySelectorAll('tbody tr').length === 2")
                    self.assertEqual(self.js("document.documentElement.scrollWidth"), width)
            box = self.driver.find_element(By.ID, "filter")
            box.send_keys("valid TREE")
            wait_for(self.driver, "document.querySelectorAll('tbody tr').length === 1")
            box.clear()
            box.send_keys("rounds")
            wait_for(self.driver, "document.querySelector('tbody').textContent.includes('rounds')")
            self.assertLess(self.js("document.querySelector('tbody a').offsetHeight"), 30, "a date has one line")
        finally:
            set_viewport(self.driver, 1366, 900)
            set_dark(self.driver, False)

    def test_shows_a_report_without_giving_it_the_site(self):
        self.open("/")
        wait_for(self.driver, "document.querySelector('tbody tr a')")
        self.driver.find_element(By.CSS_SELECTOR, "tbody tr a").click()
        wait_for(self.driver, "document.querySelector('pre')")
        self.driver.find_element(By.LINK_TEXT, "Open the report").click()
        wait_for(self.driver, "document.documentElement.dataset.ready === 'true'", 30)
        self.assertEqual(self.js("self.origin"), "null")
        self.assertNotIn(self.login.partition("=")[2], self.js("location.href + document.referrer"))

    def find_bug_in_application(self, check="cat done"):
        """Adds the finding of a search to the store, and a run of `bruit test`."""
        project = os.path.join(self.enterContext(tempfile.TemporaryDirectory()), "ledger")
        os.mkdir(project)
        with open(os.path.join(project, "bruit.toml"), "w", encoding="utf-8") as file:
            file.write(f'load = "sleep 1; echo > done"\ncheck = "{check}"\n')
        for command, folder in ("hunt", "hunt"), ("test", "application"):
            self.addCleanup(shutil.rmtree, os.path.join(self.folder.name, folder), ignore_errors=True)
            ended = subprocess.run([os.path.abspath(shutil.which(BRUIT)), command, "--seed", "1", "--store",
                                    self.folder.name], cwd=project, capture_output=True, text=True, check=False)
            if "is unavailable" in ended.stderr or "are unavailable" in ended.stderr:
                self.skipTest(ended.stderr)

    def test_names_applications_and_tells_valid_runs_from_invalid_ones(self):
        self.find_bug_in_application()
        self.addCleanup(set_viewport, self.driver, 1366, 900)
        set_viewport(self.driver, 390, 844)
        self.open("/")
        wait_for(self.driver, "document.querySelectorAll('tbody tr').length === 4")
        self.assertIn("bruit replay", self.text("tbody"))
        self.assertEqual(self.js("document.documentElement.scrollWidth"), 390)
        self.assertEqual(self.text("td[data-head=Program]"), "ledger")
        for box in self.driver.find_elements(By.CSS_SELECTOR, "tbody input")[:2]:
            box.click()
        box = self.driver.find_element(By.ID, "filter")
        box.send_keys("valid")
        wait_for(self.driver, "document.querySelectorAll('tbody tr').length === 3")
        self.assertNotIn("INVALID", self.text("tbody"))
        self.driver.find_element(By.ID, "submit").click()
        wait_for(self.driver, "document.querySelector('#comparison thead')")
        self.assertEqual(len(re.findall(r"ledger\s+seed \d+, 20", self.text("thead"))), 2)
        self.assertEqual(self.js("""[...document.querySelectorAll('tbody tr:has(th)')]
            .filter((row) => row.textContent === row.firstChild.textContent).map((row) => row.textContent)"""), [])

    def test_asks_for_the_latest_change_only_while_one_is_simulated(self):
        self.start()
        asked = self.js("""(() => { const real = window.fetch; window.asked = 0;
            window.fetch = (path, ...rest) => { window.asked += path === '/api/simulate'; return real(path, ...rest); };
            for (let i = 0; i < 20; ++i) document.getElementById('apply').click();
            return window.asked; })()""")
        self.assertEqual(asked, 2, "one for each cluster")
        wait_for(self.driver, "window.asked === 4")

    def test_goes_on_when_the_second_refusal_comes_late(self):
        self.expects_refusals = True
        self.start()
        self.js("""(() => { const real = window.fetch; let calls = 0;
            const released = new Promise((resolve) => { window.release = resolve; });
            window.fetch = async (path, ...rest) => {
              if (path !== '/api/simulate' || ++calls !== 2) return real(path, ...rest);
              await released;
              const response = await real(path, ...rest);
              window.late = response.status;
              return response;
            }; })()""")
        self.enter("nodes", "1000")
        wait_for(self.driver, "document.getElementById('error').textContent !== ''", 30)
        self.after_new_run(lambda: self.enter("nodes", "5"))
        self.js("window.release()")
        wait_for(self.driver, "window.late === 400", 30)
        self.assertEqual(self.text("#error"), "")

    def add_runs(self):
        """Two runs that differ only in their challenge, of which 3d misses its median, and one with a longer seed."""
        runs = [take_challenge(self.folder.name, challenge, "--strategy", "batched-tree", "--seed", seed, "--no-report")
                for challenge, seed in (("3d", "17"), ("3e", "17"), ("3b", "4178"))]
        for run in runs:
            self.addCleanup(shutil.rmtree, run)
        return [os.path.relpath(run, self.folder.name) for run in runs]

    def test_the_filter_takes_numbers_exactly_and_reads_the_missed_limits(self):
        self.add_runs()
        self.open("/")
        wait_for(self.driver, "document.querySelectorAll('tbody tr').length === 5")
        box = self.driver.find_element(By.ID, "filter")
        for words, workloads in (("seed 17", ["3e", "3d"]), ("seed 4", []), ("5 nodes", ["3b"]), ("median", ["3d"]),
                                 ("25 nodes seed 17 3e", ["3e"]), ("null", [])):
            box.clear()
            box.send_keys(words)
            self.assertEqual(self.js("[...document.querySelectorAll('td[data-head=Workload]')].map((td) => td.textContent)"),
                             [f"broadcast {name}" for name in workloads], words)

    def test_a_comparison_and_the_page_of_a_run_use_the_names_of_the_list(self):
        first, second, _ = self.add_runs()
        self.addCleanup(set_viewport, self.driver, 1366, 900)
        set_viewport(self.driver, 390, 844)
        self.open("/compare?" + urllib.parse.urlencode({"a": first, "b": second}))
        wait_for(self.driver, "document.querySelector('#comparison thead')")
        self.assertEqual([link.text for link in self.driver.find_elements(By.CSS_SELECTOR, "thead a")],
                         ["broadcast 3d, batched-tree", "broadcast 3e, batched-tree"])
        self.assertLessEqual(self.js("document.querySelector('thead th:last-child').getBoundingClientRect().right"), 390)
        self.driver.find_element(By.CSS_SELECTOR, "thead a").click()
        wait_for(self.driver, "document.querySelector('pre')")
        self.assertRegex(self.text("h1"), "^broadcast 3d, batched-tree, 20")
        self.assertEqual(self.driver.title, "broadcast 3d, batched-tree · bruit")

    def test_the_report_of_a_search_is_on_the_first_screen(self):
        self.find_bug_in_application(check="seq 60; cat done")
        self.addCleanup(set_viewport, self.driver, 1366, 900)
        set_viewport(self.driver, 390, 500)
        self.open("/run/hunt/" + next(name for name in os.listdir(os.path.join(self.folder.name, "hunt")) if name[0] == "2"))
        wait_for(self.driver, "document.querySelector('pre')")
        bottom = "document.querySelector('{}').getBoundingClientRect().bottom"
        self.assertGreater(self.js(bottom.format(".replay:last-of-type")), 500)
        self.assertLess(self.js(bottom.format("a.button")), 500)

    def test_compares_two_runs(self):
        self.open("/")
        wait_for(self.driver, "document.querySelectorAll('tbody input').length === 2")
        button = self.driver.find_element(By.ID, "submit")
        self.assertFalse(button.is_enabled())
        for box in self.driver.find_elements(By.CSS_SELECTOR, "tbody input"):
            box.click()
        button.click()
        wait_for(self.driver, "document.querySelectorAll('tbody tr').length > 10")
        rows = [row.text for row in self.driver.find_elements(By.CSS_SELECTOR, "tbody tr")]
        # The older one is on the left.
        self.assertIn("Strategy tree rounds", rows)
        cost = next(row for row in rows if row.startswith("Messages/op between nodes"))
        self.assertIn("−9", cost)  # rounds takes some 95 % fewer


if __name__ == "__main__":
    unittest.main(verbosity=2)
