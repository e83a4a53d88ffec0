"""The reference pages of docs/agent match the program. With BRUIT_WRITE=1, the test rewrites their generated parts."""
import contextlib
import os
import pty
import re
import subprocess
import termios
import textwrap
import urllib.request
from collections import Counter
from pathlib import Path

from harness import AGENT, PATIENCE, AgentTest

PAGES = Path(__file__).resolve().parents[2] / "docs/agent"
GENERATED = re.compile(r"(?<=-->\n)(?:(?!<!--).)*(?=<!-- end generated -->)", re.S)
HELP_COLUMN = 30  # --help starts a description in this column, on the next line if the flag is longer.
SHARED_MIN = 3  # A flag is listed once if at least this many commands describe it in the same words.


def markdown(text):
    """Sets the flags and variables of a plain text as code, and escapes the rest."""
    parts = re.split(r"(`[^`]*`|(?<![\w-])--(?:[a-z][a-z-]*)?|\bBRUIT_\w+)", " ".join(text.split()))
    return "".join(f"`{part.strip('`')}`" if number % 2 else re.sub(r"[\\*|]", r"\\\g<0>", part).replace("<", "&lt;")
                   for number, part in enumerate(parts))


def paragraph(text):
    return textwrap.fill(markdown(text).rstrip(".") + ".", 120, break_on_hyphens=False, break_long_words=False)


def table(heads, rows):
    lines = [f"| {' | '.join(row)} |" for row in (heads, *rows)]
    return "\n".join([lines[0], "|---" * len(heads) + "|", *lines[1:]])


def entries(lines):
    """Returns the [name, description] of each entry in a section of --help."""
    found = []
    for line in lines:
        if line.startswith(" " * HELP_COLUMN):
            found[-1][1] += " " + line.strip()
        elif line[HELP_COLUMN - 1:].startswith(" ") and not line[HELP_COLUMN:].isupper():
            found.append([line[:HELP_COLUMN].strip(), line[HELP_COLUMN:]])
        else:
            found.append([line.strip(), ""])
    return found


def parameter_row(syntax, description):
    names, _, value = syntax.partition(" ")
    meaning, _, default = description.partition(". Default: ")
    return [", ".join(f"`{name} {value}`" if value else f"`{name}`" for name in names.split(",")),
            markdown(meaning.removesuffix(".")), f"`{default}`" if default else ""]


def parameter_rows(lines):
    return [tuple(parameter_row(*entry)) for entry in entries(lines) if entry[0] != "-h,--help"]


def parameter_table(title, rows):
    first = {"Arguments": "argument", "Flags": "flag", "Common flags": "flag"}.get(title, f"flag ({title.lower()})")
    heads = [first, "meaning", "default"]
    columns = 3 if any(row[2] for row in rows) else 2
    return [table(heads[:columns], [row[:columns] for row in rows])] if rows else []


def shared_flags(help_texts):
    counts = Counter(row for text in help_texts for title, *lines in sections(text) if title == "Flags:"
                     for row in parameter_rows(lines))
    return [row for row, count in counts.items() if count >= SHARED_MIN]


def sections(help_text):
    """Returns the paragraphs of --help, each as its lines."""
    return [part.splitlines() for part in re.split(r"\n{2,}", help_text.strip())]


def command_section(name, help_text, common_footer, shared):
    """Omits the summary, which the page's first table has, and the examples, which the guides have."""
    _, (usage,), *rest = sections(help_text)
    blocks = [f"## {name}", f"Usage: `{usage.removeprefix('Usage: ')}`"]
    for title, *lines in rest:
        if title == "Examples:":
            continue
        if lines and lines[0].startswith("  "):
            rows = parameter_rows(lines)
            blocks += parameter_table(title.rstrip(":"), [row for row in rows if row not in shared])
            if names := [f"`{row[0].strip('`').split()[0]}`" for row in rows if row in shared]:
                blocks.append(f"[Shared flags](#shared-flags): {', '.join(names)}.")
        elif [title, *lines] != common_footer:
            blocks.append(paragraph(" ".join([title, *lines])))
    return blocks


def first_table(page, heading):
    """Returns the cells of each row of the first table under that heading."""
    text = (PAGES / page).read_text().partition(f"\n## {heading}\n")[2]
    return [row.strip("|").split("|") for row in re.search(r"(?:^\|.*\n)+", text, re.M)[0].splitlines()[2:]]


