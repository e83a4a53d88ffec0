"""A node for any workload that keeps its state as JSON in one key of seq-kv.

    on_seq_kv.py HABIT [set]

Habits that fail because of stale replies:
    plain       returns what it reads, and retries a swap that fails
    confirms    also "confirms" a read with a swap that changes nothing
    overwrites  writes instead of swapping
    swaps-once  ignores a swap that fails
    crashes     assumes that the key exists once another node has written it
Habits that are safe from stale replies, but have another bug:
    drops       acknowledges every fifth update without storing it
    doubles     applies every fifth update twice
"""
import copy
import sys
import uuid
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2] / "wrong_nodes"))
from right_node import Alone, Caller  # noqa: E402

HABIT = sys.argv[1]
FIELDS = ("values", "sum", "registers", "logs", "next", "committed", "state", "count")
UPDATES = ("add", "broadcast", "write", "send", "txn")


class State(Alone):
    def generate(self, body):
        self.count += 1
        return {"id": self.count}

    def load(self, stored):
        stored = copy.deepcopy(stored)
        for name in FIELDS:
            blank = getattr(Alone(), name)
            setattr(self, name, type(blank)(stored.get(name, blank)))

    def stored(self):
        """Dictionaries become pairs, which keeps the types of their keys."""
        values = {name: getattr(self, name) for name in FIELDS if getattr(self, name)}
        return {name: [list(pair) for pair in value.items()] if isinstance(value, dict) else value
                for name, value in values.items()}


class OnSeqKv(Caller):
    state = State()

    def get(self):
        reply = self.call("seq-kv", type="read", key="state")
        if HABIT in ("drops", "doubles"):
            self.call("seq-kv", type="write", key="barrier", value=str(uuid.uuid4()))
            reply = self.call("seq-kv", type="read", key="state")
        if HABIT == "crashes" and self.name != "n0":
            return reply["value"]
        return reply.get("value", {})

    def swap(self, before, after):
        return self.call("seq-kv", type="cas", key="state", create_if_not_exists=True,
                         **{"from": before, "to": after})["type"] == "cas_ok"

    def act(self, body):
        if body["type"] in ("init", "topology"):
            self.state.act(body)
            return super().act(body)
        is_faulty = body["type"] in UPDATES and self.every(5)
        while True:
            before = self.get()
            self.state.load(before)
            answer = copy.deepcopy(self.state.act(body))
            if is_faulty and HABIT == "doubles":
                self.state.act(body)
            after = self.state.stored()
            if (after == before and HABIT != "confirms") or (is_faulty and HABIT == "drops"):
                return answer
            if HABIT == "overwrites":
                self.call("seq-kv", type="write", key="state", value=after)
                return answer
            if self.swap(before, after) or HABIT == "swaps-once":
                return answer


OnSeqKv().run()
