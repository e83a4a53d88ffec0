"""--restart-window: subscriptions that begin soon after a start get the messages of the downtime."""
import signal

from harness import Agent, AgentTest, Client, numbered, wait_for
from host import Host

WINDOW = ("--restart-window", "10m")


class RestartWindow(AgentTest):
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

    def messages(self, client: Client, *commands: tuple[str, ...]) -> list[str]:
        """Sends the commands, and returns the messages that precede the reply to a final PING."""
        for command in (*commands, ("PING",)):
            client.send(*command)
        replies = iter(client.read, ["pong", ""])
        return [reply[-1] for reply in replies if reply[0] in ("message", "pmessage", "smessage")]

    def test_each_kind_of_subscription_gets_its_messages_once(self) -> None:
        a, b = self.restart_while_publishing(*WINDOW)
        client = b.client()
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

    def test_the_default_skips_the_downtime(self) -> None:
        _, b = self.restart_while_publishing()
        self.assertEqual(self.messages(b.client(), ("SUBSCRIBE", "t")), [])

    def test_a_subscription_may_precede_the_catch_up(self) -> None:
        a, b = self.cluster("ab", *WINDOW)
        b.kill()
        missed = a.publish(numbered("purge", 20))
        a.process.send_signal(signal.SIGSTOP)
        b.start()
        client = b.client()
        self.assertEqual(self.messages(client, ("SUBSCRIBE", "t")), [])
        a.process.send_signal(signal.SIGCONT)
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

    def test_the_window_has_both_ends(self) -> None:
        host = Host(self)
        agent = self.agent("a", *WINDOW, environment=host.environment)

        def let_minutes_pass(total: int) -> None:
            host.set("clock_offset", 60 * total)
            host.set("resumed_seconds", 60 * total)

        for minutes, value in (6, "too old"), (12, "recent"):
            agent.publish([value])
            agent.stop()
            let_minutes_pass(minutes)
            agent.start()
        self.assertEqual(self.messages(agent.client(), ("SUBSCRIBE", "t")), ["recent"])
        let_minutes_pass(23)
        self.assertEqual(self.messages(agent.client(), ("SUBSCRIBE", "t")), [])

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
