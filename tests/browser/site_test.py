"""The manual as a site: site_test.py [DIRECTORY], where the optional directory gets screenshots."""
import functools
import http.server
import re
import subprocess
import sys
import tempfile
import threading
import unittest
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

from browser import console_errors, open_browser, set_viewport, wait_for

ROOT = Path(__file__).resolve().parents[2]
SCREENSHOTS = Path(sys.argv.pop(1)) if len(sys.argv) > 1 else None
VERBATIM = ("a", "code", "script", "style")  # The text of a link may begin with a number.


class Page(HTMLParser):
    def __init__(self, path):
        super().__init__()
        self.ids, self.links, self.loads, self.prose, self.verbatim_depth = set(), [], [], "", 0
        self.feed(path.read_text())

    def handle_starttag(self, tag, attributes):
        values = dict(attributes)
        self.ids.add(values.get("id"))
        self.verbatim_depth += tag in VERBATIM
        for address in filter(None, (values.get("href"), values.get("src"))):
            (self.links if tag == "a" else self.loads).append(address)

    def handle_endtag(self, tag):
        self.verbatim_depth -= tag in VERBATIM

    def handle_data(self, data):
        self.prose += "text" if self.verbatim_depth and data != "¶" else data


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Site(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.site = Path(cls.enterClassContext(tempfile.TemporaryDirectory())).resolve()
        built = subprocess.run([sys.executable, "-B", "-m", "mkdocs", "build", "--strict", "--site-dir", cls.site],
                               cwd=ROOT, capture_output=True, text=True, timeout=600, check=False)
        assert built.returncode == 0, built.stdout + built.stderr
        cls.pages = {path: Page(path) for path in cls.site.rglob("*.html") if path.name != "404.html"}

    def test_every_link_and_anchor_exists_and_nothing_loads_from_another_host(self):
        wrong = []
        for path, page in self.pages.items():
            wrong += [(path.name, address) for address in page.loads if urlsplit(address).netloc]
            for address in page.links + page.loads:
                scheme, _, file, _, anchor = urlsplit(address)
                target = (path.parent / unquote(file)).resolve() if file else path
                if not scheme and (not target.exists() or anchor and unquote(anchor) not in self.pages[target].ids):
                    wrong.append((path.name, address))
        self.assertEqual(wrong, [])

    def test_the_navigation_has_every_page(self):
        listed = set(re.findall(r"[\w/.-]+\.md$", (ROOT / "mkdocs.yml").read_text(), re.MULTILINE))
        pages = {path.relative_to(ROOT / "docs").as_posix() for path in (ROOT / "docs").rglob("*.md")}
        self.assertEqual(pages - listed, set())

    def test_no_table_list_fence_or_link_shows_as_markdown(self):
        # A pilcrow ends each heading, which may begin with a number. The navigation precedes the first heading.
        leftovers = re.compile(r"^ *(?:\| |\* |\d\. )[^¶\n]*$|```.*|.*\]\(.*", re.MULTILINE)
        self.assertEqual([(path.name, line) for path, page in self.pages.items()
                          for line in leftovers.findall(page.prose.partition("¶")[2])], [])

    def test_no_title_in_the_navigation_has_a_backtick(self):
        self.assertNotIn("`", (self.site / "index.html").read_text().partition("<article")[0])

    def open(self, page):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietHandler, directory=self.site))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        driver = open_browser()
        self.addCleanup(driver.quit)
        origin = f"http://127.0.0.1:{server.server_port}/"
        driver.get(origin + page)
        return driver, origin

    def photograph(self, driver, name):
        if SCREENSHOTS:
            SCREENSHOTS.mkdir(exist_ok=True)
            driver.save_screenshot(str(SCREENSHOTS / f"{name}.png"))

    def test_the_search_finds_waitaof(self):
        driver, origin = self.open("index.html")
        self.photograph(driver, "overview")
        driver.find_element("name", "query").click()
        wait_for(driver, "document.querySelector('.md-search-result__meta').textContent.includes('Type to start')")
        driver.find_element("name", "query").send_keys("WAITAOF")
        wait_for(driver, "document.querySelector('.md-search-result__link[href*=\"agent/\"] mark')")
        self.photograph(driver, "search")
        loaded = driver.execute_script("return performance.getEntriesByType('resource').map((each) => each.name)")
        self.assertEqual([name for name in loaded if not name.startswith(origin)], [])
        driver.get(driver.find_element("css selector", ".md-search-result__link[href*='agent/']").get_attribute("href"))
        self.assertIn("WAITAOF", driver.find_element("tag name", "article").text)
        self.assertEqual(console_errors(driver), [])

    def test_pages_fit_the_width_of_a_phone(self):
        driver, origin = self.open("index.html")
        set_viewport(driver, 390, 1400)
        for name in "index", "agent/guarantees", "agent/redis", "workbench/faults", "benchmarks":
            driver.get(f"{origin}{name}.html")
            self.photograph(driver, f"phone-{Path(name).name}")
            self.assertLessEqual(driver.execute_script("return document.documentElement.scrollWidth"), 390, name)


if __name__ == "__main__":
    unittest.main()
