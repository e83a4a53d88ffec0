"""--restart-window: subscriptions that begin soon after a start get the messages of the downtime."""
from harness import Agent, AgentTest, Client, numbered, repeated_if_late, request, wait_for
from host import Host

WINDOW = ("--restart-window", "10m")
NO_WINDOW = ("--restart-window", "0s")
RESUMPTION_SECONDS = 5  # The subscriptions of a connection resume for this long after its first one.


class Clock:
    """Lets time pass for the agents that have its `environment`."""

    def __init__(self, test: AgentTest) -> None:
        self.host, self.minutes = Host(test), 0
        self.environment = self.host.environment

    def let_minutes_pass(self, minutes: int) -> None:
        self.minutes += minutes
        self.host.set("clock_offset", 60 * self.minutes)
        self.host.set("resumed_seconds", 60 * self.minutes)


class WindowTest(AgentTest):
    def messages(self, client: Client, *commands: tuple[str, ...]) -> list[str]:
        """Sends the commands, and returns the messages that precede the reply to a final PING."""
        client.socket.sendall(b"".join(request(*command) for command in (*commands, ("PING",))))
        replies = iter(client.read, ["pong", ""])
        return [reply[-1] for reply in replies if reply[0] in ("message", "pmessage", "smessage")]

    def agent_past_its_window(self, clock: Clock) -> Agent:
        agent = self.agent("a", *WINDOW, environment=clock.environment)
        clock.let_minutes_pass(11)
        return agent

    def restart(self, agent: Agent) -> None:
        agent.stop()
        agent.start()


class RestartWindow(WindowTest):
    def restart_while_publishing(self, *flags: str, durable: bool = True) -> tuple[Agent, Agent]:
        """The second agent is down while the first publishes to "t", "u" and the sharded channel "t"."""
        a = self.agent("a")
        b = self.agent("b", "--join", a.listen, *flags, durable=durable)
        self.wait_for_roster(a, b)
        b.stop()
        a.client().pipeline([("PUBLISH", "t", "t1"), ("PUBLISH", "u", "u1"), ("SPUBLISH", "t", "s1"),
                             ("PUBLISH", "t", "t2")])
        b.start()
        b.wait_for_status(retained_values=4)
        return a, b

    @repeated_if_late
    def test_each_kind_of_subscription_gets_its_messages_once(self) -> None:
        a, b = self.restart_while_publishing(*WINDOW)
        client = b.client()
        with self.within(RESUMPTION_SECONDS):
            self.assertEqual(self.messages(client, ("SUBSCRIBE", "t", "quiet")), ["t1", "t2"])
            self.assertEqual(self.messages(client, ("SUBSCRIBE", "t", "u")), ["u1"])
            self.assertEqual(self.messages(client, ("SSUBSCRIBE", "t")), ["s1"])
            self.assertEqual(self.messages(client, ("PSUBSCRIBE", "[tu]")), ["t1", "u1", "t2"])
        a.call("PUBLISH", "t", "t3")
        b.wait_for_status(retained_values=5)
        self.assertEqual(self.messages(client), ["t3", "t3"])
        transaction = ("MULTI",), ("SUBSCRIBE", "t"), ("SUBSCRIBE", "u"), ("EXEC",)
        self.assertEqual(self.messages(b.client(), *transaction), ["t1", "u1", "t2", "t3"])

    def test_readers_of_streams_begin_there_too_and_do_not_spin(self) -> None:
        _, b = self.restart_while_publishing(*WINDOW, durable=False)
        client = b.client()
        [[_, entries]] = client.call("XREAD", "STREAMS", "t", "$")
        self.assertEqual([fields[1] for _, fields in entries], ["t1", "t2"])
        self.assertEqual(client.call("XREAD", "STREAMS", "t", "$"), "*-1")
        b.subscribe("t")
        wait_for(lambda: self.lines("others.log") == ["t1", "t2"])

    def test_a_window_of_zero_skips_the_downtime(self) -> None:
        _, b = self.restart_while_publishing(*NO_WINDOW)
        self.assertEqual(self.messages(b.client(), ("SUBSCRIBE", "t")), [])

    def test_a_subscription_may_precede_the_catch_up(self) -> None:
        a, b = self.cluster("ab", *WINDOW)
        b.kill()
        missed = a.publish(numbered("purge", 20))
        a.pause()
        b.start()
        client = b.client()
        self.assertEqual(self.messages(client, ("SUBSCRIBE", "t")), [])
        a.resume()
        self.assertEqual([client.read()[2] for _ in missed], missed)

    def test_a_replay_may_exceed_the_buffer_of_a_client(self) -> None:
        agent = self.agent("a", *WINDOW)
        values = agent.publish([f"{number} {'x' * 50_000}" for number in range(400)])
        agent.stop()
        agent.start()
        client = agent.client()
        client.call("SUBSCRIBE", "t")
        values += agent.publish(["live"])
        self.assertTrue(self.messages(client) == values)

    def test_an_earlier_gap_is_counted_and_locks_no_subscriber_out(self) -> None:
        a, b = self.cluster("ab", *WINDOW, "--retain-bytes", "64KiB")
        c = self.agent("c", "--join", a.listen, "--retain-bytes", "64KiB")
        self.wait_for_roster(a, b, c)
        b.stop()
        for number in range(10):
            a.call("PUBLISH", "large", "x" * 20_000)
            c.wait_for_status(delivered_total=number + 1)
        a.publish(["kept"])
        b.start()
        wait_for(lambda: b.reader.has(["kept"]))
        before = b.status()["reader_gaps_total"]
        self.assertEqual(self.messages(b.client(), ("SUBSCRIBE", "t")), ["kept"])
        self.assertGreater(b.status()["reader_gaps_total"], before)


