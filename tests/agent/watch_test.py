"""BRUIT WATCH and `bruit-agent watch`."""
import itertools
import os
import random
import time

from harness import AGENT, AgentTest, wait_for

# Keeps one file for each key, and logs the events.
APPLY = """echo "$BRUIT_EVENT $BRUIT_KEY" >> events
if [ "$BRUIT_EVENT" = set ]; then cat > "copy/$BRUIT_KEY"; else rm -f "copy/$BRUIT_KEY"; fi"""


class Watch(AgentTest):
    def setUp(self):
        super().setUp()
        (self.directory / "copy").mkdir()
        self.a = self.agent()

    def watch(self, *words, **options):
        return self.spawn(AGENT, "watch", "--socket", self.a.socket, *words, **options)

    def copy(self):
        try:
            return {path.name: path.read_text() for path in (self.directory / "copy").iterdir()}
        except FileNotFoundError:
            return None

    def test_the_pushes_are_the_state_and_then_its_changes(self):
        self.a.call("MSET", "ban:1", "x", "other", "x")
        client = self.a.client()
        self.assertEqual(client.call("BRUIT", "WATCH", "ban:*"), "+OK")
        self.assertEqual([client.read() for _ in range(3)], [["reset"], ["set", "ban:1", "x", -1], ["synced"]])
        self.a.call("SET", "ban:2", "y", "EX", 3600)
        self.assertEqual(client.read()[:3], ["set", "ban:2", "y"])
        self.a.call("SET", "ban:2", "z", "PX", 100)
        push = client.read()
        if push[:3] == ["set", "ban:2", "z"]:  # The value may have expired before it was sent.
            push = client.read()
        self.assertEqual(push, ["del", "ban:2"])
        self.assertRegex(client.call("GET", "ban:1"), "^-ERR .*watches keys")
        self.assertEqual(client.call("RESET"), "+RESET")
        self.assertEqual(client.pipeline([("DEL", "ban:1"), ("PING",)]), [1, "+PONG"])

    def test_a_client_that_pauses_stays_connected_and_gets_the_latest_values(self):
        source = self.agent("source", durable=False)  # The short timeout could close the connection of a writer.
        agent = self.agent("b", "--join", source.listen, "--client-timeout", "100ms", durable=False)
        agent.wait_for_status(ready=True)
        client, writer = agent.client(), source.client()
        client.call("BRUIT", "WATCH", "*")
        for number in range(300):
            self.assertEqual(writer.pipeline([("SET", "k", f"{number:100000}"), ("WAIT", 1, 0)]), ["+OK", 1])
        time.sleep(0.3)
        pushes = 0
        while client.read()[2:3] != [f"{299:100000}"]:
            pushes += 1
        self.assertLess(pushes, 50)

    def test_a_restarted_watcher_gets_only_what_differs_and_deletes_too(self):
        self.a.call("MSET", "same", "1", "changed", "1", "$(gone) ; x", "1")
        watcher = self.watch("*", "--state", "state", "--exec", APPLY)
        wait_for(lambda: len(self.lines("state")) == 7)
        self.assertIn("in use", self.a.cli("watch", "*", "--state", "state", check=False).stderr)
        watcher.kill()
        watcher.wait()
        self.assertIn('pattern "0 *"', self.a.cli("watch", "x*", "--state", "state", check=False).stderr)
        self.assertIn("not the state", self.a.cli("watch", "*", "--state", "key", check=False).stderr)
        with open(self.directory / "state", "a") as state:
            state.write("? half-applied\r\n= 12")
        self.a.client().pipeline([("SET", "changed", "2"), ("DEL", "$(gone) ; x"), ("EXPIRE", "same", 1000)])
        self.watch("*", "--state", "state", "--exec", APPLY)
        wait_for(lambda: len(self.lines("events")) == 6 and self.copy() == {"same": "1", "changed": "2"})
        self.a.stop()
        self.a.start()
        self.a.call("SET", "last", "3")
        wait_for(lambda: "set last" in self.lines("events"))
        self.assertCountEqual(self.lines("events")[3:],
                              ["set changed", "del $(gone) ; x", "del half-applied", "set last"])

    def test_a_failing_key_is_retried_and_holds_up_no_other(self):
        self.a.call("MSET", "bad/key", "1", "good", "1", b"good\0", "2")
        self.watch("*", "--exec", APPLY, log=self.directory / "log")
        wait_for(lambda: self.lines("events").count("set bad/key") >= 3)
        self.assertEqual(self.copy(), {"good": "1"})
        self.assertIn('skipping the key "good\\x00"', (self.directory / "log").read_text())
        self.a.call("DEL", "bad/key")
        wait_for(lambda: "del bad/key" in self.lines("events"))

    def test_the_whole_state_comes_at_the_start_and_at_most_once_per_second(self):
        started = time.monotonic()
        self.watch("k*", "--all", "--exec", "echo run >> runs; test -e allowed && cat > new && mv new all")
        wait_for(lambda: self.lines("runs"))
        (self.directory / "allowed").touch()
        wait_for((self.directory / "all").exists)
        self.assertEqual(self.lines("all"), [])
        for number in range(100):
            self.a.call("MSET", "k2", number, "k1", "one\ntwo")
        wait_for(lambda: self.lines("all") == ["k1\tone\\ntwo", "k2\t99"])
        self.assertLessEqual(len(self.lines("runs")), time.monotonic() - started + 1)

    def test_without_a_command_it_prints_events_and_stops_at_a_signal(self):
        self.a.call("SET", "k", "v")
        watcher = self.watch("*", log=self.directory / "out")
        wait_for(lambda: self.lines("out"))
        self.a.call("DEL", "k")
        wait_for(lambda: self.lines("out") == ["set\tk\tv", "del\tk"])
        watcher.terminate()
        self.assertEqual(watcher.wait(), 0)

    def test_a_watcher_that_is_killed_at_random_ends_with_the_state_of_the_agent(self):
        generator, client = random.Random(1), self.a.client()
        end = time.monotonic() + int(os.environ.get("BRUIT_CRASH_SECONDS", 4))
        values, kills = itertools.count(), 0
        while time.monotonic() < end or kills < 42:
            applied = len(self.lines("events"))
            watcher = self.watch("*", "--state", "state", "--exec", APPLY)
            kills += 1
            if kills % 2:  # Every second watcher is killed at work. The others may still be starting.
                client.call("SET", "kills", kills)
                wait_for(lambda before=applied: len(self.lines("events")) > before)
            for _ in range(generator.randrange(100)):
                key = f"k{generator.randrange(12)}"
                client.call(*generator.choice([("SET", key, next(values) % 2), ("DEL", key)]))
            watcher.kill()
            watcher.wait()
        self.assertGreater(len(self.lines("events")), 20)
        self.watch("*", "--state", "state", "--exec", APPLY)
        expected = {key: client.call("GET", key) for key in client.call("KEYS", "*")}
        wait_for(lambda: self.copy() == expected)
