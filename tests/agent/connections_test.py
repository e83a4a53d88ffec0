"""What many connections, and vanished ones, can take from an agent."""
import fcntl
import re
import sys
import termios
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import AgentTest, request, wait_for

LARGE = request("SET", "k", b"x" * 2**20)


@unittest.skipUnless(sys.platform == "linux", "it reads the queues and timers of Linux's sockets")
class Connections(AgentTest):
    def test_beyond_the_limit_only_the_oldest_large_request_is_read(self):
        agent = self.agent("a", "--client-timeout", "1h", durable=False)
        oldest = agent.client()
        oldest.socket.sendall(LARGE[:4000])
        wait_for(lambda: fcntl.ioctl(oldest.socket, termios.TIOCOUTQ, bytes(4)) == bytes(4))
        holders = [agent.client() for _ in range(127)]
        for holder in holders:
            holder.socket.sendall(LARGE[:1_000_000])  # Each takes a buffer of 1 MiB.
        with ThreadPoolExecutor(20) as pool:
            def write(client):
                client.socket.sendall(LARGE)
                return client.read()

            late = [pool.submit(write, agent.client()) for _ in range(20)]
            for _ in range(2000):
                self.assertEqual(agent.call("EXISTS", "k"), 0)
            oldest.socket.sendall(LARGE[4000:])
            self.assertEqual(oldest.read(), "+OK")
            for holder in holders:
                holder.close()
            self.assertEqual([each.result() for each in late], ["+OK"] * 20)

    def test_large_publishes_that_fill_the_limit_hold_up_no_small_request_and_no_other_kind(self):
        agent = self.agent("a", "--client-timeout", "1h", durable=False)
        for holder in [agent.client() for _ in range(128)]:
            holder.socket.sendall(request("PUBLISH", "t", b"x" * 2**20)[:1_000_000])
        self.assertEqual(agent.call("PUBLISH", "t", "x" * 10_000), 0)
        for size in 3000, 900_000:
            self.assertEqual(agent.call("SET", "k", "x" * size), "+OK")
            self.assertEqual(agent.call("ECHO", "x" * size), "x" * size)

    def test_a_subscriber_that_pauses_within_a_request_holds_up_no_other(self):
        agent = self.agent("a", "--client-timeout", "1h", durable=False)
        subscriber = agent.client()
        subscriber.call("HELLO", 3)
        subscriber.call("SUBSCRIBE", "t")
        subscriber.socket.sendall(LARGE[:4000])
        wait_for(lambda: fcntl.ioctl(subscriber.socket, termios.TIOCOUTQ, bytes(4)) == bytes(4))
        agent.publish(["x" * 100_000] * 20)
        holders = [agent.client() for _ in range(128)]
        for holder in holders:
            holder.socket.sendall(LARGE[:1_000_000])  # Together they fill the limit.
        for holder in holders:
            holder.socket.sendall(LARGE[1_000_000:])
            self.assertEqual(holder.read(), "+OK")

    def test_a_silent_tcp_client_is_probed_within_minutes(self):
        agent = self.agent("a", "--client-listen", "127.0.0.1:0")
        port = agent.port_of("accepting TCP clients")
        client = self.connect(("127.0.0.1", port))
        self.assertEqual(client.call("PING"), "+PONG")
        keepalive = rf":{port:04X} \w+:{client.socket.getsockname()[1]:04X} 01 \S+ 02:(\w+)"
        ticks = wait_for(lambda: re.search(keepalive, Path("/proc/net/tcp").read_text()))[1]
        self.assertLessEqual(int(ticks, 16), 150 * 100)
