"""Runs the commands that the README and the pages of docs/ show, and compares what they print. Follows their links too,
looks for the functions that they name behind a link to a source, [clients.cpp](...) `Clients::start()`, and at their tables.
docs/workbench/faults.md and docs/internals/cluster-faults.md must have every fault that the program knows, and
docs/internals/protocol.md every rule of `rounds`.

    docs_test.py SOURCE BIN [--slow | --all] [--write] [PAGE... | --tables]

The tables of faults and rules are checked if no page is given. --tables checks nothing else.

--write puts what commands print today into the pages, where it differs or the block has a pattern.

Of fenced blocks, by the word behind the fence:

    console   lines that begin with "$ " are run by bash; the lines after one are what it prints to stdout. A line "..." stands
              for any lines, "..." within a line for any text.
    sh        each line is a command that must end well; what it prints is not shown and not compared.
    others    are no commands. One that looks like a command of ours is an error, so that none is forgotten.

A comment before a block says more, with commas between:

    <!-- test: slow -->          takes seconds of real time: only with --slow
    <!-- test: file NAME -->     no commands: the block is the file NAME, which later ones may use
    <!-- test: by COMMAND -->    no commands: it stands in what this one prints
    <!-- test: same PATH -->     no commands: the block is that file of the repository, to the letter
    <!-- test: from PATH -->     no commands: each paragraph of the block stands in that file, but for white space and comments
    <!-- test: exit 1 -->        how the last command of the block ends; 0 unless it says so
    <!-- test: numbers vary -->  a word with a digit, but no lone digit, stands for any text: other versions give other runs
    <!-- test: maelstrom -->     `maelstrom/maelstrom test` runs as `bruit test`, in virtual time and with 1 s of load
    <!-- test: not here, WHY --> is not run
    <!-- test: needs virtual time -->  is not run where that is unavailable. Other blocks run without --virtual-time there
    <!-- test: needs program go -->    is not run where that program is missing
    <!-- test: needs containers -->    is run only by scripts/check-containers, whose files are then in the folder

Output that differs between machines is shown as it was once printed. A comment above the others, from a line
"<!-- pattern" to a line "-->", then has what is compared, with a line "$" between two commands. The shown output must match
it too. --write shows "..." for more than three lines that the pattern omits, unless the block is marked `whole`.

A block that is the file .bashrc is read before each later command.

The commands of a page run in a folder of its own, one after the other, with BIN in the PATH and as build/release/bin, and with
examples/ and tests/. Some pages run at once: most of what takes long is waiting.
"""
import difflib
import functools
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

FENCE = re.compile(r"^(\s*)```(\w*)\s*$")
MARK = re.compile(r"^\s*<!-- test: (.*) -->$")
LINK = re.compile(r"\]\(([^)\s]+)\)|(?:src|srcset)=\"([^\"]+)\"")
FUNCTION = re.compile(r"\]\(([^)#\s]+)\) `([\w:]+)\(\)`")
OURS = re.compile(r"^\s*(\$ )?(bruit [a-z]|\./run|\./check|build/\S+/bin/|cmake |ctest )")
# The pages show what a terminal shows. Through a pipe, `bruit test` adds Maelstrom's result map and closing line.
FOR_SCRIPTS = re.compile(r"^\n\{:.*?\n\n(?:Everything looks good|Analysis invalid|Errors occurred)[^\n]*\n", re.MULTILINE | re.DOTALL)
TIMEOUT = 600  # seconds, of one command
PAGES_AT_ONCE = 4
INVALID_ARGUMENTS = 254  # exit status
# For each column of the table of faults, a command that lists the valid names because it gets an invalid one.
RANDOM_FAULTS = "`--nemesis`, `--faults`"
FAULT_LISTS = {RANDOM_FAULTS: ["bruit sim --nemesis '?'", "bruit sim --faults '?'"],
               "`--kinds`": ["bruit hunt --strategy flood --kinds '?'", "bruit explore --kinds '?'",
                             '''bruit hunt --app "$SOURCE/examples/applications/shop" --kinds '?' '''],
               "schedule": ["printf 'scenario 1\\n0s ?\\n' | bruit sim --schedule -"]}
FAULT_SYNONYMS = {"double": "duplicate", "freeze": "pause", "mend": "heal", "thaw": "resume"}