class DueMessages(WindowTest):
    def subscribe(self, agent: Agent, topic: str = "t") -> list[str]:
        return self.messages(agent.client(), ("SUBSCRIBE", topic))

    def test_messages_that_a_cut_has_held_up_are_due_whatever_their_age(self) -> None:
        clock = Clock(self)
        a = self.agent("a", environment=clock.environment)
        b = self.agent("b", "--join", a.listen, *WINDOW, environment=clock.environment)
        self.wait_for_roster(a, b)
        for end in b.stop, b.kill:
            end()
            topic = end.__name__
            purges = numbered("purge", 20)
            a.client().pipeline([("PUBLISH", topic, purge) for purge in purges])
            a.pause()
            clock.let_minutes_pass(15)
            b.start()
            early = b.client()
            self.assertEqual(self.messages(early, ("SUBSCRIBE", topic)), [])
            a.resume()
            a.call("PUBLISH", topic, "marker")
            self.assertEqual(list(iter(lambda: early.read()[2], "marker")), purges)
            self.assertEqual(self.messages(b.client(), ("PSUBSCRIBE", topic + "*")), [*purges, "marker"])

    def test_an_orderly_stop_repeats_nothing_that_was_sent(self) -> None:
        a, b = self.cluster("ab", *WINDOW)
        subscriptions = ("SUBSCRIBE", "t"), ("PSUBSCRIBE", "u*"), ("SSUBSCRIBE", "s")
        client = b.client()
        self.messages(client, *subscriptions)
        a.client().pipeline([("PUBLISH", "t", "t1"), ("PUBLISH", "u", "u1"), ("SPUBLISH", "s", "s1")])
        self.assertEqual([client.read()[-1] for _ in range(3)], ["t1", "u1", "s1"])
        b.stop()
        a.call("PUBLISH", "t", "downtime")
        b.start()
        b.wait_for_status(retained_values=4)
        self.assertEqual(self.messages(b.client(), *subscriptions), ["downtime"])

    def test_a_message_stays_due_through_restarts_until_a_subscription_is_sent_it(self) -> None:
        agent = self.agent("a", *WINDOW)
        agent.client().pipeline([("PUBLISH", topic, topic + number) for number in "12" for topic in "tux"])
        agent.kill()
        agent.start()
        self.assertEqual(self.subscribe(agent, "t"), ["t1", "t2"])
        self.assertEqual(len(agent.call("XREAD", "STREAMS", "x", "$")[0][1]), 2)
        self.assertEqual(len(agent.call("XREAD", "STREAMS", "u", "0")[0][1]), 2)  # This is no subscription.
        self.restart(agent)
        agent.kill()
        agent.start()
        self.restart(agent)
        self.assertEqual([self.subscribe(agent, topic) for topic in "tux"], [[], ["u1", "u2"], []])

    def test_nothing_stays_due_after_the_window(self) -> None:
        clock = Clock(self)
        agent = self.agent("a", *WINDOW, environment=clock.environment)
        agent.publish(["early"])
        clock.let_minutes_pass(11)
        self.assertEqual(self.subscribe(agent), [])
        agent.call("PUBLISH", "u", "without a subscriber")
        self.restart(agent)
        self.assertEqual(self.messages(agent.client(), ("PSUBSCRIBE", "*")), [])

    def test_a_crash_repeats_the_last_window_however_long_the_downtime(self) -> None:
        clock = Clock(self)
        agent = self.agent("a", *WINDOW, environment=clock.environment)
        record = self.directory / "a/member.restart"
        agent.publish(["old"])
        clock.let_minutes_pass(1)
        agent.call("PUBLISH", "u", "The agent notices the time.")
        first = record.read_bytes()
        clock.let_minutes_pass(11)
        agent.call("PUBLISH", "u", "It does so again.")
        wait_for(lambda: record.read_bytes() != first, "a new record")
        agent.publish(["recent"])
        agent.kill()
        clock.let_minutes_pass(30)
        agent.start()
        self.assertEqual(self.subscribe(agent), ["recent"])

    def test_a_stalled_subscriber_gets_each_unread_message_once_after_a_stop(self) -> None:
        clock = Clock(self)
        agent = self.agent_past_its_window(clock)
        stalled = agent.client()
        stalled.call("SUBSCRIBE", "t")
        agent.publish([f"{number} {'x' * 5000}" for number in range(400)])
        self.restart(agent)
        after = [message.split()[0] for message in self.subscribe(agent)]
        self.assertEqual(after, [str(number) for number in range(400)])

    def test_a_reader_of_a_stream_from_now_gets_what_arrived_after_its_last_read(self) -> None:
        clock = Clock(self)
        agent = self.agent_past_its_window(clock)
        blocked = agent.client()
        blocked.socket.sendall(request("PING") + request("XREAD", "BLOCK", 0, "STREAMS", "t", "$"))
        blocked.read()
        agent.publish(["read"])
        blocked.read()
        agent.publish(["unread"])
        self.restart(agent)
        self.assertEqual([fields[1] for _, fields in agent.call("XREAD", "STREAMS", "t", "$")[0][1]], ["unread"])

    def test_the_previous_process_needs_no_window(self) -> None:
        agent = self.agent()
        agent.publish(["before"])
        agent.flags += WINDOW
        self.restart(agent)
        self.assertEqual(self.subscribe(agent), [])

    def test_without_a_usable_record_the_age_selects_the_stored_messages(self) -> None:
        clock = Clock(self)
        agent = self.agent("a", *WINDOW, environment=clock.environment)
        record = self.directory / "a/member.restart"
        outdated = record.read_bytes()  # It stays if a release that does not know the file runs in between.
        for value in "too old", "recent":
            agent.publish([value])
            agent.stop()
            clock.let_minutes_pass(6)
            agent.start()
        for spoil in lambda: record.write_bytes(outdated), record.unlink, lambda: record.write_bytes(outdated[:-1]):
            agent.stop()
            spoil()
            agent.start()
            self.assertEqual(self.subscribe(agent), ["recent"])
        self.assertEqual(agent.log.read_text().count("member.restart is unreadable, damaged"), 1)

    def test_an_agent_without_a_past_goes_by_age(self) -> None:
        clock = Clock(self)
        a = self.agent("a", environment=clock.environment)
        a.publish(["too old"])
        clock.let_minutes_pass(11)
        a.publish(["recent"])
        for name, durable in ("new", True), ("in-memory", False):
            agent = self.agent(name, "--join", a.listen, *WINDOW, durable=durable, environment=clock.environment)
            agent.wait_for_status(retained_values=2)
            self.assertEqual(self.subscribe(agent), ["recent"])


