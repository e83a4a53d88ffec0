"""Selects the files to lint and runs the linters of each language. scripts/lint starts it and documents it."""

import argparse
import filecmp
import re
import shutil
import sys
from concurrent.futures import ThreadPoolExecutor, as_completed
from functools import partial
from pathlib import Path

import sources
import tidy
from sources import CONFIGURATION, ROOT
from tools import WORK, Job, SetUpError, find, findings_of, set_up


def command_job(command: list[str], paths: list[str]) -> list[Job]:
    return [partial(findings_of, [*command, *(f"./{path}" for path in paths)])] if paths else []


def is_test(path: str) -> bool:
    return path.startswith("tests/") or path.endswith("_test.py") or Path(path).name.startswith("test_")


def mypy_findings(paths: list[str]) -> str:
    """Checks each directory separately, because scripts in different directories may have the same name."""
    command = [find("mypy"), f"--config-file={CONFIGURATION / 'python.ini'}", f"--cache-dir={WORK / 'mypy'}"]
    findings = [findings_of(command + [f"./{path}" for path in paths if Path(path).parent == directory])
                for directory in sorted({Path(path).parent for path in paths})]
    return "\n".join(filter(None, findings))


def python_jobs(paths: list[str]) -> list[Job]:
    jobs = command_job([find("flake8"), f"--config={CONFIGURATION / 'python.ini'}", "--jobs=1"], paths)
    return jobs + [partial(mypy_findings, [path for path in paths if not is_test(path)])]


def install_eslint() -> Path:
    """Installs the locked version of ESLint unless it is there already, and returns its directory."""
    directory = WORK / "eslint"
    directory.mkdir(parents=True, exist_ok=True)
    for name in ("package.json", "package-lock.json", "eslint.config.mjs"):
        shutil.copyfile(CONFIGURATION / name, directory / name)
    installed = directory / "node_modules/installed-lock.json"
    if not installed.exists() or not filecmp.cmp(installed, directory / "package-lock.json", shallow=False):
        print("bruit: installing ESLint with npm", file=sys.stderr)
        set_up(["npm", "ci", f"--prefix={directory}", "--include=dev", "--ignore-scripts", "--no-audit"])
        shutil.copyfile(directory / "package-lock.json", installed)
    return directory


def eslint_jobs(paths: list[str]) -> list[Job]:
    if not paths:
        return []
    directory = install_eslint()
    command = [find("nodejs", "node"), str(directory / "node_modules/eslint/bin/eslint.js"), "--max-warnings=0",
               f"--config={directory / 'eslint.config.mjs'}"]
    # ESLint selects its configuration by extension, so a script without one is passed under another name.
    scripts = [path for path in paths if Path(path).suffix not in sources.LANGUAGE_BY_SUFFIX]
    jobs = command_job(command, [path for path in paths if path not in scripts])
    return jobs + [partial(findings_of, [*command, "--stdin", f"--stdin-filename={path}.js"], (ROOT / path).read_text())
                   for path in scripts]


def assert_findings(paths: list[str]) -> str:
    """Release builds define NDEBUG, so continuous integration would never evaluate an assert."""
    return "\n".join(f"{path}:{number}: use BRUIT_CHECK of core/check.h instead of assert"
                     for path in paths
                     for number, line in enumerate((ROOT / path).read_text(errors="replace").splitlines(), 1)
                     if re.search(r"\bassert *\(", line.split("//")[0]))


def all_jobs(new: list[str], exempt: list[str]) -> list[Job]:
    def written_in(language: str) -> list[str]:
        return [path for path in new if sources.language(path) == language]

    return [
        *command_job([find("clang-format"), "--dry-run", "--Werror"], written_in("c++")),
        partial(assert_findings, [path for path in written_in("c++") + exempt if not is_test(path)]),
        *command_job([find("shellcheck"), "--external-sources", "--source-path=SCRIPTDIR", "--format=gcc"],
                     written_in("shell")),
        *python_jobs(written_in("python")),
        *eslint_jobs(written_in("javascript")),
        *tidy.jobs(written_in("c++"), exempt),
    ]


def select(named: list[str], since: str | None) -> tuple[list[str], list[str]]:
    """Returns the new files to lint, and the exempt C++ sources that were requested explicitly."""
    named_sources = {path for path in named if sources.language(path)}
    new = set(sources.without_exempt(sorted(named_sources.union(sources.all_sources()))))
    requested = named_sources.union(sources.git_paths("diff", "--name-only", "--diff-filter=d", since) if since else [])
    exempt = {path for path in requested - new if path.endswith(".cpp")}
    for path in sorted(set(named) - new - exempt):
        print(f"bruit: skipping {path}, which is exempt or not in a linted language", file=sys.stderr)
    return sorted(new & requested if named else new), sorted(exempt)


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--since")
    parser.add_argument("--list", action="store_true")
    parser.add_argument("files", nargs="*")
    arguments = parser.parse_args()
    new, exempt = select(arguments.files, arguments.since)
    if arguments.list:
        sys.stdout.writelines(f"{path}\n" for path in new + exempt)
        return 0

    print(f"bruit: linting {len(new) + len(exempt)} file(s)", file=sys.stderr)
    failed = False
    with ThreadPoolExecutor(arguments.jobs) as pool:
        for future in as_completed([pool.submit(job) for job in all_jobs(new, exempt)]):
            if findings := future.result():
                print(findings, flush=True)
                failed = True
    print("bruit: lint failed with the findings above" if failed else "bruit: lint passed", file=sys.stderr)
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except SetUpError as error:
        print(f"bruit: {error}", file=sys.stderr)
        sys.exit(255)
    except KeyboardInterrupt:
        sys.exit(130)
