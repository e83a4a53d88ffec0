"""A pipeline shares its syncs whatever it mixes, keeps its order, and shows no write before that is durable."""
import re
import select

from harness import AgentTest, calls, metrics, request, wait_for
from host import Host

ROUNDS = 60


def without_ids(reply):
    if isinstance(reply, list):
        return [without_ids(item) for item in reply]
    return "id" if isinstance(reply, str) and re.fullmatch(r"\d+-\d+", reply) else reply


def transaction(*steps):
    """A step is a request with its reply."""
    queued = [(words, "+QUEUED") for words, _ in steps]
    return [(("MULTI",), "+OK"), *queued, (("EXEC",), [reply for _, reply in steps])]


def has_reply(client):
    return bool(select.select([client.socket], [], [], 0)[0])


class Pipelines(AgentTest):
    def start(self, *flags):
        self.host = Host(self)
        self.a = self.agent("a", "--metrics-listen", "127.0.0.1:0", *flags, environment=self.host.environment)
        self.assertEqual(self.a.call("SET", "k", "old"), "+OK")

    def stage(self, client, requests):
        """Returns when the agent has executed all requests, although its disk has completed no write."""
        self.host.set("writes_hang")
        before = calls(self.a, "echo")
        client.socket.sendall(b"".join(request(*words) for words in [*requests, ("ECHO", "end")]))
        wait_for(lambda: calls(self.a, "echo") > before, "the end of the pipeline")
        self.assertFalse(has_reply(client))

    def replies(self, client, count):
        self.host.set("writes_hang", 0)
        *replies, end = [without_ids(client.read()) for _ in range(count + 1)]
        self.assertEqual(end, "end")
        return replies

    def check(self, steps_of):
        self.start()
        steps = [(("SET", "k", "first"), "+OK"), *(step for number in range(ROUNDS) for step in steps_of(number))]
        client, syncs = self.a.client(), self.host.syncs()
        self.stage(client, [words for words, _ in steps])
        self.assertEqual([self.a.call("GET", "k"), self.a.call("XLEN", "t")], ["old", 0])
        self.assertEqual(self.replies(client, len(steps)), [reply for _, reply in steps])
        # One is of the transaction that hung, and one may be of an earlier one that stored no client's write.
        self.assertLessEqual(self.host.syncs() - syncs, 3)

    def test_reads_of_keys_between_writes(self):
        self.check(lambda n: [
            (("SETEX", "k", 5000, n), "+OK"), (("MGET", "k", "absent"), [str(n), "$-1"]), (("PERSIST", "k"), 1),
            (("TTL", "k"), -1), (("SET", f"new{n}", "x" * 2000), "+OK"), (("DBSIZE",), n + 2),
            (("KEYS", f"new{n}"), [f"new{n}"]), (("UNLINK", "k"), 1), (("EXISTS", "k"), 0)])

    def test_messages_between_writes_and_reads_of_keys(self):
        self.check(lambda n: [
            (("XADD", "t", "*", "value", n), "id"), (("SET", "k", n), "+OK"), (("PUBLISH", "t", n), 0),
            (("GET", "k"), str(n)), (("EXPIRE", "absent", 1), 0), (("SPUBLISH", "s", n), 0)])

    def test_reads_of_streams_see_the_earlier_messages_and_no_later_one(self):
        self.check(lambda n: [
            (("XADD", "t", "*", "value", n), "id"), (("XLEN", "t"), n + 1), (("SET", "k", n), "+OK"),
            (("XREVRANGE", "t", "+", "-", "COUNT", 1), [["id", ["value", str(n)]]])])

    def test_transactions(self):
        self.check(lambda n: [
            *transaction((("SET", "k", n), "+OK"), (("GET", "k"), str(n))),
            *transaction((("GET", "k"), str(n)), (("XADD", "t", "*", "value", n), "id")),
            *transaction((("XLEN", "t"), 2 * n + 1), (("PING",), "+PONG")),
            *transaction((("DEL", "k"), 1), (("PUBLISH", "t", n), 0))])

    def test_commands_of_the_connection_and_errors(self):
        self.check(lambda n: [
            (("SET", "k", n), "+OK"), (("PUBLISH", "t", n), 0), (("XLEN", "t"), n + 1), (("SELECT", 1), "+OK"),
            (("GET", "k"), "$-1"), (("XLEN", "t"), 0), (("PING",), "+PONG"), (("SELECT", 0), "+OK"),
            (("GET",), "-ERR wrong number of arguments for 'get' command"),
            (("SET", "k", 1, "EX"), "-ERR syntax error")])

    def test_the_reads_behind_a_write_that_fails_return_what_is_durable(self):
        self.start()
        client = self.a.client()
        requests = [("SET", "k", "new"), ("GET", "k"), ("MSET", "j", 1), ("MULTI",), ("EXISTS", "j"), ("EXEC",),
                    ("PUBLISH", "t", "m"), ("XLEN", "t"), ("DEL", "k"), ("GET", "k")]
        self.stage(client, requests)
        self.host.set("disk_is_full")
        replies = [str(reply)[:9] for reply in self.replies(client, len(requests))]
        failed = "-ERR DISK"
        self.assertEqual(replies, [failed, "old", failed, "+OK", "+QUEUED", "[0]", failed, "0", failed, "old"])
        counts = {name: metrics(self.a)[f'bruit_commands_refused_total{{command="{name}"}}']
                  for name in ("set", "mset", "del", "get")}
        self.assertEqual(counts, {"set": "1", "mset": "1", "del": "1", "get": "0"})

    def test_a_write_that_is_refused_takes_no_other_with_it(self):
        agent = self.agent("a", "--map-bytes", "64KiB")
        replies = agent.client().pipeline([("SET", "k" * 2000, 1), *(("SET", n, "x" * 800) for n in range(100))])
        accepted = 65536 // (200 + 800 + 2)
        self.assertEqual([reply[:4] for reply in replies], ["-ERR", *["+OK"] * accepted, *["-OOM"] * (100 - accepted)])

    def test_a_key_does_not_overtake_a_message_that_waits_for_the_backlog(self):
        self.start("--retain-bytes", "1MiB")
        b = self.agent("b", "--join", self.a.listen)
        self.wait_for_roster(self.a, b)
        b.pause()
        client = self.a.client()
        self.assertEqual(client.call("PUBLISH", "t", "x" * 400_000), 0)
        client.socket.sendall(request("PUBLISH", "t", "x" * 400_000) + request("SET", "k", "new"))
        wait_for(lambda: calls(self.a, "publish") == 2)
        self.assertEqual(self.a.client().pipeline([("SET", "other", 1), ("GET", "k")]), ["+OK", "old"])
        b.resume()
        self.assertEqual([client.read(), client.read()], [0, "+OK"])

    def test_transactions_of_keys_and_messages_do_not_fill_the_log_of_a_sole_agent(self):
        steps = transaction((("SET", "k", 1), "+OK"), (("PUBLISH", "t", "x" * 5000), 0)) * 30
        client = self.agent("a", "--retain-bytes", "64KiB").client()
        self.assertEqual(client.pipeline([words for words, _ in steps]), [reply for _, reply in steps])

    def test_a_stop_replies_to_what_it_has_stored(self):
        self.start()
        client = self.a.client()
        requests = [("SET", "k", "new"), ("PUBLISH", "t", "m"), ("XLEN", "t"), ("PUBLISH", "t", "m"), ("GET", "k")]
        self.stage(client, requests)
        self.a.process.terminate()
        self.assertEqual(self.replies(client, len(requests)), ["+OK", 0, 1, 0, "new"])