class Reference(AgentTest):
    def check_generated(self, page, blocks):
        text = (PAGES / page).read_text()
        current, parts = GENERATED.subn(lambda _: "\n" + "\n\n".join(blocks) + "\n\n", text)
        self.assertEqual(parts, 1, f"docs/agent/{page} must have one generated part")
        if os.environ.get("BRUIT_WRITE") == "1":
            (PAGES / page).write_text(current)
        else:
            self.assertEqual(text, current, f"docs/agent/{page} is out of date. Run this test with BRUIT_WRITE=1")

    def test_the_page_of_commands_has_the_help_of_each(self):
        overview = sections(self.cli("--help").stdout)
        parts = {title: lines for title, *lines in overview}
        commands, footer = entries(parts["Commands:"]), overview[-1]
        help_texts = {name: self.cli(name, "--help").stdout for name, _ in commands}
        shared = shared_flags(help_texts.values())
        blocks = [table(["command", "purpose"], [[f"[`{name}`](#{name})", markdown(text)] for name, text in commands]),
                  *parameter_table("Flags", parameter_rows(parts["Flags:"])),
                  paragraph(" ".join(footer)),
                  "## Shared flags", "The section of each command names those of these flags that the command takes.",
                  *parameter_table("Flags", shared)]
        for name, help_text in help_texts.items():
            blocks += command_section(name, help_text, footer, shared)
        self.check_generated("commands.md", blocks)

    def on_terminal(self, columns, *words):
        """Returns the lines that a terminal of this width gets."""
        master, slave = pty.openpty()
        termios.tcsetwinsize(slave, (24, columns))
        shown = b""
        with subprocess.Popen([AGENT, *words], stdout=slave, stderr=slave, cwd=self.directory):
            os.close(slave)
            with contextlib.suppress(OSError):  # Linux reports the end of a terminal as an error.
                while chunk := os.read(master, 65536):
                    shown += chunk
        os.close(master)
        return shown.decode().splitlines()

    def test_the_help_fits_the_terminal_and_its_short_form_one_screen(self):
        parts = {title: lines for title, *lines in sections(self.cli("--help").stdout)}
        for command in [[], *([name] for name, _ in entries(parts["Commands:"]))]:
            self.assertLessEqual(len(self.on_terminal(80, *command, "-h")), 24, command)
            for columns, flag in (80, "--help"), (50, "--help"), (50, "-h"):
                self.assertLessEqual(max(map(len, self.on_terminal(columns, *command, flag))), columns, command)

    def test_the_table_of_members_fits_the_terminal(self):
        agent = self.agent("an-agent-with-a-long-name")
        lines = self.on_terminal(50, "members", "--socket", str(agent.socket))
        self.assertLessEqual(max(map(len, lines)), 50)
        words = {word for line in lines for word in line.split() if word.strip("-")}
        self.assertEqual(words, set(agent.cli("members").stdout.split()))

    def test_a_hint_names_what_the_user_meant(self):
        for words, meant in ((["publsh", "t"], "publish"), (["delete", "k"], "del"), (["set", "--tll", "1h"], "--ttl"),
                             (["run", "--peers", "a:1"], "--join")):
            ended = self.cli(*words, check=False)
            self.assertEqual(ended.returncode, 254)
            self.assertIn(f"Did you mean {meant}?", ended.stderr)

    def test_an_error_fits_the_terminal_and_blames_only_the_unknown_flag(self):
        lines = self.on_terminal(60, "set", "--tll", "1h", "key", "value")
        self.assertIn("was not expected: --tll.", " ".join(lines))
        self.assertLessEqual(max(map(len, lines)), 60)

    def test_the_page_of_metrics_has_every_metric(self):
        agent = self.agent("a", "--metrics-listen", "127.0.0.1:0")
        agent.call("INCR", "k")  # The refusal gives commands_refused_total a series.
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://127.0.0.1:{agent.port_of('serving metrics')}/metrics", timeout=PATIENCE) as response:
            text = response.read().decode()
        meanings = dict(re.findall(r"^# HELP bruit_(\w+) (.*)", text, re.M))
        types = re.findall(r"^# TYPE bruit_(\w+) (\w+)", text, re.M)
        self.assertEqual(len(types), text.count("# TYPE "))
        rows = [[f"`{name}`", kind, markdown(meanings[name])] for name, kind in types]
        self.check_generated("metrics.md", [table(["metric", "type", "meaning"], rows)])
        advised = {name for row in first_table("alerts.md", "Conditions without a rule")
                   for name in re.findall(r"\w+", row[0])}
        self.assertEqual(advised - set(meanings), set(), "docs/agent/alerts.md advises alerts on unknown metrics")

    def test_the_table_of_redis_commands_is_that_of_the_agent(self):
        listed = {name.lower().replace(" ", "|") for _, cell in first_table("redis.md", "Commands")
                  for name in re.findall(r"`(.*?)`", cell)}
        # COMMAND LIST has "client" as well as "client|id".
        listed |= {name.partition("|")[0] for name in listed}
        self.assertEqual(listed, set(self.agent().call("COMMAND", "LIST")),
                         "the first set is the table of docs/agent/redis.md, and the second is COMMAND LIST")
