"""Findings in real servers replay from another directory, and as another user if the tests run as root."""
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from harness import ETCD, EXAMPLES, REDIS, Case


class Elsewhere(Case):
    def move(self, finding, example):
        """Later commands run in a new directory, with copies of all that they need and a nearly empty environment."""
        server = shutil.which(example.program, path=self.path)
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="bruit-elsewhere-")))
        shutil.copytree(EXAMPLES, self.directory / "servers")
        shutil.copy(finding, self.directory)
        self.install(server, example)
        subprocess.run([Path(__file__).parents[1] / "copy_bruit.sh", os.environ["BRUIT"], self.directory], check=True)
        self.environment = {"PATH": f"{self.directory}:/usr/bin:/bin"}
        # The wrapper drops the path of the original bruit, which the other user may be unable to reach.
        self.wrapper = ["sh", "-c", 'exec ./bruit "$@"']
        if os.geteuid() == 0:
            shutil.chown(self.directory, "nobody")
            self.wrapper = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", *self.wrapper]

    def install(self, server, example):
        (self.directory / example.program).unlink(missing_ok=True)
        shutil.copy(server, self.directory / example.program)

    def replay(self, example, status):
        return self.bruit("replay", "finding.txt", "--server", f"./servers/{example.script}",
                          "--bin", f"./servers/{example.adapter}", status=status)["findings"][0]

    def test_a_write_that_redis_loses_at_a_failover_replays(self):
        hunt = self.run_example("hunt", REDIS, "--kinds", "cut", "--exact-node-count", 3, "--tests", 100,
                                "--shrink-tests", 12, status=1)
        self.move(hunt["finding"], REDIS)
        self.assertIn(self.replay(REDIS, status=1)["result"], ("same-run", "another-course"))

    def test_an_aimed_power_cut_in_etcd_3_4_9_replays_until_etcd_is_corrected(self):
        corrected = shutil.which("etcd", path=self.path)
        old = Path(os.environ.get("BRUIT_OLD_SERVERS", "/nonexistent")) / "etcd-3.4.9/bin"
        if not old.exists():
            self.skipTest("etcd-3.4.9 is missing")
        self.path = self.environment["PATH"] = f"{old}:{self.path}"
        hunt = self.run_example("hunt", ETCD, "--kinds", "power-cut", "--exact-node-count", 1, "--tests", 100,
                                "--shrink-tests", 20, status=1)
        self.assertIn("# aim: ", Path(hunt["finding"]).read_text())
        self.move(hunt["finding"], ETCD)
        self.assertIn(self.replay(ETCD, status=1)["result"], ("same-run", "another-course"))

        # Without its crash the shrunk test passes, so the next step must aim a new one.
        finding = self.directory / "finding.txt"
        text = finding.read_text()
        finding.write_text("".join(line for line in text.splitlines(True) if line[0] == "#" or "client" in line or
                                   line.startswith("scenario")))
        self.assertEqual(self.replay(ETCD, status=1)["step"], "aim")

        finding.write_text(text)
        self.install(corrected, ETCD)
        self.replay(ETCD, status=0)
