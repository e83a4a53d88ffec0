"""Replies that are longer than what the agent keeps in memory for a client."""
import os
import re
import sys
import unittest
from pathlib import Path

from harness import AgentTest, request

PADDING = "x" * 50_000
COUNT = 800  # 40 MB, which is five times what the agent writes before the client has to read.


def add(client, numbers, topic="t"):
    return client.pipeline([("XADD", topic, "*", "n", number, "padding", PADDING) for number in numbers])


def numbers_of(entries):
    """A gap is its reason."""
    return [int(fields[1]) if fields[0] == "n" else fields[1] for _, fields in entries]


def start_reply(client, *words):
    """Returns when the agent has begun the reply."""
    client.send(*words)
    client.file.peek(1)


class LongReplies(AgentTest):
    def setUp(self):
        super().setUp()
        self.a = self.agent("a", "--retain-bytes", "41MB", "--client-timeout", "1h", durable=False)
        self.writer, self.client = self.a.client(), self.a.client()
        self.ids = add(self.writer, range(COUNT))

    def test_they_are_complete_and_later_output_follows_them(self):
        self.client.call("HELLO", 3)
        self.client.call("SUBSCRIBE", "news")
        start_reply(self.client, "XRANGE", "t", "-", "+")
        self.client.socket.sendall(request("XREVRANGE", "t", "+", "-", "COUNT", COUNT - 1) + request("PING"))
        self.assertEqual(self.writer.call("PUBLISH", "news", "hello"), 1)
        add(self.writer, [COUNT])
        self.assertEqual(numbers_of(self.client.read()), list(range(COUNT)))
        self.assertEqual(self.client.read(), [">", "message", "news", "hello"])
        self.assertEqual(numbers_of(self.client.read()), list(range(COUNT, 1, -1)))
        self.assertEqual(self.client.read(), "+PONG")

    def test_a_transaction_may_have_several(self):
        replies = self.client.pipeline([("MULTI",), ("XREAD", "EXTENDED", "STREAMS", "t", "t", 0, self.ids[-2]),
                                        ("XADD", "t", "*", "n", COUNT), ("XREVRANGE", "t", "+", "-"), ("ECHO", "end"),
                                        ("EXEC",)])
        [[_, whole, after], [_, last, _]], added, backward, echo = replies[-1]
        self.assertEqual([entry[0] for entry in whole + last], self.ids + self.ids[-1:])
        self.assertEqual([entry[0] for entry in backward], [added, *reversed(self.ids)])
        self.assertEqual((after, echo), (self.ids[-1], "end"))

    def test_each_entry_that_is_dropped_before_it_is_sent_becomes_a_gap(self):
        backward, overtaken = self.a.client(), self.a.client()
        start_reply(self.client, "XRANGE", "t", "-", "+")
        start_reply(backward, "XREVRANGE", "t", "+", "-")
        start_reply(overtaken, "XREAD", "STREAMS", "t", 0)
        add(self.writer, range(COUNT // 2), "other")
        retained = numbers_of(self.writer.call("XRANGE", "t", "-", "+"))

        def expect(numbers, kept):
            """A socket's buffer may grow while entries are dropped, and the reply then goes on for a while."""
            self.assertIn("expired", numbers)
            self.assertEqual([place if each == "expired" else each for place, each in enumerate(numbers)],
                             list(range(COUNT)))
            self.assertEqual(numbers[COUNT - len(kept):], kept)

        entries = self.client.read()
        expect(numbers_of(entries), retained)
        self.assertEqual(entries[retained[0] - 1][0], self.ids[retained[0] - 1])
        self.assertEqual(numbers_of(backward.read()), retained[::-1] + ["expired"] * (COUNT - len(retained)))
        add(self.writer, range(COUNT), "other")
        expect(numbers_of(overtaken.read()[0][1]), [])
        self.assertEqual([client.call("PING") for client in (self.client, backward, overtaken)], ["+PONG"] * 3)

    @unittest.skipIf(sys.platform != "linux" or os.environ.get("BRUIT_SANITIZED") == "1", "reads the resident size")
    def test_their_memory_does_not_depend_on_their_length(self):
        def peak_bytes():
            return 1024 * int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{self.a.process.pid}/status").read_text())[1])

        before = peak_bytes()
        self.assertEqual(len(self.client.call("XRANGE", "t", "-", "+")), COUNT)
        self.assertLess(peak_bytes() - before, COUNT * len(PADDING) * 0.75)
