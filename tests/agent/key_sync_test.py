"""Syncs and watches of keys on small disks, in little memory and over slow links."""
import os
import re
import select
import subprocess
import sys
import threading
import unittest
from pathlib import Path

from harness import AGENT, PATIENCE, AgentTest, calls, wait_for
from host import Host
from slow_link import SlowLink

MIB = 2**20


def fill(agent, prefix, count, size):
    client = agent.client()
    for first in range(0, count, 100):
        requests = [("SET", f"{prefix}:{number}", "x" * size) for number in range(first, min(count, first + 100))]
        assert set(client.pipeline(requests)) == {"+OK"}


def delete(agent, prefix, count):
    for first in range(0, count, 2000):
        agent.call("DEL", *(f"{prefix}:{number}" for number in range(first, first + 2000)))


def peak_memory(agent):
    return 1024 * int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{agent.process.pid}/status").read_text())[1])


class Disks(AgentTest):
    def test_a_sync_needs_little_more_disk_than_its_result(self):
        host = Host(self)
        a = self.agent("a", durable=False)
        fill(a, "key", 20_000, 1000)
        host.set("disk_bytes", 1.5 * 20_000 * 1000)
        b = self.agent("b", "--join", a.listen, environment=host.environment)
        wait_for(lambda: b.call("DBSIZE") == 20_000)
        for _ in range(200):
            self.assertEqual(b.call("SET", "ban", "x" * 20_000), "+OK")
        b.kill()
        a.kill()
        b.start()
        self.assertEqual(b.call("DBSIZE"), 20_001)

    def test_a_member_whose_disk_is_too_small_recovers_when_the_keys_are_deleted(self):
        host = Host(self)
        a = self.agent("a", durable=False)
        fill(a, "key", 20_000, 1000)
        host.set("disk_bytes", 10 * MIB)
        b = self.agent("b", "--join", a.listen, environment=host.environment)
        wait_for(lambda: "the disk is full" in b.log.read_text())
        delete(a, "key", 20_000)
        wait_for(lambda: b.call("DBSIZE") == 0 and b.call("SET", "ban", 1) == "+OK")


@unittest.skipIf(sys.platform != "linux" or os.environ.get("BRUIT_SANITIZED") == "1",
                 "the peak of memory needs Linux and a build without sanitizers")
class Memory(AgentTest):
    def test_a_returning_member_does_not_hold_its_old_keys_beside_the_new_ones(self):
        a = self.agent("a", durable=False)
        fill(a, "old", 10_000, 10_000)
        b = self.agent("b", "--join", a.listen)
        wait_for(lambda: b.call("DBSIZE") == 10_000)
        b.stop()
        delete(a, "old", 10_000)
        fill(a, "new", 10_000, 10_000)
        b.start()
        wait_for(lambda: b.call("KEYS", "old:*") == [] and b.call("DBSIZE") == 10_000)
        self.assertLess(peak_memory(b), 1.6 * 10_000 * 10_000)

    def test_stalled_watchers_keep_no_old_values(self):
        a = self.agent("a", "--client-timeout", "10m", durable=False)
        fill(a, "page", 300, 100_000)
        before = peak_memory(a)
        for _ in range(8):
            self.assertEqual(a.client().call("BRUIT", "WATCH", "*"), "+OK")
            fill(a, "page", 300, 100_000)
        self.assertLess(peak_memory(a) - before, 2 * 300 * 100_000)


