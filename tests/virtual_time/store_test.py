"""The store is bruit's own directory, is closed to other users, and holds no secret."""
import base64
import gzip
import re
import resource
import shutil
import stat
import subprocess
from pathlib import Path

from application_case import PYTHON
from project_case import ProjectCase

# One has only letters, as the command of a protocol has.
TOKENS = {"TOKEN": "madeup-4711-Abcdef", "OF_FILE": "madeupsecret"}


def contents_of(path):
    """Yields the bytes of the file, and whatever is compressed in it."""
    content = path.read_bytes()
    yield gzip.decompress(content) if path.suffix == ".gz" else content
    for packed in re.findall(rb"H4sI[A-Za-z0-9+/]+=*", content):
        yield gzip.decompress(base64.b64decode(packed))


class Directory(ProjectCase):
    def test_a_directory_of_the_user_is_refused_and_stays_as_it_is(self):
        self.write()
        for name in "current", "latest", "orders/1.json", "hunt/notes", "findings/a.txt", "application/a.py", ".hidden":
            with self.subTest(name):
                shutil.rmtree(self.directory / "store", ignore_errors=True)
                own = self.put(f"store/{name}", "mine")
                mode = (self.directory / "store").stat().st_mode
                for command in ["test"], ["hunt"], ["challenge", "1", "--virtual-time"]:
                    ended = self.run_program(*command)
                    self.assertIn(ended.returncode, (254, 255))
                    self.assertRegex(" ".join(ended.stderr.split()), rf"it has \S*store/{name}.*--store")
                self.assertEqual([path for path in self.directory.glob("store/**/*") if not path.is_dir()], [own])
                self.assertEqual((own.read_text(), (self.directory / "store").stat().st_mode), ("mine", mode))

    def test_the_hosts_see_no_earlier_run(self):
        self.write(check='test -z "$(find . -name results.edn)"')
        for flags in [], ["--check-repeat"]:
            self.run_application(*flags)
        self.assertTrue(list(self.directory.glob("store/**/results.edn")))

    def test_an_empty_directory_and_a_store_without_a_mark_are_used_and_closed(self):
        self.write()
        store, run = self.directory / "store", "echo/20240101T101010.123+0100"
        for is_empty in True, False:
            shutil.rmtree(store, ignore_errors=True)
            store.mkdir(0o755)
            if not is_empty:
                self.put(f"store/{run}/jepsen.log")
                self.put("store/findings/check-failed-0123abcd.txt", "# finding: 3\n")
                (store / "current").symlink_to(run)
            for _ in range(2):
                self.run_application()
            self.assertEqual(stat.S_IMODE(store.stat().st_mode), 0o700)

    def test_a_store_that_git_keeps_ignores_its_runs(self):
        self.write()
        self.put("store/.gitkeep")
        self.run_application()
        subprocess.run(["git", "init", "-q"], cwd=self.directory, check=True)
        status = subprocess.run(["git", "status", "--porcelain"], cwd=self.directory, capture_output=True, text=True)
        self.assertEqual(status.stdout, "?? bruit.toml\n")


