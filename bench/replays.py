#!/usr/bin/env python3
"""Whether `bruit replay` sees a bug of the Raft through harmless edits, and not after its fix: see bench/README.md.

    bench/replays.py BIN [BUG...]

BIN is the build's bin directory. The exit status is 1 if a replay is wrong: 0 with the bug, or 1 without it.
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

SOURCE = Path(__file__).resolve().parent.parent / "tests/wrong_nodes/raft.cpp"
BUGS = ["no-log-check", "leader-read", "double-vote", "duplicate-votes", "stale-truncate", "vote-not-saved",
        "vote-not-cleared"]
KINDS = {"vote-not-saved": ["--kinds", "cut,hold,duplicate,reorder,kill"]}
TIMER = "void reset_timer() { "
# The text to replace, and its replacement.
EDITS = {"no edit": ("", ""),
         "a log line": (TIMER, TIMER + 'std::fprintf(stderr, "%ld: timer reset\\n", now_ms()); '),
         "one more draw": (TIMER, TIMER + "random_(); "),
         "timeout +10 %": ("default_timeout_ms = 2000", "default_timeout_ms = 2200")}
STEPS = {"test": 1, "other-seeds": 2, "original": 3, "aim": 3, "search": 4}


def compile_edit(work: Path, number: int, old: str, new: str) -> Path:
    text = SOURCE.read_text()
    assert old in text, old
    program = work / f"raft-{number}"
    subprocess.run([os.environ.get("CXX", "c++"), "-std=c++23", "-O1", "-x", "c++", "-", "-o", program],
                   input=text.replace(old, new, 1), text=True, check=True)
    return program


def run(bruit: Path, work: Path, words: list[str], program: Path, bug: str) -> Any:
    ended = subprocess.run([bruit, *words, "--json", "-", "--bin", program, "--", "--data", "{node}", "--bug", bug],
                           cwd=work, capture_output=True, text=True, check=False)
    if not ended.stdout:
        sys.exit(ended.stderr)
    return json.loads(ended.stdout)


def describe(result: dict[str, Any]) -> str:
    if "step" in result:
        return f"Step {STEPS[result['step']]}"
    return f"{'Not found' if result['status'] == 0 else 'Undecided'} in {result['runs']} tests"


def main() -> int:
    if len(sys.argv) < 2 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    bruit = Path(sys.argv[1]).resolve() / "bruit"
    is_wrong = False
    with tempfile.TemporaryDirectory() as name:
        work = Path(name)
        programs = [compile_edit(work, number, *edit) for number, edit in enumerate(EDITS.values())]
        print("| bug | found after | failures in 20 seeds |", " | ".join(list(EDITS)[1:]),
              "| fixed |\n" + "|---" * 7 + "|", flush=True)
        for bug in sys.argv[2:] or BUGS:
            hunt = run(bruit, work, ["hunt", "-w", "lin-kv", "--seed", "1", "--tests", "2000", *KINDS.get(bug, [])],
                       programs[0], bug)
            if not hunt["found"]:
                sys.exit(f"the search did not find {bug}")
            finding = str(shutil.copy(hunt["finding"], work / f"{bug}.txt"))
            rate = Path(finding).read_text().split("# original-fails: ")[1].split("/")[0]
            edited = [run(bruit, work, ["replay", finding], program, bug)["findings"][0] for program in programs[1:]]
            fixed = run(bruit, work, ["replay", finding], programs[0], "none")["findings"][0]
            is_wrong = is_wrong or fixed["status"] == 1 or any(result["status"] == 0 for result in edited)
            cells = [f"`{bug}`", str(hunt["found_after"]), rate, *map(describe, [*edited, fixed])]
            print("|", " | ".join(cells), "|", flush=True)
    return int(is_wrong)


if __name__ == "__main__":
    sys.exit(main())
