"""Deadlines and touches of keys, across partitions, downtime and wrong clocks."""
import json
import os
import subprocess
import time
import unittest
from pathlib import Path

from harness import PATIENCE, AgentTest, numbered, recipe, wait_for
from host import Host

DAY = 24 * 3600


class Touches(AgentTest):
    def test_no_touch_undoes_a_concurrent_delete_or_write(self):
        a, b = self.cluster("ab")
        touches = [("EXPIRE", 900), ("PEXPIREAT", 4 * 10**12), ("PERSIST",), ("GETEX", "EX", 900), ("GETEX", "PERSIST")]
        deleted, written = numbered("deleted", len(touches)), numbered("written", len(touches))
        a.client().pipeline([("SET", key, "old", "EX", 3600) for key in deleted + written])
        wait_for(lambda: b.call("DBSIZE") == 2 * len(touches))
        b.stop()
        a.call("DEL", *deleted)
        a.client().pipeline([("SET", key, "new", "EX", 600) for key in written])
        a.stop()
        b.start()
        for keys in deleted, written:
            replies = b.client().pipeline([(words[0], key, *words[1:]) for key, words in zip(keys, touches)])
            self.assertEqual(replies, [1, 1, 1, "old", "old"])
        b.call("SET", "marker", 1)
        a.start()
        for agent in a, b:
            wait_for(lambda agent=agent: sorted(agent.call("KEYS", "*")) == ["marker", *written])
            wait_for(lambda agent=agent: agent.call("MGET", *written) == ["new"] * len(touches))
            self.assertTrue(all(0 < agent.call("TTL", key) <= 600 for key in written))

    def test_a_touch_reaches_other_members_and_survives_a_kill(self):
        a, b = self.cluster("ab")
        a.client().pipeline([("SET", "long", 1, "EX", 100), ("SET", "short", 1), ("SET", "lasting", 1, "EX", 100)])
        wait_for(lambda: b.call("DBSIZE") == 3)
        b.client().pipeline([("EXPIRE", "long", 5000), ("PEXPIRE", "short", 100), ("PERSIST", "lasting")])
        b.kill()
        b.start()
        for agent in a, b:
            wait_for(lambda agent=agent: agent.call("DBSIZE") == 2 and agent.call("TTL", "lasting") == -1)
            self.assertGreater(agent.call("TTL", "long"), 4000)
            agent.wait_for_status(keys=2, key_bytes=len("longlasting") + 2 * 201)

    @unittest.skipUnless(os.path.isdir(os.environ.get("NODE_PATH", "") + "/connect-redis"), "./check --all installs it")
    def test_express_session_loses_no_logout(self):
        (self.directory / "sessions.mjs").write_text(recipe("agent/recipes.md", "sessions"))
        (self.directory / "node_modules").symlink_to(os.environ["NODE_PATH"])  # `import` ignores that variable.
        sockets = [agent.socket for agent in self.cluster("ab")]
        script = Path(__file__).parent / "node/sessions.js"
        result = json.loads(subprocess.check_output(["node", script, self.directory / "sessions.mjs", *sockets],
                                                    timeout=3 * PATIENCE))
        self.assertEqual(result["loggedIn"], 0)
        self.assertGreater(result["served"], 0, "no request has raced with a logout")


class Deadlines(AgentTest):
    def test_a_deadline_passes_while_all_members_are_down(self):
        agents = self.cluster("ab")
        deadline = int(time.time()) + 4
        agents[0].client().pipeline([("SET", "reset", "secret", "EXAT", deadline), ("SET", "marker", 1, "EX", 3600)])
        wait_for(lambda: agents[1].call("GET", "marker") == "1")
        for agent in agents:
            agent.stop()
        time.sleep(max(0, deadline + 1 - time.time()))
        for agent in agents:
            agent.start()
            replies = agent.client().pipeline([("TTL", "reset"), ("KEYS", "*"), ("DBSIZE",)])
            self.assertEqual(replies, [-2, ["marker"], 1])

    def test_a_member_that_was_down_does_not_show_an_expired_value_again(self):
        a, b = self.cluster("ab")
        a.call("SET", "session", "old", "EX", 8)
        a.call("SET", "marker", 1)
        wait_for(lambda: b.call("GET", "marker") == "1")
        b.stop()
        time.sleep(6)
        b.start()
        wait_for(lambda: a.call("GET", "session") == "$-1")
        a.call("SET", "session", "new")
        wait_for(lambda: b.call("GET", "session") == "new")
        a.call("DEL", "session")
        wait_for(lambda: b.call("GET", "session") != "new")
        self.assertEqual(b.call("GET", "session"), "$-1")

    def test_a_resume_with_a_wrong_clock_hides_keys_only_there_and_only_until_it_is_corrected(self):
        host = Host(self)
        a = self.agent("a", "--remove-after", "16s")
        b = self.agent("b", "--remove-after", "16s", "--join", a.listen, environment=host.environment)
        a.client().pipeline([("SET", key, 1, "EX", 3600) for key in numbered("ban", 100)])
        wait_for(lambda: b.call("DBSIZE") == 100)
        host.set("resumed_seconds", DAY)
        host.set("clock_offset", DAY)
        wait_for(lambda: b.call("DBSIZE") == 0)
        b.call("SET", "marker", 1)
        wait_for(lambda: a.call("GET", "marker") == "1")
        time.sleep(8)  # Several sweeps, and the wait for touches.
        self.assertEqual(a.call("DBSIZE"), 101)
        host.set("clock_offset", 0)
        wait_for(lambda: b.call("DBSIZE") == 101)

    def test_expired_keys_are_counted_and_bounded_while_a_member_is_away(self):
        a, b = self.cluster("ab", "--map-bytes", "800KiB")
        b.kill()
        client = a.client()
        for part in range(20):
            replies = client.pipeline([("SET", f"{part}:{i}", "x" * 790, "PX", 1) for i in range(200)])
            self.assertEqual(set(replies), {"+OK"})
        a.wait_for_status(keys=0, key_bytes=0)
        status = a.status()
        self.assertTrue(1600 * 1024 - 1000 < status["expired_key_bytes"] <= 1600 * 1024, status)
        wait_for(lambda: "more than twice their limit" in a.log.read_text(), "the warning")
        self.assertAlmostEqual(status["keys_dropped_early_total"], 4000 - 1600 * 1024 // 996, delta=3)