class OwnOutput(ProjectCase):
    """The programs themselves print or write the secret."""
    TOKEN = "madeuptoken"

    def assert_no_trace_of_the_token(self, *runs):
        self.assertEqual([run.said for run in runs if "madeup" in run.said + str(run.results)], [])
        self.assertEqual(list(self.directory.rglob("*madeup*")), [])
        self.assertEqual([path for path in self.directory.rglob("*") if path.is_file() and path.name != ".env"
                          and any(b"madeup" in content for content in contents_of(path))], [])

    def write_with_token(self, services, **keys):
        self.put(".env", f"TOKEN={self.TOKEN}\nSHORT=visible\nKNOWN=in-the-file\n")
        self.write(services, environment={"TOKEN": {"env-file": ".env"}, "NAME": "in-the-file",
                                          "URL": {"expand": "db://${SHORT}:${TOKEN}@${KNOWN}"}}, **keys)

    def test_the_value_of_a_reference_is_replaced_in_logs_files_packets_and_assertions(self):
        check = self.script("""
import json, os, urllib.request
token = os.environ["TOKEN"]
print("a" * (64 * 1024 - 7) + token, os.environ["URL"], sep="\\n", flush=True)
with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a") as file:
    print(json.dumps({"antithesis_assert": {"assert_type": "always", "message": token, "condition": False, "hit": True,
                                            "details": {"token": token}}}), file=file)
for url in f"http://{token}/", f"http://api/{token}":
    try: urllib.request.urlopen(url)
    except OSError: pass
raise ValueError(token)""")
        self.write_with_token({"api": {"command": "echo $TOKEN | tee log-$TOKEN $BRUIT_DIR/$TOKEN both/log; sync; "
                                                  f"exec {PYTHON} -m http.server 80", "volumes": ["both:./both"]}},
                              steps={"volumes": ["both:./both"]}, check=check)
        runs = [self.run_application("--junit", "junit.xml", "--log-stderr", status=1),
                self.hunt("--tests", 1, "--shrink-tests", 0, "--junit", "hunt.xml", status=(1, 2))]
        self.assertIn("ValueError: ${TOKEN}", runs[0].said)
        self.assertIn("db://visible:${TOKEN}@in-the-file", runs[0].said)
        self.assert_no_trace_of_the_token(*runs)

    def test_it_is_replaced_in_the_errors_of_a_start_and_in_printed_commands(self):
        failing = "echo $TOKEN; false"
        for key in "prepare", "healthcheck":
            self.write_with_token({"api": {"command": "sleep 1d", key: failing}}, setup_timeout=3)
            run = self.run_application(status=255)
            self.assertIn("${TOKEN}", run.said)
            self.assert_no_trace_of_the_token(run)
        self.write_with_token({"api": "exec perl -e 'sleep 999' $TOKEN"})
        ended = self.run_program("test", "--seed", 1, "--inspect", "api", "--at", "0s", "--core", self.top / "cores")
        self.assertIn("999 ${TOKEN}", ended.stdout)

    def test_a_core_file_is_only_listed(self):
        _, hard = resource.getrlimit(resource.RLIMIT_CORE)
        if hard == 0 or Path("/proc/sys/kernel/core_pattern").read_text()[0] in "|/":
            self.skipTest("this machine writes no core file to the working directory")
        for directory, listing in (".", "api.written/omitted.txt"), ("$BRUIT_DIR", "omitted.txt"):
            self.write({"api": f"cd {directory}; sleep 3; kill -SEGV $$"}, setup="true", load="sleep 5")
            run = self.bruit("test", "--seed", 1, status=255, variables={"UNUSED": self.TOKEN},
                             preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_CORE, (hard, hard)))
            self.assertTrue((self.directory / "store/latest/node-folders" / listing).read_text())
            self.assert_no_trace_of_the_token(run)


class Secrets(ProjectCase):
    def setUp(self):
        super().setUp()
        user = self.node("token_user.py")
        self.put(".env", f"OF_FILE={TOKENS['OF_FILE']}\n")
        self.put("compose.yaml", f"""
services:
  cache:
    build: .
    command: {user} cache
  api:
    build: .
    command: {user} api
    environment: [TOKEN, OF_FILE]
""")
        self.options = {"variables": {"TOKEN": TOKENS["TOKEN"]}}
        self.said = self.run_program("init", **self.options).stdout
        file = self.directory / "bruit.toml"
        text = re.sub("(?m)^(setup|check) = .*\n", "", file.read_text())
        file.write_text(f'recovery-timeout = 1\nload = "{user} load"\ncheck = "{user} check"\n{text}\n'
                        '[environment]\nOF_FILE = { env-file = ".env" }\n')

    def run_bruit(self, *arguments, status):
        ended = self.run_program(*arguments, "--junit", "junit.xml", "--json", "result.json", **self.options)
        self.assertEqual(ended.returncode, status, ended.stdout + ended.stderr)
        self.said += ended.stdout + ended.stderr

    def files_with_a_token(self):
        self.put("said", self.said)
        return {path.name for path in self.top.rglob("*") if path.is_file() and path.name != ".env"
                and any(b"madeup" in each.lower() for each in contents_of(path))}

    def test_no_file_has_a_token_unless_payloads_are_kept(self):
        self.run_bruit("test", "--seed", 1, "--check-repeat", status=0)
        packets = (self.directory / "store/latest/packets.log").read_text()
        for name in "POST /orders\n", "AUTH\n", "SET key\n":
            self.assertIn(name, re.sub(" #....\n", "\n", packets))
        self.run_bruit("test", "--seed", 1, *self.faults("0s fragment"), status=0)
        self.run_bruit("hunt", "--seed", 1, "--kinds", "kill", "--shrink-tests", 3, "--jobs", 1, status=1)
        self.assertIn("an order is lost", self.said)
        self.run_bruit("replay", "latest", status=1)
        self.assertEqual(self.files_with_a_token(), set())
        self.run_bruit("replay", "latest", "--keep-payloads", status=1)
        self.assertLessEqual({"packets.log", "record.json"}, self.files_with_a_token())
