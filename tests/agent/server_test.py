"""Limits, bad requests, gaps and operations."""
import contextlib
import json
import os
import resource
import signal
import socket
import subprocess
import sys
import unittest
import urllib.request

from harness import AGENT, PATIENCE, AgentTest, request, wait_for


class Requests(AgentTest):
    def test_pipelined_replies_keep_their_order(self):
        batch = [("XADD", "t", "*", "n", 1), ("PUBLISH", "t", "x" * (2**20 + 1)), ("PUBLISH", "t", 2), ("NO",),
                 ("XLEN", "t")]
        replies = self.agent().client().pipeline(batch * 3)
        self.assertEqual([str(reply)[:4] for reply in replies[1::5] + replies[3::5]], ["-ERR"] * 6)
        self.assertEqual(replies[2::5] + replies[4::5], [0, 0, 0, 2, 4, 6])

    def test_bad_and_stalled_requests_close_only_their_connection(self):
        agent = self.agent("a", "--client-timeout", "1s")
        good = agent.client()
        for data, reply in [(b"*1\r\n$99999999\r\n", b"at most"), (b"*9999999\r\n", b"at most"),
                            (b"*x\r\n", b"invalid"),
                            (b"*1\r\n:1\r\n", b"expected '$'"), (b'ECHO "a\n', b"unbalanced"), (b"*2\r\n$4\r\nEC", b""),
                            (b"XREAD BLOCK 0 STREAMS t $\r\n" + b"PING\r\n" * 44_000, b""),
                            (b"POST / HTTP/1.1\r\n\r\nPUBLISH t x\r\n", b""),
                            (b"GET / HTTP/1.1\r\nPUBLISH t x\r\n", b"")]:
            bad = agent.client()
            with contextlib.suppress(ConnectionError):
                bad.socket.sendall(data)
            self.assertIn(reply, bad.rest())
            self.assertEqual(good.call("XLEN", "t"), 0)
        self.assertIn("1 to 255", good.call("SUBSCRIBE", "t" * 256))
        self.assertIn("reserved", good.call("XADD", "t", "*", "gap", "forged"))

    def test_a_half_closed_client_gets_its_replies(self):
        client = self.agent().client()
        client.socket.sendall(b'PUBLISH t "a\\x41 b"\n' + request("XLEN", "t"))
        client.socket.shutdown(socket.SHUT_WR)
        self.assertEqual(client.rest(), b":0\r\n:1\r\n")

    def test_clients_beyond_the_limit_are_refused(self):
        agent = self.agent("a", "--max-clients", "3")
        first = agent.client()
        wait_for(lambda: "connected_clients:1\r" in first.call("INFO", "clients"), "the end of the earlier sessions")
        self.assertEqual([agent.client().call("PING") for _ in range(2)], ["+PONG"] * 2)
        self.assertEqual(agent.client().read(), "-ERR max number of clients reached")

    def test_the_unread_replies_of_all_clients_are_limited(self):
        agent = self.agent("a", "--client-timeout", "1h", durable=False)
        for _ in range(40):
            with contextlib.suppress(ConnectionError):
                agent.client().socket.sendall(request("ECHO", "x" * 2_000_000) * 4)
        wait_for(lambda: "the most unread replies" in agent.log.read_text())
        self.assertEqual(agent.client().call("PING"), "+PONG")

    def test_publish_reports_the_refusal_of_very_many_short_lines(self):
        agent = self.agent("a", "--max-value-bytes", "0", "--client-timeout", "5s", durable=False)
        (self.directory / "lines").write_text("x\n" * 200_000)
        with open(self.directory / "lines") as lines:
            ended = agent.cli("publish", "t", stdin=lines, check=False)
        self.assertEqual((ended.returncode, ended.stderr[:40]), (1, "bruit-agent: line 1: The value has 1 byt"))


