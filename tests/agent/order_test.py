"""A message follows the keys that its publisher wrote before it."""
import time

from harness import AgentTest, numbered, repeated_if_late, wait_for
from slow_link import SlowLink

NEW = "new" * 10_000


class Order(AgentTest):
    def announce_while_apart(self, *flags, restarts=False):
        """Returns the reader, and how many announcements came before their writes, which take a slow link."""
        link = SlowLink(self, bytes_per_second=1_000_000)
        a = self.agent("a", "--advertise", link.address, *flags)
        link.forward_to(a.port)
        b = self.agent("b", "--advertise", f"127.0.0.1:{self.reserve_port()}", "--join", link.address, *flags)
        b.wait_for_status(ready=True)
        b.call("SET", "other", 1)  # With this write, the journal of b records that it is complete.
        b.stop()
        keys = numbered("page", 100)
        a.client().pipeline([("SET", key, NEW) for key in keys])
        if restarts:
            a.kill()
            a.start()
        a.publish(keys)
        b.start()
        wait_for(b.reader.read, "the first announcement")
        stale = sum(b.call("GET", key) != NEW for key in b.reader.values)
        self.assert_delivers(b, keys)
        return b, stale

    def test_an_announcement_follows_its_write_and_no_released_counter_counts_the_fence(self):
        b, stale = self.announce_while_apart()
        self.assertEqual(stale, 0)
        b.wait_for_status(key_waits_total=1, key_waits_abandoned_total=0, waiting_entries=0, delivered_total=100,
                          retained_values=100)

    def test_an_announcement_follows_the_writes_before_a_restart(self):
        self.assertEqual(self.announce_while_apart(restarts=True)[1], 0)

    def test_a_join_without_a_fault_warns_of_no_loss(self):
        link = SlowLink(self, bytes_per_second=1_000_000)
        a = self.agent("a", "--advertise", link.address, "--retain-bytes", "64KiB")
        link.forward_to(a.port)
        keys = numbered("page", 500)
        a.client().pipeline([words for key in keys
                             for words in (("SET", key, NEW[:4000]), ("PUBLISH", "t", key + NEW[:300]))])
        time.sleep(2)  # The age of a gap omits its time on the link, so a very recent one counts as missed.
        b = self.agent("b", "--advertise", f"127.0.0.1:{self.reserve_port()}", "--join", link.address)
        b.wait_for_status(ready=True, key_waits_abandoned_total=0)
        self.assertGreater(min(b.status()["key_waits_total"], b.status()["gaps_total"]), 0)
        self.assertNotRegex(b.log.read_text(), " warning (?!not ready)")

    @repeated_if_late
    def test_a_limit_of_zero_turns_the_order_off(self):
        with self.within(2):  # The writes arrive after 3 s.
            b, stale = self.announce_while_apart("--max-key-wait", "0")
        self.assertGreater(stale, 0)
        b.wait_for_status(key_waits_total=0)

    @repeated_if_late
    def test_a_wait_beyond_the_limit_is_counted_and_logged(self):
        with self.within(2):
            b, stale = self.announce_while_apart("--max-key-wait", "100ms")
        self.assertGreater(stale, 0)
        b.wait_for_status(key_waits_abandoned_total=1)
        self.assertIn("subscribers may have read old keys", b.log.read_text())
