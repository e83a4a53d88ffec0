"""Hooks of mkdocs.yml. They let the site use the same Markdown that is read in the repository.

The pages link to files outside docs/. Some of those become pages, and the other files are published as plain text. A
link to a directory leads to the address in BRUIT_SOURCE_URL, or loses its link if that variable is not set.
"""
import os
import posixpath
import re
from pathlib import Path
from typing import Any

from mkdocs.structure.files import File, Files  # type: ignore

ROOT = Path(__file__).resolve().parents[2]
# By their path in the repository, the addresses of what the site has from outside docs/.
ADDED = {"README.md": "index.md", "CHANGELOG.md": "changelog.md", "CONTRIBUTING.md": "contributing.md",
         "SECURITY.md": "security.md", "bench/README.md": "experiments.md",
         "challenges/README.md": "challenges.md", "scripts/manual/site.css": "site.css"}
# A code block or a code span, which has no links, or else a link.
CODE_OR_LINK = re.compile(r"^ *```.*?^ *```|`[^`\n]+`|(?P<text>!?\[(?:`[^`\n]+`|[^\[\]])*\])\((?P<address>[^)\s]+)\)",
                          re.MULTILINE | re.DOTALL)


def anchor_of(heading: str, separator: str) -> str:
    """Returns the anchor that a Git hosting service gives a heading, since the pages link to those."""
    return re.sub(r"[^\w\- ]", "", heading.lower()).strip().replace(" ", separator)


def target_of(page: str, address: str) -> str | None:
    """Returns the path in the repository to which a link leads, or None if it leads elsewhere or within the page."""
    path = address.partition("#")[0]
    if not path or re.match(r"\w+:", path):
        return None
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), path))


def place_of(path: str) -> str | None:
    """Returns where the site has a path of the repository, or None for a directory without a page."""
    if path in ADDED:
        return ADDED[path]
    if path.startswith("docs/") and (ROOT / path / "README.md").is_file():
        path += "/README.md"
    if path.startswith("docs/"):
        return path.removeprefix("docs/")
    # A server hides names that begin with a dot, and a browser would download most other types of file.
    return None if (ROOT / path).is_dir() else f"source/{path.lstrip('.')}.txt"


def path_of(file: Any) -> str:
    return Path(file.abs_src_path).resolve().relative_to(ROOT).as_posix()


def add_file(files: Any, path: str, config: Any) -> None:
    place = place_of(path)
    if place is not None and files.get_file_from_path(place) is None:
        file = File(place, config.docs_dir, config.site_dir, config.use_directory_urls)
        file.abs_src_path = str(ROOT / path)
        files.append(file)


def on_config(config: Any) -> None:
    config.mdx_configs.setdefault("toc", {})["slugify"] = anchor_of


def on_files(files: Files, config: Any) -> Files:
    for path in ADDED:
        add_file(files, path, config)
    for page in list(map(path_of, files.documentation_pages())):
        for link in CODE_OR_LINK.finditer((ROOT / page).read_text()):
            target = target_of(page, link["address"] or "")
            if target is not None and (ROOT / target).is_file():
                add_file(files, target, config)
    return files


def on_page_markdown(markdown: str, page: Any, config: Any, files: Files) -> str:
    def rewrite(link: re.Match[str]) -> str:
        target = target_of(path_of(page.file), link["address"] or "")
        if target is None:
            return link[0]
        place = place_of(target)
        if place is None:
            source = os.environ.get("BRUIT_SOURCE_URL")
            return f"{link['text']}({source}/{target})" if source else link["text"][1:-1]
        anchor = "".join(link["address"].partition("#")[1:]) if place.endswith(".md") else ""
        return f"{link['text']}({posixpath.relpath(place, posixpath.dirname(page.file.src_uri) or '.')}{anchor})"

    return CODE_OR_LINK.sub(rewrite, markdown)
