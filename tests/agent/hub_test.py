"""--avoid-hub, and the warning of a hub whose uplink is too slow."""
import os

from harness import Agent, AgentTest, members_with, wait_for
from slow_link import SlowLink


class Hub(AgentTest):
    def assert_hub(self, name: str, *agents: Agent) -> None:
        def has_become_hub() -> bool:  # An idle agent does not notice that its hub has failed.
            for agent in agents:
                agent.call("PUBLISH", "traffic", 1)
            return all(members_with("hub", agent) == [name] for agent in agents)

        wait_for(has_become_hub, f"the hub {name}")
        values = [agent.publish([os.urandom(8).hex()])[0] for agent in agents]
        wait_for(lambda: all(agent.reader.has(values) for agent in agents), "the messages")

    def test_the_flag_lowers_the_rank_for_one_run(self) -> None:
        a, b, c = self.cluster("abc", "--avoid-hub")
        self.assert_hub("a", a, b, c)
        c.stop()
        c.flags.remove("--avoid-hub")
        c.start()
        self.assert_hub("c", a, b, c)
        self.assertEqual(members_with("avoids_hub", a), ["a", "b"])
        c.stop()
        self.assert_hub("a", a, b)
        a.stop()
        a.flags.remove("--avoid-hub")
        a.start()
        c.start()
        self.assert_hub("a", a, b, c)
        a.stop()
        a.flags.append("--avoid-hub")
        a.start()
        self.assert_hub("c", a, b, c)

    def test_a_hub_behind_a_slow_uplink_names_the_flag(self) -> None:
        link = SlowLink(self, bytes_per_second=100_000)
        a = self.agent("a", "--advertise", link.address, durable=False)
        link.forward_to(a.port)
        # No process listens at the advertised addresses, so all traffic takes the link.
        others = [self.agent(name, "--advertise", f"127.0.0.1:{self.reserve_port()}", "--join", link.address,
                             durable=False) for name in "bc"]
        a.wait_for_status(members=3)
        wait_for(lambda: a.publish(["x" * 20_000]) and "--avoid-hub" in a.log.read_text(), "the warning")
        self.assertNotIn("--avoid-hub", "".join(agent.log.read_text() for agent in others))
