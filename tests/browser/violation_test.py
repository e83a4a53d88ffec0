"""The pictures of registers, mutexes, banks, counters and cycles in a real browser.

Usage: violation_test.py BRUIT [unittest arguments]
"""
import json
import os
import subprocess
import sys
import tempfile
import unittest

from selenium.webdriver.common.by import By

from browser import console_errors, contrast, frame, open_browser, open_report, set_dark, set_viewport
from register_histories import call, long_register_history, stale_read_among_crashes, write_history

BRUIT = sys.argv.pop(1) if len(sys.argv) > 1 and not sys.argv[1].startswith("-") else "bruit"
WRONG_NODES = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "wrong_nodes")
HOSTILE = "</script><img src=x onerror=window.broken=1><script>window.broken=1</script><!-- @DATA@ & <u>"


class ViolationTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.driver = open_browser(1280, 900)

    @classmethod
    def tearDownClass(cls):
        cls.driver.quit()

    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="bruit-browser-")
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def tearDown(self):
        self.assertEqual(console_errors(self.driver), [])
        set_dark(self.driver, False)
        set_viewport(self.driver, 1280, 900)

    def open_page_of(self, path, *flags):
        page = os.path.join(self.folder, "page.html")
        done = subprocess.run([BRUIT, "report", path, "-o", page, *flags], capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stderr)
        open_report(self.driver, page)

    def open(self, entries, *flags, **form):
        self.open_page_of(write_history(os.path.join(self.folder, "history.edn"), entries, **form), *flags)

    def all(self, selector):
        return self.driver.find_elements(By.CSS_SELECTOR, selector)

    def text(self, selector):
        return self.driver.find_element(By.CSS_SELECTOR, selector).text

    def texts(self, selector):
        return self.driver.execute_script(
            "return [...document.querySelectorAll(arguments[0])].map((e) => e.firstChild.textContent)", selector)

    def assert_marked(self, index, label):
        """One operation is marked, in the colour of failure, and its end is visible without scrolling."""
        frame(self.driver)
        (culprit,) = self.all(".operation.culprit")
        self.assertEqual((culprit.get_attribute("data-index"), culprit.text), (str(index), label))
        self.assertTrue(self.driver.execute_script("""
            const bar = arguments[0].querySelector('rect');
            const box = bar.getBoundingClientRect();
            const red = getComputedStyle(document.querySelector('figcaption .bad')).color;
            return getComputedStyle(bar).fill === red && document.elementFromPoint(box.right - 3, box.top + 3) === bar;
            """, culprit))

    def test_marks_the_violation_among_six_operations(self):
        self.open(stale_read_among_crashes())
        self.assert_marked(11, "read 1")
        self.assertEqual((self.text("h1"), self.text("#verdict")), ("lin-kv", "Invalid"))
        self.assertIn("can only have held 3, 4", self.text("#reasons"))
        self.assertEqual(self.texts(".lane"), [f"process {i}" for i in range(4)])
        self.assertEqual(self.texts(".operation.ordered text"), ["write 1", "write 2", "read 2", "cas 2 → 3"])
        self.assertEqual(self.texts(".operation.indeterminate text"), ["write 4 ?"])
        self.assertEqual(self.texts(".state text"), ["nil", "1", "2", "3"])
        self.assertEqual(self.text(".objection"), "needs 1, finds 3")

    def test_shows_an_order_for_each_possible_state(self):
        self.open(stale_read_among_crashes())
        self.assertEqual(self.texts(".possible-states button"), ["3", "4"])
        self.all(".possible-states button")[1].click()
        self.assertEqual(self.texts(".state text"), ["nil", "1", "2", "3", "4"])
        self.assertEqual(self.texts(".step text"), ["1", "2", "3", "4", "5"])
        self.assertEqual(self.text(".objection"), "needs 1, finds 4")

    def test_marks_the_violation_among_ten_thousand_operations(self):
        entries, index = long_register_history(10_000, wrong_at=9_000, crash_rate=0.03)
        self.assertGreater(len({entry[0] for entry in entries}), 200)
        self.open(entries)
        self.assert_marked(index, "read 99")
        self.assertLess(len(self.all(".lane")), 15)
        self.assertGreater(len(self.all(".step")), 4)
        self.assertIn("No successful or indeterminate operation writes that state", self.text("#register"))
        self.assertRegex(self.text(".order-words"), r"has \d,\d{3} operations.* \d{2,} earlier operations with an unk")

    def test_draws_bars_in_proportion_on_request(self):
        self.open(stale_read_among_crashes())
        self.all("[name=to-scale]")[0].click()
        scales = self.driver.execute_script("""
            return bruit.data.registers[0].operations.map(({ invoked, completed }) => (completed.time - invoked.time)
              / document.querySelector(`[data-index="${completed.index}"] rect`).width.baseVal.value)""")
        self.assertAlmostEqual(min(scales), max(scales), places=2)

    def test_uses_the_order_of_events_without_times(self):
        self.open(stale_read_among_crashes(), has_times=False)
        self.assert_marked(11, "read 1")
        self.assertEqual(self.texts(".lane-names .tick"), ["index"])
        self.assertEqual(self.all("[name=to-scale]"), [])
        self.assertFalse(self.all("#time-section")[0].is_displayed())

    def test_accepts_times_since_1970(self):
        self.open(stale_read_among_crashes(), first_time=1_700_000_000 * 10**9)
        self.assert_marked(11, "read 1")
        self.assertEqual(self.driver.execute_script("return Chart.getChart('rate-chart').scales.x.max"), 1)

    def test_shows_a_failed_write_of_the_value_however_long_ago(self):
        others = [entry for i in range(30) for entry in call(1, "write", i % 3)]
        self.open([*call(0, "write", 7, "fail"), *others, *call(2, "read", 7)])
        self.assert_marked(63, "read 7")
        self.assertEqual(self.texts(".operation.source text"), ["write 7 failed"])
        self.assertIn("A failed operation would have written that state", self.text("#register"))

    def test_offers_each_key_that_is_not_linearizable(self):
        entries = []
        for key, read in ((":a", 5), (":b", 1), (":c", 6)):
            entries += [*call(0, "write", f"[{key} 1]"), *call(0, "cas", f"[{key} [{read + 1} 2]]", "fail"),
                        (1, "invoke", ":read", f"[{key} nil]"), (1, "ok", ":read", f"[{key} {read}]")]
        self.open(entries)
        self.assertEqual(self.texts(".keys button"), [":a", ":c"])
        self.assert_marked(5, "read 5")
        self.all(".keys button")[1].click()
        self.assert_marked(17, "read 6")
        self.assertEqual(self.texts(".operation.failed text"), ["cas 7 → 2 failed"])

    def test_draws_no_violation_for_a_valid_history(self):
        self.open([*call(0, "write", 1), *call(1, "read", 1)])
        self.assertEqual(self.text("#verdict"), "Valid")
        self.assertFalse(self.all("#violation-section")[0].is_displayed())

    def test_opens_a_run_of_bruit_with_the_reason_and_the_picture(self):
        subprocess.run([BRUIT, "test", "-w", "lin-kv", "--bin", os.path.join(WRONG_NODES, "old-reads"),
                        "--node-count", "1", "--concurrency", "4n", "--rate", "100", "--time-limit", "3", "--seed", "1",
                        "--store", self.folder], capture_output=True, check=False, timeout=120)
        with open(os.path.join(self.folder, "latest", "results.json"), encoding="utf-8") as file:
            workload = json.load(file)["workload"]
        op = workload["results"][str(workload["failures"][0])]["linearizable"]["op"]
        open_report(self.driver, os.path.join(self.folder, "latest", "report.html"))
        self.assertIn("not linearizable", self.text("#reasons"))
        self.assert_marked(op["index"], f"read {op['value'][1]}")
        self.assertEqual(self.texts(".lane.culprit"), [f"process {op['process']} (n0)"])

    def test_states_both_verdicts_if_they_differ(self):
        write_history(os.path.join(self.folder, "history.edn"), [*call(0, "write", 1), *call(1, "read", 1)])
        with open(os.path.join(self.folder, "results.edn"), "w", encoding="utf-8") as file:
            file.write("{:program 5, :net {:all {:msgs-per-op 2/3}}, :timeline {:valid? false}, :valid? false}")
        self.open_page_of(self.folder)
        self.assertEqual(self.text("#verdict"), "Unknown, but stored as invalid")
        self.assertIn("INVALID, because of :timeline", self.text("#reasons"))

    def test_fits_a_phone_and_is_readable_in_the_dark(self):
        self.open(stale_read_among_crashes())
        for width, dark in ((420, False), (1280, True)):
            set_viewport(self.driver, width, 1400)
            set_dark(self.driver, dark)
            frame(self.driver)
            self.assert_marked(11, "read 1")
            self.assertLessEqual(self.driver.execute_script("return document.documentElement.scrollWidth"), width)
            self.assertGreaterEqual(contrast(self.driver, "#register figcaption .bad"), 4.5)

    def assert_no_markup(self):
        frame(self.driver)
        self.assertFalse(self.driver.execute_script("return 'broken' in window"))
        self.assertEqual(self.all("img, u, main script"), [])
        self.assertLessEqual(self.driver.execute_script("return document.documentElement.scrollWidth"), 1280)

    def test_keeps_hostile_text_in_a_history_as_text(self):
        def text(role):
            return json.dumps(f"{role}{HOSTILE}")

        def pair(value):
            return f"[{text('key')} {value}]"

        entries = [
            (text("process"), "invoke", ":write", pair(text("value"))),
            (text("process"), "ok", ":write", pair(text("value"))),
            (1, "invoke", ":<u>&lt", pair(1)), (1, "ok", ":<u>&lt", pair(1)),
            (2, "invoke", ":write", pair(2)), (2, "fail", ":write", pair(2), f":error {text('error')}"),
            (":nemesis", "info", ":<img>", text("fault")),
            (1, "invoke", ":read", pair("nil")), (1, "ok", ":read", pair(text("read"))),
        ]
        name = "<img src=x onerror=window.broken=1><u>&amp;@TITLE@.edn"
        self.open_page_of(write_history(os.path.join(self.folder, name), entries), "-w", "lin-kv")
        self.assert_no_markup()
        self.assertEqual(self.all(".operation.culprit")[0].get_attribute("data-index"), "8")
        shown = self.driver.execute_script("return document.querySelector('main').textContent")
        for role in ("key", "process", "value", "error", "read", "fault"):
            self.assertIn(f"{role}{HOSTILE}", shown)
        self.assertIn("<u>&lt 1", self.texts(".operation text"))
        self.assertIn(name, self.driver.title)
        self.assertIn(name, self.text("#subtitle"))

    def test_marks_the_acquisition_of_a_mutex_that_is_held(self):
        self.open([*call(0, "acquire", "nil"), *call(0, "release", "nil"), *call(1, "acquire", "nil"),
                   *call(2, "acquire", "nil")])
        self.assertEqual(self.text("h1"), "mutex")
        self.assert_marked(7, "acquire")
        self.assertEqual(self.texts(".state text"), [":unlocked", ":locked", ":unlocked", ":locked"])
        self.assertEqual(self.text(".objection"), "needs :unlocked, finds :locked")

    def test_draws_only_the_operations_on_the_mutex_that_failed(self):
        self.open([*call(0, "acquire", "[:a nil]"), *call(1, "acquire", "[:b nil]"), *call(0, "release", "[:a nil]"),
                   *call(2, "acquire", "[:b nil]")])
        self.assert_marked(7, "acquire")
        self.assertEqual(self.texts(".lane"), ["process 1", "process 2"])

    def test_draws_a_get_that_misses_an_append(self):
        def on_key(entries):
            return [(*entry, ':key "k"') for entry in entries]

        long = "x" * 100
        self.open(on_key([*call(0, "put", f'"{long}"'), *call(1, "append", '"b"'), *call(2, "get", f'"{long}"')]))
        self.assertEqual(self.text("h1"), "key-value")
        self.assertEqual(self.all(".operation.culprit")[0].get_attribute("data-index"), "5")
        self.assertIn('append "b"', self.texts(".operation text"))
        self.assertRegex(self.text(".objection"), r'^needs \S*xx", finds \S*xb"$')

    def open_bank(self, balances):
        transfer = call(0, "transfer", "{:from 0, :to 1, :amount 5}")
        self.open([*transfer, *(entry for read in balances for entry in call(1, "read", read))])

    def test_plots_the_totals_of_a_bank_and_marks_the_wrong_reads(self):
        self.open_bank(["{0 45, 1 55}", "{0 45, 1 50}", "{0 45, 1 55}", f"{{0 45, 1 55, {json.dumps(HOSTILE)} 9}}"])
        self.assertEqual(self.text("#bank figcaption"), "2 of 4 reads are wrong")
        low, high = self.all(".read.wrong")
        self.assertEqual([read.get_attribute("data-index") for read in (low, high)], ["5", "9"])
        self.assertTrue(high.rect["y"] < self.all(".totals .expected")[0].rect["y"] < low.rect["y"])
        self.assertIn("95 (-5)", self.text("#bank table"))
        self.assertIn(HOSTILE, self.text("#bank table"))
        self.assert_no_markup()

    def test_plots_the_bounds_of_a_counter(self):
        self.open([*call(0, "add", 5), *call(1, "read", 5), (2, "invoke", ":add", 3), *call(1, "read", 8),
                   *call(1, "read", 4)])
        self.assertEqual(self.text("#bank figcaption"), "1 of 3 reads is wrong")
        self.assertIn("4 5 to 8", self.text("#bank table"))
        for button in self.all("#bank .choices button"):
            button.click()
            bounds, wrong = self.all(".totals .bounds")[0].rect, self.all(".read.wrong")[0]
            self.assertEqual(wrong.get_attribute("data-index"), "8")
            self.assertGreater(wrong.rect["y"], bounds["y"] + bounds["height"])

    def test_marks_only_the_final_reads_of_an_eventually_consistent_counter(self):
        final = [(*entry, ":final? true") for entry in call(1, "read", 4)]
        self.open([*call(0, "add", 5), *call(1, "read", 0), *final])
        self.assertEqual([read.get_attribute("data-index") for read in self.all(".read.wrong")], ["5"])

    def test_marks_the_one_wrong_read_of_ten_thousand(self):
        self.open_bank("{0 -1, 1 101}" if i == 7_777 else "{0 45, 1 55}" for i in range(10_000))
        self.assertEqual([read.get_attribute("data-index") for read in self.all(".read.wrong")], [str(2 * 7_777 + 3)])
        self.assertLess(len(self.all(".totals .read")), 2_500)

    def edges(self):
        """For each edge of the first cycle: its label, and the texts of the boxes that its two ends touch."""
        return self.driver.execute_script("""
            const figure = document.querySelector('.why-figure');
            const boxAt = (point) => [...figure.querySelectorAll('.why-mop')].find((step) => {
              const box = step.querySelector('rect').getBBox();
              return point.x > box.x && point.x < box.x + box.width
                && Math.min(Math.abs(point.y - box.y), Math.abs(point.y - box.y - box.height)) < 0.5;
            })?.querySelector('title').textContent;
            return [...figure.querySelectorAll('.why-edge')].map((edge) => {
              const line = edge.querySelector('.line');
              return [edge.textContent, ...[0, line.getTotalLength()].map((at) => boxAt(line.getPointAtLength(at)))];
            });""")

    def open_concurrent(self, *transactions):
        self.open([(process, kind, ":txn", steps) for kind in ("invoke", "ok")
                   for process, steps in enumerate(transactions)])

    def test_attaches_each_edge_of_a_cycle_to_its_two_steps(self):
        self.open_concurrent("[[:r 9 nil] [:append 1 1] [:r 3 [1]]]", "[[:append 1 2] [:r 2 nil]]",
                             "[[:r 8 nil] [:append 3 1] [:append 2 1]]", "[[:r 1 [1 2]]]")
        self.assertCountEqual(self.edges(), [["ww", "append 1 1", "append 1 2"], ["rw", "r 2 nil", "append 2 1"],
                                             ["wr", "append 3 1", "r 3 [1]"]])

    def test_attaches_the_edges_of_registers_in_long_transactions(self):
        padding = "".join(f"[:r {key} nil]" for key in range(10, 30))
        self.open_concurrent(f"[{padding} [:r 1 nil] {padding} [:w 2 5]]", "[[:r 2 nil] [:w 1 6]]")
        self.assertCountEqual(self.edges(), [["rw", "r 1 nil", "w 1 6"], ["rw", "r 2 nil", "w 2 5"]])
        self.assertEqual(len(self.all(".why-mop")), 6)

    def test_draws_real_time_and_keeps_hostile_text_in_a_cycle_as_text(self):
        key = json.dumps(HOSTILE)
        self.open([*call(0, "txn", f'[[:append {key} 1] [:r "a" nil]]'),
                   *call(1, "txn", f'[[:r "b" nil] [:r {key} nil]]')])
        self.assertCountEqual(self.edges(), [["real time", "r a nil", "r b nil"],
                                             ["rw", f"r {HOSTILE} nil", f"append {HOSTILE} 1"]])
        self.assertIn(HOSTILE, self.text(".why-steps"))
        self.assert_no_markup()

    def test_attaches_the_edges_of_a_log(self):
        self.open([*call(0, "poll", '[[:poll {"k" [[0 7]]}]]'), (1, "invoke", ":send", '[[:send "k" 7]]'),
                   (1, "ok", ":send", '[[:send "k" [0 7]]]')])
        self.assertCountEqual(self.edges(), [["real time", "poll {k [[0 7]]}", "send k [0 7]"],
                                             ["wr", "send k [0 7]", "poll {k [[0 7]]}"]])


if __name__ == "__main__":
    unittest.main(verbosity=2)
