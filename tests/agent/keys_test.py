"""Keys through Redis commands and the command line, where the agent differs from Redis."""
import json
import subprocess
from concurrent.futures import ThreadPoolExecutor

from harness import AGENT, AgentTest, readiness, wait_for
from host import Host


class Keys(AgentTest):
    def test_an_unban_on_another_host_outlasts_an_absence_and_reaches_a_new_host(self):
        a, b, c = self.cluster("abc", "--retain-for", "100ms")
        a.cli("set", "ban:1", "spam")
        a.cli("set", "ban:2", "scan", "--ttl", "1h")
        wait_for(lambda: b.call("GET", "ban:2") == c.call("GET", "ban:2") == "scan")
        c.stop()
        b.cli("del", "ban:1", "absent")
        c.start()
        d = self.agent("d", "--join", c.listen)
        for agent in a, c, d:
            wait_for(lambda agent=agent: agent.cli("list", check=False).stdout == "ban:2\tscan\n")
            self.assertTrue(3000 < agent.call("TTL", "ban:2") <= 3600)
        status = d.status()
        self.assertEqual((status["keys"], status["key_bytes"], status["retained_values"]), (1, 209, 0))
        self.assertLess(status["key_sync_age_seconds"], 60)
        self.assertIn("db0:keys=1,", d.call("INFO", "keyspace"))

    def test_an_acknowledged_write_survives_a_kill_and_an_expired_one_goes(self):
        a = self.agent()
        a.client().pipeline([("SET", f"k{i}", i) for i in range(1000)] + [("DEL", "k0"), ("PEXPIRE", "k1", 200)])
        a.kill()
        a.start()
        wait_for(lambda: a.call("DBSIZE") == 998)
        self.assertEqual(a.call("MGET", "k0", "k1", "k999"), ["$-1", "$-1", "999"])

    def test_commands_that_cannot_be_atomic_are_refused_with_the_reason(self):
        client = self.agent().client()
        for words in (("SET", "k", "v", "NX"), ("SET", "k", "v", "EX", 1, "xx"), ("SET", "k", "v", "GET"),
                      ("SETNX", "k", "v"), ("INCR", "k"), ("WATCH", "k"), ("EVAL", "return 1", 0),
                      ("EXPIRE", "k", 1, "GT"), ("GETDEL", "k")):
            self.assertRegex(client.call(*words), "^-ERR .*cannot be atomic", words)
            replies = client.pipeline([("MULTI",), ("SET", "k", "v"), words, ("EXEC",)])
            self.assertRegex(replies[-1], "^-EXECABORT", words)
        self.assertIn("only strings", client.call("HSET", "k", "f", "v"))
        self.assertEqual(client.call("DBSIZE"), 0)

    def test_limits_refuse_whole_commands_and_evict_nothing(self):
        agent = self.agent("a", "--map-bytes", "64KiB", "--max-value-bytes", "40000")
        client = agent.client()
        self.assertEqual(client.call("SET", "k" * 1024, "x" * 40000), "+OK")
        self.assertRegex(client.call("MSET", "a", "1", "k" * 1025, "v"), "^-ERR TOOLARGE The key has 1025")
        self.assertRegex(client.call("SET", "a", "x" * 40001), "^-ERR TOOLARGE The value")
        self.assertRegex(client.call("SET", "a", "x" * 40000), "^-OOM .*--key-bytes")
        replies = client.pipeline([("MULTI",), ("XADD", "t", "*", "f", "v"), ("SET", "a", "x" * 40000), ("EXEC",)])
        self.assertRegex(replies[-1], "^-EXECABORT OOM")
        self.assertRegex(client.call("MGET", *["k" * 1024] * 1900, *["absent"] * 2)[0], "^x")
        self.assertRegex(client.call("KEYS", "*" * 4097), "^-ERR a pattern")
        replies = client.pipeline([("DEL", "k" * 1025), ("EXPIRE", "k" * 1024, 10**12), ("DBSIZE",), ("XLEN", "t")])
        self.assertEqual(replies, [0, 1, 1, 0])
        self.assertEqual(round(client.call("TTL", "k" * 1024) / 86400), 36500)
        self.assertIn("Delete keys", agent.cli("set", "a", "x" * 40000, check=False).stderr)

    def test_a_short_request_cannot_build_a_huge_reply_or_batch(self):
        client = self.agent(durable=False).client()
        client.call("SET", "k", "x" * 2**20)
        self.assertRegex(client.call("MGET", *["k"] * 200), "^-ERR TOOLARGE")
        for words in ("GET", "k"), ("EXPIRE", "k", 100):
            self.assertRegex(client.pipeline([("MULTI",), *[words] * 200, ("EXEC",)])[-1], "^-EXECABORT TOOLARGE")
        self.assertEqual(client.call("TTL", "k"), -1)

    def test_a_scan_returns_each_key_once_and_its_cursor_works_on_another_agent(self):
        a, b = self.cluster("ab")
        a.call("MSET", *(word for i in range(2000) for word in (f"k{i}", "v")))
        wait_for(lambda: b.call("DBSIZE") == 2000)
        clients, cursor, keys = [a.client(), b.client()], None, []
        while cursor != "0":
            clients.reverse()
            cursor, part = clients[0].call("SCAN", cursor or 0, "MATCH", "k1*")
            self.assertLess(int(cursor), 2**53)
            self.assertLess(len(part), 30)
            keys += part
        self.assertCountEqual(keys, [f"k{i}" for i in range(2000) if str(i).startswith("1")])

    def test_an_agent_loads_until_every_seed_has_answered_or_it_is_told_not_to(self):
        dead = f"127.0.0.1:{self.reserve_port()}"
        a = self.agent("a", "--join", dead)
        b = self.agent("b", "--join", a.listen, "--metrics-listen", "127.0.0.1:0")
        self.wait_for_roster(a, b)
        client = b.client()
        self.assertEqual(client.pipeline([("SET", "k", "v"), ("PUBLISH", "t", "v")]), ["+OK", 0])
        for words in (("GET", "k"), ("DEL", "k"), ("EXPIRE", "k", 1), ("PERSIST", "k"), ("SCAN", 0), ("DBSIZE",),
                      ("SET", "k", "v", "KEEPTTL"), ("SET", "k", "v", "PXAT", 1)):
            self.assertRegex(client.call(*words), "^-LOADING ", words)
        self.assertIn("loading:0", client.call("INFO"))
        self.assertEqual(readiness(b), 503)
        with ThreadPoolExecutor(3) as pool:  # Each command waits for 10 s.
            for ended in pool.map(lambda command: b.cli(command, "k", check=False), ["get", "list", "del"]):
                self.assertEqual((ended.returncode, ended.stdout), (1, ""))
                self.assertIn("--map-accept-incomplete", ended.stderr)

        (self.directory / "c.toml").write_text("map-accept-incomplete = true\n")
        for name, flags in ("c", ["--config", "c.toml"]), ("d", ["--map-accept-incomplete"]):
            agent = self.agent(name, "--join", a.listen, *flags)
            wait_for(lambda agent=agent: agent.call("GET", "k") == "v")
            agent.wait_for_status(ready=True)
        self.assertEqual(readiness(b), 503)
        self.agent("seed", "--listen", dead, "--join", a.listen)
        wait_for(lambda: readiness(b) == 200)
        self.assertEqual(client.call("GET", "k"), "v")

    def test_a_full_disk_refuses_a_transaction_of_keys_and_values_whole(self):
        host = Host(self)
        a = self.agent("a", environment=host.environment)
        client = a.client()
        host.set("disk_is_full")
        replies = client.pipeline([("MULTI",), ("SET", "k", "v"), ("XADD", "t", "*", "f", "v"), ("EXEC",)])
        self.assertRegex(replies[-1], "^-EXECABORT DISK")
        self.assertEqual(client.pipeline([("GET", "k"), ("XLEN", "t")]), ["$-1", 0])
        host.set("disk_is_full", 0)
        wait_for(lambda: client.call("SET", "j", "v") == "+OK")
        a.kill()
        a.start()
        self.assertEqual(a.call("KEYS", "*"), ["j"])

    def test_a_delete_passes_after_a_failed_write_and_a_refusal_keeps_its_cause(self):
        host = Host(self)
        client = self.agent("a", environment=host.environment).client()
        self.assertEqual(client.call("SET", "old", "v"), "+OK")
        host.set("disk_is_full")
        refusal = "-ERR DISK .*the disk is full"
        self.assertRegex(client.call("SET", "new", "v"), refusal)
        host.set("disk_is_full", 0)
        self.assertEqual(client.call("DEL", "old"), 1)
        self.assertRegex(client.call("SET", "new", "v"), refusal + r"|^\+OK")  # The pause lasts for only a second.

    def test_keys_are_written_while_publishers_wait_for_a_dead_peer(self):
        a, b = self.cluster("ab", "--retain-bytes", "64KiB")
        b.kill()
        publisher = a.client()
        for _ in range(2):
            publisher.send("PUBLISH", "t", "x" * 30000)
        wait_for(lambda: a.status()["publish_queue_bytes"] > 0 and a.status()["published_total"] == 1)
        self.assertEqual(a.call("SET", "k", "v"), "+OK")
        self.assertEqual(a.status()["publishes_failed_total"], 0)

    def test_a_leaving_agent_hands_its_keys_over(self):
        a, b = self.cluster("ab")
        a.stop()
        b.cli("set", "k", "v")
        a.start()
        b.cli("leave")
        a.kill()
        a.start()
        self.assertEqual(a.call("GET", "k"), "v")
        a.cli("remove", "b", check=False)  # The kill may have come before the roster was stored.
        self.assertIn("1 keys", a.cli("leave").stdout)

    def test_the_command_line_takes_every_word_as_it_is(self):
        a = self.agent()
        a.call("MSET", "a", 1, "b", 1)
        for word in "[a,b]", "[::1]", "[]", "[[a]]", "++", "{}", "%%", "list", "help":
            a.cli("set", word, word)
            self.assertEqual(a.call("GET", word), word)
            self.assertEqual(a.cli("get", word).stdout, word + "\n")
            a.cli("del", word)
            self.assertEqual(sorted(a.call("KEYS", "*")), ["a", "b"])
        a.cli("publish", "t", "++", input="unread")
        self.assert_delivers(a, ["++"])
        self.assertIn("not patterns", a.cli("del", "a*").stderr)
        self.assertEqual(self.cli("help", "set").stdout, self.cli("set", "--help").stdout)

    def test_too_many_arguments_are_refused_and_the_command_line_splits_them(self):
        a = self.agent()
        client, keys = a.client(), [f"k{i}" for i in range(5000)]
        client.pipeline([("SET", key, 1) for key in keys])
        self.assertRegex(client.call("DEL", *keys), "^-ERR TOOLARGE .*4096 arguments")
        self.assertEqual(client.call("DBSIZE"), 5000)
        a.cli("del", *keys)
        self.assertEqual(client.call("DBSIZE"), 0)

    def test_a_read_gives_up_on_a_paused_agent(self):
        a = self.agent()
        a.pause()
        ended = a.cli("get", "k", check=False)
        self.assertEqual(ended.returncode, 1)
        self.assertIn("has not answered", ended.stderr)

    def test_the_command_line_keeps_any_bytes_and_gives_one_line_for_each_key(self):
        agent = self.agent()
        value = b"two\r\nlines\0\xff\\"
        subprocess.run([AGENT, "set", "--socket", agent.socket, "--db", "3", "a\tb", "-"], input=value, check=True)
        agent.cli("set", "--db", 3, "--", "-", "-")
        agent.cli("set", "empty", "")

        def output(*words):
            return subprocess.check_output([AGENT, *words, "--socket", agent.socket, "--db", "3"])

        self.assertEqual(output("get", "a\tb"), value + b"\n")
        self.assertEqual(output("list"), b"-\t-\na\\tb\ttwo\\r\\nlines\\x00\xff\\\\\n")
        self.assertEqual(json.loads(output("list", "a*", "--json")), {"key": "a\tb", "value": "two\r\nlines\0\ufffd\\"})
        self.assertEqual(agent.cli("get", "empty").stdout, "\n")
        for words, status in ((("get", "a\tb"), 4), (("set", "k", "v", "--ttl", "10"), 254),
                              (("get", "k", "--db", 16), 254), (("set", "k", "v", "--ttl", "0s"), 254),
                              (("watch", "*", "--all", "--state", "s"), 254)):
            ended = agent.cli(*words, check=False)
            self.assertEqual((ended.returncode, ended.stdout), (status, ""), words)
