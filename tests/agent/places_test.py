"""With default settings, a subscription resumes only in the place of one that the restart has ended."""
import io
import os
import re
import select
import socket
import sys
import unittest

from harness import PATIENCE, Agent, Client, numbered, repeated_if_late, request, wait_for
from host import Host
from restart_window_test import WINDOW, WindowTest

Command = tuple[str, ...]
CHANNEL, EVENTS = ("SUBSCRIBE", "t"), ("SUBSCRIBE", "__keyevent@0__:set")
KINDS: list[Command] = [CHANNEL, ("PSUBSCRIBE", "t*"), ("SSUBSCRIBE", "t"), EVENTS]
LONG = numbered("x" * 5000, 400)  # They exceed the socket of a client that does not read.
CLOSED_SECONDS = 5  # A subscription counts this long after its connection has closed.


def as_version_1(record: bytes) -> bytes:
    """Leaves out the owner of the one subscriber, which is local and unnamed, and joins the frames."""
    def number(value: int) -> bytes:
        return bytes([value]) if value < 128 else bytes([value % 128 + 128]) + number(value >> 7)

    def take_number() -> int:
        byte = source.read(1)[0]
        return byte if byte < 128 else byte - 128 + (take_number() << 7)

    source, changes = io.BytesIO(record[1:]), b""
    while source.tell() < len(record) - 1:
        changes += source.read(take_number())
        take_number()
    added = re.search(rb"(?s)\x00(.)\x02ct", changes)
    owner = b"\x07" + added[1] + b"\x00"
    assert changes.count(owner) == 1
    changes, checksum = changes.replace(owner, b""), 0xcbf29ce484222325
    for byte in changes:
        checksum = (checksum ^ byte) * 0x100000001b3 % 2**64
    return number(1) + number(len(changes)) + changes + number(checksum)


class PlacesTest(WindowTest):
    def setUp(self) -> None:
        super().setUp()
        self.host = Host(self)
        self.a = self.agent("a", environment=self.host.environment)
        self.record = self.directory / "a/subscriptions"

    def write(self, text: str) -> None:
        """Each of KINDS gets the text."""
        self.a.client().pipeline([("SET", text, 1), ("PUBLISH", "t", text), ("SPUBLISH", "t", text)])

    def subscriber(self, *commands: Command) -> Client:
        client = self.a.client()
        self.assertEqual(self.messages(client, *commands), [])
        return client

    def close(self, client: Client) -> None:
        """Returns when the agent has seen the end of the connection."""
        client.close()
        for _ in range(3):
            self.a.call("PING")

    def visit(self, command: Command = CHANNEL) -> list[str]:
        """Returns the messages that a short connection gets."""
        client = self.a.client()
        messages = self.messages(client, command)
        self.close(client)
        return messages

    def await_record(self) -> None:
        """The first write may be of a round that began before this call."""
        for _ in range(2):
            before = self.record.read_bytes()
            self.a.call("PUBLISH", "other", "The log grows.")
            wait_for(lambda: self.record.read_bytes() != before, "a new record")

    def crash(self, agent: Agent) -> None:
        agent.kill()
        agent.start()