class Block:
    def __init__(self, page, line, kind, mark, lines, patterns=None):
        self.page, self.line, self.kind, self.lines, self.patterns = page, line, kind, lines, patterns
        self.marks = [part.strip() for part in mark.split(",")] if mark else []

    def marked(self, word):
        """What stands behind a mark's first words, or None."""
        return next((mark[len(word):].strip() for mark in self.marks if mark == word or mark.startswith(word + " ")), None)

    def commands(self):
        """[(line, command, expected lines or None)]"""
        found = []
        for offset, text in enumerate(self.lines):
            if self.kind == "sh":
                if found and found[-1][1].endswith("\\"):
                    found[-1][1] = found[-1][1][:-1] + text
                elif text.strip() and not text.startswith("#"):
                    found.append([self.line + offset + 1, text, None])
            elif text.startswith("$ "):
                found.append([self.line + offset + 1, text[2:], []])
            elif found and found[-1][1].endswith("\\"):
                found[-1][1] = found[-1][1][:-1] + text.removeprefix("> ")
            elif found:
                found[-1][2].append(text)
        return found

    def output_line(self, index: int) -> int:
        """The number of the line after which the output of a command begins."""
        line = self.commands()[index][0]
        while self.lines[line - self.line - 1].endswith("\\"):
            line += 1
        return line


def blocks_of(page, name):
    blocks, mark, inside, patterns, is_in_pattern = [], None, None, None, False
    for number, text in enumerate(page.read_text().splitlines(), 1):
        fence = FENCE.match(text)
        if text == "<!-- pattern":
            patterns, is_in_pattern = [[]], True
        elif is_in_pattern:
            is_in_pattern = text != "-->"
            if text == "$":
                patterns.append([])
            elif is_in_pattern:
                patterns[-1].append(text)
        elif inside is None and fence:
            inside = Block(name, number, fence[2], mark, [], patterns)
            indent, mark, patterns = len(fence[1]), None, None
        elif inside is not None and text.strip() == "```":
            blocks.append(inside)
            inside = None
        elif inside is not None:
            inside.lines.append(text[indent:])
        elif text.startswith("    ") and OURS.match(text):
            blocks.append(Block(name, number, "indented", mark, [text]))
        elif text.strip():
            mark = (MARK.match(text) or [None, None])[1]
    return blocks


def anchors_of(page):
    """Its headings, as a forge makes addresses of them."""
    headings = re.findall(r"^#+ (.*)$", re.sub(r"^```.*?^```", "", page.read_text(), flags=re.M | re.S), re.M)
    return {re.sub(r"[^\w\- ]", "", re.sub(r"\]\([^)]*\)", "", heading).lower()).strip().replace(" ", "-") for heading in headings}


def matches(expected, printed):
    """Lines against lines, with "..." as above. The match has a group for each expected line."""
    pattern = "".join(
        r"((?:.*\n)*?)" if line.strip() == "..."
        else "(" + ".*".join(re.escape(part) for part in line.rstrip().split("...")) + r"\s*\n)" for line in expected)
    return re.fullmatch(pattern, "".join(line.rstrip() + "\n" for line in printed))


def sample_of(pattern: list[str], printed: list[str], is_whole: bool) -> list[str]:
    """Returns the lines that a page shows of an output that matches its pattern."""
    shown_lines_max = 3
    lines = []
    for expected, text in zip(pattern, matches(pattern, printed).groups(), strict=True):
        is_omitted = expected.strip() == "..." and not is_whole and text.count("\n") > shown_lines_max
        lines += ["..."] if is_omitted else text.splitlines()
    return lines


def without_numbers(line):
    """The line with "..." for its indentation before a number, and for each word with a digit. A lone digit stays."""
    return re.sub(r"(^ +)?\b(?=\w\.?\w)\w*\d(\.?\w)*", "...", line)


def bare(code):
    """C++ without white space and comments."""
    return re.sub(r"//[^\n]*|\s+", "", code)


