#!/usr/bin/env -S python3 -BS
"""A set in Redis with Sentinel, for the workload g-set."""
import adapter
import resp


class RedisSet(adapter.Client):
    def __init__(self) -> None:
        self.sentinel = resp.Connection("127.0.0.1", 26379)
        self.connections: dict[str, resp.Connection] = {}

    def primary(self) -> resp.Connection:
        """The server that this node's Sentinel takes for the primary now."""
        host, port = self.sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main")
        if host not in self.connections:
            self.connections[host] = resp.Connection(host, int(port))
        return self.connections[host]

    def set_up(self) -> None:
        peers = len(adapter.NODES) - 1
        if len(self.sentinel.call("SENTINEL", "SENTINELS", "main")) < peers:
            raise OSError("the Sentinels have not found each other")
        if self.primary().call("INFO", "replication").count("state=online") < peers:
            raise OSError("a replica has not synced")

    def add(self, body: dict) -> None:
        self.primary().call("SADD", "set", body["element"])

    def read(self, body: dict) -> dict:
        return {"value": sorted(map(int, self.primary().call("SMEMBERS", "set")))}


adapter.run(RedisSet)
