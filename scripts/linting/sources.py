"""Finds the source files of the tree, their languages, and which of them are exempt from linting."""

import os
import re
import subprocess
import zlib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CONFIGURATION = ROOT / "scripts/linting"

LANGUAGE_BY_SUFFIX = {
    **dict.fromkeys([".cpp", ".cc", ".cxx", ".h", ".hpp"], "c++"),
    **dict.fromkeys([".sh", ".bash"], "shell"),
    **dict.fromkeys([".js", ".mjs", ".cjs"], "javascript"),
    ".py": "python",
}
LANGUAGE_BY_INTERPRETER = {r"(ba|da)?sh": "shell", r"python[\d.]*": "python", r"node(js)?": "javascript"}
FINGERPRINT_LINES = 8


def language(path: str) -> str | None:
    """Returns the language of a file, by its extension or else by its shebang."""
    if known := LANGUAGE_BY_SUFFIX.get(Path(path).suffix):
        return known
    with open(ROOT / path, "rb") as file:
        first_line = file.readline(200).decode(errors="replace")
    for interpreter, name in LANGUAGE_BY_INTERPRETER.items():
        if re.match(rf"#!(.*[/ ])?{interpreter}(\s|$)", first_line):
            return name
    return None


def git_paths(command: str, *arguments: str) -> list[str]:
    output = subprocess.run(["git", command, "-z", *arguments], cwd=ROOT, check=True, capture_output=True).stdout
    return [os.fsdecode(path) for path in output.split(b"\0") if path]


def walk_export() -> list[str]:
    """Lists the files of a tree without git, except for generated directories."""
    paths: list[str] = []
    for directory, children, names in os.walk(ROOT):
        generated = {".git", "node_modules", "__pycache__"}
        if Path(directory) == ROOT:
            generated |= {"build", "store", ".cache"}
        if "CMakeCache.txt" in names or "conda-meta" in children:
            children.clear()
            continue
        children[:] = set(children) - generated
        paths += [os.path.relpath(Path(directory, name), ROOT) for name in names]
    return paths


def all_sources() -> list[str]:
    """Returns the files that are written in a linted language, relative to the root."""
    try:
        in_clone = (ROOT / ".git").exists()
        paths = git_paths("ls-files", "--cached", "--others", "--exclude-standard") if in_clone else walk_export()
    except (OSError, subprocess.CalledProcessError):
        paths = walk_export()
    return sorted({path for path in paths if (ROOT / path).is_file() and language(path)})


def line_hashes(path: str) -> set[str]:
    """Hashes the lines that distinguish a file from others: long ones, except for includes and namespaces."""
    lines = {line.strip() for line in (ROOT / path).read_bytes().splitlines()}
    distinctive = {line for line in lines if len(line) >= 30 and not re.match(rb"#include|(} +// )?namespace", line)}
    return {f"{zlib.crc32(line):08x}" for line in distinctive or lines}


def fingerprint(path: str) -> list[str]:
    """Samples the lines of a file. An edited copy still contains most of the sample."""
    return sorted(line_hashes(path))[:FINGERPRINT_LINES]


def without_exempt(sources: list[str]) -> list[str]:
    """Removes the files that exempt.txt lists, and the successor of each listed file that no longer exists."""
    lines = (CONFIGURATION / "exempt.txt").read_text().splitlines()
    exempt = {fields[0]: set(fields[1:]) for line in lines if (fields := line.split()) and not line.startswith("#")}
    new = {path: line_hashes(path) for path in sources if path not in exempt}
    for old_path, sample in exempt.items():
        if not new or (ROOT / old_path).exists():
            continue
        successor = max(new, key=lambda path: (len(sample & new[path]), Path(path).name == Path(old_path).name))
        if 2 * len(sample & new[successor]) > len(sample):
            del new[successor]
    return list(new)
