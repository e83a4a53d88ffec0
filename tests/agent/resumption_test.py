"""Within the restart window, only the subscriptions that a client makes at once get the past."""
from harness import numbered, repeated_if_late
from host import Host
from restart_window_test import RESUMPTION_SECONDS, WINDOW, WindowTest

KINDS = ("SUBSCRIBE", "t"), ("PSUBSCRIBE", "t*"), ("SSUBSCRIBE", "t"), ("SUBSCRIBE", "__keyevent@0__:set")


class Resumption(WindowTest):
    def setUp(self) -> None:
        super().setUp()
        self.host = Host(self)
        self.a = self.agent("a", *WINDOW, environment=self.host.environment)
        self.write("past")
        self.restart(self.a)
        self.client = self.a.client()

    def write(self, text: str) -> None:
        self.a.client().pipeline([("SET", text, 1), ("PUBLISH", "t", text), ("SPUBLISH", "t", text)])

    def let_seconds_pass(self, seconds: int) -> None:
        self.a.call("PING")  # The turns of the other clients have then ended.
        self.host.set("suspended_seconds", self.host.get("suspended_seconds") - seconds)

    def test_a_later_subscription_begins_with_the_next_message(self) -> None:
        pooled, reader = self.a.client(), self.a.client()
        self.messages(self.client, ("SUBSCRIBE", "lobby"))
        reader.call("XREAD", "STREAMS", "lobby", "$")
        self.let_seconds_pass(6)
        self.assertEqual(self.messages(self.client, *KINDS), [])
        self.assertEqual(reader.call("XREAD", "STREAMS", "t", "$"), "*-1")
        self.assertEqual(self.messages(pooled, *KINDS), ["past"] * len(KINDS))
        self.write("next")
        self.assertEqual([self.client.read()[-1] for _ in KINDS], ["next"] * len(KINDS))

    def test_a_repeated_subscription_does_not_resume_again(self) -> None:
        self.assertEqual(self.messages(self.client, *KINDS), ["past"] * len(KINDS))
        self.assertEqual(self.messages(self.client, ("UNSUBSCRIBE",), ("PUNSUBSCRIBE",), ("SUNSUBSCRIBE",), *KINDS), [])

    def test_new_rooms_and_reply_channels_do_not_prolong_the_time(self) -> None:
        for room in numbered("room", 7):
            replies = [(verb, name) for name in numbered(room, 50) for verb in ("SUBSCRIBE", "UNSUBSCRIBE")]
            self.messages(self.client, ("SUBSCRIBE", room), *replies)
            self.let_seconds_pass(1)
        self.assertEqual(self.messages(self.client, *KINDS), [])

    @repeated_if_late
    def test_thousands_of_channels_resume_however_long_that_takes(self) -> None:
        groups = [numbered(group, 100) for group in numbered("group", 20)]
        self.a.client().pipeline([("PUBLISH", name, name) for group in groups for name in group])
        for group in groups:
            with self.within(RESUMPTION_SECONDS - 1):
                self.let_seconds_pass(1)
                self.assertEqual(self.messages(self.client, *(("SUBSCRIBE", name) for name in group)), group)

    def test_a_slow_replay_does_not_use_up_the_time(self) -> None:
        self.a.client().pipeline([("PUBLISH", "large", "x" * 50_000)] * 40)
        self.client.call("SUBSCRIBE", "large")
        self.let_seconds_pass(10)
        self.client.send("SUBSCRIBE", "t")
        self.let_seconds_pass(10)
        self.assertEqual(self.messages(self.client)[40:], ["past"])
