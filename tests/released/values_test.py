#!/usr/bin/env python3
"""Checks that old names have the right values, and that old command lines still run. Usage: values_test.py BRUIT"""

import csv
import json
import subprocess
import sys
import unittest
from pathlib import Path

BRUIT = sys.argv.pop(1)
HERE = Path(__file__).resolve().parent
QUANTILES = {"0.5": "median", "0.95": "p95", "0.99": "p99", "1": "max"}
ALIASES = {f"{kind}_{old}_ms": f"{kind}_{new}_ms"
           for kind in ("stable", "propagation") for old, new in QUANTILES.items()}
SMALL = "--node-count 5 --time-limit 3 --rate 50 --latency 50 --latency-dist exponential"
GRID = f"sweep {SMALL} --strategy batched-tree --flush-interval 50ms,100ms,200ms --seeds 0..1"


def bruit(line, *more):
    return subprocess.run([BRUIT, *line.split(), *more], stdin=subprocess.DEVNULL, capture_output=True, text=True)


def rows(text):
    return list(csv.DictReader(text.splitlines()))


class ValuesTest(unittest.TestCase):
    def assert_quantile_aliases(self, figures):
        for kind in ("stable", "propagation"):
            self.assertLess(figures[kind]["0.5"]["mean"], figures[kind]["1"]["mean"])
            for old, new in QUANTILES.items():
                self.assertEqual(figures[kind][old], figures[kind][new])

    def test_sim_aliases(self):
        line = f"sim {SMALL} --strategy tree --seeds 0..1"
        self.assert_quantile_aliases(json.loads(bruit(f"{line} --json -").stdout))
        row = rows(bruit(f"{line} --csv -").stdout)[1]
        self.assertEqual([row[old] for old in ALIASES], [row[new] for new in ALIASES.values()])

    def test_excused_counts_the_values_that_died(self):
        result = json.loads(bruit(f"sim {SMALL} --strategy batched-tree --nemesis kill --nemesis-interval 0.5"
                                  " --seeds 0..3 --json -").stdout)
        self.assertGreater(result["died"], 0)
        self.assertEqual(result["excused"], result["died"])

    def test_sweep_aliases(self):
        result = json.loads(bruit(f"{GRID} --fit flush-interval --json -").stdout)
        self.assert_quantile_aliases(result["points"][0])
        slopes = {line["figure"]: line["slope"] for line in result["fit"]["lines"]}
        row = rows(bruit(f"{GRID} --csv -").stdout)[2]
        for old, new in ALIASES.items():
            self.assertEqual(slopes[old], slopes[new])
            self.assertEqual(row[f"{old}_worst"], row[f"{new}_worst"])

    def test_topology_is_an_axis(self):
        points = rows(bruit(f"sweep {SMALL} --strategy tree --topology line,grid --seeds 0 --csv -").stdout)
        self.assertEqual([point["topology"] for point in points], ["line", "grid"])

    def test_sim_logs_the_messages_of_one_seed(self):
        for flag, word in (("--log-net-send", "send"), ("--log-net-recv", "recv")):
            self.assertRegex(bruit(f"sim {SMALL} --strategy tree --seed 1 {flag}").stderr, rf'{word} .*"broadcast"')

    def test_flags_without_effect_do_not_stop_the_commands_of_0_1(self):
        for line in (f"sim {SMALL} --seed 1 --strategy tree --max-latency 1s",
                     f"sweep {SMALL} --seeds 1 --strategy tree --fan-out 2",
                     "node --strategy flood --flush-interval 1s"):
            result = bruit(line)
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertIn("without effect", result.stderr)

    def test_old_parts_merge_to_what_their_release_printed(self):
        for grid in HERE.glob("*/grid"):
            merged = rows(bruit("sweep merge --csv -", *grid.glob("sweep-*.json")).stdout)
            expected = rows((grid / "merged.csv").read_text())
            self.assertEqual(len(merged), len(expected))
            for row, expected_row in zip(merged, expected):
                for column, text in expected_row.items():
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
