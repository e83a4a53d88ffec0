"""The agent and its commands under the restrictions of a container."""
import json
import re
import subprocess
import sys
from pathlib import Path

from harness import AGENT, PATIENCE, AgentTest, recipe, wait_for
from host import Host

MANIFEST = (Path(__file__).parents[2] / "deploy/kubernetes.yaml").read_text()
# In this mount namespace /tmp is read-only. The working directory keeps its own, writable mount.
READ_ONLY = ["unshare", "--map-root-user", "--mount", "sh", "-ec",
             'mount -n --rbind /tmp /tmp; mount -n -o remount,bind,ro /tmp; unset TMPDIR; exec "$@"', "sh"]


class HugePages(AgentTest):
    def test_the_heap_has_transparent_huge_pages_and_no_reserved_ones(self) -> None:
        host = Host(self)
        host.set("no_reserved_pages")
        agent = self.agent(durable=False, environment=host.environment)
        client = agent.client()
        self.assertEqual({client.call("SET", number, "x" * 2**19) for number in range(160)}, {"+OK"})
        mappings = Path(f"/proc/{agent.process.pid}/smaps").read_text()
        if "mimalloc" in mappings and Path("/sys/kernel/mm/transparent_hugepage").exists():
            sizes = re.findall(r"^Rss: +(\d+) kB$.*?^VmFlags:(.*?)$", mappings, re.M | re.S)
            self.assertGreater(sum(int(size) for size, flags in sizes if "hg" in flags.split()), 32 * 1024)


class ReadOnlyRoot(AgentTest):
    def setUp(self) -> None:
        super().setUp()
        if sys.platform != "linux" or subprocess.run([*READ_ONLY, "true"], capture_output=True).returncode != 0:
            self.skipTest("this test needs mount namespaces")

    def test_the_page_saves_and_restores_keys_in_a_pod(self) -> None:
        self.assertIn("mountPath: /tmp\n", MANIFEST)
        a, b, _ = self.cluster("abc")
        a.call("SET", "flag", "on")
        a.wait_for_status(ready=True)
        # It stands for kubectl, which passes its standard input to the pod only with -i.
        kubectl = ('kubectl() { input=/dev/null; [ "$2" != -i ] || input=-; while [ "$1" != -- ]; do shift; done; '
                   f'shift; cat "$input" | {subprocess.list2cmdline(READ_ONLY[:-2])} "$SCRIPT" sh "$@"; }}\n')
        save, restore = recipe("agent/backup.md", "kubernetes").splitlines()
        ended = subprocess.run(["sh", "-ec", f"{kubectl}{save}\nbruit-agent del flag\n{restore}"], cwd=self.directory,
                               env=dict(self.shell_environment(a), SCRIPT=READ_ONLY[-2]), capture_output=True,
                               text=True, timeout=PATIENCE)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        self.assertEqual(json.loads(self.lines("keys.jsonl")[0])["key"], "flag")
        self.assertEqual((self.directory / "keys.jsonl").stat().st_mode & 0o077, 0)
        self.assertEqual(b.call("GET", "flag"), "on")

    def test_a_command_gets_an_input_that_no_pipe_holds(self) -> None:
        agent = self.agent()
        agent.call("PUBLISH", "t", "x" * 2**20)
        self.spawn(*READ_ONLY, AGENT, "subscribe", "--socket", agent.socket, "t", "--from", "start", "--exec", "wc -c")
        self.assertEqual(wait_for(lambda: self.lines("others.log"))[0], str(2**20))
