"""What the rows of features.py share: their form, and the measurement of a command."""
import os
import random
import signal
import subprocess
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Cost:
    seconds: float  # of CPU time
    megabytes: float  # the peak of the largest process


@dataclass(frozen=True)
class Trial:
    """One measurement of one row."""
    programs: Path
    valkey: str | None
    shared: Path  # for the inputs of several rows
    directory: Path  # empty at first
    size: int
    seed: int

    @property
    def bruit(self) -> Path:
        return self.programs / "bruit"

    @property
    def agent(self) -> Path:
        return self.programs / "bruit-agent"

    def shuffled(self) -> list[int]:
        return random.Random(self.seed).sample(range(self.size), self.size)

    def start(self, *command: object, stdin: bytes = b"") -> "Command":
        return Command([str(word) for word in command], self.directory, stdin)

    def run(self, *command: object, stdin: bytes = b"", statuses: tuple[int, ...] = (0,)) -> Cost:
        with self.start(*command, stdin=stdin) as running:
            return running.finish(statuses)


@dataclass(frozen=True)
class Row:
    name: str
    size: int  # of the small input, or 0 if the feature takes no input
    unit: str
    measure: Callable[[Trial], Cost]
    reference: Callable[[Trial], Cost | None] | None = None  # the same work natively, or in Valkey
    exception: str = ""  # why the cost may grow faster than the input


class Command:
    """GNU time starts it, because Linux counts the memory of the starting process towards the peak of a child."""

    def __init__(self, words: list[str], directory: Path, stdin: bytes) -> None:
        self.words = words
        self.output, self.peak = tempfile.NamedTemporaryFile(), tempfile.NamedTemporaryFile()
        with tempfile.TemporaryFile() as source, open(self.output.name, "ab") as sink:
            source.write(stdin)
            source.seek(0)
            self.process = subprocess.Popen(["/usr/bin/time", "--format=%M", "--output", self.peak.name, *words],
                                            cwd=directory, stdin=source, stdout=sink, stderr=sink,
                                            start_new_session=True)

    def __enter__(self) -> "Command":
        return self

    def __exit__(self, *error: object) -> None:
        if self.process.returncode is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
        self.output.close()
        self.peak.close()

    def said(self) -> str:
        return Path(self.output.name).read_text(errors="replace")

    def interrupt(self) -> None:
        os.killpg(self.process.pid, signal.SIGINT)  # GNU time ignores SIGINT.

    def finish(self, statuses: tuple[int, ...] = (0,)) -> Cost:
        _, status, usage = os.wait4(self.process.pid, 0)
        self.process.returncode = os.waitstatus_to_exitcode(status)
        if self.process.returncode not in statuses:
            raise RuntimeError(f"{' '.join(self.words)[:200]} exited with status {self.process.returncode}:\n"
                               f"{self.said()[-2000:]}")
        return Cost(usage.ru_utime + usage.ru_stime, int(self.peak.read().split()[-1]) / 1024)
