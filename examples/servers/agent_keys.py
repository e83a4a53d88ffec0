#!/usr/bin/env -S python3 -BS
"""The keys of bruit-agent, for the workload g-set. They converge but are not linearizable, so lin-kv does not apply.

An element is in the set if its key `added:N` exists and its key `draft:N` was deleted. The workload therefore reports
a lost element both if a write is lost and if a deleted key returns.
"""
import adapter
import resp


class Keys(adapter.Client):
    def __init__(self) -> None:
        self.agent = resp.Connection("127.0.0.1", 6379)

    def set_up(self) -> None:
        self.agent.call("DBSIZE")  # A new member replies with LOADING until it has all keys.

    def add(self, body: dict) -> None:
        element = body["element"]
        self.agent.call("SET", f"draft:{element}", "")
        # Without a transaction, a crash between these writes could leave a draft that a reader has not received yet.
        # That reader would show the element, and then lose it.
        self.agent.call("MULTI")
        self.agent.call("SET", f"added:{element}", "")
        self.agent.call("DEL", f"draft:{element}")
        self.agent.call("EXEC")

    def read(self, body: dict) -> dict:
        keys = {tuple(key.split(":")) for key in self.agent.call("KEYS", "*")}
        return {"value": sorted(int(element) for _, element in keys if ("draft", element) not in keys)}


adapter.run(Keys)
