"""Thousands of subscribers, and clients with thousands of channels, return after a restart with default settings."""
import os
import resource
import subprocess
import time
import unittest
from pathlib import Path

from harness import PATIENCE, Agent, Client, numbered, wait_for
from restart_window_test import WindowTest

try:
    import redis  # type: ignore
except ImportError:
    redis = None

SUBSCRIBERS, CHANNELS = 10_000, 20_000
REPEATED_SECONDS_MAX = 3  # A kill repeats no message that was read this long before it.


def publish_to_each(agent: Agent, channels: list[str], message: str) -> None:
    client = agent.client()
    for first in range(0, len(channels), 2000):
        client.pipeline([("PUBLISH", channel, message) for channel in channels[first:first + 2000]])


def let_run(agent: Agent, seconds: int) -> None:
    """Sleeps, but does not count the time for which the agent or its disk has stalled."""
    for step in range(10 * seconds):
        agent.call("SET", "step", step)
        time.sleep(0.1)


class ManyChannels(WindowTest):
    def check_replies(self, client: Client, command: str, channels: list[str], counts: range) -> None:
        client.send(command, *channels)
        start = f"*3\r\n${len(command)}\r\n{command}\r\n"
        expected = "".join(f"{start}${len(name)}\r\n{name}\r\n:{count}\r\n" for name, count in zip(channels, counts))
        self.assertTrue(client.file.read(len(expected)) == expected.encode(), command)

    def test_one_command_restores_all_that_a_client_may_have(self) -> None:
        agent = self.agent()
        channels = [name.ljust(255, ".") for name in numbered("user", 65_536)]
        for prefix in "", "s":
            client = agent.client()
            self.check_replies(client, prefix + "subscribe", channels, range(1, len(channels) + 1))
            self.assertEqual(agent.call(prefix + "publish", channels[-1], "hello"), 1)
            self.assertEqual(client.read(), [prefix + "message", channels[-1], "hello"])
            self.check_replies(client, prefix + "unsubscribe", channels, range(len(channels))[::-1])
        self.assertRegex(agent.call("SUBSCRIBE", *numbered("user", 65_537)), "^-ERR TOOLARGE .* 65537 arguments")
        self.assertRegex(agent.call("MGET", *numbered("user", 5000)), "^-ERR TOOLARGE .* 4096 arguments")


class Libraries(WindowTest):
    """Each library subscribes again by itself, and gets one message of each channel before, during and after."""

    def setUp(self) -> None:
        super().setUp()
        self.a, self.b = self.cluster("ab")
        self.channels = numbered("user", CHANNELS)

    def restart_while_publishing(self) -> None:
        self.b.stop()
        publish_to_each(self.a, self.channels, "during")
        self.b.start()
        publish_to_each(self.a, self.channels, "after")

    @unittest.skipUnless(redis, "redis-py is missing")
    def test_redis_py(self) -> None:
        live = redis.Redis(unix_socket_path=str(self.b.socket), socket_timeout=PATIENCE).pubsub()
        self.addCleanup(live.close)

        def receive(count: int) -> list[tuple[str, str]]:
            replies = iter(lambda: live.get_message(timeout=PATIENCE), None)
            messages = (each for each in replies if each["type"] == "message")
            return [(each["channel"].decode(), each["data"].decode()) for _, each in zip(range(count), messages)]

        for first in range(0, CHANNELS, 1000):
            live.subscribe(*self.channels[first:first + 1000])
        wait_for(lambda: self.b.call("PUBSUB", "NUMSUB", self.channels[-1])[1])
        publish_to_each(self.a, self.channels, "before")
        received = receive(CHANNELS)
        self.restart_while_publishing()
        with self.assertRaises(redis.ConnectionError):
            receive(1)
        received += receive(2 * CHANNELS)
        self.assertTrue(received == [(name, time) for time in ("before", "during", "after") for name in self.channels])

    def check_node_library(self, library: str) -> None:
        if not os.path.isdir(os.environ.get("NODE_PATH", "") + "/" + library):
            self.skipTest(f"./check --all installs {library}")
        script = Path(__file__).parent / "node/many_channels.js"
        gateway = self.spawn("node", script, library, self.b.socket, CHANNELS, log=self.directory / "gateway")
        wait_for(lambda: "subscribed" in self.lines("gateway"), "the subscriptions")
        publish_to_each(self.a, self.channels, "before")
        wait_for(lambda: "before" in self.lines("gateway"), "the first messages")
        self.restart_while_publishing()
        try:
            gateway.wait(PATIENCE)
        except subprocess.TimeoutExpired:
            pass
        self.assertEqual(self.lines("gateway"), ["subscribed", "before", "during", "after"])

    def test_ioredis(self) -> None:
        self.check_node_library("ioredis")

    def test_node_redis(self) -> None:
        self.check_node_library("redis")


class ManySubscribers(WindowTest):
    def setUp(self) -> None:
        super().setUp()
        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        if 0 <= limits[1] < SUBSCRIBERS + 2000:
            self.skipTest(f"the limit of open files is only {limits[1]}")
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(limits[0], SUBSCRIBERS + 2000), limits[1]))
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, limits)

    def subscribe(self, agent: Agent, channels: list[str]) -> list[Client]:
        clients = []
        for channel in channels:
            clients.append(agent.client())
            clients[-1].send("SUBSCRIBE", channel)
        self.assertEqual([client.read()[0] for client in clients], ["subscribe"] * len(clients))
        return clients

    def count_wrong(self, clients: list[Client], messages: list[str]) -> int:
        return sum(self.messages(client) != messages for client in clients)

    def check_returns(self, channels: list[str]) -> None:
        """Each subscriber has one of the channels, and returns after an orderly stop and after a kill."""
        a, b = self.cluster("ab")
        published, clients, names = 0, self.subscribe(b, channels), list(dict.fromkeys(channels))
        for end in b.stop, b.kill:
            publish_to_each(a, names, "before")
            b.wait_for_status(retained_values=published + len(names))
            self.assertEqual(self.count_wrong(clients, ["before"]), 0)
            if end == b.kill:
                let_run(b, REPEATED_SECONDS_MAX)
            end()
            for client in clients:
                client.close()
            publish_to_each(a, names, "during")
            b.start()
            publish_to_each(a, names, "after")
            clients = self.subscribe(b, channels)
            published += 3 * len(names)
            b.wait_for_status(retained_values=published)
            self.assertEqual(self.count_wrong(clients, ["during", "after"]), 0, end.__name__)
            newcomer = ("SUBSCRIBE", "other", channels[0]), ("UNSUBSCRIBE", channels[0])
            self.assertEqual(self.messages(b.client(), *newcomer), [])

    def test_ten_thousand_subscribers_with_a_channel_each_miss_nothing(self) -> None:
        self.check_returns(numbered("user", SUBSCRIBERS))

    def test_a_thousand_subscribers_of_one_channel_miss_nothing(self) -> None:
        self.check_returns(["news"] * 1000)
