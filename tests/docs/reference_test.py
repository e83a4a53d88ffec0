"""Checks that the generated parts of the workbench's reference are what `bruit` prints today.

    reference_test.py SOURCE BIN [--write]

A generated part lies between <!-- generated: NAME, ... --> and <!-- end -->. --write replaces the parts that are out of
date. Exit status: 0 the pages are up to date or were rewritten, 1 a page is out of date, 2 invalid arguments.
"""
import argparse
import difflib
import os
import re
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from pathlib import Path

PAGES = Path("docs/workbench")
PAGE_COLUMNS = 120
HELP_COLUMNS = 80  # The help has this width unless it is written to a terminal.
# An entry of the help: a command or a flag, and its description. A long flag has its description on the next line.
NAME_COLUMN = 2
DESCRIPTION_COLUMN = 30
WORD = re.compile(r"(?:`[^`]*`|\S)+")  # The help never breaks a line between backticks.
ABRIDGED = re.compile(r"(.*), as in `(.*) --help`:")  # the title of flags that another command describes
LONG_NAME = re.compile(r"--[\w-]+")
# In the help's prose: a code span, a page of the manual, or a word that Markdown must show as code.
SPECIAL = re.compile(r"`[^`]+`|docs/(?P<page>[\w/-]+\.md)"
                     r"|(?P<code>(?<![\w-])--[a-z][\w-]*|\w+-\*|[\w/]*<\w+>[\w/<>]*|\{node\})")


def help_of(bruit: Path, command: list[str]) -> str:
    """Runs the program with an empty environment, so that no variable of this machine can change a default."""
    return subprocess.run([bruit, *command, "--help"], env={}, stdout=subprocess.PIPE, text=True, check=True).stdout


def unwrapped(lines: list[str], columns: int) -> list[str]:
    """Joins the lines that the help has broken only because they were longer than `columns`."""
    joined = lines[:1]
    for previous, line in zip(lines, lines[1:]):
        had_room = len(previous) + 1 + len(WORD.findall(line)[0]) <= columns
        # A description that ends with a colon is followed by one line for each choice, such as "tree: ...".
        is_choice = joined[0].endswith(":") and re.match(r"[\w=, -]+: ", line)
        if had_room or is_choice:
            joined.append(line)
        else:
            joined[-1] += " " + line
    return joined


def as_markdown(text: str) -> str:
    def replace(found: re.Match[str]) -> str:
        if found["page"]:
            return f"[{Path(found['page']).name}]({os.path.relpath(Path('docs', found['page']), PAGES)})"
        return f"`{found['code']}`" if found["code"] else found[0]

    return SPECIAL.sub(replace, text)


def wrapped(text: str, first: str = "", others: str = "") -> str:
    # A line that began with "- " or "+ " would start a list.
    joined = re.sub(r" ([-+]) ", "\0\\1 ", text)
    return textwrap.fill(joined, PAGE_COLUMNS, initial_indent=first, subsequent_indent=others, break_long_words=False,
                         break_on_hyphens=False).replace("\0", " ")


def entries_of(lines: list[str]) -> list[tuple[str, list[str]]]:
    """Returns the name of each entry in a section of the help, and the lines of its description."""
    entries: list[tuple[str, list[str]]] = []
    for line in lines:
        if line[NAME_COLUMN] == " ":
            entries[-1][1].append(line.strip())
        elif line[DESCRIPTION_COLUMN - 1:].startswith(" ") and not line[DESCRIPTION_COLUMN:].isupper():
            entries.append((line[:DESCRIPTION_COLUMN].strip(), [line[DESCRIPTION_COLUMN:]]))
        else:
            entries.append((line.strip(), []))
    return [(name, unwrapped(description, HELP_COLUMNS - DESCRIPTION_COLUMN)) for name, description in entries]


def list_item(name: str, description: list[str]) -> str:
    first, *others = map(as_markdown, description)
    lines = [wrapped(f"{name}: {first}", "* ", "  "), *(wrapped(line, "  ", "  ") for line in others)]
    return "<br>\n".join(lines)


def flag_list(command: str, lines: list[str], described: dict[tuple[str, ...], str]) -> str:
    """Lists a section of the help. A flag that an earlier command describes in the same words gets only a link.

    `described` has the first command of each flag and description, and gains those of this section.
    """
    items = []
    shared: dict[str, list[str]] = {}
    for flag, text in entries_of(lines):
        first = described.setdefault((flag, *text), command)
        if first == command or not flag.startswith("-"):
            items.append(list_item(f"`{flag.replace(',-', ', -')}`", text))
        else:
            shared.setdefault(first, []).append(f"`{LONG_NAME.findall(flag)[0]}`")
    for first, flags in shared.items():
        # The link must stay on one line, which it does at the start of an item.
        items.append(wrapped(f"As in [`{first}`](#{first.replace(' ', '-')}): {', '.join(flags)}", "* ", "  "))
    return "\n".join(items)


