"""Builds the gossip nodes of nodes/, for the tests and for bench/virtual_time.py."""
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Optional

NODES = Path(__file__).resolve().parent / "nodes"
EXAMPLES = NODES.parents[2] / "examples"
# The program that each language needs.
TOOLS = {"Go": "go", "Rust": "rustc", "C++": os.environ.get("CXX", "c++"), "Python threads": sys.executable,
         "Python asyncio": sys.executable, "Node.js": "node", "Ruby": "ruby", "Java": "javac",
         "Perl": "perl", "Elixir": "elixir", "C#": "dotnet"}
SCRIPTS = {"Node.js": "gossip.js", "Ruby": "gossip.rb", "Perl": "gossip.pl", "Elixir": "gossip.exs"}


def build(language: str, directory: Path) -> Optional[list[str]]:
    """Returns the arguments of bruit that select the node, or None if its language is not installed."""
    tool = shutil.which(TOOLS[language])
    if tool is None:
        return None
    if language.startswith("Python"):
        return ["--bin", tool, "--", str(NODES / "gossip.py"), language.split()[1]]
    if language in SCRIPTS:
        return ["--bin", str(NODES / SCRIPTS[language])]
    if language == "C#":
        return ["--bin", tool, "--", str(build_for_dotnet(tool, directory / "csharp"))]
    if language == "Java":
        subprocess.run([tool, "-d", directory, NODES / "Gossip.java"], check=True)
        return ["--bin", str(Path(tool).resolve().with_name("java")), "--", "-cp", str(directory), "Gossip"]
    source = {"Go": EXAMPLES / "broadcast.go", "Rust": NODES / "gossip.rs", "C++": NODES / "gossip.cpp"}[language]
    return ["--bin", str(compile_program(tool, source, directory))]


def build_for_dotnet(tool: str, directory: Path) -> Path:
    subprocess.run([tool, "new", "console", "--no-restore", "-n", "Gossip", "-o", directory],
                   check=True, stdout=subprocess.DEVNULL)
    shutil.copy(NODES / "Gossip.cs", directory / "Program.cs")
    subprocess.run([tool, "build", directory, "--disable-build-servers", "-p:UseAppHost=false",
                    "-o", directory / "out"], check=True, stdout=subprocess.DEVNULL)
    return directory / "out/Gossip.dll"


def compile_program(tool: str, source: Path, directory: Path) -> Path:
    program = directory / source.name.replace(".", "-")
    flags = {".go": ["build"], ".rs": ["--edition", "2021", "-O"], ".cpp": ["-std=c++23", "-pthread"]}[source.suffix]
    subprocess.run([tool, *flags, "-o", program, source], check=True, env={**os.environ, "CGO_ENABLED": "0"})
    return program
