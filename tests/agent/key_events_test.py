"""Keyspace events, FLUSHDB and FLUSHALL."""
from harness import AgentTest, numbered, wait_for
from host import Host


class KeyspaceEvents(AgentTest):
    def test_a_subscriber_gets_the_changes_of_every_member_and_no_old_key(self):
        a, b = self.cluster("ab")
        a.call("SET", "routes/old", 1)
        b.wait_for_status(keys=1)
        pattern = "__keyspace*:routes*"
        routes, expiries, everything = b.client(), b.client(), b.client()
        routes.call("PSUBSCRIBE", pattern)
        expiries.call("SUBSCRIBE", "__keyevent@3__:expired")
        everything.call("PSUBSCRIBE", "*")
        client = a.client()
        client.call("SET", "unrelated", 1)
        for words, database, event in ((("SET", "routes/a", 1), 0, "set"), (("DEL", "routes/a"), 0, "del"),
                                       (("SET", "routes/a", 1), 3, "set"), (("PEXPIRE", "routes/a", 1), 3, "expired")):
            client.pipeline([("SELECT", database), words])
            message = routes.read()
            if event == "expired" and message[-1] == "set":  # A touch may show as a write.
                message = routes.read()
            self.assertEqual(message, ["pmessage", pattern, f"__keyspace@{database}__:routes/a", event])
        self.assertEqual(expiries.read(), ["message", "__keyevent@3__:expired", "routes/a"])
        routes.call("PUNSUBSCRIBE")
        b.call("SET", "routes/b", 1)
        b.call("PUBLISH", "t", "value")
        self.assertEqual(everything.read(), ["pmessage", "*", "t", "value"])
        self.assertEqual(routes.call("PING"), "+PONG")

    def test_a_key_that_expires_as_its_change_arrives_has_one_expiry_and_no_delete(self):
        a, b = self.cluster("ab")
        keys = numbered("k", 3000)
        writer = a.client()
        writer.pipeline([("SET", key, 1) for key in keys])
        b.wait_for_status(keys=len(keys))
        subscribers = [agent.client() for agent in (a, b)]
        for subscriber in subscribers:
            subscriber.pipeline([("SUBSCRIBE", f"__keyevent@0__:{event}") for event in ("del", "expired")])
        writer.pipeline([("PEXPIRE", key, 1 + index % 50) if index % 2 else ("SET", key, 2, "PX", 1 + index % 50)
                         for index, key in enumerate(keys)])
        for agent, subscriber in zip((a, b), subscribers):
            events = [subscriber.read()[1:] for _ in keys]
            self.assertEqual({channel for channel, _ in events}, {"__keyevent@0__:expired"})
            self.assertCountEqual([key for _, key in events], keys)
            agent.wait_for_status(keys=0)
            self.assertEqual(subscriber.call("PING"), ["pong", ""])

    def test_a_subscriber_that_reads_late_still_hears_of_every_key(self):
        agent = self.agent(durable=False)
        subscriber = agent.client()
        subscriber.call("SUBSCRIBE", "__keyevent@0__:set")
        keys = numbered("k" * 500, 5000)
        agent.client().pipeline([("SET", key, 1) for key in keys])
        self.assertEqual({subscriber.read()[2] for _ in keys}, set(keys))

    def test_the_events_of_a_key_coalesce_for_a_late_reader_and_hold_up_no_other(self):
        agent = self.agent(durable=False)
        late, prompt = agent.client(), agent.client()
        late.call("PSUBSCRIBE", "__keyspace@0__:*")
        prompt.call("SUBSCRIBE", "__keyspace@0__:last")
        client = agent.client()
        client.pipeline([("SET", key, 1) for key in numbered("k" * 500, 5000)])
        for words, event in (("SET", "last", 1), "set"), (("DEL", "last"), "del"):
            client.call(*words)
            self.assertEqual(prompt.read()[2], event)
        self.assertEqual([late.read() for _ in range(5001)][-1][2:], ["__keyspace@0__:last", "del"])
        self.assertEqual(late.call("PING"), ["pong", ""])

    def test_a_subscriber_that_is_behind_by_more_keys_than_there_are_is_disconnected(self):
        agent = self.agent(durable=False)
        late = agent.client()
        late.call("SUBSCRIBE", "__keyevent@0__:del")
        client = agent.client()
        for number in range(90):
            keys = numbered(number, 1000)
            client.call("MSET", *[word for key in keys for word in (key, 1)])
            client.call("DEL", *keys)
        agent.wait_for_status(reader_gaps_total=1)
        self.assertLess(late.rest().count(b"message"), 90_000)

    def test_many_keys_that_expire_at_once_disconnect_no_subscriber_of_others(self):
        host = Host(self)
        agent = self.agent(durable=False, environment=host.environment)
        narrow, wide = agent.client(), agent.client()
        client = agent.client()
        for number in range(40):
            client.pipeline([("SET", key, 1, "EX", 3600) for key in numbered(number, 5000)])
        client.call("SET", "last", 1, "EX", 4000)
        narrow.call("SUBSCRIBE", "__keyspace@0__:last")
        wide.call("SUBSCRIBE", "__keyevent@0__:del")
        for control, seconds in ("resumed_seconds", 7200), ("suspended_seconds", -7200):  # Two hours pass.
            host.set(control, seconds)
        wait_for(lambda: agent.call("DBSIZE") == 0)
        self.assertEqual(narrow.read()[2], "expired")
        self.assertEqual(wide.call("PING"), ["pong", ""])

    def test_clients_can_check_and_set_the_events_but_nothing_else(self):
        client = self.agent().client()
        for words, reply in ((("GET", "Notify-*", "save"), ["notify-keyspace-events", "g$xKE"]), (("GET", "save"), []),
                             (("SET", "notify-keyspace-events", "KEA"), "+OK"),
                             (("SET", "notify-keyspace-events", "Egx"), "+OK")):
            self.assertEqual(client.call("CONFIG", *words), reply)
        for words in ("SET", "notify-keyspace-events", "Km"), ("SET", "dir", "/"), ("SET", "x"), ("REWRITE",):
            self.assertRegex(client.call("CONFIG", *words), "^-ERR")