def command_reference(bruit: Path, command: list[str], described: dict[tuple[str, ...], str]) -> Iterator[str]:
    """Yields the paragraphs that describe a command, and then those of its subcommands."""
    name = " ".join(["bruit", *command])
    subcommands = []
    yield f"## `{name}`"
    for paragraph in help_of(bruit, command).strip().split("\n\n"):
        title, *lines = paragraph.splitlines()
        if title.startswith("Usage: "):
            yield f"Usage: `{title.removeprefix('Usage: ')}`"
        elif title == "Examples:":
            examples = "\n".join(line.strip() for line in lines)
            yield f"<!-- test: not here, these are the examples of the help -->\n```sh\n{examples}\n```"
        elif title.startswith("Commands"):
            entries = entries_of(lines)
            subcommands += [entry[0] for entry in entries]
            yield f"**{title.removesuffix(':')}**"
            yield "\n".join(list_item(f"[`{each}`](#{name.replace(' ', '-')}-{each})", text) for each, text in entries)
        elif abridged := ABRIDGED.fullmatch(title):
            flags = ", ".join(f"`{line.split()[0]}`" for line in lines)
            yield f"**{abridged[1]}**"
            yield wrapped(f"As in [`{abridged[2]}`](#{abridged[2].replace(' ', '-')}): {flags}", "* ", "  ")
        elif lines and lines[0].startswith(" "):
            yield f"**{title.removesuffix(':')}**"
            yield flag_list(name, lines, described)
        else:
            yield from (wrapped(as_markdown(line)) for line in unwrapped([title, *lines], HELP_COLUMNS))
    for subcommand in subcommands:
        yield from command_reference(bruit, [*command, subcommand], described)


def checkers_of(bruit: Path) -> dict[str, list[str]]:
    """Returns the operations of each checker. The help of `check` prints them from the table all_checkers()."""
    listed = re.search(r"The workloads have these operations\. ([^.]*)\.", " ".join(help_of(bruit, ["check"]).split()))
    if listed is None:
        sys.exit("`bruit check --help` no longer lists the operations of the workloads; update checkers_of()")
    return {name: operations.split(", ") for name, operations in (row.split(": ") for row in listed[1].split("; "))}


def checker_table(bruit: Path) -> str:
    listed = re.search(r"--workload NAME .*? One of ([^.]*)\.", " ".join(help_of(bruit, ["test"]).split()))
    if listed is None:
        sys.exit("`bruit test --help` no longer lists the workloads; update checker_table()")
    rows = ["| `-w` | operations (`:f`) | `test` and `hunt` can run it |", "|---|---|---|"]
    for name, operations in checkers_of(bruit).items():
        names = ", ".join(f"`{operation}`" for operation in operations)
        runs = "Yes" if name in listed[1].split(", ") else "With `--app`" if name == "application" else "No"
        rows.append(f"| [`{name}`](#{name}) | {names} | {runs} |")
    return "\n".join(rows)


def update(page: Path, name: str, generated: str, writes: bool) -> bool:
    """Returns whether the part of the page is up to date, or was rewritten."""
    text = page.read_text()
    part = re.search(rf"^<!-- generated: {name},[^\n]*-->\n(.*?)^<!-- end -->$", text, re.MULTILINE | re.DOTALL)
    if part is None:
        print(f"{page} has no part between <!-- generated: {name}, ... --> and <!-- end -->")
        return False
    wanted = f"\n{generated}\n\n"
    if part[1] == wanted:
        return True
    if writes:
        page.write_text(text[:part.start(1)] + wanted + text[part.end(1):])
        print(f"rewrote {page}")
        return True
    print(f"{page} is out of date. Run this test with --write:")
    print(*difflib.unified_diff(part[1].splitlines(), wanted.splitlines(), "the page", "the program", lineterm=""),
          sep="\n")
    return False


def describes_checkers(page: Path, names: set[str]) -> bool:
    """Returns whether the page has a section for exactly these checkers. The sections are not generated."""
    described = set(re.findall(r"^### `(.*)`$", page.read_text(), re.MULTILINE))
    for name in sorted(names - described):
        print(f"{page} does not describe the checker {name}. Add a section ### `{name}`")
    for name in sorted(described - names):
        print(f"{page} describes the checker {name}, which the program does not have")
    return described == names


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("source", type=Path, help="the root of the repository")
    parser.add_argument("bin", type=Path, help="the directory that has the program bruit")
    parser.add_argument("--write", action="store_true", help="replace the parts that are out of date")
    arguments = parser.parse_args()
    bruit, pages = arguments.bin.resolve() / "bruit", arguments.source / PAGES
    results = [update(pages / "flags.md", "flags", "\n\n".join(command_reference(bruit, [], {})), arguments.write),
               update(pages / "checkers.md", "checkers", checker_table(bruit), arguments.write),
               describes_checkers(pages / "checkers.md", set(checkers_of(bruit)))]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
