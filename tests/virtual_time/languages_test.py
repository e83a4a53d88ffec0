"""Unmodified programs with random retry timers pass challenge 3c in virtual time, the same way for the same seed."""
import shutil
import subprocess

import languages
from harness import NODES, Case, exhaustive, python


class Languages(Case):
    def challenge(self, node, seed):
        results = self.bruit("challenge", "3c", "--virtual-time", "--no-report", "--seed", seed, *node).results[0]
        self.assertTrue(results["passed"])
        return results["results"]

    def check(self, node):
        first = self.challenge(node, 1)
        self.assertNotEqual(self.challenge(node, 2)["trace-hash"], first["trace-hash"])
        self.skip_unless_repeatable(first)
        self.assertTrue(first["repeatable"], first["not-repeatable-because"])
        self.assertEqual(self.challenge(node, 1)["trace-hash"], first["trace-hash"])

    def check_language(self, language):
        self.check(languages.build(language, self.directory) or self.skipTest(f"{language} is not installed"))

    def test_go(self):
        self.check_language("Go")

    def test_cpp(self):
        self.check_language("C++")

    def test_node_js(self):
        self.check_language("Node.js")

    def test_perl(self):
        self.check_language("Perl")

    @exhaustive
    def test_elixir(self):
        self.check_language("Elixir")
        self.assertNotIn("erl_child_setup", (self.directory / "store/latest/results.edn").read_text())

    def test_python_threads(self):
        self.check_language("Python threads")

    def test_python_asyncio(self):
        self.check_language("Python asyncio")

    def test_a_timer_by_signal(self):
        self.check(python(NODES / "gossip.py", "alarm"))

    def test_a_shell_wrapper_with_a_pipeline(self):
        wrapper = self.directory / "wrapper"
        wrapper.write_text('#!/bin/sh\nsleep 1\ncat | "$@" | cat\n')
        wrapper.chmod(0o755)
        _, interpreter, _, *arguments = python(NODES / "gossip.py", "select")
        self.check(["--bin", wrapper, "--", interpreter, *arguments])

    def test_random_device_in_a_static_program(self):
        compiler = shutil.which(languages.TOOLS["C++"]) or self.skipTest("C++ is not installed")
        program = self.directory / "static"
        if subprocess.run([compiler, "-std=c++23", "-static", "-s", "-pthread", "-o", program, NODES / "gossip.cpp"],
                          capture_output=True).returncode != 0:
            self.skipTest("the compiler cannot link statically")
        self.check(["--bin", program])

    def test_the_reference_nodes_pass_their_challenges(self):
        for challenge in ("1", "3b", "4", "6a"):
            with self.subTest(challenge):
                run = self.bruit("challenge", challenge, "--virtual-time", "--no-report", "--seed", 1)
                self.assertTrue(run.results[0]["passed"])