class SharedMessages(AgentTest):
    def test_each_message_of_a_pipeline_has_its_own_outcome_and_id(self) -> None:
        a = self.agent("a", "--max-value-bytes", "5000")
        steps = [(("XADD", "t", "*", "value", "first"), "id"), (("PUBLISH", "u", "x"), 0), (("PUBLISH", "u", "y"), 0),
                 (("XADD", "t", "*", "value", "after two"), "id"), (("PUBLISH", "", "x"), "-ERR"),
                 (("XADD", "t", "1-1", "value", "x"), "-ERR"), (("PUBLISH", "u", "x" * 6000), "-ERR"),
                 (("XADD", "t", "*", "value", "after errors"), "id"), (("SET", "k", 1), "+OK"),
                 (("XADD", "k", "*", "value", "x"), "-WRONGTYPE"), (("XADD", "t", "*", "value", "x" * 4500), "id")] * 20
        replies = a.client().pipeline([words for words, _ in steps])
        self.assertEqual([reply.split()[0] if isinstance(reply, str) else reply for reply in without_ids(replies)],
                         [reply for _, reply in steps])
        added = [[reply, ["value", words[-1]]] for (words, kind), reply in zip(steps, replies) if kind == "id"]
        self.assertEqual(a.call("XRANGE", "t", "-", "+"), added)