class Readers(AgentTest):
    def test_the_last_id_of_a_quiet_topic_outlasts_the_values_of_other_topics(self):
        client = self.agent("a", "--retain-bytes", "256KiB", durable=False).client()
        last = client.call("XADD", "quiet", "*", "n", 0)
        client.pipeline([("PUBLISH", "busy", "x" * 1000)] * 1000)
        self.assertEqual(client.call("XREAD", "BLOCK", 10, "STREAMS", "quiet", last), "*-1")
        added = client.call("XADD", "quiet", "*", "n", 1)
        self.assertEqual(client.call("XREAD", "STREAMS", "quiet", last), [["quiet", [[added, ["n", "1"]]]]])

    def test_a_slow_subscriber_catches_up_from_the_log(self):
        agent = self.agent(durable=False)
        slow = agent.client()
        slow.call("SUBSCRIBE", "t")
        values = [f"{number:01000}" for number in range(3000)]
        agent.client().pipeline([("PUBLISH", topic, value) for value in values for topic in "tu"])
        self.assertEqual([slow.read()[2] for _ in values], values)
        self.assertEqual(slow.call("PING"), ["pong", ""])

    def test_overtaken_readers_learn_of_the_gap(self):
        agent = self.agent("a", "--retain-bytes", "256KiB", durable=False)
        slow, client = agent.client(), agent.client()
        slow.call("SUBSCRIBE", "t")
        first = client.call("XADD", "t", "*", "n", 0)
        for _ in range(100):
            client.pipeline([("PUBLISH", "t", "x" * 1000)] * 50)
        self.assertLess(slow.rest().count(b"message"), 5000)
        [[_, [[gap, fields], [_, value]]]] = client.call("XREAD", "COUNT", 2, "STREAMS", "t", first)
        self.assertEqual((fields, value[0]), (["gap", "expired"], "value"))
        self.assertEqual(client.call("XREAD", "COUNT", 1, "STREAMS", "t", gap)[0][1][0][1][0], "value")
        [[_, [[_, fields]]]] = client.call("XREAD", "COUNT", 1, "STREAMS", "t", f"{2**60}-5")
        self.assertEqual(fields, ["gap", "unknown-cursor"])


