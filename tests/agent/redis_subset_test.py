"""What one redis-server cannot show: transactions under faults, counts across agents, and the codes of refusals."""
import itertools
import resource
import socket
import sys
import threading
import unittest

from harness import AgentTest, repeated_if_late, request, wait_for

MEBIBYTE = 2**20


def transaction(client, *commands):
    """Returns the reply to EXEC."""
    return client.pipeline([("MULTI",), *commands, ("EXEC",)])[-1]


def codes(reply):
    return reply.split()[:2]


class Transactions(AgentTest):
    def test_a_write_that_only_the_agent_refuses_aborts_the_transaction(self):
        client = self.agent().client()
        for refused in [("XADD", "t", "5-5", "n", 1), ("XADD", "t", "*", "gap", 1), ("PUBLISH", "t" * 256, 1),
                        ("SPUBLISH", "", 1), ("PUBLISH", "t", "x" * (MEBIBYTE + 1)), ("SADD", "set", 1),
                        ("PUBLISH", "t", "x" * 3 * MEBIBYTE), ("CLIENT", "KILL"), ("BRUIT", "LEAVE")]:
            reply = transaction(client, ("PUBLISH", "t", 1), ("CLIENT", "SETNAME", "x"), refused, ("PUBLISH", "t", 2))
            self.assertEqual(codes(reply)[0], "-EXECABORT", refused[:2])
            self.assertEqual((client.call("XLEN", "t"), client.call("CLIENT", "GETNAME")), (0, "$-1"))

    def test_a_transaction_has_at_most_four_mebibytes(self):
        a, b = self.cluster("ab")
        client = a.client()
        largest = [("PUBLISH", "t", "x" * (MEBIBYTE - 1))] * 4
        self.assertEqual(codes(transaction(client, *largest, ("PUBLISH", "t", ""))), ["-EXECABORT", "TOOLARGE"])
        replies = client.pipeline([("MULTI",), *largest * 5, ("EXEC",)])
        self.assertEqual([codes(reply) for reply in replies if reply[0] == "-"],
                         [["-ERR", "TOOLARGE"], ["-EXECABORT", "Transaction"]])
        self.assertEqual(transaction(client, ("XLEN", "t"), *largest, ("XLEN", "t")), [0, 0, 0, 0, 0, 4])
        wait_for(lambda: b.call("XLEN", "t") == 4)

    @repeated_if_late
    def test_replies_keep_their_order_around_transactions_and_counts(self):
        a, b = self.cluster("ab")
        b.client().call("SUBSCRIBE", "c")
        batch = [("PUBLISH", "t", 1), ("MULTI",), ("PUBSUB", "NUMSUB", "c"), ("PUBLISH", "t", 2), ("XLEN", "t"),
                 ("EXEC",), ("PUBLISH", "t", 3), ("PUBSUB", "NUMSUB"), ("PUBLISH", "t", 4)]
        expected = [[0, "+OK", "+QUEUED", "+QUEUED", "+QUEUED", [["c", 1], 0, length], 0, [], 0] for length in (2, 6)]
        with self.within(1):  # A count leaves out an agent that takes longer to reply.
            self.assertEqual(a.client().pipeline(batch * 2), expected[0] + expected[1])

    def test_a_half_closed_client_gets_the_reply_and_an_open_transaction_is_discarded(self):
        agent = self.agent()
        for last, expected in [(b"", b""), (b"EXEC\r\n", b"*1\r\n:0\r\n")]:
            client = agent.client()
            client.socket.sendall(b"MULTI\r\nPUBLISH t x\r\n" + last)
            client.socket.shutdown(socket.SHUT_WR)
            self.assertEqual(client.rest(), b"+OK\r\n+QUEUED\r\n" + expected)
        self.assertEqual(agent.call("XLEN", "t"), 1)

    def test_a_client_that_closes_during_exec_leaves_no_subscription(self):
        agent = self.agent()
        for _ in range(20):
            client = agent.client()
            client.socket.shutdown(socket.SHUT_RD)
            client.socket.sendall(b"MULTI\r\nPUBLISH t x\r\nSUBSCRIBE t\r\nEXEC\r\n")
            client.close()
        wait_for(lambda: agent.call("XLEN", "t") == 20 and agent.call("PUBSUB", "NUMSUB", "t") == ["t", 0])
        self.assertEqual(agent.call("PUBLISH", "t", "x"), 0)

    def test_a_crash_keeps_whole_transactions_only(self):
        agent = self.agent("a", "--retain-bytes", "1GiB")
        commands = [("PUBLISH", "t", "x" * 30_000)] * 100  # More than the agent writes at once otherwise.
        data = b"".join(request(*words) for words in [("MULTI",), *commands, ("EXEC",)])

        def send_until_closed(client):
            try:
                while True:
                    client.socket.sendall(data)
            except OSError:
                pass

        for _ in range(3):
            before = agent.call("XLEN", "t")
            sender = threading.Thread(target=send_until_closed, args=[agent.client()])
            sender.start()
            wait_for(lambda: agent.call("XLEN", "t") > before)
            agent.kill()
            sender.join()
            agent.start()
            self.assertEqual(agent.call("XLEN", "t") % len(commands), 0)


