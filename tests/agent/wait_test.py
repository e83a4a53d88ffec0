"""WAIT, WAITAOF, and the flags of the commands that use them."""
import shutil

from harness import AgentTest, wait_for


class Wait(AgentTest):
    def test_what_waitaof_has_confirmed_survives_the_loss_of_the_writers_disk(self):
        a, b = self.cluster("ab")
        b.wait_for_status(ready=True)
        replies = a.client().pipeline([("SET", "k", 1), ("PUBLISH", "t", "value"), ("WAITAOF", 1, 1, 0), ("PING",)])
        self.assertEqual(replies, ["+OK", 0, [1, 1], "+PONG"])
        for agent in b, a:
            agent.kill()
        shutil.rmtree(self.directory / "a")
        b.start()
        self.assertEqual((b.call("GET", "k"), b.reader.read()), ("1", ["value"]))

    def test_a_delete_that_is_retried_after_a_restart_waits_for_the_first_one(self):
        a, b = self.cluster("ab")
        a.cli("set", "k", "v", "--wait-durable", 1)
        b.stop()
        a.call("DEL", "k")
        a.stop()
        for agent in a, b:
            agent.start()
        a.cli("del", "k", "--wait-durable", 1)
        for agent in b, a:
            agent.kill()
        b.start()
        self.assertEqual(b.call("EXISTS", "k"), 0)

    def test_a_peer_that_got_a_gap_counts_only_for_later_writes(self) -> None:
        a, b, c = self.cluster("abc", "--retain-bytes", "1MiB")
        c.stop()
        first, second = a.client(), a.client()
        for client in first, second:
            client.call("PUBLISH", "t", "dropped")
        a.publish(["x" * 50_000] * 60)
        wait_for(lambda: not any(agent.call("XRANGE", "t", "-", "+", "COUNT", 1)[0][1][1] == "dropped"
                                 for agent in (a, b)), "the retention")
        c.start()
        self.assertEqual(first.pipeline([("WAIT", 2, 0), ("WAITAOF", 1, 2, 0)]), [1, [1, 1]])
        self.assertEqual(first.pipeline([("PUBLISH", "t", "later"), ("WAITAOF", 1, 2, 0)]), [0, [1, 2]])
        c.stop()
        c.start()
        self.assertEqual(second.pipeline([("WAIT", 2, 0), ("SET", "k", 1), ("WAIT", 2, 0)]), [1, "+OK", 2])

    def test_a_timeout_gives_the_count_and_undoes_nothing(self):
        a = self.agent("a", durable=False)
        b = self.agent("b", "--join", a.listen, durable=False)
        client = a.client()
        self.assertEqual(client.pipeline([("SET", "k", 1), ("WAIT", 1, 0), ("WAITAOF", 0, 1, 50)]), ["+OK", 1, [0, 0]])
        b.kill()
        self.assertEqual(client.pipeline([("SET", "k", 2), ("WAIT", 1, 50), ("GET", "k")]), ["+OK", 0, "2"])
        self.assertEqual(client.pipeline([("MULTI",), ("WAIT", 1, 0), ("EXEC",)])[-1], [0])
        for words, error in ((("WAITAOF", 1, 0, 0), "--data-dir"), (("WAIT", 1, -1), "negative"),
                             (("WAIT", "x", 0), "integer"), (("WAITAOF", 2, 0, 0), "out of range")):
            self.assertRegex(client.call(*words), f"^-ERR .*{error}")

    def test_a_wait_without_end_holds_neither_its_connection_nor_the_agent(self):
        a = self.agent("a", "--client-timeout", "1s")  # The requests of a client that has gone wait this long.
        gone, waiting = a.client(), a.client()
        for client in gone, waiting:
            client.send("WAIT", 1, 0)
            client.send("PING")
        gone.close()
        a.wait_for_status(clients=2)
        a.stop()
        self.assertEqual(waiting.read(), 0)

    def test_commands_wait_for_copies_and_exit_with_2_without_them(self):
        a, b = self.cluster("ab")
        b.wait_for_status(ready=True)
        a.cli("set", "k", "v", "--wait", 1)
        self.assertEqual(b.call("GET", "k"), "v")
        a.cli("del", "k", "--wait-durable", 1)
        self.assertEqual(b.call("DBSIZE"), 0)
        a.cli("publish", "t", "--wait", 1, input="one\ntwo\n")
        self.assertEqual(b.reader.read(), ["one", "two"])
        for words in ("set", "k", "w"), ("del", "other"), ("publish", "t", "three"):
            ended = a.cli(*words, "--wait", 2, "--wait-timeout", "100ms", check=False)
            self.assertEqual(ended.returncode, 2)
            self.assertRegex(ended.stderr, "only [01] of 2")
        wait_for(lambda: b.call("GET", "k") == "w")
