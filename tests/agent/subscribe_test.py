"""`subscribe --exec`, the recipe of docs/agent/recipes.md, and crashes. BRUIT_CRASH_SECONDS prolongs the crash test."""
import hashlib
import os
import random
import re
import threading
import time

from harness import AGENT, PATIENCE, AgentTest, Client, wait_for

APPEND = 'printf "%s\\n" "$(cat)" >> '


class Subscribe(AgentTest):
    def test_a_failing_command_is_retried_and_values_stay_text(self):
        agent = self.agent()
        values = ["$(touch injected); `touch injected`", "second"]
        agent.cli("publish", "t", input="\n".join(values))
        words = ["t", "--cursor", "cursor", "--exec", f"test -e open && {APPEND} seen"]
        subscriber = agent.subscribe(*words)
        wait_for(lambda: any("retrying in 200 ms" in line for line in self.lines("others.log")))
        (self.directory / "open").touch()
        wait_for(lambda: self.lines("seen") == values)
        self.assertIn("in use", agent.cli("subscribe", *words, check=False).stderr)
        subscriber.terminate()
        self.assertEqual(subscriber.wait(PATIENCE), 0)
        agent.cli("publish", "t", "third")
        agent.subscribe(*words)
        wait_for(lambda: self.lines("seen") == [*values, "third"])
        self.assertFalse((self.directory / "injected").exists())

    def test_a_value_that_is_given_up_goes_to_another_command_and_blocks_no_later_one(self):
        agent = self.agent()
        agent.cli("publish", "t", input="good\nbad\nlast")
        command = 'value=$(cat); echo "$value" >> tried; test "$value" != bad'
        subscriber = agent.subscribe("t", "--cursor", "cursor", "--exec", command, "--max-attempts", 3,
                                     "--on-failure", f"echo >> asked; test -e open && {APPEND} failed")
        wait_for(lambda: len(self.lines("asked")) > 3)
        self.assertEqual(self.lines("tried"), ["good", "bad", "bad", "bad"])
        (self.directory / "open").touch()
        wait_for(lambda: self.lines("tried")[-1] == "last")
        self.assertEqual(self.lines("failed"), ["bad"])
        self.assertIn("giving the message up after attempt 3", "".join(self.lines("others.log")))
        subscriber.terminate()
        for words in ("--max-attempts", 1), ("--exec", "true", "--on-failure", "true"):
            self.assertEqual(agent.cli("subscribe", "t", *words, check=False).returncode, 254)

    def test_a_misspelt_command_gives_no_value_up(self):
        agent = self.agent()
        agent.cli("publish", "t", "value")
        agent.subscribe("t", "--from", "start", "--max-attempts", 1, "--exec", "./absent")
        wait_for(lambda: any("status 127; retrying in 200 ms" in line for line in self.lines("others.log")))

    def test_a_command_that_ends_with_its_subscriber_does_not_give_its_value_up(self):
        agent = self.agent()
        agent.cli("publish", "t", "value")
        words = ["t", "--cursor", "cursor", "--max-attempts", 1, "--exec"]
        self.assertEqual(agent.subscribe(*words, "kill $PPID $$").wait(PATIENCE), 0)
        agent.subscribe(*words, f"{APPEND} seen")
        wait_for(lambda: self.lines("seen") == ["value"])

    def test_a_subscriber_from_now_gets_the_values_of_its_agents_downtime(self):
        a, b = self.cluster("ab")
        b.subscribe("t", "--from", "now", "--cursor", "cursor", "--exec", f"{APPEND} seen")
        wait_for(lambda: self.lines("cursor"))
        b.kill()
        a.cli("publish", "t", "meanwhile")
        b.start()
        wait_for(lambda: self.lines("seen") == ["meanwhile"])

    def test_a_cursor_file_may_have_any_line_ending(self):
        agent = self.agent()
        first, _ = (agent.client().call("XADD", "t", "*", "value", value) for value in ("one", "two"))
        for count, ending in enumerate(["\n", "\r\n", "\r"], 1):
            (self.directory / f"{count}.cursor").write_bytes(f"{first}{ending}t{ending}".encode())
            agent.subscribe("t", "--cursor", f"{count}.cursor")
            wait_for(lambda: len(self.lines("others.log")) == count)
        self.assertEqual(self.lines("others.log"), ["two"] * 3)

    def test_a_successor_waits_for_the_command_of_a_killed_subscriber(self):
        agent = self.agent()
        agent.cli("publish", "t", input="on\noff")
        first_waits = "if mkdir began; then while [ -e key ] && [ ! -e open ]; do sleep 0.05; done; fi; "
        words = ["t", "--cursor", "cursor", "--exec", f"{first_waits}{APPEND} seen"]
        subscriber = agent.subscribe(*words)
        wait_for((self.directory / "began").exists)
        subscriber.kill()
        agent.subscribe(*words)
        wait_for(lambda: self.lines("seen") or any("waiting for" in line for line in self.lines("others.log")))
        (self.directory / "open").touch()
        wait_for(lambda: len(self.lines("seen")) == 3)
        self.assertEqual(self.lines("seen"), ["on", "on", "off"])

    def test_a_new_cursor_starts_without_a_gap_in_a_full_and_busy_log(self):
        agent = self.agent("a", "--retain-bytes", "128KiB", durable=False)
        self.spawn("sh", "-c", 'yes | "$0" publish --socket "$1" t', AGENT, agent.socket)
        wait_for(lambda: agent.status()["retained_values"] > 1000)
        for number in range(5):
            ended = agent.cli("subscribe", "t", "--cursor", number, "--exec", "kill $PPID", check=False)
            self.assertEqual((ended.returncode, ended.stderr), (0, ""))

    def test_closed_standard_streams_do_not_become_the_cursor_file(self):
        agent = self.agent()
        agent.cli("publish", "t", "value")
        ended = agent.cli("subscribe", "t", "--cursor", "cursor", preexec_fn=lambda: os.close(1), check=False)
        self.assertEqual(ended.returncode, 1)
        self.assertNotIn("value", self.lines("cursor"))
        self.assertIn("standard input", agent.cli("publish", "t", preexec_fn=lambda: os.close(0), check=False).stderr)

    def test_recipe_purges_flushes_after_an_absence_longer_than_the_retention(self):
        a, b, c = self.cluster("abc")
        cache = self.directory / "cache"
        cache.mkdir()
        odd = ["https://example.org/a/b?c", "x" * 300, "../key", "$(touch injected)", "line\n", "zero\0byte"]
        files = {key: cache / hashlib.sha256(key.encode()).hexdigest() for key in [*odd, "two", "three"]}
        for file in files.values():
            file.touch()
        strict = b.subscribe("purges", "--cursor", "strict.cursor")
        self.run_recipe("agent/recipes.md", "purges", b)
        wait_for(lambda: self.lines("purges.cursor") and self.lines("strict.cursor"))
        a.client().pipeline([("PUBLISH", "purges", key) for key in ["not cached", *odd]])
        wait_for(lambda: set(cache.iterdir()) == {files["two"], files["three"]}, "the purges")
        b.kill()
        self.assertEqual(a.client().pipeline([("PUBLISH", "purges", "two"), ("WAIT", 1, 0)]), [0, 1])
        for agent in a, b, c:  # An earlier short retention could have dropped the purges before they were read.
            agent.flags += ["--retain-for", "1s"]
        for agent in a, c:
            agent.stop()
            agent.start()
            agent.wait_for_status(retained_values=0)
        b.start()
        wait_for(lambda: not any(cache.iterdir()), "the flush")
        self.assertEqual(strict.wait(PATIENCE), 3)