class DueKeyEvents(WindowTest):
    def events(self, client: Client, *commands: tuple[str, ...]) -> list[str]:
        """Like messages(), but sorted, and with the channel's end, as in "key set" or "set key"."""
        client.socket.sendall(b"".join(request(*command) for command in (*commands, ("PING",))))
        return sorted(f"{reply[-2].split(':', 1)[1]} {reply[-1]}" for reply in iter(client.read, ["pong", ""])
                      if reply[0] in ("message", "pmessage"))

    @repeated_if_late
    def test_each_subscription_gets_the_changes_of_the_downtime_once(self) -> None:
        a, b = self.cluster("ab", *WINDOW)
        client = b.client()
        client.call("PSUBSCRIBE", "__keyspace@*")
        a.call("MSET", "same", 1, "changed", 1, "deleted", 1)
        self.assertEqual([client.read()[3] for _ in range(3)], ["set"] * 3)
        b.stop()
        a.client().pipeline([("MSET", "changed", 2, "new", 1), ("DEL", "deleted"), ("SELECT", 3), ("SET", "far", 1)])
        b.start()
        wait_for(lambda: b.client().pipeline([("MGET", "changed", "new", "deleted"), ("SELECT", 3), ("GET", "far")])
                 == [["2", "1", "$-1"], "+OK", "1"])
        client = b.client()
        with self.within(RESUMPTION_SECONDS):
            self.assertEqual(self.events(client, ("PSUBSCRIBE", "__keyspace@0__:*")),
                             ["changed set", "deleted del", "new set"])
            self.assertEqual(self.events(client, ("SUBSCRIBE", "__keyevent@0__:del")), ["del deleted"])
            self.assertEqual(self.events(client, ("SUBSCRIBE", "__keyspace@0__:new", "__keyspace@0__:ne")), ["new set"])
            self.assertEqual(self.events(client, ("PSUBSCRIBE", "__key*@3__:*", "*")), ["far set", "set far"])
        transaction = ("MULTI",), ("SUBSCRIBE", "__keyevent@0__:set"), ("EXEC",)
        self.assertEqual(self.events(b.client(), *transaction), ["set changed", "set new"])
        self.assertEqual(b.status()["reader_gaps_total"], 0)

    def test_a_key_that_expires_during_the_downtime_has_one_event(self) -> None:
        clock = Clock(self)
        agent = self.agent("a", *WINDOW, environment=clock.environment)
        subscription = "PSUBSCRIBE", "__keyspace@0__:*"
        agent.client().pipeline([("SET", "short", 1, "EX", 600), ("SET", "long", 1, "EX", 6000)])
        self.assertEqual(self.events(agent.client(), subscription), ["long set", "short set"])
        agent.stop()
        clock.let_minutes_pass(30)
        agent.start()
        self.assertEqual(self.events(agent.client(), subscription), ["short expired"])
        self.restart(agent)
        self.assertEqual(self.events(agent.client(), subscription), [])

    def test_an_event_stays_due_through_restarts_and_ends_with_the_window(self) -> None:
        clock = Clock(self)
        agent = self.agent("a", *WINDOW, environment=clock.environment)
        agent.client().pipeline([("MSET", "kept", 1, "deleted", 1), ("DEL", "deleted")])
        self.assertEqual(self.events(agent.client(), ("SUBSCRIBE", "__keyevent@0__:set")), ["set kept"])
        self.restart(agent)
        agent.kill()
        agent.start()
        self.assertEqual(self.events(agent.client(), ("PSUBSCRIBE", "__keyspace@0__:*")), ["deleted del"])
        clock.let_minutes_pass(11)
        agent.publish(["The agent notices the time."])
        self.assertEqual(self.events(agent.client(), ("PSUBSCRIBE", "__keyspace@0__:*")), [])

    def test_a_stalled_subscriber_gets_each_unread_event_once_after_a_stop(self) -> None:
        clock = Clock(self)
        agent = self.agent_past_its_window(clock)
        agent.publish(["The agent notices the time."])
        stalled = agent.client()
        self.events(stalled, ("SUBSCRIBE", "__keyevent@0__:set"))
        keys = numbered("k" * 500, 3000)
        agent.client().pipeline([("SET", key, 1) for key in keys])
        self.restart(agent)
        after = [event.split()[1] for event in self.events(agent.client(), ("SUBSCRIBE", "__keyevent@0__:set"))]
        self.assertTrue(sorted(after) == sorted(keys))

    def gaps_of_a_subscriber(self, agent: Agent) -> int:
        self.events(agent.client(), ("PSUBSCRIBE", "__keyspace@*"), ("SUBSCRIBE", "__keyevent@0__:del"))
        return agent.status()["reader_gaps_total"]

    def test_a_crash_is_a_gap_until_a_subscriber_has_met_it(self) -> None:
        agent = self.agent("a", *WINDOW)
        agent.kill()
        agent.start()
        self.assertEqual(self.gaps_of_a_subscriber(agent), 0)  # No key was ever written.
        agent.client().pipeline([("SET", "k", 1), ("DEL", "k")])
        agent.kill()
        agent.start()
        self.messages(agent.client(), ("SUBSCRIBE", "t"))
        self.assertEqual(agent.status()["reader_gaps_total"], 0)
        self.restart(agent)
        self.assertEqual(self.gaps_of_a_subscriber(agent), 1)
        self.assertIn("misses keyspace events: the agent has crashed", agent.log.read_text())
        self.restart(agent)
        self.assertEqual(self.gaps_of_a_subscriber(agent), 0)

    def test_the_crash_of_a_process_without_a_window_is_a_gap_too(self) -> None:
        agent = self.agent()
        self.restart(agent)
        agent.call("SET", "k", 1)
        agent.kill()
        agent.flags += WINDOW
        agent.start()
        self.assertEqual(self.gaps_of_a_subscriber(agent), 1)

    def test_a_crash_repeats_no_expiry_of_an_earlier_window(self) -> None:
        clock = Clock(self)
        agent = self.agent("a", *WINDOW, environment=clock.environment)
        record = self.directory / "a/member.restart"

        def await_record_after_a_window() -> None:
            before = record.read_bytes()
            clock.let_minutes_pass(11)
            wait_for(lambda: agent.call("DEL", "The agent notices the time.") == 0 and record.read_bytes() != before)

        await_record_after_a_window()
        subscription, subscriber = ("SUBSCRIBE", "__keyevent@0__:expired"), agent.client()
        subscriber.call(*subscription)
        agent.call("SET", "k", 1, "EX", 60)
        clock.let_minutes_pass(2)
        agent.call("GET", "k")
        self.assertEqual(subscriber.read()[2], "k")
        await_record_after_a_window()
        agent.kill()
        agent.start()
        self.assertEqual(self.events(agent.client(), subscription), [])

    def test_too_many_keys_are_a_gap(self) -> None:
        agent = self.agent("a", *WINDOW, durable=False)
        client = agent.client()
        for number in range(31):
            client.call("MSET", *[word for key in numbered(f"{number:01000}", 1000) for word in (key, 1)])
        subscriber = agent.client()
        events = self.events(subscriber, ("PSUBSCRIBE", f"__keyspace@0__:{0:0200}*1-1"))
        self.assertEqual((len(events), agent.status()["reader_gaps_total"]), (3, 1))
        self.assertIn("misses keyspace events", agent.log.read_text())

    def test_a_new_agent_has_no_earlier_event(self) -> None:
        agent = self.agent()
        agent.call("SET", "k", 1)
        self.assertEqual(self.events(agent.client(), ("PSUBSCRIBE", "__keyspace@0__:*")), [])
