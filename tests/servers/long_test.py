"""The tests that only scripts/check-servers runs, because they take minutes or need etcd, NATS or serf."""
from harness import ALL_KINDS, BLACKOUT, ETCD, JETSTREAM, KEYS, REDIS, SERF, TOPICS, Case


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


class Findings(Case):
    def test_redis_loses_a_write_at_a_failover(self):
        results = self.assert_hunt_finds(REDIS, "--kinds", "cut")
        self.assertIn("lost", results["why"])

    def test_etcd_has_stale_serializable_reads(self):
        results = self.assert_hunt_finds(ETCD, "--kinds", "cut", "--", "serializable")
        self.assertRegex(results["why"], "not linearizable|missed a write")

    def test_jetstream_loses_values_in_a_blackout(self):
        self.assert_loses_values(JETSTREAM, *BLACKOUT, "--recovery", 30, seconds=6)


class NoFalseAlarm(Case):
    def test_etcd_survives_a_blackout(self):
        self.run_test(ETCD, *BLACKOUT, rate=20)

    def test_etcd_passes_a_hunt(self):
        self.run_example("hunt", ETCD, "--kinds", ALL_KINDS, "--for", "2min")

    def test_agent_passes_a_hunt(self):
        for example in TOPICS, KEYS:
            with self.subTest(example.adapter):
                self.run_example("hunt", example, "--kinds", ALL_KINDS, "--for", "1min", seed=2)
