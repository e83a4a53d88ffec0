"""The store is bruit's own directory, is closed to other users, and holds no secret."""
import base64
import gzip
import re
import shutil
import stat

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
