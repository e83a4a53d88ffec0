"""Host: changes what one agent sees of its machine, through the preloaded library host.c."""
import atexit
import functools
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from harness import PATIENCE, lines_of, wait_for


@functools.cache
def built_library():
    library = Path(tempfile.mkdtemp(prefix="bruit-host-")) / "host.so"
    atexit.register(shutil.rmtree, library.parent)
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, Path(__file__).with_name("host.c"), "-ldl"],
                   check=True, timeout=PATIENCE)
    return library


class Host:
    """Skips the test where the library cannot be used. Pass `environment` to the agent."""

    def __init__(self, test):
        if sys.platform != "linux" or os.environ.get("BRUIT_SANITIZED") == "1" or not shutil.which("cc"):
            test.skipTest("a preloaded library needs Linux, cc and a build without sanitizers")
        self.directory = test.directory / "host"
        self.directory.mkdir()
        self.environment = {"LD_PRELOAD": str(built_library()), "BRUIT_TEST_HOST": str(self.directory)}

    def set(self, control, value=1):
        """host.c has the names of the controls."""
        link = self.directory / "new"
        link.symlink_to(str(int(value)))
        link.replace(self.directory / control)

    def get(self, control):
        link = self.directory / control
        return int(os.readlink(link)) if link.is_symlink() else 0

    def syncs(self):
        """Returns how many syncs have passed the control "disk_hangs"."""
        return len(lines_of(self.directory / "syncs"))

    def sends_per_turn(self):
        """Returns the writes to sockets of each turn that has ended while "send_microseconds" was set."""
        return [int(line) for line in wait_for(lambda: lines_of(self.directory / "sends"))]

    def lookups(self):
        """Returns the name of each lookup that has started."""
        return lines_of(self.directory / "lookups")
