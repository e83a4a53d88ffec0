"""What the agent records of the commands that it refuses, and what it says of those that it has."""
import itertools
import re
import shutil
import string
import unittest

from harness import AgentTest, lines_of, metrics


def logged_refusals(agent):
    return re.findall(r"refused the command '(.*?)'", agent.log.read_text())


class Refusals(AgentTest):
    def test_each_refusal_is_counted_and_the_first_of_its_kind_is_logged(self):
        agent = self.agent("a", "--metrics-listen", "127.0.0.1:0", "--key-bytes", "64KiB")
        client = agent.client()
        for words in 3 * [
                ("INCRBY", "k", 1), ("SET", "k", 1), ("SET", "k", 1, "NX"), ("SET", "k", "x" * 70_000),
                ("CLIENT", "LIST"), ("MULTI",), ("EXPIRE", "k", 1, "GT"), ("EXEC",), ("SUBSCRIBE", "t" * 300)]:
            client.call(*words)
        found = metrics(agent)
        for name, calls, refusals in ("incrby", 3, 3), ("set", 9, 6), ("expire", 3, 3), ("multi", 3, 0):
            counts = [found[f'bruit_commands{kind}_total{{command="{name}"}}'] for kind in ("", "_refused")]
            self.assertEqual(counts, [str(calls), str(refusals)], name)
        self.assertEqual(logged_refusals(agent), ["incrby", "set", "set", "client", "expire", "exec", "subscribe"])
        self.assertEqual(found["bruit_refusals_total"], "21")
        self.assertEqual(found[f'bruit_build_info{{version="{agent.status()["version"]}"}}'], "1")

    def test_the_check_of_a_connection_pool_is_not_refused(self):
        agent = self.agent()
        replies = agent.client().pipeline([("SET", "k", 1), ("UNWATCH",), ("PING", 7)])
        self.assertEqual((replies, agent.status()["refused_commands"]), (["+OK", "+OK", "7"], {}))

    def test_status_and_the_metrics_name_each_refused_command_and_its_causes(self):
        agent = self.agent("a", "--metrics-listen", "127.0.0.1:0", "--key-bytes", "64KiB")
        self.assertEqual(agent.status()["refused_commands"], {})
        agent.client().pipeline([
            ("SADD", "s", 1), ("SADD", "s", 2), ("SET", "k", 1, "NX"), ("SET", "k", "x" * 70_000), ("SET", "k"),
            ("PUBLISH", "t", "x" * (2**20 + 1)), ("CLIENT", "LIST"), ("CLIENT", "TRACKING", "ON"), ("GET", "k"),
            ("MGET", *range(5000))])
        causes = [("client", 1, "unknown|list"), ("client", 1, "unknown|tracking"), ("other", 1, "toolarge"),
                  ("publish", 1, "toolarge"), ("sadd", 2, "unknown"), ("set", 1, "invalid"), ("set", 1, "not_atomic"),
                  ("set", 1, "oom")]
        self.assertEqual({name: count for name, count in metrics(agent).items() if "refusal_causes" in name},
                         {f'bruit_refusal_causes_total{{command="{name}",cause="{cause}"}}': str(count)
                          for name, count, cause in causes})
        line = ", ".join(f"{name} {count} ({cause})" for name, count, cause in causes)
        self.assertIn(line, agent.cli("status").stdout)
        agent.wait_for_status(refusals_total=9, refused_commands=dict(client=2, other=1, publish=1, sadd=2, set=3))
        self.assertIn("\nbruit_refused_commands:client=2,other=1,publish=1,sadd=2,set=3\r", agent.call("INFO"))
        self.assertEqual(logged_refusals(agent).count("client"), 2)

    def test_what_a_client_offers_at_its_connection_is_no_refusal(self):
        agent = self.agent("a", "--metrics-listen", "127.0.0.1:0")
        for line in ("CLIENT MAINT_NOTIFICATIONS ON", "CLIENT CAPA redirect", "CLUSTER NODES", "cluster slots",
                     "CLUSTER INFO", "SENTINEL MASTERS"):
            self.assertRegex(agent.call(*line.split()), "^-ERR")
        for line in ("HELLO 3", "CLIENT SETINFO LIB-NAME x", "CLIENT SETNAME x", "COMMAND DOCS", "INFO server",
                     "CONFIG GET databases", "CONFIG SET notify-keyspace-events KEA", "SELECT 1"):
            self.assertNotRegex(str(agent.call(*line.split())), "^-")
        self.assertEqual(metrics(agent)["bruit_refusals_total"], "0")
        self.assertEqual(logged_refusals(agent), [])

    def test_each_flush_is_logged(self):
        agent = self.agent()
        agent.client().pipeline([("FLUSHALL",), ("SELECT", 3), ("MULTI",), ("FLUSHDB",), ("EXEC",)])
        logged = re.findall(r"info (client|a transaction).* flushes the keys of (.*) on", agent.log.read_text())
        self.assertEqual(logged, [("client", "all databases"), ("a transaction", "database 3")])

    def test_clients_cannot_grow_the_labels_or_the_log(self):
        agent = self.agent("a", "--metrics-listen", "127.0.0.1:0")
        names = ["zz" + "".join(letters) for letters in itertools.product(string.ascii_lowercase, repeat=2)]
        agent.client().pipeline([(name,) for name in ['a"b\n', *names, "HSET"]] + [("CLIENT", name) for name in names])
        labels = [name for name in metrics(agent) if name.startswith("bruit_commands_refused_total")]
        self.assertLess(len(labels), 80)
        self.assertTrue(all(re.fullmatch(r'\w+\{command="[a-z|]+"\}', label) for label in labels))
        self.assertLess(sum("refusal_causes" in name for name in metrics(agent)), 100)
        self.assertIn("hset", logged_refusals(agent))
        self.assertLess(len(lines_of(agent.log)), 300)

    @unittest.skipUnless(shutil.which("redis-cli"), "./check installs it")
    def test_command_gives_the_arity_and_the_keys_that_redis_gives(self):
        client, redis = self.agent().client(), self.connect(self.redis_server())
        described = client.call("COMMAND")
        self.assertEqual(len(described), client.call("COMMAND", "COUNT"))
        self.assertIn("client|id", client.call("COMMAND", "LIST"))
        self.assertEqual(client.call("COMMAND", "INFO", "incr"), ["$-1"])
        for name, arity, flags, *places in described:
            if name not in ("bruit", "waitaof"):
                [[_, its_arity, its_flags, *its_places]] = redis.call("COMMAND", "INFO", name)
                self.assertEqual((arity, places[:3]), (its_arity, its_places[:3]), name)
                for flag in "+write", "+readonly":
                    self.assertEqual(flag in flags, flag in its_flags, name)