class Tester:
    def __init__(self, source, binaries, slow):
        self.source, self.slow = source, slow
        # A version manager's wrapper of python3 starts so slowly that `hunt` could stop shrinking early.
        path = f"{binaries}:{Path(sys.executable).parent}:{os.environ['PATH']}"
        self.environment = dict(os.environ, PATH=path, COLUMNS="120", TERM="dumb", SOURCE=str(source), BASH_ENV=".bashrc")
        self.commands = self.outputs = self.followed = 0
        self.failures = []
        self.printed = {}  # page -> [(line of the command, lines that it shows, lines printed)]

    @functools.cached_property
    def has_virtual_time(self) -> bool:
        with tempfile.TemporaryDirectory() as store:
            probe = subprocess.run(["bruit", "challenge", "1", "--virtual-time", "--no-report", "--store", store],
                                   env=self.environment, capture_output=True, text=True, check=False)
        return "virtual time is unavailable" not in probe.stderr

    def fail(self, page, line, why):
        self.failures.append(f"{page}:{line}: {why}")
        print(f"{page}:{line}: {why}", flush=True)

    def links(self, name):
        """Each leads to a file that is there, and to a heading that it has."""
        text = re.sub(r"^```.*?^```", lambda block: "\n" * block[0].count("\n"), (self.source / name).read_text(), flags=re.M | re.S)
        for link in LINK.finditer(text):
            address = link[1] or link[2]
            if re.match(r"\w+:", address):
                continue
            self.followed += 1
            file, _, anchor = address.partition("#")
            target = (self.source / name).parent / file if file else self.source / name
            if not target.exists() or anchor and anchor not in anchors_of(target):
                self.fail(name, text[:link.start()].count("\n") + 1, f"leads nowhere: {address}")
        for place in FUNCTION.finditer(text):
            target = (self.source / name).parent / place[1]
            if target.exists() and not re.search(rf"^(?=\w).*\b{place[2]}\(", target.read_text(), re.M):
                self.fail(name, text[:place.start()].count("\n") + 1, f"{place[1]} does not define {place[2]}()")
        for rule in re.finditer(r"(?:\A|\n)\n\|\s*:?--", text):
            self.fail(name, text[:rule.end()].count("\n") + 1, "a table without its first row, which forges show as text")

    def run(self, block, folder):
        if (name := block.marked("same")) is not None:
            self.outputs += 1
            if (self.source / name).read_text().splitlines() != block.lines:
                self.fail(block.page, block.line, f"is not {name} any more")
            shutil.copy(self.source / name, folder)
            return
        if (command := block.marked("by")) is not None:
            self.outputs += 1
            printed = subprocess.run(["bash", "-c", command], cwd=folder, env=self.environment, stdout=subprocess.PIPE, text=True, check=False).stdout
            if not matches(["...", *block.lines, "..."], printed.splitlines()):
                self.fail(block.page, block.line, f"is not in what {command} prints:\n{printed}")
            return
        if (name := block.marked("from")) is not None:
            self.outputs += 1
            whole = bare((self.source / name).read_text())
            for paragraph in "\n".join(block.lines).split("\n\n"):
                if bare(paragraph) not in whole:
                    self.fail(block.page, block.line, f"is not in {name} any more:\n{paragraph}")
            return
        if (name := block.marked("file")) is not None:
            (folder / name).write_text("\n".join(block.lines) + "\n")
            (folder / name).chmod(0o755)
            return
        if block.marked("not here") is not None:
            return
        if block.marked("needs containers") is not None and "BRUIT_CONTAINERS" not in os.environ:
            return
        if block.marked("needs virtual time") is not None and not self.has_virtual_time:
            print(f"{block.page}:{block.line}: skipped, because virtual time is unavailable", flush=True)
            return
        if (name := block.marked("needs program")) is not None and not shutil.which(name):
            print(f"{block.page}:{block.line}: skipped, because {name} is missing", flush=True)
            return
        if block.kind not in ("console", "sh"):
            for offset, text in enumerate(block.lines):
                if OURS.match(text):
                    self.fail(block.page, block.line + offset, f"a command in a block that is not run; expected ```console or ```sh: {text}")
            return
        is_slow = block.marked("slow") is not None
        if is_slow and self.slow == "no" or not is_slow and self.slow == "only":
            return
        commands = block.commands()
        for index, (line, command, expected) in enumerate(commands):
            wanted = int(block.marked("exit") or 0) if command == commands[-1][1] else 0
            if block.marked("maelstrom") is not None:
                command = re.sub(r"--time-limit \d+", "--time-limit 1", command)
                command = command.replace("maelstrom/maelstrom test", "bruit test --virtual-time --seed 1 --no-report --no-trace")
            if block.patterns:
                self.command_with_pattern(block, index, wanted, folder)
                continue
            if block.marked("numbers vary") is not None:
                expected = [without_numbers(text) for text in expected]
            if (printed := self.command(block.page, line, command, expected, wanted, folder)) is not None:
                if not matches(expected, printed):
                    self.printed.setdefault(block.page, []).append((block.output_line(index), len(expected), printed))

    def command_with_pattern(self, block: Block, index: int, wanted: int, folder: Path) -> None:
        line, command, shown = block.commands()[index]
        pattern = block.patterns[index]
        if not matches(pattern, shown):
            self.fail(block.page, line, f"shows an output that does not match its pattern: {command}")
        printed = self.command(block.page, line, command, pattern, wanted, folder)
        if printed is not None and matches(pattern, printed):
            sample = sample_of(pattern, printed, block.marked("whole") is not None)
            sample = [text.replace(str(folder), "/project").replace(str(self.source), "/bruit") for text in sample]
            self.printed.setdefault(block.page, []).append((block.output_line(index), len(shown), sample))

    def command(self, page, line, command, expected, wanted, folder):
        """Returns the printed lines if they were compared."""
        started = time.monotonic()
        if not self.has_virtual_time:
            command = command.replace(" --virtual-time", "")
        elif not re.search("--(for|jobs|real-time)", command):
            # The result is the same. Several jobs waste CPU time on tests that a failure cancels.
            command = re.sub(r"\bbruit (hunt|replay)\b(?! merge)", r"\g<0> --jobs 1", command)
        try:
            ended = subprocess.run(["bash", "-c", command], cwd=folder, env=self.environment, stdin=subprocess.DEVNULL,
                                   capture_output=True, text=True, timeout=TIMEOUT)
        except subprocess.TimeoutExpired:
            return self.fail(page, line, f"did not end within {TIMEOUT} s: {command}")
        self.commands += 1
        print(f"{page}:{line}: {time.monotonic() - started:.1f} s  {command}", flush=True)
        printed = FOR_SCRIPTS.sub("", ended.stdout).splitlines()
        if ended.returncode != wanted:
            end = "\n".join([*printed, *ended.stderr.splitlines()][-20:])
            return self.fail(page, line, f"ended with {ended.returncode}, expected {wanted}: {command}\n{end}")
        if expected is None:
            return None
        while expected and not expected[-1].strip():
            expected.pop()
        self.outputs += 1
        if not matches(expected, printed):
            difference = "\n".join(difflib.unified_diff(expected, printed, "the page", "printed", lineterm=""))
            self.fail(page, line, f"prints something else: {command}\n{difference}")
        return printed

    def fault_rows(self, page: str) -> list[tuple[int, dict[str, str]]]:
        """Returns the line number and the cells of each row in the page's table of faults."""
        lines = (self.source / page).read_text().splitlines()
        first = next(number for number, line in enumerate(lines) if line.startswith(f"| fault | {RANDOM_FAULTS} |"))
        table = [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines[first:lines.index("", first)]]
        return list(enumerate((dict(zip(table[0], cells, strict=True)) for cells in table[2:]), first + 3))

    def faults(self, pages=("docs/workbench/faults.md", "docs/internals/cluster-faults.md")):
        """Together, the tables have the names that the program lists for each flag and for schedules, and no others."""
        rows = [(page, line, row) for page in pages for line, row in self.fault_rows(page)]
        for column, commands in FAULT_LISTS.items():
            known = {name for command in commands for name in self.listed_faults(command)}
            shown = {FAULT_SYNONYMS.get(name, name): (page, line)
                     for page, line, row in rows for name in re.findall(r"`([a-z-]+)", row[column])}
            for name in sorted(known - shown.keys()):
                self.fail(*rows[0][:2], f"the tables of faults lack {name} in the column {column}")
            for name in sorted(shown.keys() - known):
                self.fail(*shown[name], f"the table has {name} in the column {column}, but the program does not")
        for page, line, row in rows:
            for fault in re.findall(r"`([^`]+)`", row[RANDOM_FAULTS]):
                self.fault_targets(page, line, fault, set(row["works for"].split(", ")))

    def listed_faults(self, command: str) -> set[str]:
        error = subprocess.run(["bash", "-c", command], env=self.environment, capture_output=True, text=True, check=False).stderr
        listed = re.search(r"(?:expected |not in \{)([^\n}]*)", error)
        names = {name.partition("=")[0] for name in re.split(r", ?| or ", listed[1])} if listed else set()
        return {FAULT_SYNONYMS.get(name, name) for name in names} - {"none", "client"}

    def fault_targets(self, page: str, line: int, fault: str, targets: set[str]) -> None:
        """The last column of the table of faults says for which nodes the program accepts each fault."""
        program = ["--bin", str(shutil.which("false"))]  # It exits at once, with another status than a refusal.
        claims = [(program, {"Programs"}),
                  (["--strategy", "tree"], {"strategies"}),
                  (["--strategy", "rounds"], {"strategies", "`rounds`"}),
                  (["--strategy", "rounds", "--journal"], {"strategies", "`rounds`", "`--journal`"})]
        if self.has_virtual_time:
            claims.append(([*program, "--virtual-time"], {"Programs", "Virtual time"}))
        if targets - {"`--journal`"} == {"Virtual time"}:
            del claims[0]  # Such a fault implies virtual time.
        for nodes, words in claims:
            with tempfile.TemporaryDirectory() as store:
                command = ["bruit", "test", "--faults", fault, *nodes, "--node-count", "3", "--time-limit", "1",
                           "--no-report", "--store", store]
                status = subprocess.run(command, env=self.environment, capture_output=True, check=False).returncode
            if (status != INVALID_ARGUMENTS) != bool(targets & {"All", *words}):
                self.fail(page, line, f"the row of {fault} is wrong for {' '.join(nodes)}: exit status {status}")

    def rules(self, page="docs/internals/protocol.md", code=("anti_entropy", "strategies/rounds")):
        """The page's table indexes the rules that the headers number, and each coverage mark names such a rule."""
        core = self.source / "src/bruit/core"
        sources = "\n".join(path.read_text() for folder in code for path in sorted((core / folder).glob("*.*")))
        rules = set(re.findall(r"^// ([RFP]\d+) [A-Z]\w+  ", sources, re.MULTILINE))
        table = "\n".join(re.findall(r"^\|.*", (self.source / page).read_text(), re.MULTILINE))
        indexed = {f"{letter}{number}" for letter, first, last in re.findall(r"\b([RFP])(\d+)(?: to \1(\d+))?\b", table)
                   for number in range(int(first), int(last or first) + 1)}
        marked = set(re.findall(r'BRUIT_MARK\("rounds\.(\w+)\.', sources))
        for name in sorted(rules - indexed):
            self.fail(page, 1, f"lacks the rule {name}")
        for name in sorted((indexed | marked) - rules):
            self.fail(page, 1, f"the page or a coverage mark names the rule {name}, which no header defines")


