"""Agents that share an address, and hosts whose address changes."""
import os
import shutil
import subprocess
import sys
import time

from harness import AGENT, PATIENCE, AgentTest, Client, repeated_if_late, wait_for

UNSHARE = ["unshare", "--net", "--map-root-user"]


class SharedAddress(AgentTest):
    @repeated_if_late
    def test_a_new_member_leaves_a_running_one_in_place_and_names_the_flag(self):
        a = self.agent("a")
        flags = ["--advertise", f"127.0.0.1:{self.reserve_port()}", "--join", a.listen]
        b = self.agent("b", *flags)
        self.wait_for_roster(a, b)
        time.sleep(1)  # The record of b must be older than the start of c.
        with self.within(3):  # Agent b has this long to show that it is running.
            c = self.agent("c", *flags)
            for agent in b, c:
                wait_for(lambda agent=agent: "with --advertise" in agent.log.read_text(), "the warning")
        time.sleep(4)  # A predecessor would be removed by now.
        self.assertEqual([agent.status()["members"] for agent in (a, b, c)], [3, 3, 3])
        a.call("SET", "ban", 1)
        wait_for(lambda: b.call("GET", "ban") == "1")


class ChangedAddress(AgentTest):
    """Each host is a network namespace, and a further one holds the bridge between them."""

    def namespace(self, *prefix):
        holder = subprocess.Popen([*prefix, "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE,
                                  stdout=subprocess.PIPE)
        self.addCleanup(holder.communicate)
        holder.stdout.readline()
        return holder.pid

    @staticmethod
    def enter(pid):
        return ["nsenter", "--user", "--net", "--preserve-credentials", "--target", str(pid)]

    def ip(self, pid, *commands):
        subprocess.run([*self.enter(pid), "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True,
                       timeout=PATIENCE)

    def start_host(self, switch, number):
        host = self.namespace(*self.enter(switch), "unshare", "--net")
        self.ip(switch, f"link add to{number} type veth peer name eth0 netns {host}",
                f"link set to{number} master switch up")
        self.ip(host, "link set lo up", f"address add 10.9.0.{number}/24 dev eth0", "link set eth0 up")
        path = self.directory / f"{number}.sock"
        process = self.spawn(*self.enter(host), AGENT, "run", "--listen", "0.0.0.0:7400", "--key-file", "key",
                             "--data-dir", number, "--socket", path, "--join", "10.9.0.1")
        wait_for(lambda: self.cli("status", "--socket", path, check=False).returncode == 0, "the agent")
        return host, process, self.connect(path)

    @staticmethod
    def spread(writer: Client, reader: Client):
        key = os.urandom(4).hex()
        writer.call("SET", key, 1)
        wait_for(lambda: reader.call("GET", key) == "1", "the key")

    def test_hosts_that_have_both_moved_reach_each_other(self):
        has_tools = sys.platform == "linux" and shutil.which("ip")
        if not has_tools or subprocess.run([*UNSHARE, "true"], check=False).returncode != 0:
            self.skipTest("it needs iproute2 and network namespaces")
        switch = self.namespace(*UNSHARE)
        self.ip(switch, "link add switch type bridge", "link set switch up")
        (_, seed, a), *others = [self.start_host(switch, number) for number in (1, 2, 3)]
        for number, (host, _, client) in enumerate(others, 12):
            self.spread(client, a)
            self.ip(host, "address flush dev eth0", f"address add 10.9.0.{number}/24 dev eth0")
            address = f"10.9.0.{number}:7400"
            for each in (a, *(other for _, _, other in others)):
                wait_for(lambda each=each, address=address: address in each.call("BRUIT", "MEMBERS"), address)
        seed.kill()
        self.spread(others[0][2], others[1][2])
