"""After a start, the writes that could let an old value return wait for the first sync of the keys."""
from harness import AgentTest, repeated_if_late, request, wait_for


class FirstSync(AgentTest):
    @repeated_if_late
    def test_a_write_just_after_a_start_replaces_the_value_of_the_downtime(self) -> None:
        writes = {"set": [("SET", "set", "new", "PX", 1)], "psetex": [("PSETEX", "psetex", 1, "new")],
                  "multi": [("MULTI",), ("SET", "multi", "new", "PX", 1), ("EXEC",)],
                  "expire": [("SET", "expire", "new"), ("PEXPIRE", "expire", 1)], "del": [("DEL", "del")]}
        a, b = self.cluster("ab")
        b.stop()
        a.client().pipeline([("SET", key, "old") for key in [*writes, "loading"]])
        c = self.agent("c", "--join", f"127.0.0.1:{self.reserve_port()}")
        c.stop()
        c.flags[1] = a.listen
        for agent, pipelines in (b, writes), (c, {"loading": [("SET", "loading", "new", "PX", 1)]}):
            a.pause()
            with self.within(5):  # The writes wait this long for the sync.
                agent.start()
                clients = {key: agent.client() for key in pipelines}
                for key, client in clients.items():
                    client.socket.sendall(b"".join(request(*command) for command in pipelines[key]))
                self.assertEqual(agent.client().pipeline([("SET", "plain", 1), ("PUBLISH", "t", 1)]), ["+OK", 0])
                a.resume()
                for key, client in clients.items():
                    self.assertIn([client.read() for _ in pipelines[key]][-1], ("+OK", ["+OK"], 1), key)
            agent.wait_for_status(ready=True)
            agent.call("WAIT", 1, 0)
        wait_for(lambda: [agent.call("KEYS", "*") for agent in (a, b, c)] == [["plain"]] * 3, "the keys to expire")

    def test_an_isolated_agent_accepts_the_write(self) -> None:
        agent = self.agent("a", "--join", f"127.0.0.1:{self.reserve_port()}")
        self.assertEqual(agent.call("SET", "k", 1, "EX", 100), "+OK")
