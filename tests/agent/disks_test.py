"""An agent reports a disk that hangs, is full or has lost writes, and recovers."""
import os
import time

from harness import AgentTest, lines_of, numbered, metrics, readiness, stats_in, wait_for
from host import Host


def accepts(agent, value):
    return not agent.call("XADD", "t", "*", "value", value).startswith("-")


class Disks(AgentTest):
    def test_a_hanging_journal_makes_the_agent_unready_until_it_recovers(self):
        host = Host(self)
        a = self.agent("a", "--metrics-listen", "127.0.0.1:0", environment=host.environment)
        a.publish(["before"])
        host.set("disk_hangs")
        hangs_since = time.monotonic()
        a.client().send("XADD", "t", "*", "value", "pending")
        wait_for(lambda: readiness(a) == 503, "the failure of /ready")
        self.assertTrue(8 < time.monotonic() - hangs_since < 25)
        self.assertFalse(a.status()["ready"])
        self.assertEqual(metrics(a)["bruit_journal_failing"], "1")
        self.assertFalse(accepts(a, "refused"))
        self.assert_delivers(a, ["before"])

        host.set("disk_hangs", 0)
        wait_for(lambda: readiness(a) == 200, "the recovery")
        a.publish(["after"])
        wait_for(lambda: a.reader.has(["after"]))
        self.assertIn(a.reader.values, (["before", "pending", "after"], ["before", "after"]))

    def test_a_write_does_not_hang_because_the_host_was_suspended_during_it(self):
        host = Host(self)
        a = self.agent("a", environment=host.environment)
        a.publish(["before"])
        host.set("disk_hangs")
        client = a.client()
        client.send("XADD", "t", "*", "value", "pending")
        wait_for(lambda: host.get("sync_waits"), "a write")
        host.set("resumed_seconds", 600)
        a.client().send("XADD", "t", "*", "value", "after")
        self.assertTrue(a.status()["ready"])
        host.set("disk_hangs", 0)
        self.assertRegex(client.read(), r"^\d+-\d+$")
        self.assert_delivers(a, ["before", "pending", "after"])
        self.assertNotIn("The journal cannot be written", a.log.read_text())

    def test_an_agent_starts_on_a_full_disk_after_a_kill(self):
        host = Host(self)
        a = self.agent("a", environment=host.environment)
        values = a.publish(numbered("v", 10))
        a.kill()
        host.set("disk_is_full")
        a.start()
        self.assert_delivers(a, values)
        self.assertIn("the disk is full", a.log.read_text())
        self.assertFalse(accepts(a, "refused"))
        a.wait_for_status(ready=False)

        host.set("disk_is_full", 0)
        wait_for(lambda: accepts(a, "after"), "the recovery")
        a.wait_for_status(ready=True)
        self.assert_delivers(a, [*values, "after"])
        a.stop()
        a.start()
        self.assert_delivers(a, [*values, "after", *a.publish(["last"])])

    def test_a_quota_is_named_and_counts_as_a_full_disk(self):
        host = Host(self)
        host.set("has_quota")
        a = self.agent("a", environment=host.environment)
        # A network file system can report the quota only at the sync, when the write may be stored.
        for control, error in ("disk_bytes", "-ERR DISK"), ("disk_is_full", "-ERR DISK"), ("syncs_fail", "-UNKNOWN"):
            host.set(control)
            self.assertRegex(a.call("SET", "k", "x" * 1_000_000), f"^{error} .*quota", control)
            host.set(control, 0)
            wait_for(lambda: accepts(a, "after"), "the recovery")

    def test_a_nearly_full_disk_fails_readiness_until_the_failed_write_would_fit(self):
        host = Host(self)
        a = self.agent("a", "--metrics-listen", "127.0.0.1:0", environment=host.environment)
        a.call("SET", "first", 1)
        host.set("disk_bytes", sum(file.st_size for file in stats_in(self.directory / "a")) + 300_000)
        wait_for(lambda: a.call("SET", os.urandom(8).hex(), "x" * 200_000) != "+OK", "the disk to fill")
        for _ in range(30):  # The agent's own retries are small writes, which succeed.
            self.assertEqual(readiness(a), 503)
            time.sleep(0.1)
        host.set("disk_bytes", 0)
        wait_for(lambda: readiness(a) == 200, "the recovery without any client")


class DamagedLog(AgentTest):
    def setUp(self):
        super().setUp()
        self.wal = self.directory / "a" / "member.journal-wal"

    def warnings(self, agent):
        return [line for line in lines_of(agent.log) if self.wal.name in line and " info " not in line]

    def publish_separately(self, agent):
        return [agent.publish([value])[0] for value in numbered("v", 20)]

    def flip_bit(self, offset):
        content = bytearray(self.wal.read_bytes())
        content[offset] ^= 1
        self.wal.write_bytes(content)

    def check_the_loss_is_reported_once(self, damage):
        a = self.agent("a")
        values = self.publish_separately(a)
        a.kill()
        damage(self.wal.stat().st_size)
        a.start()
        self.assertFalse(a.reader.has(values))
        self.assertEqual(len(self.warnings(a)), 1)
        a.publish(["after"])
        a.kill()
        a.start()
        self.assertEqual(len(self.warnings(a)), 1)

    def test_a_flipped_bit_is_reported(self):
        self.check_the_loss_is_reported_once(lambda size: self.flip_bit(size // 2))

    def test_a_damaged_header_is_reported(self):
        self.check_the_loss_is_reported_once(lambda size: self.flip_bit(17))

    def test_a_truncation_is_reported(self):
        self.check_the_loss_is_reported_once(lambda size: os.truncate(self.wal, size // 2))

    def test_a_peer_returns_the_lost_values(self):
        a, b = self.cluster("ab")
        values = self.publish_separately(a)
        self.assert_delivers(b, values)
        a.kill()
        self.flip_bit(self.wal.stat().st_size // 2)
        a.start()
        self.assertEqual(len(self.warnings(a)), 1)
        self.assert_delivers(a, values)
        self.assert_delivers(b, values + a.publish(["after"]))
