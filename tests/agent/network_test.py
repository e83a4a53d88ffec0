"""Slow links and slow name lookups."""
import time

from harness import AgentTest, numbered, repeated_if_late, wait_for
from host import Host
from slow_link import SlowLink


class Links(AgentTest):
    @repeated_if_late
    def test_a_catch_up_over_a_slow_link_sends_each_value_once(self):
        count, size = 3, 1_000_000
        link = SlowLink(self, bytes_per_second=250_000)
        a = self.agent("a", "--max-value-bytes", "1MiB", "--advertise", link.address)
        link.forward_to(a.port)
        a.publish([value.ljust(size) for value in numbered("v", count)])
        # No process listens at the advertised address, so all traffic takes the link.
        b = self.agent("b", "--advertise", f"127.0.0.1:{self.reserve_port()}", "--join", link.address)

        def has_ended():
            return b.status()["delivered_total"] == count or link.carried > 2 * count * size

        while not has_ended():
            carried = link.carried
            with self.within(2):  # A sender closes a connection that is silent for 3 s, and sends its value again.
                wait_for(lambda: link.carried > carried or has_ended(), "the catch-up")
        self.assertLess(link.carried, 1.2 * count * size)
        b.wait_for_status(delivered_total=count, gaps_total=0)


class Names(AgentTest):
    def setUp(self):
        super().setUp()
        self.host = Host(self)
        self.seed = self.agent("seed")

    def join_through(self, *seeds):
        flags = [word for seed in seeds for word in ("--join", seed)]
        return self.agent("b", *flags, environment=self.host.environment)

    def test_a_lookup_may_take_longer_than_a_handshake(self):
        self.host.set("slow.test")
        b = self.join_through(f"slow.test:{self.seed.port}")
        wait_for(self.host.lookups, "the lookup")
        time.sleep(7)
        self.assertEqual(self.host.lookups(), ["slow.test"])
        self.host.set("slow.test", 0)
        b.wait_for_status(members=2, peer_dials_failed_total=0)

    def test_hanging_names_delay_neither_another_seed_nor_the_shutdown(self):
        hanging = [f"hangs{number}.test" for number in range(20)]
        for name in hanging:
            self.host.set(name)
        ports = [self.seed.port, self.reserve_port()]
        b = self.join_through(*(f"{name}:{port}" for name in hanging for port in ports), f"works.test:{ports[0]}")
        self.assert_delivers(self.seed, b.publish(["v"]))
        wait_for(lambda: set(hanging) <= set(self.host.lookups()), "the lookups")
        b.stop()
        self.assertCountEqual([name for name in self.host.lookups() if name in hanging], hanging)
