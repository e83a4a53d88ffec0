"""Locates and runs the linters."""

import re
import shutil
import subprocess
from collections.abc import Callable
from functools import cache

from sources import ROOT

# Runs one linter once. Returns its findings as text, which is empty if there are none.
Job = Callable[[], str]

WORK = ROOT / "build/lint"


class SetUpError(Exception):
    """A linter could not be started."""


def numbers(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.split("."))


def requirement(package: str) -> tuple[list[str], str | None]:
    """Returns the alternatives and the minimum version that scripts/packages gives for a Debian package."""
    for line in (ROOT / "scripts/packages").read_text().splitlines():
        if line and not line.startswith("#"):
            _, names, minimum, _ = (field.strip() for field in line.split("|"))
            if package in names.split("/"):
                return names.split("/"), None if minimum == "-" else minimum
    raise SetUpError(f"scripts/packages does not list {package}")


def version_of(path: str) -> str | None:
    """Returns the first version number that the program prints for --version."""
    output = subprocess.run([path, "--version"], stdin=subprocess.DEVNULL, capture_output=True, errors="replace").stdout
    match = re.search(r"\d+(\.\d+)+", output)
    return match[0] if match else None


@cache
def find(package: str, program: str | None = None) -> str:
    """Returns the path of a package's program, in a version that scripts/packages accepts.

    The program is named like the package or one of its alternatives, unless `program` names it.
    """
    alternatives, minimum = requirement(package)
    rejected = ""
    for name in [program] if program else alternatives:
        path = shutil.which(name)
        if path is None:
            continue
        if minimum is None:
            return path
        version = version_of(path)
        if version and numbers(version) >= numbers(minimum):
            return path
        rejected += f" {path} has version {version or 'unknown'}."
    wanted = (program or package) + (f" {minimum} or newer" if minimum else "")
    raise SetUpError(f"{wanted} was not found.{rejected} Install the packages that scripts/packages lists.")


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
