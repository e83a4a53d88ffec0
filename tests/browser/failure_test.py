"""The report of a failed run opens on the failure, with the lines of the nodes' logs.

Usage: failure_test.py BRUIT [unittest arguments]
"""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from selenium.webdriver.common.by import By

from browser import console_errors, frame, open_browser, open_report, set_viewport

BRUIT = os.path.abspath(sys.argv.pop(1))
FAILING = Path(__file__).resolve().parents[1] / "virtual_time/nodes/failing.py"
COPYING = FAILING.with_name("copying.py")
SMALL = f"{sys.executable} -S {FAILING.with_name('small_app.py')}"
SHOP = FAILING.parents[3] / "examples/applications/shop"
HOSTILE = "</script><img src=x onerror=window.broken=1><script>window.broken=1</script><!-- @DATA@ & <u>"


class FailureTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.driver = open_browser(1280, 900)
        cls.addClassCleanup(cls.driver.quit)

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="bruit-browser-")
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def tearDown(self):
        self.assertEqual(console_errors(self.driver), [])

    def bruit(self, *arguments):
        done = subprocess.run([BRUIT, *map(str, arguments)], cwd=self.folder, capture_output=True, text=True)
        if "virtual time is unavailable" in done.stderr:
            self.skipTest(done.stderr)
        self.assertIn(done.returncode, (1, 255), done.stderr)
        open_report(self.driver, next(self.folder.rglob("report.html")))
        frame(self.driver)
        return done.stdout

    def open_ids(self, nodes, *arguments):
        self.bruit("test", "--virtual-time", "-w", "unique-ids", "--node-count", nodes, "--rate", 20, "--time-limit", 5,
                   "--seed", 1, "--bin", sys.executable, "--", FAILING, *arguments)

    def value(self, expression):
        frame(self.driver)
        return self.driver.execute_script(f"return {expression}")

    def rows(self, kind):
        return self.value(f"[...document.querySelectorAll('#events tr.{kind}')]"
                          ".map((row) => [...row.cells].map((cell) => cell.textContent))")

    def open_application(self, file, *faults):
        (self.folder / "faults.txt").write_text("\n".join(["scenario 8", *faults, ""]))
        self.bruit("test", "--app", file, "--seed", 1, "--schedule", "faults.txt")

    def test_the_report_of_an_application_opens_on_the_packets_around_the_fault(self):
        self.open_application(shutil.copytree(SHOP, self.folder / "shop"), "0s kill warehouse",
                              "100ms restart warehouse")
        labels = self.value("bruit.spaceTime.stats.labels")
        for label in "kill warehouse", "POST order", "refused":
            self.assertIn(label, labels)
        rows = [[who.partition(",")[0], text] for _, who, text in self.rows("message")]
        self.assertIn(["warehouse → shop", "the connection is refused"], rows)
        self.assertTrue(any(who == "test → shop" and text.startswith("POST /order-") for who, text in rows), rows)
        self.assertIn("the warehouse did not take", str(self.rows("line")))
        self.assertFalse({"init", "load", "check"} & set(self.value("bruit.data.types.map((each) => each.name)")))
        self.assertRegex(self.value("document.querySelector('h1').textContent"), "^The check failed after warehouse")
        self.assertEqual(self.value("document.querySelector('#verdict').textContent"), "Failed")
        self.assertLess(self.value("document.querySelector('#spacetime').getBoundingClientRect().bottom"), 720)
        self.assertTrue(any("the check did not pass: FAIL: test_each_order" in label for label in labels), labels)
        self.assertEqual(self.value("bruit.failure.named.map((each) => each.isExcused)"), [False, True])
        self.assertNotIn('HTTP/1.1" 200', str(self.rows("line")))
        self.driver.find_element(By.ID, "show-echoes").click()
        self.assertIn('HTTP/1.1" 200', str(self.rows("line")))
        self.driver.find_element(By.CSS_SELECTOR, "#steps .bad").click()
        self.assertIn("the check did not pass", self.rows("named")[0][2])

    def assert_first_screens_have(self, *texts):
        self.addCleanup(set_viewport, self.driver, 1280, 900)
        for width, height in (390, 844), (1366, 650):
            set_viewport(self.driver, width, height)
            for text in texts:
                self.assertIn(text, self.value("document.querySelector('#gist').textContent"))
            self.assertTrue(self.value("[...document.querySelectorAll('#gist dd')]"
                                       ".every((each) => each.scrollHeight <= each.clientHeight)"))
            self.assertLess(self.value("document.querySelector('#spacetime').getBoundingClientRect().bottom"), height)
            self.assertEqual(self.value("document.documentElement.scrollWidth"), width)
            yield

    def test_the_first_screen_has_the_failing_test_and_the_request_in_flight(self):
        self.open_application(shutil.copytree(SHOP, self.folder / "shop"), "5ms kill warehouse",
                              "100ms restart warehouse")
        for _ in self.assert_first_screens_have("test_each_order_of_the_shop_is_shipped", '"POST /order-',
                                                "of test to shop was in flight"):
            self.assertIn("kill warehouse", self.value("bruit.spaceTime.stats.labels"))

    def test_the_requests_of_a_race_have_labels_of_their_own(self):
        self.open_application(shutil.copytree(SHOP.with_name("signup"), self.folder / "signup"),
                              "0s race test -> api segment 1")
        for _ in self.assert_first_screens_have("test_a_second_sign_up_creates_no_account", "sent a copy",
                                                "arrived together with the original"):
            self.assertEqual(sorted(self.value("bruit.spaceTime.stats.labels")[:2]),
                             ["the copy: POST /signup/ada", "the original: POST /signup/ada"])
        self.assertLessEqual(set(self.value("bruit.data.types.map((each) => each.name)")),
                             {"GET accounts", "POST accounts ada", "POST signup ada", "OK", "body", "refused"})

    def test_a_power_cut_is_in_view_after_a_sync_and_its_losses_are_among_the_reasons(self):
        (self.folder / "bruit.toml").write_text(
            f'version = 2\nload = "for i in $(seq 30); do {SMALL} ask store w$i; sleep 0.1; done"\n'
            f'check = "{SMALL} audit store"\n[services]\nstore = "{SMALL} store"\n')
        self.open_application("bruit.toml", "0s sync", "2500.7ms power-cut store undo all", "2.6s restart store")
        self.assertIn(["2.500 s", "fault"], [row[:2] for row in self.rows("fault")])
        self.assertRegex(self.value("document.querySelector('#reasons .bad').textContent"),
                         r"lost power at 2\.500 s(?s:.*)On store at 2\.500 s, .* words was lost")
        self.assertNotIn("On store at", self.value("document.querySelector('#notices').textContent"))
        self.assertNotIn("Operations", self.value("document.querySelector('#figures').textContent"))

    def test_a_line_is_drawn_after_the_fault_that_has_caused_it(self):
        (self.folder / "bruit.toml").write_text(
            f'version = 2\nload = "{SMALL} ask store ant; sleep 2; {SMALL} ask store bee"\ncheck = "false"\n'
            f'[services]\nstore = "echo starting; {SMALL} store"\n')
        self.open_application("bruit.toml", "1s kill store", "1.1s restart store")
        self.assertEqual(self.value("bruit.view.axis.name"), "events")
        self.assertGreater(self.value("bruit.log.position(bruit.data.log.text.lastIndexOf('starting'))"),
                           self.value("bruit.view.axis.first(bruit.data.faults[0].from)"))
        self.assertEqual(self.value("bruit.data.failure.operations.map((each) => each.hasPassed)"), [False, True])

    def test_the_report_of_a_command_has_its_fault_and_its_steps_without_any_packet(self):
        (self.folder / "bruit.toml").write_text('version = 2\nload = "sleep 1; : > $BRUIT_DIR/f"\n'
                                                'check = "cat $BRUIT_DIR/f"\n')
        self.open_application("bruit.toml", "500ms kill test", "600ms restart test")
        self.assertIn("kill test", self.value("bruit.spaceTime.stats.labels"))
        self.assertIn("check begins", str(self.rows("line")))
        self.assertEqual(self.value("bruit.data.failure.operations.map((each) => each.hasPassed)"), [False, False])

    def test_the_guilty_operations_are_in_view_with_labelled_arrows_and_log_lines_at_their_times(self):
        self.open_ids(1, "hostile", HOSTILE)
        self.assertEqual(self.value("[...document.querySelectorAll('main > section:not([hidden])')][0].id"),
                         "spacetime-section")
        self.assertEqual(self.value("bruit.failure.inView().map((each) => each.text)"), ['generate "n0-25" -> ok'] * 2)
        self.assertIn("generate_ok", self.value("bruit.spaceTime.stats.labels"))
        times = {text: at for at, _, text in self.rows("line")}
        self.assertEqual([times[f"request {count} {HOSTILE}"] for count in (49, 50)],
                         [at for at, _, _ in self.rows("named")])
        self.assertNotIn(f"request 90 {HOSTILE}", times)
        self.assertIsNone(self.value("window.broken ?? document.querySelector('#events img, #events u')"))

        # The list follows the diagram.
        self.driver.find_element(By.ID, "zoom-all").click()
        self.assertIn(f"request 5 {HOSTILE}", [text for _, _, text in self.rows("line")])
        self.driver.find_element(By.ID, "zoom-failure").click()
        self.assertEqual(len(self.rows("line")), len(times))

    def test_the_interval_of_a_crash_ends_at_the_crash(self):
        self.open_ids(2, "crashes")
        self.assertRegex(self.rows("named")[-1][2], "^node n0 exited")
        self.assertIn("KeyError: 'the second failure'", [text for _, _, text in self.rows("line")])
        self.assertIs(self.value("bruit.data.failure.to === bruit.failure.inView().find((each) => each.node === 0).to"),
                      True)
        traceback = self.driver.find_element(By.CSS_SELECTOR, "#reasons li code")
        self.assertIn("Traceback", traceback.text)
        self.assertIn("monospace", traceback.value_of_css_property("font-family"))

    def test_late_and_repeated_arrivals_and_cut_links_are_drawn_and_echoes_are_hidden(self):
        schedule = self.folder / "schedule.txt"
        schedule.write_text("\n".join([
            "scenario 4", "0s hold n0 -> n1 message 1", "0s double n0 -> n2 message 1 after 500ms",
            "50ms cut n2 -> n0", "700ms release n0 -> n1 message 1",
            "100ms client n0 write 0 1", "200ms client n0 write 0 2", "1s client n1 read 0", ""]))
        self.bruit("test", "--virtual-time", "-w", "lin-kv", "--node-count", 3, "--concurrency", 6, "--time-limit", 2,
                   "--network", "ideal", "--seed", 1, "--schedule", schedule, "--bin", sys.executable, "--", COPYING)
        labels = self.value("bruit.spaceTime.stats.labels")
        for label in ("copy late, out of order, arrives at 0.700 s", "copy duplicated, arrives at 0.600 s",
                      "cut n2 → n0"):
            self.assertIn(label, labels)
        self.assertEqual(self.value("bruit.cuts.inView()"), ["n2 → n0"])
        self.assertEqual([row[:2] for row in self.rows("delivery")],
                         [["0.600 s", "n2 ← n0, duplicated"], ["0.700 s", "n1 ← n0, late, out of order"]])

        self.assertEqual({text for _, _, text in self.rows("line")}, {"stores 1", "stores 2"})
        self.assertRegex(self.driver.find_element(By.ID, "events").text, r"\d+ log lines that only echo a message")
        self.driver.find_element(By.ID, "show-echoes").click()
        self.assertTrue(any(text.startswith("Received {") for _, _, text in self.rows("line")))

    def test_the_finding_of_a_raft_hides_its_heartbeats_and_has_its_command(self):
        said = self.bruit("hunt", "--virtual-time", "-w", "lin-kv", "--seed", 1, "--for", "5min", "--shrink-tests", 20,
                          "--bin", Path(BRUIT).with_name("raft"), "--", "--bug", "leader-read")
        self.assertEqual(self.driver.find_element(By.ID, "verdict").text, "Invalid")
        self.assertIn(self.driver.find_element(By.ID, "kinds").text + "\n", said)
        self.assertIn(f"  {self.driver.find_element(By.CSS_SELECTOR, '.replay code').text}\n", said)
        self.assertGreaterEqual(self.value("bruit.failure.inView().length"), 2)
        without = self.value("bruit.spaceTime.stats.inView")
        self.driver.find_element(By.ID, "hide-heartbeats").click()
        self.assertGreater(self.value("bruit.spaceTime.stats.inView"), without)


if __name__ == "__main__":
    unittest.main()
