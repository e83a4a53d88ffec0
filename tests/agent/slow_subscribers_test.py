"""What a subscriber has not received at an orderly stop is repeated, and its lag shows in the metrics."""
import contextlib
import os
import select
import sys
import unittest

from harness import PATIENCE, Agent, Client, metrics, numbered, wait_for
from restart_window_test import WINDOW, WindowTest

LISTENERS = ("--client-listen", "127.0.0.1:0", "--metrics-listen", "127.0.0.1:0")
LONG = numbered("x" * 500, 2000)  # They exceed the receive buffer of a client that does not read.


@unittest.skipUnless(sys.platform == "linux", "other systems do not tell what a Unix socket holds")
class SlowSubscribers(WindowTest):
    def tcp_client(self, agent: Agent) -> Client:
        return self.connect(("127.0.0.1", agent.port_of("TCP clients")))

    def await_output(self, client: Client) -> None:
        self.assertTrue(select.select([client.socket], [], [], PATIENCE)[0])

    def test_a_ping_after_the_stop_loses_no_message_and_no_event(self) -> None:
        agent = self.agent("a", *WINDOW, *LISTENERS)
        subscriptions = ("SUBSCRIBE", "t"), ("PSUBSCRIBE", "p*"), ("SSUBSCRIBE", "s"), ("PSUBSCRIBE", "__keyevent*")
        clients = {subscription: self.tcp_client(agent) for subscription in subscriptions}
        for subscription, client in clients.items():
            self.messages(client, subscription)
        for command in ("PUBLISH", "t"), ("PUBLISH", "p"), ("SPUBLISH", "s"):
            agent.client().pipeline([(*command, text) for text in LONG])
        agent.client().pipeline([("SET", text, 1) for text in LONG])
        self.restart(agent)
        for subscription, client in clients.items():
            received = set(self.messages(agent.client(), subscription))
            client.send("PING")
            with contextlib.suppress(OSError):
                while True:
                    received.add(client.read()[-1])
            self.assertEqual(len(set(LONG) - received), 0, subscription)

    def test_only_what_is_unread_in_a_unix_socket_is_repeated(self) -> None:
        agent = self.agent("a", *WINDOW, *LISTENERS)
        slow, quick, stream = agent.client(), self.tcp_client(agent), agent.client()
        slow.call("SUBSCRIBE", "t")
        quick.call("SUBSCRIBE", "u")
        for text in numbered("read", 40):
            agent.client().pipeline([("PUBLISH", topic, text) for topic in "tu"])
            self.assertEqual((slow.read()[2], quick.read()[2]), (text, text))
        stream.send("XREAD", "BLOCK", 0, "STREAMS", "x", "$")
        agent.client().pipeline([("PUBLISH", topic, "unread") for topic in "tx"])
        self.await_output(slow)
        self.await_output(stream)
        self.restart(agent)
        self.assertEqual([self.messages(agent.client(), ("SUBSCRIBE", topic)) for topic in "tux"],
                         [["unread"], [], ["unread"]])

    def test_a_client_that_gives_up_during_the_stop_loses_nothing(self) -> None:
        agent = self.agent("a", *WINDOW)
        for texts in ["short"], LONG:
            client = agent.client()
            client.call("SUBSCRIBE", "t")
            agent.publish(texts)
            self.await_output(client)
            os.truncate(agent.log, 0)
            agent.process.terminate()
            wait_for(lambda: "stopping on SIGTERM" in agent.log.read_text())
            client.close()
            agent.process.wait(PATIENCE)
            agent.start()
            returned = agent.client()
            self.assertTrue(self.messages(returned, ("SUBSCRIBE", "t"))[-len(texts):] == texts)
            returned.close()

    def test_the_metrics_show_a_subscriber_for_as_long_as_it_lags(self) -> None:
        agent = self.agent("a", *LISTENERS, durable=False)
        clients = {"few": agent.client(), "t": self.tcp_client(agent), "idle": agent.client()}
        for topic, client in clients.items():
            client.call("SUBSCRIBE", topic)
        agent.call("PUBLISH", "few", "one")
        agent.publish(LONG)
        agent.wait_for_status(lagging_subscribers=2)
        self.assertGreaterEqual(float(metrics(agent)["bruit_subscriber_lag_seconds"]), 1)
        self.assertEqual([len(self.messages(client)) for client in clients.values()], [1, len(LONG), 0])
        agent.wait_for_status(lagging_subscribers=0, subscriber_lag_seconds=0)