class Operations(AgentTest):
    def test_metrics_members_remove_and_leave(self):
        a, b, c = self.cluster("abc", "--metrics-listen", "127.0.0.1:0")
        self.assertEqual(a.socket.stat().st_mode & 0o777, 0o660)
        self.assertEqual((self.directory / "a").stat().st_mode & 0o007, 0)
        self.assertEqual([line for line in a.cli("status").stdout.splitlines() if " " not in line], [])
        a.cli("publish", "t", input="\ufeffone\r\n\r\ntwo", encoding="utf-8")
        wait_for(lambda: b.status()["retained_values"] == 2)
        self.assertEqual([entry[1][1] for entry in b.client().call("XRANGE", "t", "-", "+")], ["one", "two"])
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        site = f"http://127.0.0.1:{b.port_of('metrics')}"
        self.assertIn(b"\nbruit_latency_seconds_count 2\n", opener.open(site + "/metrics").read())
        self.assertEqual(opener.open(site + "/ready").read(), b"ready\n")
        c.kill()
        self.assertEqual(json.loads(a.cli("remove", "c", "--json").stdout)["name"], "c")
        self.assertEqual(json.loads(b.cli("leave", "--json").stdout), {"left": True})
        self.assertEqual(b.process.wait(PATIENCE), 0)
        self.assertFalse(b.socket.exists())
        states = {member["name"]: member["state"] for member in json.loads(a.cli("members", "--json").stdout)}
        self.assertEqual(states, {"a": "alive", "b": "gone", "c": "gone"})

    def test_an_agent_in_memory_hands_over_its_values_on_sigterm(self):
        a = self.agent("a", "--max-latency", "60s", "--message-allowance", "0")
        b = self.agent("b", "--max-latency", "60s", "--message-allowance", "0", "--join", a.listen, durable=False)
        wait_for(lambda: b.status()["members"] == 2)
        for count in range(1, 4):
            b.cli("publish", "t", count)
        b.process.terminate()
        self.assertEqual(b.process.wait(PATIENCE), 0)
        wait_for(lambda: (a.status()["retained_values"], a.status()["members"]) == (3, 1))

    def test_an_agent_in_memory_logs_its_leave_once(self):
        a = self.agent("a")
        b, c = (self.agent(name, "--join", a.listen, durable=False) for name in "bc")
        last = self.agent("last", durable=False)
        self.wait_for_roster(a, b, c)
        last.cli("publish", "t", "value")
        for agent, leave in (b, b.stop), (c, lambda: c.cli("leave")), (last, lambda: last.cli("leave")):
            leave()
            agent.process.wait(PATIENCE)
            log = agent.log.read_text()
            self.assertEqual(log.count("left the cluster") + log.count(f'"{agent.name}" ('), 1, log)

    def test_sighup_reloads_keys_and_survives_a_bad_file(self):
        agent = self.agent()
        for text, logged in [("nonsense", "previous keys"), (self.cli("keygen").stdout, "Keys: 1")]:
            (self.directory / "key").write_text(text)
            agent.process.send_signal(signal.SIGHUP)
            wait_for(lambda: logged in agent.log.read_text(), logged)

    @unittest.skipUnless(sys.platform == "linux", "needs prlimit")
    def test_a_journal_that_cannot_grow_refuses_publishes_while_reads_go_on(self):
        agent = self.agent()
        client = agent.client()
        client.call("PUBLISH", "t", "kept")
        # No write may fit, or a small one would make the agent ready again.
        resource.prlimit(agent.process.pid, resource.RLIMIT_FSIZE, (1, resource.RLIM_INFINITY))
        self.assertIn("journal", wait_for(lambda: client.call("PUBLISH", "t", "x" * 60000)))
        self.assertEqual(client.call("XRANGE", "t", "-", "+")[0][1], ["value", "kept"])
        self.assertFalse(agent.status()["ready"])

    def test_flags_override_the_environment_which_overrides_the_file(self):
        (self.directory / "a.toml").write_bytes(b'\xef\xbb\xbfname = "file"\r\ncluster = "file"\r\nkey_file = "key"\r\n'
                                                b'socket = "a.sock"\r\nlisten = "127.0.0.1:0"\r\njoin = []\r\n')
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as supervisor:
            supervisor.bind(str(self.directory / "notify"))
            supervisor.settimeout(PATIENCE)
            self.spawn(AGENT, "run", "--config", "a.toml", "--name", "flag", "--in-memory", "--map-accept-incomplete",
                       env=dict(os.environ, BRUIT_AGENT_NAME="env", BRUIT_AGENT_CLUSTER="env", NOTIFY_SOCKET="notify"))
            self.assertEqual(supervisor.recv(100), b"READY=1")
        status = json.loads(self.cli("status", "--json", "--socket", "a.sock").stdout)
        self.assertEqual((status["name"], status["cluster"]), ("flag", "env"))

    def test_the_secret_and_the_size_of_the_keys_have_a_second_name_in_every_source(self):
        (self.directory / "a.toml").write_text('secret-file = "key"\nkey_bytes = "1kB"\n')
        variables = {"BRUIT_AGENT_SECRET_FILE": "key", "BRUIT_AGENT_KEY_BYTES": "1kB"}
        for words, environment in ((["--secret-file", "key", "--key-bytes", "1kB"], {}), (["--config", "a.toml"], {}),
                                   ([], variables)):
            ended = self.cli("run", *words, check=False, env={**os.environ, **environment})
            self.assertRegex(ended.stderr, '"1kB" for .*(map|key).bytes.* at least 64 KiB')

    @unittest.skipUnless(os.geteuid() == 0, "the file must belong to root")
    def test_keygen_warns_if_the_service_cannot_read_its_file(self):
        (self.directory / "bruit-agent").mkdir()
        self.assertIn("chgrp bruit-agent bruit-agent/cluster.key", self.cli("keygen", "bruit-agent/cluster.key").stderr)

    def test_a_piped_publish_continues_after_a_restart_of_the_agent(self):
        agent = self.agent()
        with subprocess.Popen([AGENT, "publish", "--socket", agent.socket, "t"], stdin=subprocess.PIPE,
                              stderr=subprocess.PIPE, bufsize=0) as publisher:
            for count in (1, 2):
                publisher.stdin.write(b"line\n")
                wait_for(lambda: agent.client().call("XLEN", "t") == count)
                agent.process.terminate()
                agent.process.wait(PATIENCE)
                if count == 1:
                    agent.start()
            self.assertIn(b"from line 3 on is not published", publisher.communicate(b"late\n", PATIENCE)[1])
        self.assertEqual(publisher.returncode, 1)

    def test_settings_beyond_the_limits_of_the_mesh_are_usage_errors(self):
        for flag, value in [("--max-value-bytes", "2MiB"), ("--max-latency", "0ms"), ("--retain-for", "0s"),
                            ("--remove-after", "1ms"), ("--join", "7400"), ("--message-allowance", "-1")]:
            ended = self.cli("run", "--key-file", "key", "--listen", "127.0.0.1:0", flag, value, check=False)
            self.assertEqual(ended.returncode, 254)
            self.assertIn(f'"{value}" for {flag}', ended.stderr)

    def test_the_help_of_each_command_has_its_examples_before_its_flags(self):
        for command in ("keygen", "run", "publish", "subscribe", "members", "status", "leave", "remove"):
            text = self.cli(command, "--help").stdout
            self.assertLess(text.index(f"\n  bruit-agent {command}"), text.index("--help"))

    def test_invalid_settings_name_their_cause(self):
        (self.directory / "a.toml").write_text('\nretain = "1h"\n')
        self.agent("taken")
        for flags, cause in [(["--config", "a.toml"], 'a.toml:2: "retain"'), (["--retain-for", "5"], "--retain-for"),
                             (["--client-listen", "0.0.0.0:0"], "--password-file"),
                             (["--retain-bytes", "64KiB", "--max-value-bytes", "33KiB"], "twice --max-value-bytes"),
                             (["--socket", "key"], "not a socket"), (["--socket", "taken.sock"], "another process")]:
            ended = self.cli("run", "--key-file", "key", "--listen", "127.0.0.1:0", "--socket", "x", "--in-memory",
                             *flags, check=False)
            self.assertNotEqual(ended.returncode, 0)
            self.assertIn(cause, ended.stderr)
