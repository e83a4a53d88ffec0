"""The waiting write of a client that has gone runs, unless a later request has written one of its keys."""
import contextlib
import socket
from collections.abc import Sequence

from harness import Agent, AgentTest, Client, numbered, repeated_if_late, request
from host import Host

Command = tuple[object, ...]


class AbandonedWrites(AgentTest):
    def send(self, agent: Agent, commands: Sequence[Command], client: Client | None = None) -> Client:
        """Returns when the agent has had the time to read the commands."""
        client = client or agent.client()
        client.socket.sendall(b"".join(request(*words) for words in commands))
        for _ in range(10):
            agent.call("PING")
        return client

    def restart_without_peer(self, *flags: str) -> tuple[Agent, Agent]:
        """The first agent then waits for its first sync, until the second resumes."""
        a, b = self.cluster("ab", *flags)
        a.call("SET", "other", 1)
        b.wait_for_status(ready=True, keys=1)
        a.stop()
        b.pause()
        a.start()
        return a, b

    def test_a_write_that_waits_for_the_first_sync_spares_a_later_one(self) -> None:
        a, b = self.restart_without_peer("--client-listen", "127.0.0.1:0")
        writes: dict[str, list[Command]] = {
            "del": [("DEL", "del")], "ttl": [("SET", "ttl", "old", "EX", 1000)], "expire": [("PEXPIRE", "expire", 1)],
            "multi": [("MULTI",), ("DEL", "multi"), ("EXEC",)], "flush": [("FLUSHDB",)],
            "behind": [("DEL", "absent"), ("SET", "behind", "old")],
            "unread": [("DEL", "absent"), *[("SET", "unread", "old" * 1000)] * 10]}
        for commands in writes.values():
            self.send(a, commands).close()
        self.send(a, [("DEL", "tcp")], self.connect(("127.0.0.1", a.port_of("TCP clients")))).close()
        keys = [*writes, "tcp"]
        self.assertEqual(a.client().pipeline([("SET", key, "new") for key in keys]), ["+OK"] * len(keys))
        b.resume()
        a.wait_for_clients(2)
        self.assertEqual(a.call("MGET", *keys), ["new"] * len(keys))

    def test_the_writes_that_wait_for_the_first_sync_run_in_their_order(self) -> None:
        a, b = self.restart_without_peer()
        clients = [self.send(a, [("SET", "k", value, "EX", 1000)]) for value in numbered("value", 20)]
        clients.append(self.send(a, [("SET", "k", "plain")]))
        b.resume()
        self.assertEqual([client.read() for client in clients], ["+OK"] * len(clients))
        self.assertEqual(a.call("GET", "k"), "plain")

    def test_a_write_that_nothing_has_overtaken_still_runs(self) -> None:
        a, b = self.restart_without_peer()
        self.send(a, [("DEL", "other")]).close()
        b.resume()
        a.wait_for_clients(1)
        self.assertEqual(a.call("EXISTS", "other"), 0)

    def test_only_a_later_write_of_its_key_refuses_a_write(self) -> None:
        a, b = self.restart_without_peer()
        harmless: dict[str, list[Command]] = {
            "read": [("GET", "read"), ("MGET", "read", "other"), ("XLEN", "t")], "getex": [("GETEX", "getex")],
            "others": [("SET", "other", 2), ("DEL", "absent"), ("PUBLISH", "others", 1)],
            "failed": [("SET", "failed", 1, "NX"), ("SET", "failed", 1, "EX", 0)],
            "aborted": [("MULTI",), ("SET", "aborted", 1), ("SET", "other", 1, "NX"), ("EXEC",)],
            "untouched": [("EXPIRE", "untouched", 5), ("PERSIST", "untouched")],
            "database": [("SELECT", 1), ("SET", "database", 1), ("FLUSHDB",)],
            "selected": [("MULTI",), ("SELECT", 1), ("SET", "selected", 1), ("EXEC",)]}
        overtaking: dict[str, list[Command]] = {
            "del": [("DEL", "del")], "past": [("EXPIRE", "past", 0)],
            "multi": [("MULTI",), ("SELECT", 1), ("SELECT", 0), ("UNLINK", "multi"), ("EXEC",)]}
        # WAIT holds the writes up beyond the first sync, for which the later requests must wait.
        for key in [*harmless, *overtaking]:
            self.send(a, [("WAIT", 2, 0), ("SET", key, "old")]).close()
        self.send(a, [("WAIT", 2, 0), ("MULTI",), ("SELECT", 1), ("SET", "flushed", "old"), ("EXEC",)]).close()
        b.resume()
        for commands in [*harmless.values(), *overtaking.values()]:
            client = a.client()
            client.pipeline(commands)
            client.close()
        self.agent("c", "--join", a.listen)
        a.wait_for_clients(1)
        self.assertEqual({key for key in [*harmless, *overtaking] if a.call("GET", key) == "old"}, set(harmless))
        self.assertEqual(a.client().pipeline([("SELECT", 1), ("GET", "flushed")])[1], "$-1")

    def test_many_writes_of_other_keys_refuse_no_write(self) -> None:
        a, b = self.cluster("ab")
        b.pause()
        self.send(a, [("SET", "copied", 1), ("WAIT", 1, 0), ("SET", "kept", "old"), ("SET", "lost", "old")]).close()
        client = a.client()
        client.call("SET", "lost", "new")
        for group in numbered("group", 80):
            client.call("DEL", *numbered(group, 4000))
        b.resume()
        a.wait_for_clients(2)
        self.assertEqual(a.call("MGET", "kept", "lost"), ["old", "new"])

    def test_an_earlier_write_of_its_key_refuses_no_write(self) -> None:
        a, b = self.restart_without_peer()
        connected = self.send(a, [("SET", "waited", "first", "EX", 1000)])
        self.send(a, [("SET", "waited", "second", "EX", 1000)]).close()
        held = self.send(a, [("DEL", "absent"), ("PING",)])
        a.call("SET", "ran", "first")
        self.send(a, [("SET", "ran", "second")], held).close()
        b.resume()
        self.assertEqual(connected.read(), "+OK")
        a.wait_for_clients(2)
        self.assertEqual(a.call("MGET", "waited", "ran"), ["second", "second"])

    @repeated_if_late
    def test_a_stop_executes_the_writes_that_wait_for_the_first_sync(self) -> None:
        a, _ = self.restart_without_peer()
        self.send(a, [("SET", "ban", "spam", "EX", 1000), ("INFO",), ("DEL", "other")]).close()
        with self.within(2):  # A stop waits this long for the requests of clients that have gone.
            a.stop()
        a.start()
        self.assertEqual(a.call("MGET", "ban", "other"), ["spam", "$-1"])

    def test_a_write_behind_a_blocking_command_spares_a_later_one(self) -> None:
        a, b = self.cluster("ab")
        b.pause()
        self.send(a, [("SET", "copied", 1), ("WAIT", 1, 0), ("SET", "wait", "old")]).close()
        # The end of this connection is behind more input than the agent reads.
        self.send(a, [("XREAD", "BLOCK", 0, "STREAMS", "t", "$"), *[("SET", "xread", "old" * 1000)] * 10]).close()
        self.assertEqual(a.call("MSET", "wait", "new", "xread", "new"), "+OK")
        a.publish(["wake"])
        b.resume()
        a.wait_for_clients(1)
        self.assertEqual(a.call("MGET", "wait", "xread"), ["new", "new"])

    def test_a_client_that_still_reads_learns_of_the_refusal(self) -> None:
        a, b = self.cluster("ab")
        b.pause()
        client = self.send(a, [("SET", "copied", 1), ("WAIT", 1, 0), ("SET", "k", "old"), ("GET", "k")])
        client.socket.shutdown(socket.SHUT_WR)
        a.call("SET", "k", "new")
        b.resume()
        self.assertRegex(client.rest(), rb"^\+OK\r\n:1\r\n-ERR OVERTAKEN .*\r\n\$3\r\nnew\r\n$")

    def test_a_write_behind_a_hung_disk_spares_a_later_one(self) -> None:
        host = Host(self)
        agent = self.agent(environment=host.environment)
        host.set("disk_hangs")
        self.send(agent, [("SET", "other", 1), ("INFO",), ("SET", "k", "old")]).close()
        later = self.send(agent, [("SET", "k", "new")])
        host.set("disk_hangs", 0)
        self.assertEqual(later.read(), "+OK")
        agent.wait_for_clients(2)
        self.assertEqual(agent.call("GET", "k"), "new")

    def test_a_write_behind_a_full_log_spares_a_later_one(self) -> None:
        a, b = self.cluster("ab", "--retain-bytes", "64KiB")
        b.pause()
        publishes = [("PUBLISH", "t", "x" * 10_000)] * 6
        self.send(a, [*publishes, ("SET", "plain", "old")]).close()
        self.send(a, [*publishes, ("MULTI",), ("PUBLISH", "t", 1), ("SET", "multi", "old"), ("EXEC",)]).close()
        self.assertEqual(a.call("MSET", "plain", "new", "multi", "new"), "+OK")
        b.resume()
        a.wait_for_clients(1)
        self.assertEqual(a.call("MGET", "plain", "multi"), ["new", "new"])

    def fill_input_buffers(self, agent: Agent, count: int, size: int) -> list[Client]:
        """Each new client sends most of a request of that size, until the agent takes no further byte."""
        partial = memoryview(request("SET", "large", "x" * size)[:-10])
        unsent = {agent.client(): partial for _ in range(count)}
        before = None
        while before != (before := sum(map(len, unsent.values()))):
            for client, rest in unsent.items():
                client.socket.setblocking(False)
                with contextlib.suppress(BlockingIOError):
                    unsent[client] = rest[client.socket.send(rest):]
            self.send(agent, []).close()
        return list(unsent)

    def test_a_write_that_waits_for_memory_spares_a_later_one(self) -> None:
        agent = self.agent("a", "--client-timeout", "1h")
        hogs = self.fill_input_buffers(agent, 130, 1_000_000) + self.fill_input_buffers(agent, 50, 60_000)
        self.send(agent, [("SET", "k", "old" * 30_000)]).close()
        self.assertEqual(agent.client().pipeline([("GET", "k"), ("SET", "k", "new")]), ["$-1", "+OK"])
        for hog in hogs:
            hog.close()
        agent.wait_for_clients(2)
        self.assertEqual(agent.call("GET", "k")[:10], "new")

    def test_a_write_in_the_queue_of_the_listener_spares_a_later_one(self) -> None:
        agent = self.agent()
        pooled = self.send(agent, [])
        agent.pause()
        impatient = agent.client()
        impatient.send("SET", "k", "old")
        impatient.close()
        pooled.send("SET", "k", "new")
        agent.resume()
        self.assertEqual(pooled.read(), "+OK")
        agent.wait_for_clients(2)
        self.assertEqual(agent.call("GET", "k"), "new")

    def test_a_write_in_the_queue_of_the_listener_follows_one_that_was_given_up(self) -> None:
        agent = self.agent()
        pooled = self.send(agent, [])
        agent.pause()
        agent.client().close()  # The agent then accepts before it reads.
        for value in "first", "retry":
            client = pooled if value == "first" else agent.client()
            client.send("SET", "k", value)
            client.close()
        agent.resume()
        agent.wait_for_clients(1)
        self.assertEqual(agent.call("GET", "k"), "retry")
