"""The commands of docs/agent/redis.md and backup.md that use redis-cli or a Redis server."""
import subprocess

from harness import PATIENCE, Agent, AgentTest, recipe, wait_for


class Pages(AgentTest):
    def shell(self, agent: Agent, commands: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["sh", "-ec", commands], cwd=self.directory, env=self.shell_environment(agent),
                              capture_output=True, text=True, timeout=PATIENCE)

    def test_the_statistics_of_redis_show_which_commands_are_missing(self) -> None:
        agent, redis = self.agent("agent"), self.connect(self.redis_server())
        redis.pipeline([("SET", "lock", 1, "NX"), ("HSET", "h", "f", 1), ("CLIENT", "ID"),
                        ("CLIENT", "TRACKING", "OFF")])
        printed = self.shell(agent, recipe("agent/redis.md", "missing commands")).stdout
        self.assertCountEqual(printed.split(), ["hset", "client|tracking"])

    def test_only_the_check_of_the_page_notices_that_an_agent_is_loading(self) -> None:
        seed = self.agent("seed")
        seed.stop()
        agent = self.agent("agent", "--join", seed.listen)
        self.assertEqual(agent.call("PING"), "+PONG")
        self.assertIn("role:master", agent.call("INFO"))
        self.assertEqual(self.shell(agent, recipe("agent/redis.md", "health")).returncode, 1)
        seed.start()
        agent.wait_for_status(ready=True)
        self.assertEqual(self.shell(agent, recipe("agent/redis.md", "health")).returncode, 0)

    def test_a_read_from_now_continues_without_the_fetched_history(self) -> None:
        seed = self.agent("seed")
        seed.call("PUBLISH", "purges", "/old")
        seed.stop()
        agent = self.agent("agent", "--join", seed.listen)
        first, second = recipe("agent/redis.md", "nohistory").splitlines()
        reader = self.spawn("sh", "-ec", f"{first}\ntouch began\n{second}")
        wait_for((self.directory / "began").exists)
        seed.start()
        wait_for(lambda: agent.call("XLEN", "purges") == 1)
        seed.call("PUBLISH", "purges", "/new")
        reader.wait(PATIENCE)
        self.assertEqual([line for line in self.lines("others.log") if line.startswith("/")], ["/new"])

    def test_strings_move_from_redis_with_their_deadlines(self) -> None:
        agent, redis = self.agent(), self.connect(self.redis_server())
        redis.pipeline([("HSET", "cart", "f", 1), ("SELECT", 2), ("SET", "session:1", "x", "EX", 3600)])
        ended = self.shell(agent, recipe("agent/backup.md", "from Redis"))
        self.assertEqual(ended.returncode, 0, ended.stderr)
        _, value, ttl = agent.client().pipeline([("SELECT", 2), ("GET", "session:1"), ("TTL", "session:1")])
        self.assertEqual(value, "x")
        self.assertAlmostEqual(ttl, 3600, delta=PATIENCE)
        self.assertIn("WRONGTYPE", self.cli("export", "--force", "--socket", "redis.sock", check=False).stderr)
