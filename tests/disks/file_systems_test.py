"""The model of the disk loses a change exactly if ext4, XFS or btrfs does. Only scripts/check-disks runs this."""
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from scenarios import SCENARIOS

HERE = Path(__file__).resolve().parent
PAGE = HERE / "README.md"
FILE_SYSTEMS = {"ext4": "ext4", "xfs": "XFS", "btrfs": "btrfs"}
PROGRAM = f"python3 -BS {shlex.quote(str(HERE / 'scenarios.py'))}"


def after_real_cut(file_system, before, after):
    """Returns what both commands print."""
    return subprocess.run(["unshare", "--mount", HERE / "power-cut.sh", file_system, before, after],
                          capture_output=True, text=True, check=True).stdout.strip()


class LoopDeviceCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        for file_system in FILE_SYSTEMS:
            try:
                after_real_cut(file_system, "true", "true")
            except subprocess.CalledProcessError as error:
                raise unittest.SkipTest(f"{file_system} cannot be mounted here: {error.stderr}") from error


class FileSystems(LoopDeviceCase):
    def passes_in_model(self, load, check, *faults):
        with tempfile.TemporaryDirectory(prefix="bruit-disks-") as directory:
            steps = {"setup": f"{PROGRAM} prepare", "load": load, "check": check}
            Path(directory, "bruit.toml").write_text(
                "".join(f"{step} = {json.dumps('cd $BRUIT_DIR; ' + text)}\n" for step, text in steps.items()))
            Path(directory, "faults.txt").write_text("\n".join(["scenario 7", "0s sync", *faults, ""]))
            ended = subprocess.run([os.environ["BRUIT"], "test", "--app", "bruit.toml", "--schedule", "faults.txt",
                                    "--no-report"], cwd=directory, capture_output=True, text=True)
            self.assertIn(ended.returncode, (0, 1), ended.stdout + ended.stderr)
            return ended.returncode == 0

    def test_each_row_of_the_table(self):
        section = PAGE.read_text().partition("\n## Syncs\n")[2].partition("\n#")[0]
        table = dict(re.findall(r"(?m)^\| (A .*?) \| (.*?) \|$", section.replace("`", "")))
        self.assertEqual(sorted(table), sorted(name.replace("a", "A", 1) for name in SCENARIOS))
        for name in SCENARIOS:
            with self.subTest(name):
                run, inspect = (f"{PROGRAM} {step} {shlex.quote(name)}" for step in ("run", "inspect"))
                losers = [title for file_system, title in FILE_SYSTEMS.items()
                          if after_real_cut(file_system, f"{PROGRAM} prepare; sync -f .; {run}", inspect) == "lost"]
                print(f"{name}: lost on {', '.join(losers) or 'none'}", file=sys.stderr)
                is_kept = f"[ $({inspect}) = kept ]"
                self.assertEqual(self.passes_in_model(run, is_kept, "1s power-cut test undo all"), not losers)
                self.assertTrue(self.passes_in_model(run, is_kept, "1s sync", "1s power-cut test undo all"))
                self.assertEqual(table[name.replace("a", "A", 1)], ", ".join(losers) or "None")

    def test_a_nearly_full_disk_cuts_a_write_to_a_new_file_short(self):
        def is_cut_short(size):
            return (f"python3 -c \"import os; file = os.open('new', os.O_WRONLY | os.O_CREAT); "
                    f"assert 0 < os.write(file, bytes({size})) < {size}\"")

        for file_system in FILE_SYSTEMS:
            after_real_cut(file_system, is_cut_short(400 << 20) + "; rm new", "true")
        self.assertTrue(self.passes_in_model(is_cut_short(40_000), "[ $BRUIT_LOAD = passed ]",
                                             "0s disk test full after 2 blocks"))