class Crashes(AgentTest):
    def publish(self, agent, acknowledged, done):
        number = 0
        while not done.wait(0.05):
            try:
                client = Client(agent.socket)
            except OSError:
                continue
            try:
                while not done.wait(0.1):
                    number += 1
                    if isinstance(client.call("PUBLISH", "t", f"{agent.name}{number}"), int):
                        acknowledged.append(f"{agent.name}{number}")
            except OSError:
                pass
            finally:
                client.close()

    def test_commands_see_every_acknowledged_value(self):
        def subscribe(agent):
            return agent.subscribe("t", "--cursor", f"{agent.name}.cursor", "--exec", f"{APPEND} {agent.name}.seen")

        agents = self.cluster("abc")
        subscribers = [subscribe(agent) for agent in agents]
        acknowledged, done, kills, chance = [], threading.Event(), 0, random.Random(1)
        self.addCleanup(done.set)
        publishers = [threading.Thread(target=self.publish, args=(agent, acknowledged, done)) for agent in agents]
        for publisher in publishers:
            publisher.start()
        end = time.monotonic() + float(os.environ.get("BRUIT_CRASH_SECONDS", 8))
        while time.monotonic() < end or kills < 6 or len(acknowledged) < 30:
            time.sleep(chance.uniform(0.1, 1))
            index = chance.randrange(len(agents))
            kills += 1
            if kills % 2:
                agents[index].kill()
                time.sleep(chance.uniform(0, 0.5))
                agents[index].start()
            else:
                self.assertIsNone(subscribers[index].poll(), self.lines("others.log")[-5:])
                subscribers[index].kill()
                subscribers[index].wait()
                subscribers[index] = subscribe(agents[index])
        done.set()
        for publisher in publishers:
            publisher.join()
        for agent in agents:
            wait_for(lambda: set(acknowledged) <= set(self.lines(f"{agent.name}.seen")), f"the values at {agent.name}")
            seen = self.lines(f"{agent.name}.seen")
            self.assertEqual([value for value in seen if not re.fullmatch(r"[abc]\d+", value)], [])
            print(f"{agent.name}: {kills} kills, saw all {len(acknowledged)} acknowledged values, "
                  f"{len(seen) - len(set(seen))} repeats")
