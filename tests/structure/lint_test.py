#!/usr/bin/env python3
"""Runs .ci/run on a small project without git that has bruit's lint scripts and a stand-in for ./check."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
ESLINT = "build/lint/eslint"
EXEMPT = "tests/browser/report_test.py"  # Has flake8 findings.
# Each run of clang-tidy in a new project precompiles the common headers.
exhaustive = unittest.skipUnless("BRUIT_EXHAUSTIVE" in os.environ, "./check --exhaustive runs it")

CMAKE_LISTS = """cmake_minimum_required(VERSION 4.4)
project(planted CXX)
file(GLOB sources CONFIGURE_DEPENDS src/*.cpp)
add_library(planted ${sources})
"""
CLEAN = {
    "src/clean.cpp": '#include "clean.h"\n\nint two() { return one() + 1; }\n',
    "src/clean.h": "#pragma once\n\ninline int one() { return 1; }\n",
    "tools/clean.sh": '#!/bin/sh\necho "$1"\n',
    "tools/clean.py": "def one() -> int:\n    return 1\n",
    "tools/clean.js": "console.log(1);\n",
    "tests/untyped_test.py": "def one():\n    return 1\n",
}
BRANCH_CLONE = "inline int {}(bool b) {{\n  if (b) {{\n    return 1;\n  }} else {{\n    return 1;\n  }}\n}}\n"
# Each file has one finding, which the report must name on the same line as the file.
PLANTED = {
    "src/format.cpp": ("int  three( ) {return 3;}\n", "clang-format-violations"),
    "src/tidy.cpp": (BRANCH_CLONE.format("in_source"), "bugprone-branch-clone"),
    "src/never_included.h": (BRANCH_CLONE.format("in_header"), "bugprone-branch-clone"),
    "tests/outside_the_build.cpp": (BRANCH_CLONE.format("in_test"), "bugprone-branch-clone"),
    "src/moved.cpp": ("#include <string>\nstd::string twice(std::string a) {\n  const std::string b = std::move(a);\n"
                      "  return a + b;\n}\n", "bugprone-use-after-move"),
    "src/template.h": ("template <class T>\n" + BRANCH_CLONE.format("never_used"), "bugprone-branch-clone"),
    "tests/macro.cpp": ("#include <gtest/gtest.h>\nTEST(Suite, Case) {\n  const std::string text;\n"
                        "  if (text.size() == 0) return;\n}\n", "readability-container-size-empty"),
    "src/complex.cpp": ("int f(int n) {\n" + "  if (n % 2 == 0) n /= 2;\n" * 26 + "  return n;\n}\n", "complexity"),
    "src/asserts.cpp": ("#include <cassert>\nvoid positive(int n) { assert(n > 0); }\n", "BRUIT_CHECK"),
    "tools/quoting.sh": ("#!/bin/sh\necho $1\n", "SC2086"),
    "tools/shell-script": ("#!/usr/bin/env bash\necho $1\n", "SC2086"),
    "tests/unused_test.py": ("import os\n", "F401"),
    "tools/python-script": ("#!/usr/bin/env python3\nimport os\n", "F401"),
    "tools/untyped.py": ("def one():\n    return 1\n", "no-untyped-def"),
    "tools/mistyped-script": ('#!/usr/bin/python3\nnumber: int = "one"\n', "assignment"),
}


class LintTest(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="bruit lint ")
        self.addCleanup(directory.cleanup)
        self.root = Path(directory.name).resolve()
        for path in (".ci/run", ".clang-format", ".clang-tidy", "scripts/lint", "scripts/packages",
                     "scripts/setup.bash", "scripts/toolchain.bash", EXEMPT):
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(SOURCE / path, self.root / path)
        shutil.copytree(SOURCE / "scripts/linting", self.root / "scripts/linting")
        shutil.copytree(SOURCE / ESLINT, self.root / ESLINT, symlinks=True)
        self.write({"CMakeLists.txt": CMAKE_LISTS, "check": "#!/bin/sh\necho the tests ran\n", **CLEAN})
        (self.root / "check").chmod(0o755)

    def write(self, files):
        for path, text in files.items():
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            (self.root / path).write_text(text)

    def run_script(self, *command, status):
        result = subprocess.run(command, cwd=self.root, env={**os.environ, "BRUIT_INSTALL": "no"}, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(result.returncode, status, result.stdout)
        return result.stdout

    def test_each_planted_finding_fails_before_the_build(self):
        self.write({path: text for path, (text, _) in PLANTED.items()})
        self.write({"tools/undefined.js": "missing();\n", "tools/node-script": "#!/usr/bin/env node\nconst a = 1;\n"})
        output = self.run_script(".ci/run", status=1)
        self.assertNotIn("the tests ran", output)
        for path, (_, finding) in PLANTED.items():
            self.assertRegex(output, rf"{path}:\d+.*{finding}")
        self.assertRegex(output, r"tools/undefined.js\n.*no-undef")
        self.assertRegex(output, r"tools/node-script.js\n.*no-unused-vars")

    @exhaustive
    def test_a_clean_tree_passes_until_a_header_changes(self):
        self.assertIn("the tests ran", self.run_script(".ci/run", status=0))
        self.write({"src/clean.h": CLEAN["src/clean.h"] + BRANCH_CLONE.format("added")})
        os.utime(self.root / "src/clean.h", (0, 0))  # as a package manager or an archive leaves it
        self.assertRegex(self.run_script(".ci/run", status=1), r"src/clean.h:\d+.*bugprone-branch-clone")

    @exhaustive
    def test_private_names_may_repeat_across_sources(self):
        text = "namespace {{\nint helper() {{ return 1; }}\n}}  // namespace\nint {}() {{ return helper(); }}\n"
        self.write({"src/a.cpp": text.format("a"), "src/b.cpp": text.format("b")})
        self.run_script("scripts/lint", "src/a.cpp", "src/b.cpp", status=0)

    def test_an_old_file_stays_exempt_when_it_is_moved_and_edited_but_a_copy_does_not(self):
        self.write({"tools/renamed.py": (self.root / EXEMPT).read_text() + "import os\n"})
        self.assertIn("tools/renamed.py", self.run_script("scripts/lint", "--list", status=0))
        (self.root / EXEMPT).unlink()
        self.assertNotIn("tools/renamed.py", self.run_script("scripts/lint", "--list", status=0))

    def test_a_new_file_does_not_inherit_the_exemption_of_a_deleted_namesake(self):
        (self.root / EXEMPT).unlink()
        self.write({"tools/report_test.py": "import os\n"})
        self.assertIn("tools/report_test.py", self.run_script("scripts/lint", "--list", status=0))


def missing_linter():
    """./check does not install the linters, and a system may have versions that are too old."""
    sys.dont_write_bytecode = True
    sys.path.insert(0, str(SOURCE / "scripts/linting"))
    import tools
    try:
        for package in ("clang-format", "clang-tidy", "shellcheck", "flake8", "mypy"):
            tools.find(package)
        tools.find("nodejs", "node")
    except tools.SetUpError as error:
        return str(error)
    return None if (SOURCE / ESLINT / "node_modules").exists() else "ESLint was not found."


if __name__ == "__main__":
    if reason := missing_linter():
        print(f"Skipped: {reason} scripts/lint installs the linters.")
        sys.exit(77)
    unittest.main()
