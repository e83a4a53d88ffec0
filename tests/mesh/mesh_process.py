"""Drives one mesh-member process (tests/mesh/member.cpp) and collects what it prints."""

import os
import select
import subprocess
import time
from collections.abc import Callable, Iterable


class Member:
    """`lines` holds the words of each complete line that the process has printed."""

    def __init__(self, command: list[str]) -> None:
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL, bufsize=0)
        assert self.process.stdin and self.process.stdout
        self.input, self.output = self.process.stdin.fileno(), self.process.stdout.fileno()
        os.set_blocking(self.input, False)
        self.lines: list[list[str]] = []
        self.rest = b""
        self.has_ended = False

    def tell(self, command: str) -> bool:
        try:
            return os.write(self.input, f"{command}\n".encode()) > 0
        except (BlockingIOError, BrokenPipeError):
            return False

    def read(self) -> None:
        data = os.read(self.output, 1 << 20)
        self.has_ended = not data
        *complete, self.rest = (self.rest + data).split(b"\n")
        self.lines += [line.decode().split() for line in complete]

    def last(self, kind: str, since: int = 0) -> list[str] | None:
        return next((line for line in reversed(self.lines[since:]) if line[0] == kind), None)

    def kill(self) -> None:
        """Sends SIGKILL, and reads what the process printed before."""
        self.process.kill()
        while not self.has_ended:
            self.read()
        with self.process:
            pass


def listen(members: Iterable[Member], seconds: float) -> None:
    """Collects output for that long, and at least once."""
    end, group = time.monotonic() + seconds, list(members)
    while True:
        running = {member.output: member for member in group if not member.has_ended}
        for descriptor in select.select(list(running), [], [], max(0.0, end - time.monotonic()))[0]:
            running[descriptor].read()
        if time.monotonic() >= end:
            return


def wait_for(members: Iterable[Member], condition: Callable[[], object], seconds: float) -> bool:
    end, group = time.monotonic() + seconds, list(members)
    while not condition():
        if time.monotonic() > end:
            return False
        listen(group, 0.02)
    return True


def status(member: Member) -> dict[str, int]:
    since = len(member.lines)
    member.tell("status")
    wait_for([member], lambda: member.last("status", since), 60)
    line = member.last("status", since)
    if line is None:
        raise RuntimeError("a member did not report its status")
    return {key: int(value) for key, value in (word.split("=") for word in line[1:])}