class OrderlyRestart(PlacesTest):
    def test_a_channel_without_subscribers_has_no_place(self) -> None:
        self.restart(self.a)
        self.write("earlier")
        self.assertEqual([self.visit(kind) for kind in KINDS], [[]] * len(KINDS))

    def test_as_many_subscriptions_resume_as_have_ended(self) -> None:
        clients = [self.subscriber(kind) for kind in KINDS for _ in range(2)]
        self.write("read")
        self.assertEqual({client.read()[-1] for client in clients}, {"read"})
        self.restart(self.a)
        self.write("reload")
        for kind in KINDS:
            self.assertEqual([self.visit(kind) for _ in range(3)], [["reload"], ["reload"], []], kind)

    def named(self, name: str) -> Client:
        client = self.a.client()
        self.assertEqual(client.call("CLIENT", "SETNAME", name), "+OK")
        return client

    def test_a_place_is_reserved_for_the_name_of_its_client(self) -> None:
        self.messages(self.named("old"), CHANNEL)
        self.subscriber(CHANNEL)
        self.restart(self.a)
        self.write("held")
        strangers = [self.messages(self.named(name), CHANNEL) for name in "xyz"]
        self.assertEqual(strangers, [["held"], ["held"], []])
        self.assertEqual([self.visit() for _ in range(2)], [["held"], []])
        self.restart(self.a)
        self.assertEqual(self.messages(self.named("old"), CHANNEL), ["held"])

    def test_a_subscriber_that_returns_under_another_name_resumes(self) -> None:
        for name in "first", "second":
            self.messages(self.named(name), CHANNEL)
        self.restart(self.a)
        self.write("held")
        returned = [self.messages(self.named(name), CHANNEL) for name in ("first", "renamed", "new")]
        self.assertEqual(returned, [["held"], ["held"], []])

    @unittest.skipUnless(sys.platform == "linux", "it needs several loopback addresses")
    def test_the_place_of_an_unnamed_client_is_reserved_for_its_host(self) -> None:
        address = "127.0.0.1", self.reserve_port()
        self.a.flags += ["--client-listen", "%s:%d" % address]
        self.restart(self.a)

        def messages_at(host: str) -> list[str]:
            return self.messages(self.connect(address, source=host), CHANNEL)

        messages_at("127.0.0.2")
        self.restart(self.a)
        self.write("held")
        self.assertEqual([messages_at(f"127.0.0.{host}") for host in (1, 3, 2, 2)], [["held"], [], ["held"], []])

    def test_a_vacant_place_survives_further_restarts(self) -> None:
        for kind in KINDS * 2:
            self.subscriber(kind)
        self.restart(self.a)
        self.write("held")
        for kind in KINDS:
            self.assertEqual(self.messages(self.a.client(), kind), ["held"])
        self.restart(self.a)
        self.restart(self.a)
        for kind in KINDS:
            self.assertEqual([self.visit(kind) for _ in range(3)], [["held"], ["held"], []], kind)

    def test_a_vacant_place_ends_with_the_window(self) -> None:
        self.subscriber(CHANNEL)
        self.restart(self.a)
        self.host.set("resumed_seconds", 61)
        self.write("late")
        self.restart(self.a)
        self.assertEqual(self.visit(), [])

    def test_a_resumed_subscription_gets_nothing_from_before_it_began(self) -> None:
        self.restart(self.a)
        self.write("earlier")
        for kind in KINDS:
            self.subscriber(kind)
        self.restart(self.a)
        self.write("held")
        self.assertEqual([self.visit(kind) for kind in KINDS], [["held"]] * len(KINDS))

    def test_the_slowest_subscriber_holds_back_only_its_own_channel(self) -> None:
        self.subscriber(CHANNEL)
        quick = self.subscriber(CHANNEL, ("SUBSCRIBE", "u"))
        self.a.client().pipeline([("PUBLISH", "t", "t1"), ("PUBLISH", "u", "u1")])
        self.assertEqual([quick.read()[2] for _ in "tu"], ["t1", "u1"])
        self.restart(self.a)
        self.a.call("PUBLISH", "u", "u2")
        self.assertEqual(self.visit(("SUBSCRIBE", "u", "t")), ["t1", "u2"])

    @repeated_if_late
    def test_a_closed_connection_counts_for_five_seconds(self) -> None:
        self.close(self.subscriber(("SUBSCRIBE", "u")))
        self.host.set("suspended_seconds", -6)
        client = self.subscriber(CHANNEL)
        self.write("read")
        self.assertEqual(client.read()[2], "read")
        with self.within(CLOSED_SECONDS):
            self.close(client)
            self.a.client().pipeline([("PUBLISH", channel, "held") for channel in "tu"])
            self.restart(self.a)
        self.assertEqual([self.visit(("SUBSCRIBE", channel)) for channel in "tu"], [["held"], []])

    @repeated_if_late
    def test_a_closed_connection_keeps_what_it_has_not_read(self) -> None:
        client = self.subscriber(CHANNEL)
        self.write("unread")
        self.assertTrue(select.select([client.socket], [], [], PATIENCE)[0])
        with self.within(CLOSED_SECONDS):
            self.close(client)
            self.restart(self.a)
        self.assertEqual(self.visit(), ["unread"])

    def test_a_connection_that_closes_during_the_stop_keeps_what_it_has_not_read(self) -> None:
        client = self.subscriber(CHANNEL)
        self.write("unread")
        self.assertTrue(select.select([client.socket], [], [], PATIENCE)[0])
        self.a.process.terminate()
        wait_for(lambda: "stopping on SIGTERM" in self.a.log.read_text())
        client.close()
        self.assertEqual(self.a.process.wait(PATIENCE), 0)
        self.a.start()
        self.assertEqual(self.visit(), ["unread"])

    @repeated_if_late
    def test_a_client_that_keeps_reconnecting_leaves_one_place(self) -> None:
        with self.within(CLOSED_SECONDS):
            for text in numbered("reply", 5):
                client = self.subscriber(CHANNEL)
                self.write(text)
                self.assertEqual(client.read()[2], text)
                self.close(client)
            self.restart(self.a)
        self.write("held")
        self.assertEqual([self.visit() for _ in range(2)], [["held"], []])

    def test_an_ended_subscription_leaves_no_place(self) -> None:
        self.subscriber(CHANNEL).call("UNSUBSCRIBE")
        self.subscriber(CHANNEL).call("RESET")
        self.restart(self.a)
        self.write("earlier")
        self.assertEqual(self.visit(), [])

    def test_a_place_stays_until_its_messages_are_sent(self) -> None:
        self.subscriber(CHANNEL)
        self.restart(self.a)
        self.write("short")
        self.a.pause()
        gone = self.a.client()
        gone.send(*CHANNEL)
        gone.close()
        self.a.resume()
        self.a.publish(LONG)
        stalled = self.a.client()
        stalled.send(*CHANNEL)
        stalled.socket.recv(1, socket.MSG_PEEK)
        self.close(stalled)
        self.assertTrue(self.visit() == ["short", *LONG])
        self.assertEqual(self.visit(), [])


