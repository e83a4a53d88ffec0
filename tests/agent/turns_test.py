"""The work for many clients is spread over many turns of the event loop, between which the others are served."""
from concurrent.futures import ThreadPoolExecutor

from harness import AgentTest, numbered, request
from host import Host

CLIENTS = 150
# A write to a socket is slowed to this, so the few shares of a turn have room for far fewer than one for each client.
SEND_MICROSECONDS = 1000
SENDS_PER_TURN_MAX = 25


class FanOut(AgentTest):
    def check(self, subscribe, writes, receive, expected):
        host = Host(self)
        agent = self.agent(durable=False, environment=host.environment)
        clients = [agent.client() for _ in range(CLIENTS)]
        for client in clients:
            subscribe(client)
        writer = agent.client()
        writer.call("PING")
        host.set("send_microseconds", SEND_MICROSECONDS)
        writer.pipeline(writes)
        for client in clients:
            self.assertEqual(receive(client), expected)
        self.assertIn(max(host.sends_per_turn()), range(1, SENDS_PER_TURN_MAX))

    def check_messages(self, messages):
        self.check(lambda client: client.call("PSUBSCRIBE", "t*"), [("PUBLISH", "t", each) for each in messages],
                   lambda client: [client.read()[3] for _ in messages], messages)

    def test_subscribers(self):
        self.check_messages(numbered("m", 50))

    def test_subscribers_of_large_messages(self):
        self.check_messages(["first", "x" * 20_000, "between", "y" * 20_000, "last"])

    def test_blocked_readers(self):
        self.check(lambda client: client.send("XREAD", "BLOCK", 0, "STREAMS", "t", 0), [("PUBLISH", "t", "m")],
                   lambda client: client.read()[0][1][0][1], ["value", "m"])

    def test_watches(self):
        keys = numbered("k", 50)
        self.check(lambda client: (client.call("BRUIT", "WATCH", "k*"), client.read(), client.read()),
                   [("SET", key, 1) for key in keys], lambda client: [client.read()[1] for _ in keys], keys)

    def test_subscribers_of_keyspace_events(self):
        keys = numbered("k", 50)
        self.check(lambda client: client.call("SUBSCRIBE", "__keyevent@0__:set"), [("SET", key, 1) for key in keys],
                   lambda client: [client.read()[2] for _ in keys], keys)


class Backlog(AgentTest):
    def test_a_publisher_does_not_push_messages_out_of_the_log_before_the_agent_has_sent_them(self):
        host = Host(self)
        agent = self.agent("a", "--retain-bytes", "2MiB", durable=False, environment=host.environment)
        clients = [agent.client() for _ in range(20)]
        for client in clients:
            client.call("SUBSCRIBE", "t")
        host.set("send_microseconds", SEND_MICROSECONDS)
        message = "x" * 20_000
        size = 400 * len(request("message", "t", message))
        with ThreadPoolExecutor(len(clients)) as pool:
            received = pool.map(lambda client: len(client.file.read(size)), clients)
            agent.client().pipeline([("PUBLISH", "t", message)] * 400)
            self.assertEqual(list(received), [size] * len(clients))

    def test_a_subscription_that_changes_during_a_burst_has_each_message_once(self):
        agent = self.agent(durable=False)
        for client in range(10):  # Each message takes long to deliver, because it is compared with these patterns.
            agent.client().call("PSUBSCRIBE", *(f"*{number}-{client}" for number in range(1000)))
        early, late, messages = agent.client(), agent.client(), numbered("m", 300)
        early.call("SUBSCRIBE", "t")
        publisher = agent.client()
        publisher.pipeline([("MULTI",), *(("XADD", "t", "*", "value", each) for each in messages), ("EXEC",)])
        self.assertEqual(late.call("SUBSCRIBE", "t"), ["subscribe", "t", 1])
        early.send("SUBSCRIBE", "u")
        self.assertEqual([early.read()[2] for _ in range(len(messages) + 1)], [*messages, 2])
        publisher.call("PUBLISH", "t", "next")
        self.assertEqual([early.read()[2], late.read()[2]], ["next", "next"])


class BusyClients(AgentTest):
    def test_a_pipeline_of_slow_commands_lets_another_client_in(self):
        agent = self.agent(durable=False)
        busy, other = agent.client(), agent.client()
        busy.pipeline([("MSET", *(word for key in numbered(first, 2000) for word in (key, 1))) for first in range(25)])
        other.call("PING")
        agent.pause()
        busy.socket.sendall(request("KEYS", "mark") * 30)
        other.send("SET", "mark", 1)
        agent.resume()
        self.assertLess([busy.read() for _ in range(30)].count([]), 10)
