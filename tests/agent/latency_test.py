"""When values leave an agent, and what the agent reports about their latency."""
import contextlib
import socket
import threading
import time

from harness import PATIENCE, AgentTest


def forward(source, target):
    with contextlib.suppress(OSError), source:
        while data := source.recv(65536):
            target.sendall(data)


class Latency(AgentTest):
    def relay_with_slow_start(self, listener, port):
        """Holds up the first bytes of each connection for a second."""
        with contextlib.suppress(OSError):
            while True:
                client = listener.accept()[0]
                time.sleep(1)
                server = socket.create_connection(("127.0.0.1", port))
                for source, target in [(client, server), (server, client)]:
                    source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(target=forward, args=(source, target), daemon=True).start()

    def exchange_in_turn(self, sender, receiver, count):
        sent = []
        for number in range(count):
            sent += sender.publish([str(number)])
            self.assert_delivers(receiver, sent)

    def test_a_slow_handshake_does_not_make_values_count_as_late(self):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            relay = "127.0.0.1:%d" % listener.getsockname()[1]
            a = self.agent("a", "--max-latency", "400ms", "--advertise", relay)
            threading.Thread(target=self.relay_with_slow_start, args=(listener, a.port), daemon=True).start()
            b = self.agent("b", "--max-latency", "400ms", "--join", relay)
            self.wait_for_roster(a, b)
            self.exchange_in_turn(a, b, 40)
            self.assertLess(b.status()["late_values_total"], 20)

    def test_values_do_not_wait_for_the_budget(self):
        # Without pacing, each would wait a second for the next poll for a confirmation.
        a, b = self.cluster("ab", "--max-latency", "1h")
        deadline = time.monotonic() + PATIENCE
        self.exchange_in_turn(a, b, 2 * PATIENCE)
        self.assertLess(time.monotonic(), deadline)