class Flushes(AgentTest):
    def test_a_flush_deletes_more_keys_than_a_batch_holds_on_every_member_and_no_message(self):
        a, b = self.cluster("ab")
        client = a.client()
        client.pipeline([("SET", key, 1) for key in numbered("k" * 1000, 5000)])
        client.pipeline([("PUBLISH", "t", 1), ("SELECT", 1), ("SET", "other", 1), ("SELECT", 0)])
        b.wait_for_status(keys=5001)
        self.assertIn("too many for a transaction", client.pipeline([("MULTI",), ("FLUSHDB",), ("EXEC",)])[-1])
        self.assertEqual(client.pipeline([("SET", "last", 1), ("FLUSHDB", "ASYNC"), ("DBSIZE",)]), ["+OK", "+OK", 0])
        b.wait_for_status(keys=1)
        self.assertEqual(client.pipeline([("FLUSHDB", "x"), ("FLUSHALL",)]), ["-ERR syntax error", "+OK"])
        b.wait_for_status(keys=0)
        wait_for(lambda: b.call("XLEN", "t") == 1)

    def test_a_flush_deletes_the_expired_keys_that_a_late_touch_would_show_again(self):
        a, b = self.cluster("ab")
        writes = [("SELECT", 1), ("SET", "k", 1, "PX", 3000), ("SELECT", 0), ("SET", "k", 1, "PX", 3000)]
        a.client().pipeline([*writes, ("WAITAOF", 1, 1, 0)])
        a.stop()
        b.client().pipeline([("PERSIST", "k"), ("SELECT", 1), ("PERSIST", "k"), ("SET", "marker", 1)])
        b.stop()
        a.start()
        a.wait_for_status(keys=0)
        a.client().pipeline([("FLUSHDB",), ("SELECT", 1), ("MULTI",), ("FLUSHDB",), ("EXEC",)])
        b.start()
        for agent in b, a:
            agent.wait_for_status(keys=1, ready=True)

    def test_the_pattern_of_the_redis_manual_gets_both_kinds_of_events(self):
        agent = self.agent()
        subscriber = agent.client()
        subscriber.call("PSUBSCRIBE", "__key*__:*")
        agent.call("SET", "k", 1)
        self.assertEqual([subscriber.read()[2:] for _ in range(2)],
                         [["__keyspace@0__:k", "set"], ["__keyevent@0__:set", "k"]])

    def test_an_agent_can_refuse_flushes(self):
        client = self.agent("a", "--refuse-flush").client()
        replies = client.pipeline([("SET", "k", 1), ("FLUSHALL",), ("flushdb", "async"), ("MULTI",), ("FLUSHDB",),
                                   ("EXEC",), ("DBSIZE",), ("DEL", "k")])
        for index in 1, 2, 4:
            self.assertIn("--refuse-flush", replies[index])
        self.assertRegex(replies[5], "^-EXECABORT")
        self.assertEqual(replies[6:], [1, 1])

    def test_a_flush_in_a_transaction_deletes_the_writes_before_it(self):
        agent = self.agent()
        client = agent.client()
        client.pipeline([("SELECT", 2), ("SET", "a", 1), ("SELECT", 0), ("SET", "b", 1)])
        replies = client.pipeline([("MULTI",), ("SET", "c", 1), ("FLUSHALL",), ("SET", "d", 1), ("KEYS", "*"),
                                   ("EXEC",)])
        self.assertEqual(replies[-1], ["+OK", "+OK", "+OK", ["d"]])
        self.assertEqual(agent.status()["keys"], 1)
