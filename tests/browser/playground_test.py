"""The playground in a real browser, from a host that only hands out files: equal to the native simulator.

Usage: playground_test.py BRUIT FOLDER [unittest arguments]
"""
import functools
import http.server
import json
import os
import re
import subprocess
import sys
import tempfile
import threading
import unittest
import urllib.request
from pathlib import Path

from browser import console_errors, open_browser, wait_for
from live_page import LivePageTests

BRUIT, FOLDER = sys.argv.pop(1), sys.argv.pop(1)


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def end_headers(self):
        self.send_header("Cache-Control", "no-store")  # a test takes files away
        super().end_headers()


class PlaygroundTest(LivePageTests, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.host = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietFiles, directory=FOLDER))
        threading.Thread(target=cls.host.serve_forever, daemon=True).start()
        cls.driver = open_browser(1366, 900)

    @classmethod
    def tearDownClass(cls):
        cls.driver.quit()
        cls.host.shutdown()
        cls.host.server_close()

    def tearDown(self):
        self.assertEqual(console_errors(self.driver), [])

    def open_live(self, address_part):
        self.driver.get("about:blank")
        self.driver.get(f"http://127.0.0.1:{self.host.server_port}/index.html{address_part}")

    def in_browser(self, request):
        return self.driver.execute_async_script("""const [request, done] = arguments;
            import(new URL('web/simulator.js', document.baseURI)).then(({ simulate }) => simulate(request))
              .then((answer) => done(answer.figures.trace_hash), (error) => done(String(error)))""", request)

    def test_runs_are_the_same_as_native_ones(self):
        self.start()
        with tempfile.TemporaryDirectory() as store:
            server = subprocess.Popen([BRUIT, "serve", "--port", "0", "--store", store], stdout=subprocess.PIPE, text=True)
            try:
                address = re.match(r"(http://\S+)/\?token=", server.stdout.readline()).group(1)
                for seed in range(10):
                    request = {"seed": seed, "seconds": 5, "rate": 60, "nodes": 5 + 2 * seed, "faults": ["none", "partition", "chaos"][seed % 3],
                               "distribution": ["constant", "uniform", "exponential"][seed // 2 % 3],
                               "strategy": ["rounds", "tree", "rounds", "batched-tree", "reliable-flood"][seed % 5]}
                    asked = urllib.request.Request(address + "/api/simulate", json.dumps(request).encode(), {"Content-Type": "application/json"})
                    native = json.load(urllib.request.urlopen(asked))["figures"]["trace_hash"]
                    self.assertEqual(self.in_browser(request), native, request)
            finally:
                server.terminate()
                server.wait(timeout=10)
                server.stdout.close()

    def test_says_that_the_simulator_is_missing(self):
        for file, told in (("bruit.wasm", "404"), ("worker.js", "could not be started")):
            path = Path(FOLDER, "web", file)
            path.rename(path.with_suffix(".away"))
            try:
                self.open_live("")
                wait_for(self.driver, f"document.getElementById('error').textContent.includes('{told}')")
            finally:
                path.with_suffix(".away").rename(path)
        self.driver.get_log("browser")  # the missing files

    def test_needs_nothing_but_its_own_files(self):
        self.start()
        outside = self.js("performance.getEntriesByType('resource').map((one) => one.name).filter((name) => !name.startsWith(location.origin))")
        self.assertEqual(outside, [])
        self.assertLess(sum(file.stat().st_size for file in Path(FOLDER).rglob("*") if file.is_file()), 1_500_000)


def load_tests(loader, tests, pattern):
    """serve_test.py runs all cases of the live page, so a few of them suffice here."""
    if "BRUIT_EXHAUSTIVE" in os.environ:
        return tests
    own = [name for name in vars(PlaygroundTest) if name.startswith("test_")]
    shared = ["test_kills_and_heals_nodes_in_both_clusters", "test_goes_on_after_a_schedule_that_is_refused",
              "test_draws_the_frontier_of_every_strategy"]
    return unittest.TestSuite(map(PlaygroundTest, own + shared))


if __name__ == "__main__":
    unittest.main(verbosity=2)
