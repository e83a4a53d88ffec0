"""The tests that only scripts/check-servers runs, because they take minutes or need further servers."""
import os
import shutil
import subprocess

from harness import (ALL_KINDS, BLACKOUT, CONSUL, ETCD, EXAMPLES, JETSTREAM, KEYS, MONGODB, MYSQL, POSTGRESQL,
                     RABBITMQ, REDIS, SERF, TOPICS, ZOOKEEPER, Case)


class Repeats(Case):
    def test_agent(self):
        self.assert_repeats(KEYS, runs=5)

    def test_redis(self):
        self.assert_repeats(REDIS, runs=5)

    def test_etcd(self):
        self.assert_repeats(ETCD, runs=5)

    def test_jetstream(self):
        self.assert_repeats(JETSTREAM, runs=5, seconds=60, interval=12)  # An election takes several seconds.

    def test_serf(self):
        self.assert_repeats(SERF, runs=5, rate=2)

    def test_zookeeper(self):
        self.assert_second_run_is_the_same(ZOOKEEPER, "--nemesis", "partition,kill", "--nemesis-interval", 3, rate=30)

    def test_consul(self):
        """Its adapter waits for a reply of the DNS server."""
        self.assert_second_run_is_the_same(CONSUL, "--nemesis", "partition,kill", "--nemesis-interval", 3, rate=30)

    def test_mongodb(self):
        self.wrapper = ["unshare", "--net", "--map-root-user"]  # No route leads to the real subnet.
        if subprocess.run([*self.wrapper, "true"], capture_output=True).returncode != 0:
            self.skipTest("this system refuses network namespaces")
        self.assert_second_run_is_the_same(MONGODB, "--subnet", "192.0.2.0/24", seconds=3)

    def test_mysql(self):
        """Its threads spin while they wait for each other to start."""
        if not shutil.which(MYSQL.program):
            self.skipTest(f"{MYSQL.program} is missing")
        template = self.environment["MYSQL_TEMPLATE"] = str(self.directory / "template")
        subprocess.run([EXAMPLES / "init-mysql.sh", template], check=True, capture_output=True)
        for seed in 1, 2, 3:
            with self.subTest(seed=seed):
                self.assert_second_run_is_the_same(MYSQL, nodes=1, seconds=3, seed=seed)

    def test_rabbitmq(self):
        self.assert_second_run_is_the_same(RABBITMQ, seconds=3)


class Postgresql(Case):
    def test_postgresql_repeats_and_survives_a_blackout(self):
        self.assert_second_run_is_the_same(POSTGRESQL, *BLACKOUT, rate=30)

    def test_postgresql_starts_from_a_template_that_every_user_may_read(self):
        """scripts/check-applications makes such a one."""
        self.use_template()
        subprocess.run(["chown", "-R", str(os.getuid()), self.environment["POSTGRESQL_TEMPLATE"]], check=True)
        subprocess.run(["chmod", "-R", "a+rX", self.environment["POSTGRESQL_TEMPLATE"]], check=True)
        self.run_test(POSTGRESQL, nodes=1, seconds=2)

    def test_postgresql_is_busy_under_many_transactions(self):
        self.use_template()
        results = self.run_test(POSTGRESQL, "--concurrency", 8, nodes=1, seconds=2, rate=3000,
                                server_flags="-c deadlock_timeout=5ms")
        self.assertGreater(results["stats"]["count"], 4000)

    def test_postgresql_has_write_skew_at_repeatable_read(self):
        self.use_template()
        results = self.run_test(POSTGRESQL, "--concurrency", 8, "--", "repeatable-read", nodes=1, seconds=0.5,
                                rate=3000, status=1)
        self.assertRegex(str(results["workload"]["anomaly-types"]), "G2-item")


class Findings(Case):
    def test_redis_loses_a_write_at_a_failover(self):
        results = self.assert_hunt_finds(REDIS, "--kinds", "cut")
        self.assertIn("lost", results["why"])

    def test_etcd_has_stale_serializable_reads(self):
        results = self.assert_hunt_finds(ETCD, "--kinds", "cut", "--", "serializable")
        self.assertRegex(results["why"], "not linearizable|missed a write")

    def test_zookeeper_has_stale_local_reads(self):
        self.assert_has_stale_reads(ZOOKEEPER, "local")

    def test_consul_has_stale_reads_if_asked(self):
        self.assert_has_stale_reads(CONSUL, "stale")

    def assert_has_stale_reads(self, example, argument):
        """A follower that is cut off misses a write. Without the argument, it does not answer."""
        verdicts = []
        # The election depends on the machine, but n0 or n1 is a follower.
        for cut_off, other in (0, 1), (1, 0):
            schedule = self.schedule("0s client 0 write 0 1", "0.1s client 0 cas 0 1 2",
                                     f"1s cut n{cut_off} <-> n{other},n2", f"1.01s client {other} write 0 3",
                                     f"1.3s client {cut_off} read 0")
            results = self.run_test(example, *schedule, "--", argument, seconds=3, status=(0, 1))
            verdicts.append(results["workload"]["valid"])
            self.run_test(example, *schedule, "--allow-failures", seconds=3)
        self.assertIn(False, verdicts)


class NoFalseAlarm(Case):
    def test_postgresql_passes_a_hunt(self):
        self.use_template()
        self.run_example("hunt", POSTGRESQL, "--kinds", "none", "--exact-node-count", 2, "--tests", 20)

    def test_etcd_survives_a_blackout(self):
        self.run_test(ETCD, *BLACKOUT, rate=20)

    def test_etcd_passes_a_hunt(self):
        self.run_example("hunt", ETCD, "--kinds", ALL_KINDS, "--tests", 100)

    def test_agent_passes_a_hunt(self):
        for example in TOPICS, KEYS:
            with self.subTest(example.adapter):
                self.run_example("hunt", example, "--kinds", ALL_KINDS, "--tests", 100, seed=2)
