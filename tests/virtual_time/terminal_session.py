"""TerminalSession: a command on a pseudo-terminal, below a shell that outlives it."""
import contextlib
import fcntl
import os
import pty
import re
import select
import subprocess
import termios
import time
from pathlib import Path

PATIENCE = 120  # seconds


def wait_until(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline, "the condition never held"
        time.sleep(0.01)


def status_fields(pid):
    """Those of /proc/PID/stat from the state on, or none if the process has gone."""
    with contextlib.suppress(OSError):
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return []


class TerminalSession:
    def __init__(self, words, **options):
        self.master, self.slave = pty.openpty()
        termios.tcsetwinsize(self.slave, (24, 200))
        self.modes = termios.tcgetattr(self.slave)
        self.unread = ""
        self.shell = subprocess.Popen(
            ["sh", "-c", '"$@"; echo "status $?"; exec sleep 1d', "sh", *map(str, words)], stdin=self.slave,
            stdout=self.slave, stderr=self.slave, start_new_session=True,
            preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0), **options)

    def close(self):
        self.shell.kill()  # The terminal then hangs up on a command that still runs.
        self.shell.wait()
        os.close(self.master)
        os.close(self.slave)

    def type(self, text):
        os.write(self.master, text.encode())

    def expect(self, pattern):
        """Reads until the pattern has appeared, and returns its match."""
        deadline = time.monotonic() + PATIENCE
        while not (match := re.search(pattern, self.unread, re.DOTALL)):
            assert not re.search(r"^status \d+\r", self.unread, re.MULTILINE), (pattern, self.unread)
            assert select.select([self.master], [], [], max(0, deadline - time.monotonic()))[0], (pattern, self.unread)
            self.unread += os.read(self.master, 65536).decode(errors="replace")
        self.unread = self.unread[match.end():]
        return match

    def status(self):
        return int(self.expect(r"status (\d+)\r")[1])

    def processes(self):
        """The ids of the running processes of the session, with those of their parents. The shell is omitted."""
        fields = {int(entry): status_fields(entry) for entry in os.listdir("/proc") if entry.isdigit()}
        return {pid: int(each[1]) for pid, each in fields.items()
                if each and each[0] != "Z" and int(each[3]) == self.shell.pid != pid}

    def command_id(self):
        return next(pid for pid, parent in self.processes().items() if parent == self.shell.pid)

    def is_restored(self):
        return termios.tcgetattr(self.slave) == self.modes and os.tcgetpgrp(self.master) == self.shell.pid
