"""A wrong wall clock or a suspend neither loses values nor stops an agent from working."""
import time

from harness import AgentTest, numbered
from host import Host

DAY = 24 * 3600


class Clocks(AgentTest):
    def pair_with_offset(self, seconds):
        """The clock of the second agent is wrong until the test resets it."""
        self.host = Host(self)
        self.host.set("clock_offset", seconds)
        a = self.agent("a")
        b = self.agent("b", "--join", a.listen, environment=self.host.environment)
        self.wait_for_roster(a, b)
        return a, b

    def check_one_run_with_offset(self, seconds):
        a, b = self.pair_with_offset(seconds)
        values = b.publish(numbered("wrong-clock", 3))
        for agent in (a, b):
            self.assert_delivers(agent, values)
        b.stop()
        self.host.set("clock_offset", 0)
        b.start()
        for publisher in (a, b):
            values += publisher.publish(numbered(publisher.name, 3))
            for agent in (a, b):
                self.assert_delivers(agent, values)
        for agent in (a, b):
            agent.wait_for_status(ready=True, backlog_bytes=0, gaps_total=0, peer_malformed_total=0)

    def test_an_agent_works_after_a_run_in_1970(self):
        self.check_one_run_with_offset(300 - time.time())

    def test_an_agent_works_after_a_run_in_the_next_century(self):
        self.check_one_run_with_offset(100 * 365 * DAY)

    def test_a_clock_that_steps_forward_expires_no_value_that_only_its_publisher_holds(self):
        a, b = self.pair_with_offset(-20 * DAY)
        a.stop()
        b.publish(numbered("v", 10))
        b.stop()
        self.host.set("clock_offset", 0)
        a.start()
        b.start()
        # The values are older than the retention, so only a waiting reader would see them.
        a.wait_for_status(delivered_total=10, gaps_total=0)

    def test_an_agent_that_was_suspended_beyond_the_horizon_gets_the_values_that_waited_for_it(self):
        host = Host(self)
        a = self.agent("a", "--horizon", "2s")
        b = self.agent("b", "--horizon", "2s", "--join", a.listen, environment=host.environment)
        self.wait_for_roster(a, b)
        b.pause()
        suspended_at = time.monotonic()
        a.stop()  # No connection survives a long suspend.
        a.start()
        a.publish(numbered("v", 10))
        time.sleep(8)
        host.set("suspended_seconds", time.monotonic() - suspended_at)
        b.resume()
        b.wait_for_status(delivered_total=10, gaps_total=0)