class Crash(PlacesTest):
    def test_the_subscribers_get_only_what_they_have_not_read(self) -> None:
        for _ in "first run", "later run":
            clients = [self.a.client() for _ in range(2)]
            for client in clients:
                self.messages(client, CHANNEL)
            self.write("read")
            self.assertEqual([client.read()[2] for client in clients], ["read"] * 2)
            self.await_record()
            self.crash(self.a)
            self.write("held")
            self.assertEqual([self.visit() for _ in range(3)], [["held"], ["held"], []])
            self.host.set("suspended_seconds", self.host.get("suspended_seconds") - 6)

    def test_a_stalled_subscriber_misses_nothing(self) -> None:
        self.subscriber(CHANNEL)
        self.a.publish(LONG)
        self.await_record()
        self.crash(self.a)
        self.assertTrue(self.visit() == LONG)

    def test_a_channel_without_a_record_has_one_place_from_the_last_record(self) -> None:
        self.write("old")
        self.await_record()
        self.crash(self.a)
        self.write("held")
        self.assertEqual([self.visit() for _ in range(2)], [["held"], []])
        self.host.set("suspended_seconds", -6)
        self.restart(self.a)
        self.assertEqual(self.visit(), [])
        self.assertEqual([self.visit(("PSUBSCRIBE", "t*")) for _ in range(2)], [["held"], []])

    def test_messages_that_the_journal_has_lost_hide_no_later_ones(self) -> None:
        b = self.agent("b", "--join", self.a.listen)
        b.wait_for_status(ready=True)
        client = self.subscriber(CHANNEL)
        self.host.set("writes_hang")
        lost = b.publish(numbered("lost", 5))
        self.assertEqual([client.read()[2] for _ in lost], lost)
        for _ in range(2):
            before = self.record.read_bytes()
            lost += b.publish([f"lost after {len(before)}"])
            wait_for(lambda: self.record.read_bytes() != before, "a new record")
        self.a.kill()
        self.host.set("writes_hang", 0)
        b.pause()
        self.a.start()
        self.a.publish(["held"])
        self.assertEqual(self.visit(), ["held"])

    def test_an_expiry_that_was_read_does_not_come_again(self) -> None:
        expiries = "SUBSCRIBE", "__keyevent@0__:expired"
        client, record = self.subscriber(expiries), self.directory / "a/member.restart"
        self.a.call("SET", "k", 1, "EX", 20)
        self.host.set("clock_offset", 25)
        self.a.call("GET", "k")
        self.assertEqual(client.read()[2], "k")
        wait_for(record.exists, "a record")
        self.crash(self.a)
        self.assertEqual(self.visit(expiries), [])


