"""What scripts/check-containers tests besides the commands of the pages. BRUIT_CONTAINERS has the saved images."""
import json
import os
import subprocess
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def docker(*arguments):
    return subprocess.run(["docker", *map(str, arguments)], capture_output=True, text=True, timeout=600)


def setUpModule():
    for image in Path(os.environ["BRUIT_CONTAINERS"]).glob("*-image-*.tar.gz"):
        subprocess.run(["sh", "-c", 'gunzip -c "$1" | docker load', "sh", image], check=True, timeout=600)


class Images(unittest.TestCase):
    def run_container(self, *arguments):
        ended = docker("run", "--rm", "--volume", f"{ROOT / 'examples'}:/examples:ro", *arguments)
        self.assertEqual(ended.returncode, 0, ended.stdout + ended.stderr)
        return ended.stdout + ended.stderr

    def test_without_the_flag_a_note_names_it(self):
        said = self.run_container("bruit", "test", "-w", "broadcast", "--virtual-time", "--bin",
                                  "/examples/broadcast.py")
        self.assertRegex(" ".join(said.split()), "note: .*address randomisation.* --security-opt seccomp=unconfined")

    def test_nodes_in_each_language_of_the_development_container_repeat(self):
        settings = json.loads((ROOT / "examples/devcontainer.json").read_text())
        options = [f"--security-opt={option}" for option in settings["securityOpt"]]
        said = self.run_container(*options, settings["image"], "sh", "-ec", """
            go build -o node /examples/broadcast.go
            for node in ./node /examples/broadcast.py /examples/broadcast.js; do
              bruit test -w broadcast --bin $node --virtual-time --check-repeat --nemesis partition --time-limit 20
            done""")
        self.assertEqual(said.count("repeatable, and a second run was the same"), 3, said)

    def test_the_agent_runs_with_its_configuration_and_without_privileges(self):
        secret = Path(os.environ["BRUIT_CONTAINERS"], "cluster.key")
        secret.write_text(docker("run", "--rm", "bruit-agent", "keygen").stdout)
        secret.chmod(0o600)
        os.chown(secret, 10001, 10001)
        self.addCleanup(secret.unlink)
        agent = docker("run", "--detach", "--cap-drop", "ALL", "--volume", f"{secret}:/etc/bruit-agent/cluster.key:ro",
                       "bruit-agent").stdout.strip()
        self.addCleanup(docker, "rm", "--force", agent)
        ended = docker("exec", agent, "sh", "-c", """
            id -u
            for attempt in $(seq 300); do bruit-agent set colour blue > /dev/null && break; sleep 0.1; done
            bruit-agent get colour""")
        self.assertEqual(ended.stdout.split(), ["10001", "blue"], ended.stderr + docker("logs", agent).stderr)


if __name__ == "__main__":
    unittest.main()
