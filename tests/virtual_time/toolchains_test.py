"""Go, Cargo and npm build and test a project whose service they also run."""
import os
import shutil
import subprocess
import unittest

from harness import exhaustive
from project_case import ProjectCase, notes_of


def directory_of(program):
    """rustup's stand-ins need the real home directory, so its toolchain is used directly."""
    if program == "cargo" and shutil.which("rustup"):
        program = subprocess.run(["rustup", "which", program], capture_output=True, text=True).stdout.strip()
    return os.path.dirname(shutil.which(program) or "")


class Toolchains(ProjectCase):
    def use(self, program):
        if not directory_of(program):
            raise unittest.SkipTest(f"{program} is not installed")
        self.variables = {"PATH": f"{directory_of(program)}:/usr/bin:/bin", "HOME": str(self.home)}

    def natively(self, command):
        return subprocess.run(command, shell=True, cwd=self.directory, env=self.variables, check=True,
                              capture_output=True, text=True).stdout

    def run_test(self, *flags, status=0):
        return self.bruit("test", "--seed", 1, *flags, variables=self.variables, status=status)

    def assert_passes_with_a_restart(self):
        faults = self.faults("0s kill api", "1s restart api")
        before = self.real_files()
        self.assertEqual(notes_of(self.run_test(*faults)), "")
        self.assertEqual([path for path, _ in self.real_files().items() ^ before.items()], [])

    def test_cargo(self):
        self.use("cargo")
        self.put("Cargo.toml", '[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"\n')
        main = self.put("src/main.rs", 'fn main() { println!("before"); std::thread::park() }\n')
        self.put("tests/sum.rs", "#[test]\nfn sum() { assert_eq!(2 + 2, 4) }\n")
        self.write({"api": "cargo run --offline -q"}, check="cargo test --offline -q")
        self.natively("cargo build --offline && cargo test --offline")
        self.assert_passes_with_a_restart()
        main.write_text('fn main() { println!("after") }\n')
        self.assertEqual(self.natively("cargo run --offline -q"), "after\n")

    @exhaustive
    def test_go(self):
        self.use("go")
        self.put("go.mod", "module shop\n\ngo 1.19\n")
        self.put("main.go", 'package main\nimport "net"\n'
                            'func main() { l, _ := net.Listen("tcp", ":18080"); for { l.Accept() } }\n')
        self.put("main_test.go", 'package main\nimport ("net"; "os"; "testing")\nfunc TestApi(t *testing.T) {\n'
                                 'if host, _ := os.Hostname(); host != "test" { return }\n'
                                 'if _, e := net.Dial("tcp", "api:18080"); e != nil { t.Fatal(e) } }\n')
        self.variables["CGO_ENABLED"] = "0"
        self.natively("go test ./... && go build -o /dev/null .")
        self.write({"api": "go run ."}, check="go test ./...", setup="go test ./...")
        self.assert_passes_with_a_restart()
        self.write({"api": "sleep 1d"}, load="true", check="go test ./...", recovery_timeout=1)
        self.assertIn("connection refused", self.run_test(status=1).said)

    def test_npm(self):
        self.use("npm")
        self.put("package.json", '{"scripts": {"start": "node -e \'setInterval(() => {}, 1e9)\'", "test": "node -v"}}')
        self.variables["npm_config_update_notifier"] = "false"
        self.write({"api": "npm start"}, check="npm test")
        self.natively("npm test")
        self.assert_passes_with_a_restart()
