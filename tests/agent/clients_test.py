"""Unchanged Redis clients publish on one agent, subscribe on another, resume from a cursor, and share keys."""
import os
import subprocess
import unittest
from pathlib import Path

from harness import PATIENCE, AgentTest, wait_for

try:
    import redis
except ImportError:
    redis = None


class Clients(AgentTest):
    def setUp(self):
        super().setUp()
        self.a, self.b = self.cluster("ab")

    def tearDown(self):
        """What a supported client sends when it connects must not raise the alert on refusals."""
        for agent in self.a, self.b:
            self.assertNotRegex(agent.log.read_text(), "refused the command '(client|hello|command|config|info)")

    def test_redis_cli(self):
        def run(agent, *words):
            return subprocess.run(["redis-cli", "-s", agent.socket, *words], capture_output=True, text=True,
                                  timeout=PATIENCE, check=True).stdout.split()

        self.spawn("redis-cli", "-s", self.b.socket, "SUBSCRIBE", "bans", log=self.directory / "live")
        wait_for(lambda: "1" in self.lines("live"))
        run(self.a, "PUBLISH", "bans", "203.0.113.7")
        wait_for(lambda: "203.0.113.7" in self.lines("live"))
        _, cursor, *fields = run(self.b, "XREAD", "STREAMS", "bans", "0")
        self.assertEqual(fields, ["value", "203.0.113.7"])
        self.b.process.terminate()
        self.assertEqual(self.b.process.wait(PATIENCE), 0)
        run(self.a, "XADD", "bans", "*", "ip", "203.0.113.8")
        self.b.start()
        self.assertEqual(run(self.b, "XREAD", "BLOCK", "0", "STREAMS", "bans", cursor)[2:], ["ip", "203.0.113.8"])

    @unittest.skipUnless(redis, "redis-py is missing")
    def test_redis_py(self):
        a, b = (redis.Redis(unix_socket_path=str(agent.socket), client_name="test", socket_timeout=PATIENCE)
                for agent in (self.a, self.b))
        live = b.pubsub()
        live.psubscribe("ba*")
        messages = live.listen()
        self.assertEqual(next(messages)["type"], "psubscribe")
        binary = b"\xffBF\x01\x01a\x01b"  # It looks like encoded fields.
        a.publish("bans", binary)
        self.assertEqual(next(messages)["data"], binary)
        [[_, [(cursor, fields)]]] = b.xread({"bans": 0})
        self.assertEqual(fields, {b"value": binary})
        pipeline = a.pipeline(transaction=False)
        for number in range(3):
            pipeline.xadd("bans", {"n": number, "by": "me"})
        pipeline.execute()
        self.assertEqual(next(messages)["data"], b'{"n":"0","by":"me"}')
        for number in range(3):
            [[_, [(cursor, fields)]]] = b.xread({"bans": cursor}, count=1, block=0)
            self.assertEqual(int(fields[b"n"]), number)
        self.assertEqual(b.info()["bruit_members"], 2)
        live.close()

    @unittest.skipUnless(redis, "redis-py is missing")
    def test_keys_with_redis_py_and_redis_cli(self):
        a, b = (redis.Redis(unix_socket_path=str(agent.socket), socket_timeout=PATIENCE) for agent in (self.a, self.b))
        wait_for(lambda: self.b.status()["ready"])
        self.assertEqual(a.pipeline().set("k", b"\xff", ex=1000).mset({"j": 1}).execute(), [True, True])
        wait_for(lambda: b.mget("k", "j") == [b"\xff", b"1"])
        self.assertTrue(0 < b.ttl("k") <= 1000)
        self.assertEqual((b.delete("k"), list(b.scan_iter())), (1, [b"j"]))
        wait_for(lambda: a.get("k") is None)
        self.assertEqual(subprocess.check_output(["redis-cli", "-s", self.a.socket, "--scan"]), b"j\n")
        self.assertIn(b"1 strings with 1 bytes",
                      subprocess.check_output(["redis-cli", "-s", self.a.socket, "--bigkeys"]))
        with self.assertRaisesRegex(redis.ResponseError, "cannot be atomic"):
            a.lock("lock").acquire()

    @unittest.skipUnless(redis, "redis-py is missing")
    def test_the_default_pipeline_of_redis_py_is_a_transaction(self):
        a, b = (redis.Redis(unix_socket_path=str(agent.socket), db=1, socket_timeout=PATIENCE)
                for agent in (self.a, self.b))
        with self.assertRaises(redis.ResponseError):
            a.pipeline().xadd("orders", {"n": 0}).publish("orders", b"x" * (2**20 + 1)).execute()
        with self.assertRaisesRegex(redis.ResponseError, "only strings"):
            a.pipeline().xadd("orders", {"n": 0}).sadd("set", "member").execute()
        pipeline = a.pipeline().xadd("orders", {"n": 1}).xlen("orders").publish("news", "x").xadd("orders", {"n": 2})
        first, length, receivers, second = pipeline.execute()
        self.assertEqual((length, receivers), (1, 0))
        self.assertEqual(a.xrevrange("orders"), [(second, {b"n": b"2"}), (first, {b"n": b"1"})])
        wait_for(lambda: b.xlen("orders") == 2)
        self.assertEqual([fields for _, fields in b.xrange("orders")], [{b"n": b"1"}, {b"n": b"2"}])

    @unittest.skipUnless(os.path.isdir(os.environ.get("NODE_PATH", "") + "/redis"), "./check --all installs node-redis")
    def test_node_redis(self):
        subprocess.run(["node", Path(__file__).parent / "node/client.js", self.a.socket, self.b.socket],
                       timeout=PATIENCE, check=True)

    @unittest.skipUnless(os.path.isdir(os.environ.get("NODE_PATH", "") + "/keyv"), "./check --all installs Keyv")
    def test_keyv_works_across_two_agents_as_with_one_redis_server(self):
        wait_for(lambda: self.b.status()["ready"])
        for sockets in [self.redis_server()] * 2, [self.a.socket, self.b.socket]:
            subprocess.run(["node", Path(__file__).parent / "node/keyv.js", *sockets], timeout=PATIENCE, check=True)
