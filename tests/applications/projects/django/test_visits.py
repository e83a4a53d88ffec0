import unittest
from urllib.request import HTTPCookieProcessor, build_opener


class Visits(unittest.TestCase):
    def test_a_session_counts_its_visits(self):
        browser = build_opener(HTTPCookieProcessor())
        self.assertEqual([browser.open("http://localhost:8000").read() for _ in range(2)], [b"1", b"2"])