def main():
    arguments = [argument for argument in sys.argv[1:] if not argument.startswith("--")]
    source, binaries = (Path(argument).resolve() for argument in arguments[:2])
    slow = "only" if "--slow" in sys.argv else "all" if "--all" in sys.argv else "no"
    pages = arguments[2:] or ["README.md", "challenges/README.md", "examples/README.md", *sorted(str(page.relative_to(source)) for page in (source / "docs").rglob("*.md"))]
    if "--tables" in sys.argv:
        pages = []
    tester = Tester(source, binaries, slow)

    def run(name):
        with tempfile.TemporaryDirectory(prefix="bruit-docs-") as folder:
            (Path(folder) / "build/release").mkdir(parents=True)
            (Path(folder) / "build/release/bin").symlink_to(binaries)
            for directory in "examples", "tests":
                (Path(folder) / directory).symlink_to(source / directory)
            if "BRUIT_CONTAINERS" in os.environ:
                shutil.copytree(os.environ["BRUIT_CONTAINERS"], folder, dirs_exist_ok=True)
            for block in blocks_of(source / name, name):
                tester.run(block, Path(folder))

    if slow != "only":
        for name in pages:
            tester.links(name)
    if slow != "only" and not arguments[2:]:
        tester.faults()
        tester.rules()
    with ThreadPoolExecutor(PAGES_AT_ONCE) as pool:
        list(pool.map(run, pages))
    if "--write" in sys.argv:
        for name, changes in tester.printed.items():
            lines = (source / name).read_text().splitlines()
            for line, count, printed in reversed(changes):
                lines[line:line + count] = printed
            (source / name).write_text("\n".join(lines) + "\n")
    print(f"{len(pages)} pages, {tester.followed} links followed, {tester.commands} commands run, {tester.outputs} outputs compared, {len(tester.failures)} failures")
    return 1 if tester.failures else 0


if __name__ == "__main__":
    sys.exit(main())