class Links(AgentTest):
    def behind_a_link(self, name, bytes_per_second):
        link = SlowLink(self, bytes_per_second)
        agent = self.agent(name, "--advertise", link.address)
        link.forward_to(agent.port)
        return agent, link

    def join_through(self, link, name):
        """No process listens at the advertised address, so all traffic takes the link."""
        return self.agent(name, "--advertise", f"127.0.0.1:{self.reserve_port()}", "--join", link.address)

    def test_a_sync_with_a_distant_member_holds_up_no_other(self):
        remote, link = self.behind_a_link("remote", bytes_per_second=100_000)
        fill(remote, "remote", 1000, 10_000)
        b = self.agent("b")
        b.call("SET", "ban", 1)
        b.stop()
        a = self.agent("a", "--join", link.address, "--map-accept-incomplete")
        wait_for(lambda: link.carried > 100_000)
        b.flags += ["--join", a.listen]
        b.start()
        wait_for(lambda: a.call("GET", "ban") == "1")
        self.assertLess(a.call("DBSIZE"), 500)

    def flood(self, agent, *command):
        """Sends five times what a link of 2 MB/s carries, until the test ends."""
        client, is_over = agent.client(), threading.Event()

        def send():
            while not is_over.wait(0.02):
                client.call(*command, "x" * 200_000)

        thread = threading.Thread(target=send)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(is_over.set)

    def test_a_key_that_changes_faster_than_the_link_freezes_no_other(self):
        a, link = self.behind_a_link("a", bytes_per_second=2_000_000)
        b = self.join_through(link, "b")
        b.wait_for_status(members=2, ready=True)
        self.flood(a, "SET", "routes")
        wait_for(lambda: link.carried > 6 * MIB, "a full link")
        for number in range(3):
            carried = link.carried
            a.call("SET", "ban", number)
            wait_for(lambda number=number: b.call("GET", "ban") == str(number), "the ban")
            self.assertLess(link.carried - carried, 12 * MIB)

    def test_a_sync_gets_its_share_of_a_link_that_a_topic_fills(self):
        a, link = self.behind_a_link("a", bytes_per_second=2_000_000)
        fill(a, "key", 400, 10_000)
        self.flood(a, "PUBLISH", "t")
        b = self.join_through(link, "b")
        wait_for(lambda: b.call("DBSIZE") == 400)
        self.assertLess(link.carried, 24_000_000)

    def test_a_sync_keeps_its_progress_when_its_member_is_killed_again_and_again(self):
        a, link = self.behind_a_link("a", bytes_per_second=2_000_000)
        fill(a, "key", 1000, 10_000)
        b = self.join_through(link, "b")
        for third in 1, 2:
            wait_for(lambda third=third: link.carried > third * 4_000_000)
            b.kill()
            b.start()
        wait_for(lambda: b.call("DBSIZE") == 1000)
        self.assertLess(link.carried, 16_000_000)


class ConcurrentWrites(AgentTest):
    def meet_after_writing(self, count, write, *flags):
        """Each of the agents writes while it is alone. Returns the first, when it has all their keys."""
        first = self.agent("first", *flags)
        write(first)
        for number in range(1, count):
            agent = self.agent(f"other{number}", *flags)
            write(agent)
            agent.stop()
            agent.flags += ["--join", first.listen]
            agent.start()
            wait_for(lambda agent=agent: agent.status()["members"] == 2)
            agent.cli("leave")
        return first

    def test_equal_keys_of_several_hosts_count_once(self):
        a = self.meet_after_writing(5, lambda agent: fill(agent, "rule", 1000, 100), "--map-bytes", "1MiB")
        self.assertEqual(a.status()["key_bytes"], sum(len(f"rule:{number}") + 300 for number in range(1000)))
        self.assertEqual(a.call("SET", "ban", 1), "+OK")

    def test_the_rows_of_one_key_may_be_larger_than_any_message(self):
        a = self.meet_after_writing(18, lambda agent: agent.call("SET", "large", agent.name.ljust(MIB)))
        new = self.agent("new", "--join", a.listen)
        wait_for(lambda: new.call("GET", "large") == "other17".ljust(MIB))
        self.assertNotIn("Refused", new.log.read_text())


class Durability(AgentTest):
    def test_no_reply_shows_a_write_before_it_is_on_disk(self):
        host = Host(self)
        a = self.agent("a", "--metrics-listen", "127.0.0.1:0", environment=host.environment)
        a.call("MSET", "flag", "old", "session", 1)
        host.set("disk_hangs")
        a.client().send("SET", "flag", "new")
        a.client().send("DEL", "session")
        wait_for(lambda: calls(a, "set") == calls(a, "del") == 1, "both writes")
        clients = []
        for commands in ([("MULTI",), ("GET", "flag"), ("EXPIRE", "absent", 9), ("EXEC",)],
                         [("MULTI",), ("DBSIZE",), ("PERSIST", "flag"), ("PUBLISH", "t", "v"), ("EXEC",)],
                         [("EXPIRE", "session", 9)], [("PERSIST", "session")]):
            clients.append(a.client())
            clients[-1].pipeline(commands[:-1])
            clients[-1].send(*commands[-1])
        self.assertEqual(a.call("MGET", "flag", "session"), ["old", "1"])
        self.assertEqual(select.select([client.socket for client in clients], [], [], 1)[0], [])
        host.set("disk_hangs", 0)
        self.assertEqual([client.read() for client in clients], [["new", 0], [1, 0, 0], 0, 0])

    def test_an_agent_with_a_disk_leaves_only_to_an_agent_with_one(self):
        a, b = self.cluster("ab")
        c = self.agent("c", "--join", a.listen, durable=False)
        self.wait_for_roster(a, b, c)
        b.stop()
        a.call("SET", "revoked", 1)
        wait_for(lambda: c.call("GET", "revoked") == "1")
        a.stop()
        a.start()
        leave = self.spawn(AGENT, "leave", "--socket", a.socket)
        self.assertRaises(subprocess.TimeoutExpired, leave.wait, 3)
        b.start()
        self.assertEqual(leave.wait(PATIENCE), 0)
        for agent in b, c:
            agent.kill()
        b.start()
        self.assertEqual(b.call("GET", "revoked"), "1")
