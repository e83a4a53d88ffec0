"""The messages that the program classic-broadcast sends: its tree is the pictured one, and it retransmits.

Its roles also refuse the mistake that its tutorial shows.

    classic_test.py PROGRAM COMPILER
"""
import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM, COMPILER = sys.argv.pop(1), sys.argv.pop(1)
NODES = [f"n{number}" for number in range(25)]
BATCH = {"type": "batch", "messages": [7]}


def pictured_links(path):
    """Returns the links in the first picture of 25 nodes that the file has."""
    text = re.sub(r"(?m)^// {5}", "", (ROOT / path).read_text())
    lines = re.search(r"(?ms)^n0 .*?n24$", text)[0].splitlines()
    links = {frozenset(pair) for line in lines for pair in re.findall(r"(n\d+) +-+ (?=(n\d+))", line)}
    for above, bars, below in zip(lines[::2], lines[1::2], lines[2::2], strict=False):
        for bar in re.finditer(r"\|", bars):
            links.add(frozenset(row[bar.start() - 1:].split()[0] for row in (above, below)))
    return links


def requests(node, body):
    bodies = [{"type": "init", "node_id": node, "node_ids": NODES}, body]
    return "".join(json.dumps({"src": "c1", "dest": node, "body": {**each, "msg_id": number}}) + "\n"
                   for number, each in enumerate(bodies, 1))


def batches(lines):
    return (message for message in map(json.loads, lines) if message["body"]["type"] == "batch")


def children_of(node):
    output = subprocess.check_output([PROGRAM], input=requests(node, BATCH), text=True)
    return {message["dest"] for message in batches(output.splitlines())}


class ClassicBroadcast(unittest.TestCase):
    def test_its_tree_is_the_pictured_one(self):
        children = {node: children_of(node) for node in NODES}
        links = {frozenset((node, child)) for node in NODES for child in children[node]}
        for path in "docs/broadcast/classic.md", "challenges/broadcast/classic_broadcast.cpp":
            self.assertEqual(links, pictured_links(path), path)
        self.assertEqual(set(NODES).difference(*children.values()), {"n12"})
        self.assertEqual(sum(len(each) ** 2 for each in children.values()), 52)

    def test_it_retransmits_a_batch_that_is_not_acknowledged(self):
        with subprocess.Popen([PROGRAM], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as leaf:
            leaf.stdin.write(requests("n0", {"type": "broadcast", "message": 7}))
            leaf.stdin.flush()
            for _ in range(3):
                batch = next(batches(leaf.stdout))
                self.assertEqual((batch["dest"], batch["body"]["messages"]), ("n12", [7]))
            leaf.terminate()

    def test_the_mistake_of_the_tutorial_does_not_compile(self):
        source = (ROOT / "challenges/broadcast/classic_broadcast.cpp").read_text()
        types = "".join(re.findall(r"(?m)^#include <.*\n|^using Names .*\n|^  enum class Source .*\n", source))
        types += source[source.index("class Batcher"):source.index("Role role_of(")]
        mistake = re.search(r"(?ms)^void pass_on.*?^}", (ROOT / "docs/broadcast/classic.md").read_text())[0]

        def compiled(function):
            return subprocess.run([COMPILER, "-std=c++23", "-fsyntax-only", "-xc++", "-"], capture_output=True,
                                  input=f"{types}Batcher batcher_;\n{function}\n", text=True, check=False)

        self.assertRegex(compiled(mistake).stderr, "no member named .root.")
        self.assertEqual(compiled(mistake.replace("Root&", "Leaf&")).returncode, 0)


if __name__ == "__main__":
    unittest.main()
