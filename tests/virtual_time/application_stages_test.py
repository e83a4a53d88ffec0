"""The bugs that each stage of a round finds, and what a search says of its stages."""
import shlex
from pathlib import Path

from application_case import PYTHON, SMALL, ApplicationCase
from harness import IS_EXHAUSTIVE, NODES

FRAGILE = f"{PYTHON} {shlex.quote(str(NODES / 'fragile_stores.py'))}"


def steady_load(host, count):
    return f"for word in $(seq {count}); do {SMALL} ask {host} w$word || true; sleep 0.2; done"


class StageCase(ApplicationCase):
    def find(self, *flags, aim):
        """Returns the results of a search whose first failing test has this aim."""
        results = self.hunt(*flags, status=1).results
        self.assertIn(f"\n# aim: {aim}", Path(results["finding"]).read_text())
        return results


class Opening(StageCase):
    def write_replicas(self, copies):
        lists = "; ".join(f"{SMALL} list db{i}" for i in range(3))
        self.write({"db": {"command": f"{FRAGILE} replica", "replicas": 3}}, load=steady_load("db1", 4), shell="sh -e",
                   check=f"({lists}) > $BRUIT_DIR/lists; for word in $(cat $BRUIT_DIR/words); do "
                         f"[ $(grep -cw $word $BRUIT_DIR/lists) -ge {copies} ]; done")

    def test_the_primary_is_split_from_its_peers_but_not_from_its_clients(self):
        self.write_replicas(copies=2)
        results = self.find("--kinds", "cut", aim="partition split db")
        self.assertEqual(results["found_after"], 2)
        self.assertIn("from db0 and db2 to db1, and back, was cut", results["why"])

    def test_all_replicas_lose_their_power_together(self):
        self.write_replicas(copies=1)
        self.assertEqual(self.find("--kinds", "power-cut", aim="power-cut replicas db")["faults"], 3)

    def test_an_orderly_stop_is_a_default_fault(self):
        steps = {"load": steady_load("store", 3), "check": f"{SMALL} audit store"}
        self.write({"store": f"trap 'rm $BRUIT_DIR/words; exit' TERM; {SMALL} store synced & wait"}, **steps)
        results = self.find(aim="stop middle store")
        self.assertIn("store was stopped with SIGTERM", results["why"])
        self.assertIn("\nscenario 10\n", Path(results["finding"]).read_text())
        self.bruit("replay", results["finding"], status=1)
        if IS_EXHAUSTIVE:
            self.write({"store": f"{SMALL} store synced"}, **steps)
            self.bruit("replay", results["finding"], "--tests", 6)


class Setup(StageCase):
    def test_a_crash_leaves_the_lock_of_a_migration_behind(self):
        migrate = "cd $BRUIT_DIR; [ -e migrated ] || { mkdir lock || exit; sleep 2; touch migrated; }"
        steps = {"setup": f"{SMALL} list store", "check": f"{SMALL} list store"}
        self.write({"store": f"{migrate}; {SMALL} store"}, **steps)
        results = self.find("--kinds", "kill", aim="kill setup store")
        self.assertRegex(results["why"], r"(?s)store was killed during `setup`.*does not start.*setup-faults = false")
        self.assertIn("during `setup`", self.explain(results["run"]))
        self.bruit("replay", results["finding"], status=1)
        if IS_EXHAUSTIVE:
            self.write({"store": f"{migrate.replace('mkdir', 'mkdir -p')}; {SMALL} store"}, **steps)
            self.bruit("replay", results["finding"], "--tests", 6)
        self.write({"store": f"{migrate}; {SMALL} store"}, setup_faults=False, **steps)
        self.assertEqual(self.hunt("--kinds", "kill").results["application"]["stages"]["setup"]["planned"], 0)


class Syncs(StageCase):
    def test_the_sync_after_a_deletion_is_struck_among_many(self):
        self.write({"store": f"{FRAGILE} rotating 150"}, load=f"{SMALL} ask store $(seq 200)",
                   check=f"{SMALL} audit store")
        results = self.find("--kinds", "power-cut", aim="power-cut sync store")
        self.assertIn("after a deletion", Path(results["finding"]).read_text())
        self.assertLess(results["found_after"], 20)

    def test_a_second_crash_shows_what_a_recovery_has_left_behind(self):
        self.write({"store": f"{FRAGILE} ledger"}, load=steady_load("store", 15), check=f"{SMALL} audit store")
        self.assertEqual(self.find("--kinds", "torn-write", aim="torn-write sync store")["faults"], 2)


class Again(StageCase):
    def test_a_host_is_crashed_in_its_degraded_mode(self):
        steps = {"load": f"{SMALL} ask desk ant bee cat", "check": f"{SMALL} audit desk"}
        self.write({"desk": f"{FRAGILE} desk", "store": f"{SMALL} store synced"}, **steps)
        found = self.find("--kinds", "kill", aim="kill again desk")
        self.assertEqual(found["faults"], 2)
        self.write({"desk": f"{FRAGILE} desk", "store": f"{SMALL} store synced"},
                   **{**steps, "load": "sleep 0.002; " + steps["load"]})
        self.bruit("replay", found["finding"], "--tests", 1, status=1)


class Summary(StageCase):
    def test_a_clean_search_says_what_remains_and_what_to_do(self):
        self.write_store("synced")
        said = self.hunt("--tests", 18).said
        self.assertRegex(said, r"The load failed in \d+ tests, as it may under faults.*\n  \d+ times?: ")
        self.assertRegex(said, r"ended within its first round, which has up to \d+ tests.\n"
                               r"No request was sent twice.*\nNo outage came between.*\nTo finish the round, omit ")

    def test_the_summary_says_so_if_it_counts_a_test_twice(self):
        (self.directory / "bruit.toml").write_text('load = "cd $BRUIT_DIR; echo a > f; sync f"\ncheck = "true"\n')
        for flags, counts_twice in (["--kinds", "kill"], False), ([], True):
            hunt = self.hunt(*flags, status=(0, 2))
            counted = hunt.results["without_faults"] + sum(hunt.results["with_fault"].values())
            self.assertEqual(counted > hunt.results["runs"], counts_twice, hunt.said)
            self.assertEqual("A test counts for each kind of its faults," in hunt.said, counts_twice)

    def test_each_distinct_failure_gets_a_finding(self):
        # Each service counts its starts in its own store.
        services = {name: f"echo start >> $BRUIT_DIR/words; {SMALL} store" for name in ("first", "second")}
        self.write(services, load="true", check="for host in first second; do "
                   f"[ $({SMALL} list $host | wc -w) = 2 ] || {{ echo $host has restarted; exit 1; }}; done")
        flags = ["--kinds", "kill", "--tests", 6]
        self.assertEqual(self.hunt(*flags, status=1).results["other_findings"], [])
        hunt = self.hunt(*flags, "--keep-going", status=1)
        self.assertIn("first has restarted", hunt.results["why"])
        [other] = hunt.results["other_findings"]
        self.assertRegex(hunt.said,
                         r"(?s)also found 1 other failure.*second has restarted.*\n  bruit replay .*finding-2")
        self.assertIn("second has restarted", self.bruit("replay", other["finding"], status=1).said)
