"""A client that sends requests and closes its socket, without reading the replies."""
import socket

from harness import AgentTest, request

LARGE = "x" * 2000  # More than the agent reads at first.


class ClosingClients(AgentTest):
    def send_and_close(self, agent, address, commands):
        """All commands have arrived, and the socket is closed, before the agent reads any."""
        client = self.connect(address)
        agent.pause()
        client.socket.sendall(b"".join(request(*words) for words in commands))
        client.close()
        agent.resume()

    def test_every_request_that_has_arrived_is_executed(self):
        agent = self.agent("a", "--client-listen", "127.0.0.1:0", "--client-timeout", "1h")
        preludes = [
            [("SELECT", 0)],
            [("NOSUCHCOMMAND",)],
            [("SET", "other", 1), ("INFO",)],
            [("PING",), ("MULTI",), ("PUBLISH", "t", LARGE), ("EXEC",)],
            [("PING",), ("SET", "other", 1), ("WAIT", 0, 0)],
            [("PING",), ("SET", "other", 1), ("WAIT", 1, 20)],
            [("SELECT", 1), ("FLUSHDB",), ("SELECT", 0)],
            [("HELLO", 3), ("SUBSCRIBE", "t"), ("SET", "other", 1), ("PING",)],
            [("PUBLISH", "t", 1), ("SUBSCRIBE", "t"), ("UNSUBSCRIBE",)],
            [("SET", "other", LARGE), *[("GET", "other")] * 1000],
        ]
        for kind, address in ("unix", agent.socket), ("tcp", ("127.0.0.1", agent.port_of("TCP clients"))):
            for number, prelude in enumerate(preludes):
                key = f"{kind}-{number}"
                self.send_and_close(agent, address, [*prelude, ("SET", key, LARGE), ("SET", key + "-last", 1)])
                agent.wait_for_clients(1)  # A read before that could overtake the writes.
                self.assertEqual(agent.call("EXISTS", key, key + "-last"), 2, prelude[:4])
        self.assertEqual(agent.call("PUBSUB", "NUMSUB", "t"), ["t", 0])

    def test_a_half_closed_subscriber_has_all_its_requests_executed(self):
        agent = self.agent()
        client = agent.client()
        commands = [("HELLO", 3), ("SUBSCRIBE", "t"), ("SET", "a", 1), ("PING",), ("SET", "b", 1), ("DBSIZE",)]
        client.socket.sendall(b"".join(request(*words) for words in commands))
        client.socket.shutdown(socket.SHUT_WR)
        self.assertRegex(client.rest(), rb"\+OK\r\n\+PONG\r\n\+OK\r\n:2\r\n$")

    def test_nothing_runs_behind_a_command_that_waits_forever_and_the_session_ends(self):
        agent = self.agent("a", "--client-timeout", "1s")
        for waiting in ("XREAD", "BLOCK", 0, "STREAMS", "t", "$"), ("WAIT", 1, 0), ("MULTI",):
            self.send_and_close(agent, agent.socket, [("SET", waiting[0], 1), waiting, ("SET", "never", 1)])
        deaf = agent.client()
        deaf.socket.shutdown(socket.SHUT_RD)
        deaf.send("SET", "deaf", 1)
        agent.wait_for_clients(1)
        self.assertCountEqual(agent.call("KEYS", "*"), ["XREAD", "WAIT", "MULTI", "deaf"])
