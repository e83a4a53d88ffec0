"""Locates and runs the linters."""

import shutil
import subprocess
from collections.abc import Callable

from sources import ROOT

# Runs one linter once. Returns its findings as text, which is empty if there are none.
Job = Callable[[], str]

WORK = ROOT / "build/lint"


class SetUpError(Exception):
    """A linter could not be started."""


def find(*names: str) -> str:
    """Returns the path of the first of these programs that is installed."""
    for name in names:
        if path := shutil.which(name):
            return path
    raise SetUpError(f"{names[0]} was not found. Install the lint packages that scripts/packages lists.")


def findings_of(command: list[str], standard_input: str = "") -> str:
    """Runs a command in the root directory, and returns its output if it fails."""
    result = subprocess.run(command, cwd=ROOT, input=standard_input, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                            encoding="utf-8", errors="replace")
    if result.returncode == 0:
        return ""
    return result.stdout.strip() or f"{command[0]} exited with status {result.returncode}"


def set_up(command: list[str]) -> None:
    if output := findings_of(command):
        raise SetUpError(f"{' '.join(command)} failed:\n{output}")
