"""The recipes of docs/agent/recipes.md, the agent's first steps, and the README's example.

./check --all unpacks fail2ban and nginx into the directory that BRUIT_UNPACKED names.
"""
import contextlib
import http.client
import ipaddress
import os
import random
import shlex
import shutil
import subprocess
import sys
import threading
import time
import unittest
from pathlib import Path

from harness import AGENT, PATIENCE, AgentTest, recipe, repeated_if_late, wait_for

try:
    import redis
except ImportError:
    redis = None

UNPACKED = Path(os.environ.get("BRUIT_UNPACKED", Path(__file__).parents[2] / "build/unpacked"))
NGINX = shutil.which("nginx", path=UNPACKED / "nginx/usr/sbin")
FAIL2BAN = shutil.which("fail2ban-client", path=UNPACKED / "fail2ban/usr/bin")

NGINX_CONFIGURATION = """
daemon off; pid nginx.pid; error_log nginx.log notice; events {{}}
http {{
  access_log off;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  include bans.conf;
  server {{ listen 127.0.0.1:{port}; location / {{ empty_gif; }} }}
}}
"""
FAIL2BAN_CONFIGURATION = """
[Definition]
loglevel = INFO
logtarget = {home}/log
syslogsocket = auto
socket = {home}/socket
pidfile = {home}/pid
dbfile = {home}/database
dbpurgeage = 1d
allowipv6 = yes
"""
JAIL = """
[{name}]
enabled = true
action = bruit
backend = polling
filter =
logpath = {home}/{name}.failures
failregex = failure from <ADDR>$
datepattern = {{^LN-BEG}}EPOCH
usedns = no
ignoreself = false
maxretry = 1
findtime = 1h
{settings}
"""


class Fail2ban:
    """A server that has all its files in the test's directory, and the recipe as its only action."""

    def __init__(self, test, agent, **jails):
        self.test, self.home = test, test.directory / f"fail2ban-{agent.name}"
        self.environment = dict(test.shell_environment(agent),
                                PYTHONPATH=str(UNPACKED / "fail2ban/usr/lib/python3/dist-packages"))
        (self.home / "action.d").mkdir(parents=True)
        (self.home / "action.d/bruit.conf").write_text(recipe("agent/recipes.md", "bruit.conf"))
        (self.home / "fail2ban.conf").write_text(FAIL2BAN_CONFIGURATION.format(home=self.home))
        (self.home / "jail.conf").write_text("".join(JAIL.format(home=self.home, name=name, settings=settings)
                                                     for name, settings in jails.items()))
        for name in jails:
            (self.home / f"{name}.failures").touch()
        self.command = [sys.executable, FAIL2BAN, "-c", self.home, "-s", self.home / "socket", "-p", self.home / "pid"]
        self.start()

    def start(self):
        def is_ready():
            self.test.assertIsNone(self.process.poll(), output.read_text())
            return "Server ready" in output.read_text()

        output = self.home / "output"
        output.write_text("")
        self.process = self.test.spawn(*self.command, "-f", "start", log=output,
                                       env=dict(self.environment, PYTHONUNBUFFERED="1"))
        wait_for(is_ready, "fail2ban")

    def stop(self):
        self.client("stop")
        self.process.wait(PATIENCE)

    def client(self, *words):
        return subprocess.check_output([*self.command, *words], env=self.environment, text=True, timeout=PATIENCE)

    def log_failure(self, jail, address):
        with open(self.home / f"{jail}.failures", "a") as log:
            log.write(f"{int(time.time())} failure from {address}\n")

    def log(self):
        return (self.home / "log").read_text()


