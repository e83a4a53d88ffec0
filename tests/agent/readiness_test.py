"""When an agent is ready, what it says until then, and what a rollout that waits for it keeps."""
import socket
import time

from harness import PATIENCE, AgentTest, numbered, repeated_if_late, wait_for
from host import Host
from slow_link import SlowLink


def when_ready(agent):
    """Returns the first status in which the agent is ready."""
    return wait_for(lambda: (found := agent.status())["ready"] and found, f"agent {agent.name} to be ready")


class Readiness(AgentTest):
    def restart(self, agent, *flags):
        agent.stop()
        agent.flags = list(flags)
        agent.start()

    def test_a_name_stands_for_all_its_addresses(self):
        environment = Host(self).environment
        old, new = self.agent("old"), self.agent("new", durable=False, environment=environment)
        old.call("SET", "revoked", 1)
        old.listen, new.listen = f"127.0.0.2:{old.port}", f"127.0.0.3:{old.port}"
        old.stop()
        self.restart(new, "--join", f"members.test:{old.port}")
        wait_for(lambda: f"an answer from {old.listen}" in new.log.read_text(), "the cause in the log")
        self.assertRegex(new.call("GET", "revoked"), "^-LOADING")
        old.start()
        for _ in range(10):
            self.assertEqual(when_ready(new)["keys"], 1)
            self.restart(new, *new.flags)

    def test_a_rollout_in_memory_through_the_first_host_keeps_the_keys(self):
        agents = [self.agent(name, durable=False) for name in "abc"]
        for agent in agents:
            self.restart(agent, "--join", agents[0].listen)
        self.wait_for_roster(*agents)
        agents[0].call("SET", "revoked", 1)
        for agent in agents:
            agent.wait_for_status(ready=True, keys=1)
        for agent in agents:
            self.restart(agent, *agent.flags)
            self.assertEqual(when_ready(agent)["keys"], 1)

    def test_a_returning_member_tells_its_supervisor_only_when_it_has_what_it_missed(self):
        a, b = self.cluster("ab")
        a.call("SET", "old", 1)
        b.wait_for_status(ready=True, keys=1)
        b.stop()
        a.client().pipeline([("SET", key, 1) for key in numbered("revoked", 3000)])
        a.stop()
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as supervisor:
            supervisor.bind(str(self.directory / "notify"))
            supervisor.settimeout(PATIENCE)
            b.environment = {"NOTIFY_SOCKET": "notify"}
            b.start()
            self.assertEqual(b.call("GET", "old"), "1")
            self.assertRegex(supervisor.recv(1000), rb"^EXTEND_TIMEOUT_USEC=\d+\nSTATUS=.*the keys of a")
            a.start()
            wait_for(lambda: supervisor.recv(1000) == b"READY=1")
        self.assertEqual(b.call("DBSIZE"), 3001)

    def test_a_first_member_waits_for_a_missing_one_and_names_it(self):
        a, b = self.cluster("ab", "--remove-after", "2s")
        b.stop()
        a.wait_for_status(missing_members=1)
        a.stop()
        a.start()
        self.assertIn("the keys of b", a.status().get("problem", ""))
        b.start()
        self.assertEqual(when_ready(a)["missing_members"], 0)

    def test_a_cold_start_with_a_dead_seed_ends_for_later_members_too(self):
        a = self.agent("a", "--join", f"127.0.0.1:{self.reserve_port()}", "--map-accept-incomplete")
        a.call("SET", "flag", "on")
        b = self.agent("b", "--join", a.listen)
        wait_for(lambda: "the keys of a" in b.status().get("problem", ""), "the cause in the status")
        self.assertEqual(when_ready(b)["keys"], 1)
        wait_for(lambda: " info ready\n" in b.log.read_text())

    def test_leave_on_stop_hands_the_keys_of_a_disk_over_and_the_last_holder_warns(self):
        a, b = self.cluster("ab", "--leave-on-stop")
        b.call("SET", "k", 1)
        b.stop()
        a.wait_for_status(members=1, missing_members=0, keys=1)
        a.stop()
        self.assertNotIn("warning left", b.log.read_text())
        self.assertRegex(a.log.read_text(), "warning left the cluster as its last agent.* 1 keys")

    def test_max_isolation_fails_readiness_only_while_no_peer_is_heard(self):
        a, b = self.cluster("ab", "--max-isolation", "2s")

        def stays_ready():
            for _ in range(25):
                time.sleep(0.2)
                if not a.status()["ready"]:
                    return False
            return True

        wait_for(stays_ready, "five idle seconds without isolation")  # A stall of either agent is an isolation.
        b.pause()
        wait_for(lambda: "--max-isolation" in a.status().get("problem", ""), "the isolation")
        self.assertFalse(a.status()["ready"])
        wait_for(lambda: "warning No other member was heard" in a.log.read_text(), "the warning")
        b.resume()
        when_ready(a)


class Replacement(AgentTest):
    """An agent in memory is replaced through a link on which its values take five seconds."""

    def start_both(self, *flags):
        link = SlowLink(self, bytes_per_second=400_000)
        old = self.agent("old", "--advertise", link.address, *flags, durable=False)
        link.forward_to(old.port)
        self.values = old.publish([value.ljust(2000) for value in numbered("order", 1000)])
        # No process listens at the advertised address, so all traffic takes the link.
        new = self.agent("new", "--advertise", f"127.0.0.1:{self.reserve_port()}", "--join", link.address,
                         durable=False)
        old.wait_for_status(members=2)
        return old, new

    def test_the_replacement_is_ready_only_with_all_values(self):
        _, new = self.start_both()
        self.assertEqual(when_ready(new)["retained_values"], len(self.values))

    def test_a_stop_waits_for_a_handover_that_makes_progress(self):
        old, new = self.start_both()
        old.stop()
        self.assert_delivers(new, self.values)

    @repeated_if_late
    def test_a_stop_outlasts_a_short_pause_of_the_peer(self):
        old = self.agent("old", durable=False)
        new = self.agent("new", "--join", old.listen)
        when_ready(new)
        new.pause()
        old.client().pipeline([("SET", key, "x" * 100_000) for key in numbered("page", 100)])
        with self.within(8):  # The agent waits this long for a peer that does not reply.
            old.process.terminate()
            time.sleep(4)
            new.resume()
            self.assertEqual(old.process.wait(PATIENCE), 0)
        self.assertEqual(new.call("DBSIZE"), 100)

    @repeated_if_late
    def test_a_handover_that_was_asked_for_fails_and_names_what_is_left(self):
        with self.within(4):
            old, _ = self.start_both("--handover-timeout", "200ms")
            old.process.terminate()
            self.assertEqual(old.process.wait(PATIENCE), 1)
        self.assertRegex(old.log.read_text(), "handover of its messages .*retained: 1000.*--handover-timeout")
