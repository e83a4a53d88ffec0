#!/usr/bin/env -S python3 -BS
"""A topic of bruit-agent, for the workload broadcast.

The workload checks that every acknowledged value reaches every agent. Each read also checks the agent's other
guarantees: it delivers the values of a publisher once and in order, and has no gap while retention drops nothing.
"""
import os

import adapter
import resp


class Topic(adapter.Client):
    def __init__(self) -> None:
        self.agent = resp.Connection("127.0.0.1", 6379)
        self.session = os.urandom(8).hex()
        self.published = 0

    def broadcast(self, body: dict) -> None:
        self.published += 1
        self.agent.call("XADD", "topic", "*", "value", f"{self.session} {self.published} {body['message']}")

    def read(self, body: dict) -> dict:
        messages = []
        delivered: dict[str, int] = {}
        for _, fields in self.agent.call("XRANGE", "topic", "-", "+"):
            assert fields[0] == "value", f"the topic has a gap: {fields}"
            session, number, message = fields[1].split()
            delivered[session] = delivered.get(session, 0) + 1
            assert int(number) == delivered[session], f"value {message} is repeated or out of order"
            messages.append(int(message))
        return {"messages": messages}


adapter.run(Topic)