class Record(PlacesTest):
    def test_messages_do_not_rewrite_the_channels(self) -> None:
        channels = numbered("user", 10_000)
        client = self.subscriber(("SUBSCRIBE", *channels))
        self.await_record()
        before = self.record.stat()
        for first in range(0, len(channels), 2000):
            self.a.client().pipeline([("PUBLISH", channel, "x") for channel in channels[first:first + 2000]])
        self.assertEqual(len(self.messages(client)), len(channels))
        self.await_record()
        after = self.record.stat()
        self.assertEqual(after.st_ino, before.st_ino)
        self.assertLess(after.st_size - before.st_size, 2000)

    def test_short_subscriptions_do_not_fill_the_disk(self) -> None:
        self.subscriber(CHANNEL)
        client, names = self.a.client(), numbered("r" * 200, 200)
        for _ in range(30):
            client.socket.sendall(request("SUBSCRIBE", *names) + request("UNSUBSCRIBE"))
            self.assertEqual([client.read() for _ in names * 2][-1][2], 0)
        self.restart(self.a)
        self.write("held")
        self.assertEqual(self.visit(), ["held"])
        self.assertLess(self.record.stat().st_size, 300_000)

    def test_a_record_that_hangs_holds_up_no_write(self) -> None:
        self.host.set("record_hangs")
        client = self.subscriber(CHANNEL)
        wait_for(lambda: self.host.get("record_waits"), "a write of the record")
        self.write("read")
        self.assertEqual(client.read()[2], "read")
        self.subscriber(CHANNEL)
        self.host.set("record_hangs", 0)
        self.restart(self.a)
        self.write("held")
        self.assertEqual([self.visit() for _ in range(3)], [["held"], ["held"], []])

    def test_a_torn_end_counts_as_a_crash(self) -> None:
        self.subscriber(CHANNEL)
        self.await_record()
        self.a.stop()
        os.truncate(self.record, self.record.stat().st_size - 1)
        self.a.start()
        self.write("held")
        self.assertEqual([self.visit(kind) for kind in (CHANNEL, CHANNEL, KINDS[1])], [["held"], [], ["held"]])

    def test_without_a_usable_record_every_subscription_resumes_for_one_window(self) -> None:
        self.a.stop()
        outdated = self.record.read_bytes()  # It stays if an earlier release runs in between.
        self.a.start()
        spoils = self.record.unlink, lambda: self.record.write_bytes(outdated), lambda: os.truncate(self.record, 5)
        for number, spoil in enumerate(spoils):
            self.a.stop()
            spoil()
            self.a.start()
            self.write(str(number))
            self.assertEqual([self.visit() for _ in range(3)], [[str(number)]] * 3)
        self.assertEqual(self.a.log.read_text().count("subscriptions is unreadable, damaged"), 1)
        self.messages(self.a.client(), CHANNEL)  # It replaces the last visit, which counts only for a while.
        self.restart(self.a)
        self.write("held")
        self.assertEqual([self.visit() for _ in range(2)], [["held"], []])
        self.assertEqual(self.visit(KINDS[1])[-2:], ["2", "held"])

    def test_any_client_takes_a_place_of_version_1(self) -> None:
        self.subscriber(CHANNEL)
        self.a.stop()
        self.record.write_bytes(as_version_1(self.record.read_bytes()))
        self.a.start()
        self.write("held")
        client = self.a.client()
        client.call("CLIENT", "SETNAME", "any")
        self.assertEqual([self.messages(client, CHANNEL), self.visit()], [["held"], []])

    def test_an_explicit_window_needs_no_place(self) -> None:
        self.a.flags += WINDOW
        self.restart(self.a)
        self.write("held")
        self.assertEqual([self.visit() for _ in range(3)], [["held"]] * 3)
        self.assertFalse(self.record.exists())