@unittest.skipUnless(NGINX, "nginx is missing; ./check --all unpacks it on Debian")
class Bans(AgentTest):
    def setUp(self):
        super().setUp()
        self.a, self.b = self.cluster("ab")
        self.port = self.reserve_port()
        (self.directory / "nginx.conf").write_text(NGINX_CONFIGURATION.format(port=self.port))
        (self.directory / "render-bans.py").write_text(recipe("agent/recipes.md", "render-bans.py"))
        (self.directory / "bans.conf").write_text("deny 192.0.2.1;\n")
        self.nginx = self.directory / "bin/nginx"
        self.nginx.parent.mkdir()
        private = shlex.join([NGINX, "-p", str(self.directory), "-c", "nginx.conf", "-e", "stderr"])
        self.nginx.write_text(f'#!/bin/sh\nexec {private} "$@"\n')
        self.nginx.chmod(0o755)
        server = self.spawn(self.nginx)
        self.addCleanup(server.wait, PATIENCE)
        self.addCleanup(server.terminate)  # SIGKILL would leave its worker running.
        wait_for(lambda: self.lines("nginx.pid"), "nginx")
        self.run_recipe("agent/recipes.md", "bans", self.b)
        self.assert_denies()

    def assert_denies(self, *networks):
        expected = sorted(f"deny {network};" for network in networks)
        with contextlib.suppress(AssertionError):
            wait_for(lambda: self.lines("bans.conf") == expected)
        self.assertEqual(self.lines("bans.conf"), expected, self.lines("others.log")[-5:])
        self.assert_nginx_accepts_the_file()

    def assert_nginx_accepts_the_file(self):
        ended = subprocess.run([self.nginx, "-t"], capture_output=True, text=True, timeout=PATIENCE, check=False)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        self.assertNotIn("[warn]", ended.stderr)

    def http_status(self):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)) as connection:
            with contextlib.suppress(ConnectionError):  # A reload closes idle connections.
                connection.request("GET", "/")
                return connection.getresponse().status

    def key(self, address, jail):
        [key] = wait_for(lambda: self.a.call("KEYS", f"ban:{address}/*/{jail}"), f"the ban of {address}")
        return key

    def test_nginx_accepts_the_file_whatever_the_keys_contain(self):
        bad = ["999.1.1.1", "1.2.3.4/99", "all", ";", "", "unix:", "1.2.3.4; allow all", "1.2.3.4\n}", "1.2.3.4\t5",
               "1.2.3", "01.2.3.4", "255.255.255.255", "fe80::1%eth0", "fe80::1%x;}", "::1/129", ":::", "１.2.3.4",
               b"\xff\0", "1" * 100000, "$(touch injected)"]
        good = ["203.0.113.7", "203.0.113.7/32", " 203.0.113.7 ", "2001:DB8:0::1", "2001:db8::1", "198.51.100.9/24",
                "10.0.0.0/255.0.0.0", "1:2:3:4:5:6:7::"]
        self.a.call("MSET", "other", "192.0.2.2", b"ban:\t192.0.2.3\n;\xff\0", good[0],
                    *(word for number, value in enumerate(bad + good) for word in (f"ban:{number}", value)))
        self.assert_denies("203.0.113.7/32", "2001:db8::1/128", "198.51.100.0/24", "10.0.0.0/8", "1:2:3:4:5:6:7:0/128")
        self.assertEqual(len({line for line in self.lines("others.log") if line.startswith("skipping")}), len(bad))
        self.assertFalse((self.directory / "injected").exists())
        self.a.call("DEL", *(key.encode("latin-1") for key in self.a.call("KEYS", "*")))
        self.assert_denies()

    def test_nginx_accepts_every_form_of_address(self):
        generator = random.Random(1)

        def address(size):
            pairs = (generator.choice([b"\0\0", b"\xff\xff", generator.randbytes(2)]) for _ in range(size // 2))
            return f"{ipaddress.ip_address(b''.join(pairs))}/{generator.choice([size * 8, generator.randrange(33)])}"

        values = [address(size) for size in (4, 16) * 1000] + ["::ffff:255.255.255.255", "::ffff:1.2.3.4", "::"]
        rendered = subprocess.run([sys.executable, self.directory / "render-bans.py"], check=True, capture_output=True,
                                  text=True, input="".join(f"ban:\t{value}\n" for value in values)).stdout
        self.assertGreater(rendered.count("\n"), 500)
        (self.directory / "bans.conf").write_text(rendered)
        self.assert_nginx_accepts_the_file()

    @unittest.skipUnless(FAIL2BAN, "fail2ban is missing; ./check --all unpacks it on Debian")
    def test_an_address_is_denied_while_any_host_bans_it(self):
        first, second = Fail2ban(self, self.a, ssh="bantime = 1h"), Fail2ban(self, self.b, web="bantime = -1")
        self.assertEqual(self.http_status(), 200)
        first.log_failure("ssh", "127.0.0.1")
        wait_for(lambda: self.http_status() == 403)
        second.log_failure("web", "127.0.0.1")
        self.assertTrue(3000 < self.a.call("TTL", self.key("127.0.0.1", "ssh")) <= 3600)
        self.assertEqual(self.a.call("TTL", self.key("127.0.0.1", "web")), -1)
        first.client("unban", "127.0.0.1")
        first.client("set", "ssh", "banip", "2001:db8::7", "198.51.100.0/24")
        self.assert_denies("127.0.0.1/32", "2001:db8::7/128", "198.51.100.0/24")
        second.client("unban", "127.0.0.1")
        self.assert_denies("2001:db8::7/128", "198.51.100.0/24")
        wait_for(lambda: self.http_status() == 200)
        for server in first, second:
            self.assertEqual([server.log().count(text) for text in ("Ban 127", "Unban 127", "ERROR")], [1, 1, 0],
                             server.log())

    @unittest.skipUnless(FAIL2BAN, "fail2ban is missing; ./check --all unpacks it on Debian")
    def test_a_restart_of_fail2ban_neither_lifts_nor_renews_a_ban(self):
        server = Fail2ban(self, self.a, ssh="bantime = -1")
        server.client("set", "ssh", "banip", "203.0.113.1", "203.0.113.2", "203.0.113.3")
        self.assert_denies("203.0.113.1/32", "203.0.113.2/32", "203.0.113.3/32")
        self.b.cli("del", self.key("203.0.113.1", "ssh"))
        wait_for(lambda: self.a.call("DBSIZE") == 2)
        server.stop()
        self.assertEqual(self.a.call("DBSIZE"), 2)
        server.start()
        wait_for(lambda: server.log().count("Restore Ban") == 3)
        server.client("unban", "203.0.113.2")
        server.client("unban", "--all")
        server.stop()
        self.assertEqual(self.a.call("KEYS", "*"), [self.key("203.0.113.3", "ssh")])
        self.assert_denies("203.0.113.3/32")

    @unittest.skipUnless(FAIL2BAN, "fail2ban is missing; ./check --all unpacks it on Debian")
    @repeated_if_late
    def test_a_ban_follows_an_increased_bantime_and_expires_without_its_host(self):
        server = Fail2ban(self, self.a, brief="bantime = 3",
                          ssh="bantime = 2\nbantime.increment = true\nbantime.multipliers = 1 1800")
        server.log_failure("ssh", "203.0.113.1")
        wait_for(lambda: "Unban 203.0.113.1" in server.log())
        server.log_failure("ssh", "203.0.113.1")
        wait_for(lambda: self.a.call("TTL", self.key("203.0.113.1", "ssh")) > 3000, "the longer ban")
        watcher = self.b.client()
        watcher.call("BRUIT", "WATCH", "ban:*/brief")
        self.assertEqual([watcher.read(), watcher.read()], [["reset"], ["synced"]])
        with self.within(3):  # A watch does not report a key that has expired already.
            server.client("set", "brief", "banip", "203.0.113.2")
            self.assertEqual(watcher.read()[2], "203.0.113.2")
        server.process.kill()
        self.a.stop()
        self.assertEqual(watcher.read()[0], "del")
        self.assert_denies("203.0.113.1/32")


class Others(AgentTest):
    @unittest.skipUnless(redis, "redis-py is missing")
    def test_a_revoked_token_is_refused_everywhere_until_it_has_expired(self):
        code = {}
        exec(recipe("agent/recipes.md", "tokens"), code)
        revoke, is_allowed = code["revoke"], code["is_allowed"]
        agents = [*self.cluster("ab"), self.agent("loading", "--join", f"127.0.0.1:{self.reserve_port()}")]
        a, b, loading = (redis.Redis(unix_socket_path=str(agent.socket)) for agent in agents)
        for client in a, b, loading:
            self.addCleanup(client.connection_pool.disconnect)
        stolen, other = ({"jti": name, "exp": time.time() + 1000} for name in ("stolen", "other"))
        wait_for(lambda: is_allowed(b, stolen))
        revoke(a, stolen)
        wait_for(lambda: not is_allowed(b, stolen))
        self.assertAlmostEqual(time.time() + b.ttl("revoked:stolen"), stolen["exp"] + code["CLOCK_SKEW"], delta=30)
        revoke(b, {"jti": "old", "exp": time.time() - code["CLOCK_SKEW"] + 2})
        wait_for(lambda: b.keys() == [b"revoked:stolen"])
        self.assertEqual([is_allowed(agent, other) for agent in (a, b, loading)], [True, True, False])
        agents[1].stop()
        self.assertFalse(is_allowed(b, other))

    def test_a_shell_revokes_a_token_too(self):
        a, b = self.cluster("ab")

        def succeeds(agent, command):
            script = recipe("agent/recipes.md", "tokens in a shell") + command
            return subprocess.run(["sh", "-c", script], env=self.shell_environment(agent), timeout=PATIENCE,
                                  check=False).returncode == 0

        wait_for(lambda: succeeds(b, "is_allowed stolen"))
        self.assertTrue(succeeds(a, f"revoke stolen {int(time.time()) + 1000}"))
        wait_for(lambda: not succeeds(b, "is_allowed stolen"))
        self.assertAlmostEqual(b.call("TTL", "revoked:stolen"), 1060, delta=30)
        self.assertTrue(succeeds(b, "revoke expired 1000 && is_allowed other"))
        b.stop()
        self.assertFalse(succeeds(b, "is_allowed other"))

    def python_client(self, agent):
        client = redis.Redis(unix_socket_path=str(agent.socket))
        self.addCleanup(client.connection_pool.disconnect)
        return client

    @unittest.skipUnless(redis, "redis-py is missing")
    def test_a_local_cache_follows_the_keys(self):
        class Cache(dict):
            """Notes whether a reader could have missed the key that has existed all along."""
            lacked_a_key = False

            def __setitem__(self, key, value):
                self.lacked_a_key |= b"config:a" not in self
                super().__setitem__(key, value)

        code, cache = {}, Cache({b"config:stale": b"0", b"config:a": b"0"})
        exec(recipe("agent/recipes.md", "cache"), code)
        a, b = self.cluster("ab")
        a.call("MSET", "config:a", 1, "config:b", 2, "other", 3)
        wait_for(lambda: b.call("EXISTS", "config:a", "config:b") == 2)

        client, synced, stop = self.python_client(b), threading.Event(), threading.Event()
        self.addCleanup(stop.set)
        client.connection_pool.max_connections = 1  # A connection that is not released would end the reconnects.
        follower = threading.Thread(target=code["follow"], args=[client, cache, synced, stop], daemon=True)
        follower.start()
        self.assertTrue(synced.wait(PATIENCE))
        self.assertEqual(cache, {b"config:a": b"1", b"config:b": b"2"})
        a.client().pipeline([("SET", "config:a", 4), ("DEL", "config:b")])
        wait_for(lambda: cache == {b"config:a": b"4"})
        b.stop()
        wait_for(lambda: not synced.is_set())
        a.call("SET", "config:c", 5)
        b.start()
        wait_for(lambda: cache == {b"config:a": b"4", b"config:c": b"5"})
        self.assertFalse(cache.lacked_a_key)
        stop.set()
        b.stop()
        follower.join(PATIENCE)
        self.assertFalse(follower.is_alive())

    @unittest.skipUnless(redis, "redis-py is missing")
    def test_a_heartbeat_shows_that_the_agent_of_a_cache_is_frozen(self):
        code, cache, synced, stop = {}, {}, threading.Event(), threading.Event()
        exec(recipe("agent/recipes.md", "cache") + recipe("agent/recipes.md", "heartbeat"), code)
        a, b = self.cluster("ab")
        writer = self.python_client(a)
        self.addCleanup(stop.set)
        follower = threading.Thread(target=code["follow"], args=[self.python_client(b), cache, synced, stop],
                                    daemon=True)
        follower.start()

        def is_fresh_after_a_beat():
            code["beat"](writer)
            return code["is_fresh"](cache, synced)

        self.assertTrue(synced.wait(PATIENCE))
        self.assertFalse(code["is_fresh"](cache, synced))
        wait_for(is_fresh_after_a_beat)
        b.pause()
        try:
            wait_for(lambda: not is_fresh_after_a_beat())
            self.assertTrue(synced.is_set())
        finally:
            b.resume()
        wait_for(is_fresh_after_a_beat)
        stop.set()
        b.stop()
        follower.join(PATIENCE)

    @unittest.skipUnless(redis, "redis-py is missing")
    def test_a_cache_with_announcements_outlasts_a_restart_of_its_agent(self):
        code, cache = {}, dict.fromkeys([b"before", b"during", b"untouched"], b"old")
        exec(recipe("agent/recipes.md", "announcements"), code)
        a, b = self.cluster("ab")
        writer = self.python_client(a)

        def listen(client):
            with contextlib.suppress(redis.ConnectionError):
                code["listen"](client, cache)

        @contextlib.contextmanager
        def listening():
            listener = threading.Thread(target=listen, args=[self.python_client(b)], daemon=True)
            listener.start()
            wait_for(lambda: b.call("PUBSUB", "NUMSUB", "changed") == ["changed", 1], "the subscription")
            yield
            b.stop()
            listener.join(PATIENCE)

        def await_announcement(key):
            wait_for(lambda: key not in cache, "the announcement")
            self.assertEqual(b.call("GET", key), "new")

        with listening():
            code["write"](writer, b"before", "new")
            await_announcement(b"before")
        code["write"](writer, b"during", "new")
        b.start()
        wait_for(lambda: b.call("XLEN", "changed") == 2)  # Only a subscription that resumes can get the message now.
        with listening():
            await_announcement(b"during")
        self.assertEqual(list(cache), [b"untouched"])

    @unittest.skipUnless(redis, "redis-py is missing")
    def test_a_count_is_the_sum_of_one_key_per_host(self):
        code = {}
        exec(recipe("agent/recipes.md", "count"), code)
        a, b = map(self.python_client, self.cluster("ab"))
        for agent, host, count in (a, "a", 1), (b, "b", 5), (a, "a", 2):
            code["share"](agent, "logins", 7, host, count)
        wait_for(lambda: [code["total"](agent, "logins", 7, "abc") for agent in (a, b)] == [7, 7])

    def test_a_file_follows_a_flag(self):
        a, b = self.cluster("ab")
        file = self.directory / "maintenance"
        file.touch()
        self.run_recipe("agent/recipes.md", "flag", b)
        wait_for(lambda: not file.exists(), "the removal of a stale file")
        for ending in ("set", "flag:maintenance", "off"), ("del", "flag:maintenance"):
            a.cli("set", "flag:maintenance", "on", "--ttl", "2h")
            wait_for(file.exists)
            b.cli(*ending)
            wait_for(lambda: not file.exists())


@unittest.skipUnless(shutil.which("redis-cli"), "needs redis-cli")
class FirstSteps(AgentTest):
    def test_two_agents_share_messages_and_keys(self):
        script = recipe("agent/README.md", "first steps").replace("\\\n", "")
        for port in "7401", "7402":
            script = script.replace(f":{port} ", f":{self.reserve_port()} ")
        keygen, run_a, run_b, subscribe, *others = script.splitlines()
        environment = dict(os.environ, PATH=f"{os.path.dirname(AGENT)}:{os.environ['PATH']}")

        def run(command):
            return subprocess.run(command, shell=True, cwd=self.directory, env=environment, stdout=subprocess.PIPE,
                                  text=True, timeout=PATIENCE, check=True).stdout

        def start(command, log):
            self.spawn("sh", "-c", "exec " + command, env=environment, log=self.directory / log)

        run(keygen)
        start(run_a, "a.log")
        start(run_b, "b.log")
        for name in "ab":
            wait_for(lambda: self.cli("list", "--socket", f"{name}.sock", check=False).returncode == 0, "the keys")
        # A subscriber from now would race with the publishers.
        start(subscribe + " --from start", "subscriber.log")
        start(recipe("agent/topics.md", "exec"), "exec.log")
        start(recipe("agent/keys.md", "watch"), "watch.log")
        *writes, get = others
        for command in writes:
            run(command)
        for name in "subscriber.log", "purged.txt":
            wait_for(lambda: self.lines(name) == ["/index.html", "/news.html"], name)
        wait_for(lambda: self.lines("bans.txt") == ["ban:203.0.113.7\tspam"], "the ban")
        self.assertEqual(run(get), "spam\n")


class Readme(AgentTest):
    def test_two_agents_share_a_key(self):
        script = recipe("../README.md", "two agents")
        for agent in self.cluster("ab"):
            script = script.replace(f" {agent.name}.sock ", f" {shlex.quote(str(agent.socket))} ")
        log, promised = self.directory / "output", []
        for line in script.splitlines():
            command, _, comment = line.partition("# prints:")
            _, *words = shlex.split(command)
            promised += [comment.split()] if comment else []
            if words[-1] == "&":
                self.spawn(AGENT, *words[:-1], log=log)
            else:
                self.cli(*words)
        self.assertEqual(len(promised), 1)
        wait_for(lambda: all(each in map(str.split, log.read_text().splitlines()) for each in promised), promised)
