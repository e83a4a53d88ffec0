"""Properties of the files for deployment that only an engine or systemd would otherwise reveal."""
import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class Deployment(unittest.TestCase):
    def test_compose_reads_no_volume_as_a_drive(self):
        mounts = re.findall(r'"([^":]+):/var/lib/bruit-agent"', (ROOT / "deploy/compose.yaml").read_text())
        self.assertEqual(len(set(mounts)), 3)
        self.assertGreater(min(map(len, mounts)), 1)

    def test_no_image_gets_what_git_ignores(self):
        ignored = (ROOT / ".dockerignore").read_text().splitlines()
        for pattern in (ROOT / ".gitignore").read_text().split():
            name = pattern.strip("/")
            self.assertTrue({name, f"**/{name}", f"**/*{Path(name).suffix}"} & set(ignored), pattern)

    def test_a_subscriber_can_stay_with_each_agent_of_the_manifest(self):
        manifest = (ROOT / "deploy/kubernetes.yaml").read_text()
        pods = [f"bruit-agent-{number}" for number in range(int(re.search(r"replicas: (\d+)", manifest)[1]))]
        service = r"name: (\S+)\nspec:\s+publishNotReadyAddresses: true\s+selector:\s+\S+/pod-name: \1\n"
        self.assertEqual(re.findall(service, manifest), pods)
        # An explicit window would give new subscribers the messages that others have handled.
        self.assertNotIn("--restart-window", manifest)

    def test_the_unit_keeps_the_socket_and_waits_as_long_as_the_manifest(self):
        unit = (ROOT / "src/bruit/agent/package/bruit-agent.service").read_text()
        self.assertIn("\nRuntimeDirectoryPreserve=yes\n", unit)
        probe = re.search(r"startupProbe:.*?periodSeconds: (\d+)\s+failureThreshold: (\d+)",
                          (ROOT / "deploy/kubernetes.yaml").read_text(), re.S)
        minutes = int(re.search(r"TimeoutStartSec=(\d+)min", unit)[1])
        self.assertGreaterEqual(60 * minutes, int(probe[1]) * int(probe[2]))


if __name__ == "__main__":
    unittest.main()
