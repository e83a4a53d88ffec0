"""`bruit hunt --shard` and `bruit hunt merge`. The nodes are strategies, so that hundreds of tests take a second."""
import json
import os
import re
import shlex
import subprocess
import sys
import xml.etree.ElementTree as ElementTree
from pathlib import Path

from harness import BRUIT, Case, python


class Shards(Case):
    needs_virtual_time = False

    def shard(self, which, *flags, seed=1, strategy="tree", parts="parts", status=0, **options):
        chosen = ["--shard", which] if which else []
        return self.bruit("hunt", *chosen, "--parts", parts, "--seed", seed, "--tests", 16, *flags,
                          "--strategy", strategy, status=status, **options).results

    def part(self, index, count=4, parts="parts"):
        return self.directory / parts / f"hunt-{index}-of-{count}.json"

    def merge(self, *parts, status):
        ended = subprocess.run([BRUIT, "hunt", "merge", "--json", "-", "--junit", "merge.xml", *parts],
                               cwd=self.directory, capture_output=True, text=True)
        self.assertEqual(ended.returncode, status, ended.stderr)
        self.said = ended.stderr
        if status == 254:
            return None
        marks = {child.tag for case in ElementTree.parse(self.directory / "merge.xml").iter("testcase")
                 for child in case}
        self.assertEqual(1 if "failure" in marks else 2 if marks else 0, status)
        return json.loads(ended.stdout)

    def test_a_shard_is_the_search_of_a_seed_that_depends_only_on_the_seed_and_its_number(self):
        seeds = [self.shard(f"{index}/4", seed=seed)["seed"] for seed in (1, 2) for index in range(4)]
        self.assertEqual((seeds[0], seeds[4], len(set(seeds))), (1, 2, 8))
        of_nine = self.shard("1/9")
        plain = self.bruit("hunt", "--seed", seeds[1], "--tests", 16, "--strategy", "tree").results
        self.assertEqual(dict(of_nine, seconds=0), dict(plain, seconds=0))

    def test_a_launcher_counts_only_with_a_flag_of_shards(self):
        slurm = dict(os.environ, SLURM_PROCID="2", SLURM_STEP_NUM_TASKS="4")
        plain = self.bruit("hunt", "--seed", 1, "--tests", 16, "--strategy", "tree", env=slurm)
        self.assertEqual(plain.results["seed"], 1)
        self.assertEqual(list(self.directory.iterdir()), [])
        self.assertNotEqual(self.shard(None, env=slurm)["seed"], 1)
        self.assertTrue(self.part(2).exists())
        self.assertIn("--seed", self.bruit("hunt", "--shard", "0/2", "--strategy", "tree", status=254).said)

    def test_a_merge_counts_the_faults_as_the_search_does(self):
        said = self.bruit("hunt", "--shard", "0/1", "--parts", "parts", "--seed", 1, "--tests", 40,
                          "--strategy", "tree").said
        tried = next(line for line in said.splitlines() if line.startswith("Tried:"))
        self.assertIn("A test counts for each kind", tried)
        self.merge(self.part(0, count=1), status=0)
        self.assertIn(tried, self.said.splitlines())

    def test_only_all_parts_together_are_a_clean_result(self):
        for index in range(4):
            self.shard(f"{index}/4")
        parts = [self.part(index) for index in range(4)]
        self.assertEqual(self.merge(*parts, status=0)["runs"], 64)
        self.assertIn("The shortest shard had 16 runs. Every shard begins with mild tests", self.said)

        parts[2].unlink()
        self.assertEqual(self.merge(*parts[:2], parts[3], status=2)["open_shards"],
                         [{"shard": 2, "state": "missing", "why": ""}])
        self.bruit(*shlex.split(re.search(r"missing.\n  bruit (.*)", self.said)[1]))
        self.merge(*parts, status=0)

        self.shard("1/4", "--tests", 2, status=2)
        self.merge(*parts, status=2)
        self.assertIn("Shard 1 is inconclusive: Only 2 tests had a verdict", self.said)

    def test_a_killed_shard_does_not_leave_its_earlier_part(self):
        self.shard("0/1")
        command = [BRUIT, "hunt", "--shard", "0/1", "--parts", "parts", "--seed", "1", "--for", "5min",
                   "--strategy", "tree"]
        for stop, state in ("kill", "unfinished"), ("terminate", "interrupted"):
            with subprocess.Popen(command, cwd=self.directory, stdout=subprocess.DEVNULL,
                                  stderr=subprocess.PIPE) as shard:
                next(line for line in shard.stderr if b" runs" in line)  # The line of progress.
                getattr(shard, stop)()
                shard.communicate(timeout=120)
            self.assertEqual(self.merge(self.part(0, 1), status=2)["open_shards"][0]["state"], state)

    def test_a_foreign_or_damaged_part_is_refused(self):
        self.shard("0/2")
        own = self.part(0, 2)
        self.merge(own, own, status=254)
        self.assertIn("shard 0 is given twice", self.said)
        self.merge("--json", own, own, status=254)
        self.assertIn("would overwrite", self.said)
        for which, flags, options, sign in [("1/2", [], {"seed": 2}, "seeds 1 and 2"),
                                            ("1/2", ["--node-count", 2], {}, "--node-count 2"),
                                            ("1/2", [], {"strategy": "batched-tree"}, "different programs"),
                                            ("1/3", [], {}, "2 and 3 shards")]:
            self.shard(which, *flags, parts="other", **options)
            self.merge(own, self.part(1, which[-1], "other"), status=254)
            self.assertIn(sign, self.said)
        text = own.read_text()
        for damaged, sign in [(text[:-9], "not complete JSON"), (text.replace('part":3', 'part":4'), "format 4"),
                              (text.replace('"found":false', '"found":true'), '"status"'), ("{}", "not a part")]:
            own.write_text(damaged)
            self.merge(own, status=254)
            self.assertIn(sign, self.said)
        own.write_text(json.dumps(json.loads(text), indent=2), encoding="utf-8-sig", newline="\r\n")
        self.merge(own, status=2)

    def test_findings_are_written_and_replay_although_a_shard_is_missing(self):
        for index in range(3):
            self.shard(f"{index}/4", "--tests", 100, strategy="flood", status=1)
        merged = self.merge(*map(self.part, range(3)), "--findings", "found", status=1)
        self.assertIn("Found 1 kind of failure", self.said)
        self.assertIn("Shard 3 is missing", self.said)
        files = sorted((self.directory / "found").iterdir())
        self.assertEqual([path.name for path in files], sorted(Path(each["file"]).name for each in merged["findings"]))
        replayed = self.bruit("replay", *files, "--strategy", "flood", status=1).results["findings"]
        self.assertEqual([each["result"] for each in replayed], ["same-run"] * 3)

    def test_merge_is_an_argument_of_the_node_unless_it_follows_hunt(self):
        program = python("-c", "import sys; sys.exit(f'got {sys.argv[1:]}')")
        for arguments in [*program, "merge"], ["--bin", sys.executable, "merge"]:
            run = self.bruit("hunt", "-w", "echo", "--tests", 1, *arguments, status=2)
            self.assertRegex(run.said, r"got \['merge'\]|open file .*merge")
