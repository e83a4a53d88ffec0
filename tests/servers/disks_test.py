"""Unmodified stores and servers on disks that fail. Only scripts/check-servers runs these searches."""
from harness import ETCD, EXAMPLES, KEYS, POSTGRESQL, REDIS, TOPICS, Case

STORES = EXAMPLES.parent / "stores"
SEEDS = (1, 2, 3)


def store(script, *arguments):
    return ["--bin", STORES / script, "--", "{node}", *arguments]


class DiskCase(Case):
    def hunt(self, kinds, *node, tests=200, seed=1, status=0):
        return self.bruit("hunt", "--exact-node-count", 1, "--kinds", kinds, "--tests", tests, "--seed", seed, *node,
                          status=status)


class DisksFindBugs(DiskCase):
    def assert_finds(self, kind, loss, workload, node, operations_max):
        """Returns the saved findings. Each is small, names the loss, and fails in a replay."""
        findings = []
        for seed in SEEDS:
            with self.subTest(seed=seed):
                results = self.hunt(kind, "-w", workload, *node, seed=seed, status=1)
                self.assertRegex(results["why"], loss)
                self.assertLessEqual(results["operations"], operations_max)
                self.bruit("replay", results["finding"], *node, status=1)
                findings.append(results["finding"])
        return findings

    def test_leveldb_loses_synced_writes_after_a_full_disk(self):
        self.require("plyvel")
        self.assert_finds("disk-full", r"(?s)lost.*write\(\) on db/\d+\.log wrote only", "g-set",
                          store("leveldb_set.py"), operations_max=20)

    def test_sqlite_loses_a_commit_unless_it_syncs_the_deletion_of_its_journal(self):
        findings = self.assert_finds("lost-name", "the deletion of db-journal was lost", "g-set",
                                     store("sqlite_set.py", "DELETE", "FULL"), operations_max=2)
        for finding in findings:
            self.bruit("replay", finding, *store("sqlite_set.py", "DELETE", "EXTRA"))

    def test_redis_refuses_a_torn_log(self):
        _, workload, *node = REDIS.flags("--appendfsync always")
        self.assert_finds("torn-write", r"(?s)Bad file format.*\.aof was not synced", workload, node, operations_max=20)


class DisksRaiseNoFalseAlarm(DiskCase):
    def test_sqlite(self):
        for modes in ("DELETE", "EXTRA"), ("WAL", "FULL"):
            with self.subTest(modes):
                self.hunt("disk", "-w", "g-set", *store("sqlite_set.py", *modes))

    def test_lmdb(self):
        self.require("lmdb")
        for options in [], ["writemap"]:
            with self.subTest(options):
                self.hunt("disk", "-w", "g-set", *store("lmdb_set.py", *options))

    def test_agent(self):
        for example in KEYS, TOPICS:
            with self.subTest(example.adapter):
                self.run_example("hunt", example, "--kinds", "disk", "--tests", 200)

    def test_postgresql(self):
        """Its log is preallocated, so few tests aim a full disk, and 50 may have too few of them for a verdict."""
        self.use_template()
        self.run_example("hunt", POSTGRESQL, "--kinds", "disk", "--exact-node-count", 1, "--tests", 100)

    def test_etcd(self):
        self.run_example("hunt", ETCD, "--kinds", "disk", "--tests", 100)
