#!/usr/bin/env python3
"""The stored parts of sweeps merge to the same figures. Usage: sweep_parts_test.py BRUIT"""

import csv
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

BRUIT = sys.argv.pop(1)
HERE = Path(__file__).resolve().parent
QUANTILES = {"0.5": "median", "0.95": "p95", "0.99": "p99", "1": "max"}  # as release 0.1 named them


def bruit(line, *more):
    return subprocess.run([BRUIT, *line.split(), *more], stdin=subprocess.DEVNULL, capture_output=True, text=True)


def rows(text):
    return list(csv.DictReader(text.splitlines()))


class SweepParts(unittest.TestCase):
    def test_old_parts_merge_to_what_their_release_printed(self):
        for grid in HERE.glob("*/grid"):
            merged = rows(bruit("sweep merge --csv -", *grid.glob("sweep-*.json")).stdout)
            expected = rows((grid / "merged.csv").read_text())
            self.assertEqual(len(merged), len(expected))
            for row, expected_row in zip(merged, expected):
                for column, text in expected_row.items():
                    column = re.sub(r"_(0\.\d+|1)_ms", lambda point: f"_{QUANTILES[point[1]]}_ms", column)
                    # Release 0.1 let confidence intervals extend below zero, and the last digit may be rounded.
                    if row[column] != text:
                        self.assertAlmostEqual(float(row[column]), max(float(text), 0), msg=column)

    def test_parts_of_0_1_do_not_claim_that_no_value_died(self):
        result = json.loads(bruit("sweep merge --json -", *HERE.glob("0.1.0/grid/sweep-*.json")).stdout)
        self.assertEqual((result["build"], result["died"]), ("0.1.0", None))

    def test_parts_of_different_releases_do_not_mix(self):
        result = bruit("sweep merge", HERE / "0.1.0/sweep-0-of-2.json", HERE / "0.2.0/sweep/sweep-1-of-2.json")
        self.assertEqual(result.returncode, 254)
        self.assertIn("run all shards with the same build", result.stderr)


if __name__ == "__main__":
    unittest.main()
