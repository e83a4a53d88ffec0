"""Runs clang-tidy on few large translation units, and caches the units that pass.

Most of clang-tidy's time goes into library headers, so the files of one CMake target are included into one unit, and
small targets share a unit. The most common of those headers are precompiled.
"""

import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import threading
from collections import defaultdict
from dataclasses import dataclass, replace
from functools import cache, partial
from pathlib import Path

from sources import ROOT
from tools import WORK, Job, find, findings_of, set_up

HEADER_SUFFIXES = (".h", ".hpp")
# A unit of this many files spends about as long on the library headers as on its own code.
FEW_FILES = 5
ENTRY_POINT = re.compile(r"\bint (main|LLVMFuzzerTestOneInput)\(")
# The folders of the sandbox whose code compiles for only one processor.
PROCESSORS = {"x86_64": "x86_64-linux-gnu", "arm64": "aarch64-linux-gnu"}
COMMON_HEADERS = ("algorithm", "chrono", "deque", "filesystem", "fstream", "functional", "iostream", "map", "memory",
                  "random", "ranges", "set", "thread", "unordered_map", "variant",
                  "boost/json.hpp", "fmt/format.h", "fmt/ranges.h", "gmock/gmock.h", "gtest/gtest.h")
PRECOMPILING = threading.Lock()


@dataclass(frozen=True)
class Unit:
    """What the files of one translation unit have in common."""

    target: str
    compiler: str
    flags: tuple[str, ...]
    configuration_directory: Path
    limit_complexity: bool


def compile_commands() -> dict[str, list[str]]:
    """Configures the project, and returns the compiler command of each source."""
    build = WORK / "cmake"
    set_up([find("cmake"), "-S", str(ROOT), "-B", str(build), "-G", "Ninja", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON",
            "-DCMAKE_UNITY_BUILD=OFF", "-DBRUIT_FUZZ=ON"])
    commands: dict[str, list[str]] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        if not Path(entry["file"]).is_relative_to(build):
            commands.setdefault(os.path.relpath(entry["file"], ROOT), shlex.split(entry["command"]))
    return commands


def unit_of(path: str, commands: dict[str, list[str]], limit_complexity: bool) -> Unit:
    """A header joins the unit of the nearest source. A source outside the build borrows only that source's flags."""
    nearest = path if path in commands else max(commands, key=lambda other: len(os.path.commonprefix([path, other])))
    compiler, *arguments = commands[nearest]
    flags = [argument for previous, argument in zip(["", *arguments], arguments)
             if argument.startswith(("-I", "-D", "-std=", "-isystem")) or previous == "-isystem"]
    flags += [f"-I{ROOT / directory}" for directory in ("src", "tests", ".")]
    joins_target = path in commands or path.endswith(HEADER_SUFFIXES)
    target = arguments[arguments.index("-o") + 1].partition(".dir/")[0] if joins_target else path
    if (triplet := PROCESSORS.get(Path(path).parent.name)) and not triplet.startswith(os.uname().machine):
        target, flags = triplet, [f"--target={triplet}", "-std=c++23", f"-I{ROOT / 'src'}"]
    configured = next(directory for directory in Path(path).parents if (ROOT / directory / ".clang-tidy").exists())
    return Unit(target, compiler, tuple(flags), configured, limit_complexity)


def pooled(units: dict[Unit, list[str]], commands: dict[str, list[str]]) -> dict[Unit, list[str]]:
    """Joins the small units of each top directory. A program stays apart, because a unit has only one entry point."""
    result: dict[Unit, list[str]] = {}
    pools: dict[Unit, list[Unit]] = defaultdict(list)
    for unit, paths in units.items():
        if (len(paths) >= FEW_FILES or unit.target in PROCESSORS.values()
                or any(ENTRY_POINT.search((ROOT / path).read_text()) for path in paths)):
            result[unit] = paths
        else:
            # The sources for another platform define the same functions as those in the build.
            is_built = all(path in commands or path.endswith(HEADER_SUFFIXES) for path in paths)
            pools[replace(unit, target=f"{Path(paths[0]).parts[0]} {is_built}", flags=())].append(unit)
    for pool, members in pools.items():
        flags = tuple(flag for unit in members for flag in unit.flags)
        result[replace(pool, flags=flags)] = [path for unit in members for path in units[unit]]
    return result


def digest(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:32]


@cache
def gcc_options(compiler: str) -> list[str]:
    """Selects the C++ library of the build's GCC. By itself, clang would take that of Debian's older GCC."""
    library = Path(subprocess.check_output([compiler, "-print-libgcc-file-name"], text=True).strip())
    return [f"--gcc-install-dir={library.parent}"] if library.name == "libgcc.a" else []


