"""The commands of docs/workbench/real-bugs.md, as they stand there. Only scripts/check-servers runs them."""
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from harness import EXAMPLES, Case

PAGE = EXAMPLES.parents[1] / "docs/workbench/real-bugs.md"
RECIPES = dict(re.findall(r"<!-- test: not here, recipe (\S+) -->\n```sh\n(.*?)```", PAGE.read_text(), re.S))
# Stands for the program in a recipe, and keeps its results.
FUNCTION = 'bruit() { "$BRUIT" "$1" --json results.json "${@:2}"; }\n'


class RealBugs(Case):
    def setUp(self):
        super().setUp()
        self.directory.chmod(0o755)  # Root runs PostgreSQL as nobody.
        (self.directory / "examples").symlink_to(EXAMPLES.parent)
        (self.directory / "build").mkdir(mode=0o755)
        (self.directory / "build/conda").symlink_to(os.environ.get("BRUIT_OLD_SERVERS", "/nonexistent"))

    def require_release(self, name):
        if not Path(self.directory, "build/conda", name, "bin").exists():
            self.skipTest(f"{name} is missing")

    def require_program(self, name):
        if not shutil.which(name, path=self.path):
            self.skip(f"{name} is missing")

    def run_recipe(self, name):
        """Returns the results of a recipe, which must find a failure."""
        ended = subprocess.run(["bash", "-c", FUNCTION + RECIPES[name]], cwd=self.directory, env=self.environment,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=1800)
        self.output = ended.stdout
        if "virtual time is unavailable" in self.output:
            self.skip(self.output)
        self.assertEqual(ended.returncode, 1, self.output)
        return json.loads((self.directory / "results.json").read_text())

    def test_each_section_of_the_page_has_a_source_and_a_test(self):
        tested = re.findall(r'self\.run_recipe\("(\S+)"\)', Path(__file__).read_text())
        self.assertEqual(sorted(tested), sorted(RECIPES))
        _, _, *sections = PAGE.read_text().partition("\n## Bugs under disk faults\n")[0].split("\n## ")
        for section in sections:
            self.assertIn("<!-- test: not here, recipe ", section)
            self.assertIn("](https://", section)

    def test_etcd_3_4_9_acknowledges_a_write_before_its_sync(self):
        self.require_release("etcd-3.4.9")
        results = self.run_recipe("etcd")
        self.assertRegex(results["why"], r"(?s)not linearizable.*A node had crashed before.*\.wal was not synced")
        self.assertLessEqual(results["operations"], 6)

    def test_postgresql_12_3_has_write_skew_at_serializable(self):
        self.require_release("postgresql-12.3")
        results = self.run_recipe("postgresql")
        self.assertIn("Kind of violation: G2-item", self.output)
        self.assertLessEqual(results["operations"], 6)

    def test_leveldb_loses_synced_writes_after_a_full_disk(self):
        self.require("plyvel")
        self.assertRegex(self.run_recipe("leveldb")["why"], r"(?s)lost.*write\(\) on db/\d+\.log wrote only")

    def test_redis_refuses_a_torn_log(self):
        self.require_program("redis-server")
        self.assertRegex(self.run_recipe("redis-torn-write")["why"], r"(?s)Bad file format.*\.aof was not synced")

    def test_jetstream_loses_values_in_a_blackout(self):
        self.require_program("nats-server")
        self.assertGreater(self.run_recipe("jetstream")["workload"]["lost-count"], 0, self.output)

    def test_sqlite_loses_a_commit(self):
        self.assertIn("the deletion of db-journal was lost", self.run_recipe("sqlite")["why"])

    def test_redis_loses_writes_at_a_failover(self):
        self.require_program("redis-server")
        self.assertGreater(self.run_recipe("redis-failover")["workload"]["lost-count"], 0, self.output)