class Refusals(AgentTest):
    def test_a_value_has_at_most_a_mebibyte_or_half_of_the_retention(self):
        for name, flags, size in [("a", [], MEBIBYTE), ("b", ["--retain-bytes", "100kB"], 50_000)]:
            client = self.agent(name, *flags).client()
            replies = client.pipeline([("PUBLISH", "t", "x" * size), ("PUBLISH", "t", "x" * (size + 1)),
                                       ("XADD", "t", "*", "large", "x" * 5 * MEBIBYTE, "more", "PING\r\n"),
                                       ("XLEN", "t")])
            self.assertEqual([replies[0], *map(codes, replies[1:3]), replies[3]],
                             [0, ["-ERR", "TOOLARGE"], ["-ERR", "TOOLARGE"], 1])

    def test_back_pressure_refuses_a_whole_transaction_of_which_a_part_would_fit(self):
        agent = self.agent("a", "--retain-bytes", "200kB", "--join", f"127.0.0.1:{self.reserve_port()}")
        single, client = agent.client(), agent.client()
        self.assertEqual(client.call("PUBLISH", "t", "x" * 50_000), 0)
        single.send("PUBLISH", "t", "x" * 60_000)
        reply = transaction(client, *[("PUBLISH", "t", "x" * 30_000)] * 2)
        self.assertEqual(codes(reply), ["-EXECABORT", "BACKPRESSURE"])
        self.assertEqual(codes(single.read()), ["-ERR", "BACKPRESSURE"])
        self.assertEqual(client.call("XLEN", "t"), 1)

    @unittest.skipUnless(sys.platform == "linux", "needs prlimit")
    def test_a_full_disk_has_its_own_code(self):
        agent = self.agent()
        client = agent.client()
        client.call("PUBLISH", "t", "kept")
        resource.prlimit(agent.process.pid, resource.RLIMIT_FSIZE, (1, resource.RLIM_INFINITY))
        wait_for(lambda: codes(client.call("PUBLISH", "t", "x")) == ["-ERR", "DISK"])
        wait_for(lambda: codes(transaction(client, ("PUBLISH", "t", "x"))) == ["-EXECABORT", "DISK"])
        self.assertEqual(transaction(client, ("XLEN", "t")), [1])

    def test_a_leaving_agent_has_its_own_code(self):
        agent = self.agent("a", "--join", f"127.0.0.1:{self.reserve_port()}")
        agent.publish(["only here"])
        agent.client().send("BRUIT", "LEAVE")
        wait_for(lambda: "leaving" in agent.log.read_text())
        self.assertEqual(codes(agent.call("PUBLISH", "t", "x")), ["-ERR", "LEAVING"])


class Cluster(AgentTest):
    def test_pipelined_counts_keep_their_order_and_the_selected_database(self):
        a = self.agent()
        client = a.client()
        counts = [("PUBSUB", "NUMSUB", f"room{number}") for number in range(40)]
        self.assertEqual(client.pipeline([*counts, ("SELECT", 1), ("SET", "k", "v")]),
                         [*([words[2], 0] for words in counts), "+OK", "+OK"])
        self.assertEqual((client.call("GET", "k"), a.call("GET", "k")), ("v", "$-1"))

    def test_subscriber_counts_cover_the_agents_that_answer(self):
        agents = a, b, c = self.cluster("abc")
        for agent, command in [*itertools.product(agents, ["SUBSCRIBE"]), (c, "SSUBSCRIBE"), (c, "PSUBSCRIBE")]:
            agent.client().call(command, "room")
        leaver = b.client()
        leaver.call("SUBSCRIBE", "room")

        def expect(agent, *counts):
            wait_for(lambda: [agent.call("PUBSUB", kind, "room")[1] for kind in ("NUMSUB", "SHARDNUMSUB")] == [*counts],
                     f"the counts {counts} on agent {agent.name}")

        for agent in agents:
            expect(agent, 4, 1)
        leaver.close()
        expect(a, 3, 1)
        c.pause()
        expect(a, 2, 0)
        c.resume()
        expect(a, 3, 1)
        c.stop()
        c.start()
        expect(a, 2, 0)

    def test_databases_and_sharded_channels_stay_apart_on_peers_and_after_a_restart(self):
        a, b = self.cluster("ab")
        plain, sharded = b.client(), b.client()
        plain.call("PSUBSCRIBE", "*")
        sharded.call("SSUBSCRIBE", "t")
        a.client().pipeline([("SELECT", 1), ("XADD", "t", "*", "value", "stream"), ("SPUBLISH", "t", "shard"),
                             ("PUBLISH", "t", "channel")])
        self.assertEqual(plain.read(), ["pmessage", "*", "t", "channel"])
        self.assertEqual(sharded.read(), ["smessage", "t", "shard"])
        b.stop()
        b.start()
        reads = [words for database in range(16) for words in [("SELECT", database), ("XRANGE", "t", "-", "+")]]
        replies = b.client().pipeline(reads)
        self.assertEqual([[fields[1] for _, fields in entries] for entries in replies[1::2]],
                         [["channel"], ["stream"]] + [[]] * 14)

    def test_a_slow_subscriber_of_a_sharded_channel_catches_up_from_the_log(self):
        agent = self.agent(durable=False)
        slow = agent.client()
        slow.call("SSUBSCRIBE", "t")
        values = [f"{number:01000}" for number in range(2000)]
        agent.client().pipeline([(command, "t", value) for value in values for command in ("SPUBLISH", "PUBLISH")])
        self.assertEqual([slow.read() for _ in values], [["smessage", "t", value] for value in values])

    def test_a_range_from_an_id_of_another_log_or_a_dropped_id_has_a_gap(self):
        foreign = self.agent("other").call("XADD", "t", "*", "n", 0)
        client = self.agent("a", "--retain-bytes", "64KiB").client()
        dropped, *_ = client.pipeline([("XADD", "t", "*", "n", "x" * 20_000)] * 5)
        for start, gap in [(foreign, ["gap", "unknown-cursor"]), (dropped, ["gap", "expired"])]:
            entries = client.call("XRANGE", "t", start, "+")
            self.assertEqual((entries[0][1], entries[1:]), (gap, client.call("XRANGE", "t", 1, "+")))
            self.assertEqual(client.call("XREVRANGE", "t", "+", start), entries[::-1])