@cache
def precompile_common_headers(options: tuple[str, ...]) -> Path:
    """Omits the bodies of their functions, as clangd does. clang-tidy reports nothing there, but instantiates them."""
    header = WORK / "units" / f"{digest(options, COMMON_HEADERS)}.h"
    header.write_text("".join(f"#include <{name}>\n" for name in COMMON_HEADERS))
    compiler = Path(find("clang-tidy")).resolve().with_name("clang++")  # No other version can read the result.
    set_up([str(compiler), *options, "-w", "-Xclang", "-skip-function-bodies", "-fpch-instantiate-templates",
            "-x", "c++-header", str(header), "-o", f"{header}.pch"])
    return Path(f"{header}.pch")


def library_options(unit: Unit) -> list[str]:
    if unit.target in PROCESSORS.values():
        return []
    gcc = gcc_options(unit.compiler)
    standard = {flag for flag in unit.flags if flag.startswith("-std=")}
    with PRECOMPILING:
        return [*gcc, "-include-pch", str(precompile_common_headers((*standard, *gcc)))]


def write_unit(unit: Unit, paths: list[str]) -> Path:
    """Writes the unit below copies of the .clang-tidy files that apply to its sources."""
    file = WORK / "units" / unit.configuration_directory / f"{digest(unit, paths)}.cpp"
    file.write_text("".join(f'#include "{ROOT / path}"  // NOLINT(bugprone-suspicious-include)\n' for path in paths))
    return file


def configurations(unit: Unit) -> list[Path]:
    directories = [unit.configuration_directory, *unit.configuration_directory.parents]
    return [directory / ".clang-tidy" for directory in directories if (ROOT / directory / ".clang-tidy").exists()]


def has_passed(marker: Path) -> bool:
    """Tells whether the unit had no finding, and none of the files that it included has changed since."""
    if not marker.exists():
        return False
    checked = marker.stat().st_mtime_ns
    included = [Path(path) for path in shlex.split(marker.read_text().replace("\\\n", " "))[1:]]
    # A package manager restores the modification time of a header, so the time of the last status change counts.
    return all(path.exists() and path.stat().st_ctime_ns < checked
               for path in included if not path.is_relative_to(WORK / "units"))


def check(unit: Unit, paths: list[str]) -> str:
    """Checks `paths` as one unit, and returns the findings that lie in these files."""
    file = write_unit(unit, paths)
    command = [find("clang-tidy"), "--quiet", "--warnings-as-errors=*", str(file)]
    if not unit.limit_complexity:
        command.append("--checks=-readability-function-cognitive-complexity")
    command.append("--header-filter=^(" + "|".join(re.escape(str(ROOT / path)) for path in paths) + ")$")
    command += ["--", *unit.flags, "-w", *library_options(unit)]
    settings = [(ROOT / path).read_bytes() for path in configurations(unit)]
    marker = WORK / "passed" / digest(command, os.stat(command[0]).st_mtime, settings)
    if has_passed(marker):
        return ""
    includes = file.with_suffix(".d")
    findings = findings_of([*command, f"-Wp,-MD,{includes.relative_to(ROOT)}"])  # clang-tidy drops a plain -MD.
    if not findings:
        shutil.copystat(file, includes)  # A file that was saved during the check is newer than the marker.
        includes.replace(marker)
    elif "[clang-diagnostic-error]" in findings and len(paths) > 1:
        # The build may keep these files in separate units, in which case their private names can collide.
        half = len(paths) // 2
        findings = "\n".join(filter(None, [check(unit, part) for part in (paths[:half], paths[half:])]))
    return re.sub(r"(?m)^\d+ warnings? generated\.\n", "", findings)


def jobs(new: list[str], exempt: list[str]) -> list[Job]:
    """Returns one job per unit, largest first. The `exempt` files are checked without the complexity limit."""
    if not new and not exempt:
        return []
    commands = compile_commands()
    units: dict[Unit, list[str]] = defaultdict(list)
    for path in new + exempt:
        units[unit_of(path, commands, limit_complexity=path in new)].append(path)
    units = pooled(units, commands)
    (WORK / "passed").mkdir(exist_ok=True)
    for stale in (WORK / "units").rglob(".clang-tidy"):
        stale.unlink()
    for configuration in {path for unit in units for path in configurations(unit)}:
        (WORK / "units" / configuration).parent.mkdir(parents=True, exist_ok=True)
        (WORK / "units" / configuration).write_bytes((ROOT / configuration).read_bytes())
    return [partial(check, unit, paths) for unit, paths in sorted(units.items(), key=lambda item: -len(item[1]))]
