"""`export` and `import`, and the commands of docs/agent/backup.md."""
import base64
import gzip
import json
import os
import re
import signal
import subprocess
import time
from pathlib import Path

from harness import AGENT, PATIENCE, AgentTest, recipe, repeated_if_late, wait_for
from host import Host

PAGE = "agent/backup.md"
GOOD = b'{"db":0,"key":"k","value":"v"}\n'


def state_of(agent):
    """Returns the value of each key by its database and name, and whether it expires."""
    client, state = agent.client(), {}
    for database in range(16):
        client.call("SELECT", database)
        keys = [key.encode("latin-1") for key in client.call("KEYS", "*")]
        for key in keys:
            state[database, key] = client.call("GET", key).encode("latin-1"), client.call("PTTL", key) > 0
    return state


class Backups(AgentTest):
    def shell(self, agent, commands):
        return subprocess.run(["sh", "-ec", commands], cwd=self.directory, env=self.shell_environment(agent),
                              capture_output=True, text=True, timeout=PATIENCE, check=False)

    def import_bytes(self, agent, content):
        (self.directory / "keys.jsonl").write_bytes(content)
        return agent.cli("import", "keys.jsonl", check=False)

    def test_the_page_undoes_a_flush_on_every_member(self):
        a, b, c = self.cluster("abc")
        a.client().pipeline([
            ("SET", "", ""), ("SET", bytes(range(256)), bytes(range(256)) * 4096), ("SET", "é\0\"\\", "\u2028:\r\n"),
            ("SET", "control", b"\1" * 2**20), ("SELECT", 15), ("SET", "session", "x", "EX", 3600),
            ("SET", "touched", b"\xff"), ("EXPIRE", "touched", 3600), *[("SET", number, 1) for number in range(2500)]])
        before = state_of(a)
        for agent in b, c:
            agent.wait_for_status(keys=len(before))
        self.assertIn(f"exported {len(before)} keys", self.shell(b, recipe(PAGE, "export")).stderr)
        [file] = self.directory.glob("keys-*")
        self.assertEqual(file.stat().st_mode & 0o777, 0o600)
        [saved] = [line for line in map(json.loads, file.read_text().split("\n")[:-1]) if line.get("key") == "session"]
        self.assertLess(abs(saved["expires_at_ms"] / 1000 - time.time() - 3600), PATIENCE)

        a.call("FLUSHALL")
        c.wait_for_status(keys=0)
        ended = self.shell(c, recipe(PAGE, "export").replace("keys-", "later-"))
        self.assertNotEqual(ended.returncode, 0)
        self.assertIn("has no keys", ended.stderr)
        ended = self.shell(c, re.sub(r"keys-\S+", file.name, recipe(PAGE, "import")))
        progress = r"bruit-agent: (checked \d+ keys? so far|imported \d+ of \d+ keys)\n"  # on a slow machine
        self.assertEqual((ended.returncode, re.sub(progress, "", ended.stderr)),
                         (0, f"bruit-agent: imported {len(before)} keys\n"))
        for agent in a, b, c:
            self.assertEqual(state_of(agent), before)
        left = c.client().pipeline([("SELECT", 15), ("PTTL", "session")])[1]
        self.assertLess(abs(1000 * time.time() + left - saved["expires_at_ms"]), 1000 * PATIENCE)

    def test_an_export_selects_and_an_import_leaves_the_rest(self):
        agent = self.agent()
        agent.client().pipeline([("SET", "a1", 0), ("SELECT", 2), ("MSET", "a1", 2, "b1", 2)])
        text = agent.cli("export", "--db", 2, "--match", "a*").stdout
        self.assertEqual(text, '{"db":2,"key":"a1","value":"2"}\n')
        expired = '{"db":2,"key":"b1","value":"old","expires_at_ms":1000000000000}\n'
        ended = agent.cli("import", "-", input=expired + text + text.replace('"2"', '"3"') + recipe(PAGE, "lines"))
        self.assertIn("imported 4 keys, and skipped 1", ended.stderr)
        self.assertEqual(state_of(agent), {
            (0, b"a1"): (b"0", False), (2, b"a1"): (b"3", False), (2, b"b1"): (b"2", False),
            (0, b"ban:203.0.113.7"): (b"spam", True), (3, b"avatar:7"): (base64.b64decode("iVBORw0KGgo="), False)})

    def test_a_file_may_be_saved_or_typed_in_any_usual_way(self):
        agent = self.agent()
        second = b' { "value" : "\\u00e9", "db": 1.0, "expires_at_ms": null, "key": "a:b" }\t'
        for content in (GOOD + second, b"\xef\xbb\xbf" + GOOD[:-1] + b"\r\n\r\n" + second + b"\r\n",
                        GOOD[:-1] + b"\r" + second + b"\r", b"\n" + GOOD + b"\xef\xbb\xbf" + second + b"\n \n"):
            agent.call("FLUSHALL")
            self.assertEqual(self.import_bytes(agent, content).returncode, 0)
            self.assertEqual(state_of(agent), {(0, b"k"): (b"v", False), (1, b"a:b"): ("é".encode(), False)})
        (self.directory / "keys.jsonl.gz").write_bytes(gzip.compress(GOOD))
        self.assertIn("imported 1 key\n", self.shell(agent, "gunzip -c keys.jsonl.gz | bruit-agent import -").stderr)

    def test_a_bad_line_is_named_and_nothing_is_written(self):
        agent = self.agent()
        start = b'{"db":0,"key":"k","value":"v",'
        for line, cause in (
                (b'{"db":0,"key":"k","val', "cut off"), (b"k,v", "not a JSON object"),
                (GOOD[:-1] * 2, "not valid JSON"),
                (b'{"db":0,"key":"k"}', '"value" is missing'), (b'{"db":0,"key":"k","value":1}', "must be a string"),
                (b'{"db":0,"key":"k","value":{}}', "must be a string"), (start + b'"ttl":5}', '"ttl" is unknown'),
                (start + b'"key":"x"}', "twice"), (start + b'"value_base64":""}', "both"),
                *((GOOD[:-1].replace(b"0", db), "0 to 15") for db in (b"16", b'"1"', b"0.5")),
                (b'{"key":"k","value":"v"}', "list --json"),
                (start + b'"expires_at_ms":4102444800}', "milliseconds"),
                (b'{"db":0,"key":"\xe9","value":""}', "UTF-8"),
                (b'{"db":0,"key":"\\ud800","value":""}', "not valid JSON"),
                (b'{"db":0,"key":"k","value_base64":"YQ"}', "Base64"),
                (b'{"db":0,"key":"k","value_base64":"Y=Q="}', "Base64"), (b"x" * 2**23, "longer"),
                (b'{"db":0,"key":"%s","value":""}' % (b"k" * 1025), "limit is 1024")):
            ended = self.import_bytes(agent, GOOD[:-1] + b"\r\n\n" + line + b"\n" + GOOD)
            self.assertEqual(ended.returncode, 1)
            self.assertRegex(ended.stderr, f"keys.jsonl, line 3: .*{cause}.*Nothing was imported")
        for content, cause in ((GOOD.decode().encode("utf-16"), "UTF-8"), (gzip.compress(GOOD), "UTF-8"),
                               (b"", "no keys")):
            self.assertIn(cause, self.import_bytes(agent, content).stderr)
        self.assertIn("has 1 key", self.cli("import", "--check", "-", input=GOOD.decode()).stderr)
        self.assertEqual(agent.call("DBSIZE"), 0)

    def test_a_refused_write_ends_the_import_and_names_its_line(self):
        agent = self.agent("a", "--map-bytes", "64KiB")
        ended = self.import_bytes(agent, GOOD + b'{"db":0,"key":"large","value":"%s"}' % (b"x" * 70_000))
        self.assertEqual(ended.returncode, 1)
        self.assertRegex(ended.stderr, "line 2: .*--key-bytes.*\n.*incomplete: 1 of 2 keys")

    def test_a_failed_export_keeps_the_previous_file(self):
        loading = self.agent("a", "--join", f"127.0.0.1:{self.reserve_port()}")
        (self.directory / "out").mkdir()
        (self.directory / "out/keys").write_bytes(GOOD)
        self.assertIn("does not have all keys", loading.cli("export", "out/keys", check=False).stderr)
        agent = self.agent("b")
        agent.call("SET", "k", "x" * 100_000)
        wait_for(lambda: agent.status()["ready"])
        ended = self.shell(agent, "trap '' XFSZ; ulimit -f 8; bruit-agent export out/keys")
        self.assertRegex(ended.stderr, "cannot write out/keys")
        self.assertEqual(os.listdir(self.directory / "out"), ["keys"])
        self.assertEqual((self.directory / "out/keys").read_bytes(), GOOD)

    def test_an_export_to_a_pipe_that_fails_cannot_be_imported(self):
        agent = self.agent()
        agent.client().pipeline([("SET", number, "x" * 10_000) for number in range(200)])
        wait_for(lambda: agent.status()["ready"])
        with subprocess.Popen([AGENT, "export", "--socket", agent.socket], stdout=subprocess.PIPE,
                              stderr=subprocess.DEVNULL) as exporter:
            lines = exporter.stdout.read(1)
            agent.stop()
            lines += exporter.stdout.read()
        self.assertEqual(exporter.returncode, 1)
        self.assertGreater(lines.count(b"\n"), 10)
        agent.start()
        self.assertRegex(self.import_bytes(agent, lines).stderr, "may be cut off.*Nothing was imported")

    @repeated_if_late
    def test_a_good_file_is_not_replaced_by_mistake(self):
        a, b = self.cluster("ab")
        (self.directory / "keys").write_bytes(GOOD)
        b.wait_for_status(ready=True)
        for name, cause in ("keys", "no keys"), ("key", "not an export"), ("a.gz", "gzip"), ("ban:*", "--match"):
            self.assertIn(cause, b.cli("export", name, check=False).stderr)
        b.call("SET", "old", 1)
        b.stop()
        a.stop()
        with self.within(15):  # The agent waits this long for its silent peer.
            b.start()
            self.assertIn("not ready", b.cli("export", "keys", check=False).stderr)
        self.assertEqual((self.directory / "keys").read_bytes(), GOOD)
        b.cli("export", "keys", "--force")
        self.assertIn("old", self.lines("keys")[0])

    def test_only_an_export_is_replaced(self):
        agent, file = self.agent(), self.directory / "target"
        agent.call("SET", "new", 1)
        for content in (b'{\n  "port": 80\n}\n', b'{"port":80}', b'{"level":"info"}\n' * 3, b"{% block %}", b"{",
                        b'{"db":0,"host":"x"}\n', b'{"db":"main",', b'{"key":"k","value":"v"}\n', GOOD + b"my notes",
                        GOOD + b'{"db":0}\n' + GOOD, b"\n", gzip.compress(GOOD)):
            file.write_bytes(content)
            ended = agent.cli("export", file, check=False)
            self.assertEqual((ended.returncode, file.read_bytes()), (1, content))
            self.assertIn("is not an export", ended.stderr)
        for content in b"", GOOD, b"\xef\xbb\xbf\r\n" + GOOD[:-1] + b"\r\n", GOOD + GOOD[:-2], GOOD + GOOD[:3]:
            file.write_bytes(content)
            agent.cli("export", file)
            self.assertEqual(json.loads(file.read_text())["key"], "new")

    def test_an_interrupted_import_says_that_it_is_incomplete(self):
        host = Host(self)
        agent = self.agent(environment=host.environment)
        (self.directory / "keys.jsonl").write_bytes(GOOD)
        host.set("disk_hangs")
        self.addCleanup(host.set, "disk_hangs", 0)
        importer = self.spawn(AGENT, "import", "--socket", agent.socket, "keys.jsonl")
        wait_for(lambda: int(Path(f"/proc/{importer.pid}/status").read_text().split("SigCgt:")[1].split()[0], 16) & 2)
        importer.send_signal(signal.SIGINT)
        self.assertEqual(importer.wait(PATIENCE), 2)
        self.assertIn("the import is incomplete", self.lines("others.log")[-1])
