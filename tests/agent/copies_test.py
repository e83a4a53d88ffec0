"""Copies of a data directory, and of a process's memory, harm no other member."""
import contextlib
import os
import shutil
import signal
import time

from harness import AgentTest, members_with, numbered, wait_for
from host import Host


class Copies(AgentTest):
    def check_the_copy_becomes_a_member(self, original, others):
        """The directory "copy" is a copy of the original's."""
        original.wait_for_status(ready=True)
        time.sleep(2)  # Of two agents that have connected within two seconds, either may take the new id.
        original_id = original.status()["id"]
        copy = self.agent("copy", "--join", others[0].listen)
        wait_for(lambda: "new member id" in copy.log.read_text(), "the copy's new id")
        agents = [original, copy, *others]
        self.wait_for_roster(*agents)
        new_id = copy.status()["id"]
        self.assertNotEqual(new_id, original_id)

        values = []
        for publisher in agents:
            values += publisher.publish(numbered(publisher.name, 3))
            for agent in agents:
                self.assert_delivers(agent, values)

        copy.stop()
        copy.start()
        self.assert_delivers(copy, values + original.publish(["last"]))
        copy.wait_for_status(id=new_id, ready=True)
        original.wait_for_status(id=original_id, ready=True, members=len(agents))
        self.assertEqual(copy.log.read_text().count("new member id"), 1)
        self.assertNotIn("new member id", original.log.read_text())

    def test_the_copy_of_a_stopped_agent_takes_a_new_id(self):
        a, b = self.cluster("ab")
        b.stop()
        shutil.copytree(self.directory / "b", self.directory / "copy")
        b.start()
        self.check_the_copy_becomes_a_member(b, [a])

    def check_a_copy_of_a_running_agent(self, is_hub):
        agents = self.cluster("abc")
        hubs = wait_for(lambda: set.intersection(*(set(members_with("hub", agent)) for agent in agents)), "a hub")
        original = next(agent for agent in agents if (agent.name in hubs) == is_hub)
        original.pause()
        shutil.copytree(self.directory / original.name, self.directory / "copy")
        original.resume()
        self.check_the_copy_becomes_a_member(original, [agent for agent in agents if agent is not original])

    def test_the_copy_of_a_running_agent_takes_a_new_id(self):
        self.check_a_copy_of_a_running_agent(is_hub=False)

    def test_the_copy_of_the_running_hub_takes_a_new_id(self):
        self.check_a_copy_of_a_running_agent(is_hub=True)

    def test_copies_that_know_only_a_third_member_separate_before_any_sweep(self):
        for attempt in range(4):
            self.agent(f"image{attempt}").stop()
            seed = self.agent(f"seed{attempt}")
            copies = []
            for name in f"x{attempt}", f"y{attempt}":
                shutil.copytree(self.directory / f"image{attempt}", self.directory / name)
                copies.append(self.agent(name, "--join", seed.listen))
            started = time.monotonic()
            self.wait_for_roster(seed, *copies)
            self.assertLess(time.monotonic() - started, 20)
            values = seed.publish(numbered("v", 3))
            for copy in copies:
                self.assert_delivers(copy, values)
            for agent in seed, *copies:
                agent.kill()

    def test_a_moved_data_directory_keeps_its_id(self):
        a, b = self.cluster("ab")
        former_id = b.status()["id"]
        b.kill()
        (self.directory / "b").rename(self.directory / "moved")
        moved = self.agent("moved", "--join", a.listen)
        values = moved.publish(["from the moved agent"])
        self.assert_delivers(a, values)
        self.assert_delivers(moved, values + a.publish(["to the moved agent"]))
        moved.wait_for_status(id=former_id, members=2)

    def test_an_agent_that_is_reverted_to_a_snapshot_causes_a_gap_instead_of_a_silent_loss(self):
        host = Host(self)
        a = self.agent("a")
        b = self.agent("b", "--join", a.listen, durable=False, environment=host.environment)
        values = b.publish(numbered("before", 10))
        self.assert_delivers(a, values)
        b.process.send_signal(signal.SIGUSR2)
        snapshot = wait_for(lambda: host.get("snapshot"), "the snapshot")
        self.addCleanup(self.kill_if_running, snapshot)
        values += b.publish(numbered("undone", 10))
        self.assert_delivers(a, values)
        b.kill()
        a.stop()

        host.set("snapshot_runs")
        values += b.publish(numbered("after", 15))
        a.start()
        for agent in (a, b):
            wait_for(lambda: agent.reader.has(values) or agent.reader.gaps, f"the values or a gap on {agent.name}")
        later = a.publish(["later from a"]) + b.publish(["later from b"])
        wait_for(lambda: a.reader.has(later) and b.reader.has(later), "the later values")
        for agent in (a, b):
            self.assertEqual(len(agent.reader.values), len(set(agent.reader.values)))

    @staticmethod
    def kill_if_running(pid):
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
