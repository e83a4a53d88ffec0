"""What people type on the command line, in the environment and in the configuration."""
import json
import os
import socket
import stat
import sys

from harness import AGENT, PATIENCE, AgentTest, wait_for

RUN = ("run", "--key-file", "key", "--listen", "127.0.0.1:0", "--socket", "a.sock")


class Dashes(AgentTest):
    def test_publish_reads_its_input_for_a_dash_unless_that_follows_two(self):
        agent = self.agent()
        agent.cli("publish", "t", "-", input="a\nb\n")
        agent.cli("publish", "t", "/dev/stdin", input="c")
        agent.cli("publish", "t", "--", "-", input="unread\n")
        self.assert_delivers(agent, ["a", "b", "c", "-"])
        self.assertIn("the topic is missing", agent.cli("publish", "-", input="d\n", check=False).stderr)
        self.assertEqual(agent.call("XLEN", "-"), 0)

    def test_a_dash_never_becomes_the_name_of_a_file(self):
        self.assertRegex(self.cli("keygen", "-").stdout, "^[0-9a-f]{64}$")
        for words in [(*RUN, "--data-dir", "-"), (*RUN, "--config", "-"),
                      ("subscribe", "t", "--socket", "a.sock", "--cursor", "-")]:
            ended = self.cli(*words, check=False)
            self.assertEqual(ended.returncode, 254)
            self.assertIn("not a standard stream", ended.stderr)
        self.assertEqual(os.listdir(self.directory), ["key"])


class Paths(AgentTest):
    def setUp(self):
        super().setUp()
        self.home = self.directory / "home"
        self.home.mkdir()
        self.environment = {**os.environ, "HOME": str(self.home)}

    def test_a_tilde_is_expanded_in_the_file_the_environment_and_flags(self):
        self.cli("keygen", "~/key", env=self.environment)
        (self.home / "a.toml").write_text('key-file = "~/key"\ndata-dir = "~//data"\nlisten = "127.0.0.1:0"\n')
        self.environment["BRUIT_AGENT_SOCKET"] = "~/a.sock"
        self.spawn(AGENT, "run", "--config=~/a.toml", env=self.environment)
        wait_for(lambda: self.cli("publish", "t", "v", env=self.environment, check=False).returncode == 0)
        self.spawn(AGENT, "subscribe", "t", "--cursor=~/cursor", env=self.environment)
        wait_for((self.home / "cursor").exists)
        self.assertTrue((self.home / "data/member.journal").exists())
        self.assertEqual(list(self.directory.rglob("~")), [])

    def test_what_is_not_expanded_is_refused(self):
        for path, home in [("~root/d", "/"), ("$HOME/d", "/"), ("d/${USER}", "/"), ("%h/d", "/"), ("~/d", "")]:
            (self.directory / "a.toml").write_text(f'data-dir = "{path}"\n')
            ended = self.cli(*RUN, "--config", "a.toml", env={**os.environ, "HOME": home}, check=False)
            self.assertEqual(ended.returncode, 254)
            self.assertRegex(ended.stderr, "for data-dir in a.toml: .*Write the full path")
        self.assertEqual(sorted(os.listdir(self.directory)), ["a.toml", "home", "key"])

    def test_a_key_with_very_many_dots_is_refused(self):
        (self.directory / "a.toml").write_text("a." * 300_000 + "a = 1\n")
        ended = self.cli(*RUN, "--config", "a.toml", check=False)
        self.assertEqual(ended.returncode, 254)
        self.assertIn("a key has more than 16 parts", ended.stderr)

    def test_a_directory_that_is_named_like_the_home_is_not_passed_over(self):
        (self.directory / "~/data").mkdir(parents=True)
        ended = self.cli(*RUN, "--data-dir=~/data", env={**os.environ, "HOME": str(self.directory)}, check=False)
        self.assertEqual(ended.returncode, 254)
        self.assertRegex(ended.stderr, "ambiguous, because .*~/data")


class Settings(AgentTest):
    def test_a_seed_without_a_port_gets_the_default_one(self):
        # On Linux the test has a loopback address of its own, at which that port is free.
        host = "127.%d.%d.%d" % (74, *divmod(os.getpid() % 65536, 256)) if sys.platform == "linux" else "127.0.0.1"
        with socket.create_server((host, 7400)) as seed:
            seed.settimeout(PATIENCE)
            agent = self.agent("a", "--join", host, "--advertise", "127.0.0.1")
            seed.accept()[0].close()
        self.assertEqual(json.loads(agent.cli("members", "--json").stdout)[0]["address"], agent.listen)

    def test_unknown_variables_cause_a_warning_without_their_values(self):
        names = {"BRUIT_AGENT_DATADIR": "secret", "bruit_agent_name": "secret", "BRUIT_AGENT_CLUSTER": "shop"}
        [warning] = [line for line in self.agent(environment=names).log.read_text().splitlines() if "ignoring" in line]
        self.assertIn("BRUIT_AGENT_DATADIR, bruit_agent_name: no such setting", warning)
        self.assertNotIn("secret", warning)

    def test_durations_and_sizes_have_the_forms_of_both_programs(self):
        agent = self.agent("a", "--retain-for", "1h30m", "--remove-after", "30m", "--horizon", "1.5 days",
                           "--max-latency", ".5 SEC", "--max-value-bytes", "1.5 kB")
        self.assertEqual(agent.call("PUBLISH", "t", "x" * 1500), 0)
        self.assertIn("1500", agent.call("PUBLISH", "t", "x" * 1501))

    def test_keygen_creates_a_private_file_and_never_replaces_one(self):
        self.assertEqual(self.cli("keygen", "new.key", umask=0).stdout, "")
        file = self.directory / "new.key"
        key = file.read_text()
        self.assertEqual(stat.S_IMODE(file.stat().st_mode), 0o600)
        self.assertIn("new.key exists", self.cli("keygen", "new.key", check=False).stderr)
        self.assertEqual(file.read_text(), key)
        self.assertIn("cannot create", self.cli("keygen", "missing/new.key", check=False).stderr)
        self.agent("a", "--key-file", "new.key").wait_for_status(ready=True)


class Commands(AgentTest):
    def test_the_flag_for_the_socket_overrides_the_variable(self):
        a, b = self.agent("a"), self.agent("b")
        environment = dict(os.environ, BRUIT_AGENT_SOCKET=str(a.socket))
        b.cli("set", "k", "flag", env=environment)
        self.cli("set", "k", "variable", env=environment)
        self.assertEqual([a.call("GET", "k"), b.call("GET", "k")], ["variable", "flag"])

    def test_each_command_for_keys_has_help_with_an_example(self):
        for command in "set", "get", "del", "list", "watch":
            self.assertIn(f"\n  bruit-agent {command} ", self.cli(command, "--help").stdout)
