"""A broadcast node of one thread, with batches and retries, and the bugs of learners: learner.py [BUG [TEXT]].

The nodes form a tree in which each has up to four children. Without a bug, the node passes challenges 3b, 3c and 3e.
"""
import itertools
import json
import os
import select
import sys
import time

BUG = sys.argv[1] if len(sys.argv) > 1 else ""
TICK = 0.1
RETRY_AFTER = 0.05 if BUG.startswith("impatient") else 0.5
TRIES_MAX = {"gives-up": 10, "never-retries": 1}.get(BUG)


class Node:
    def __init__(self):
        self.name, self.peers, self.seen = None, [], set()
        self.queued = {}     # by peer: the values of its next batch
        self.in_flight = {}  # by msg_id: the batches without an acknowledgement
        self.ids = itertools.count(1)

    def send(self, to, **body):
        os.write(1, json.dumps({"src": self.name, "dest": to, "body": body}).encode() + b"\n")

    def join_tree(self, name, names):
        self.name, index = name, names.index(name)
        self.peers = names[4 * index + 1:4 * index + 5] + ([names[(index - 1) // 4]] if index else [])
        if BUG.startswith(("storm", "ignores-duplicates", "floods-and")):  # These need a second path.
            self.peers = [peer for peer in names if peer != name]
        if BUG == "needs-25-nodes":
            self.peers = [names[12]] if index != 12 else names[:12] + names[13:]
        if BUG == "logs":
            print(sys.argv[2], file=sys.stderr, flush=True)
        if BUG == "circle":
            self.peers = [names[(index + 1) % len(names)]]
        self.queued = {peer: set() for peer in self.peers}

    def learn(self, values, source):
        new = set(values) - self.seen
        self.seen |= new
        for peer in self.peers:
            if peer == source:
                continue
            if BUG == "storm-with-replies":
                self.send(peer, type="relay", msg_id=next(self.ids), values=values)
            elif BUG in ("storm", "circle"):
                self.send(peer, type="relay", values=values)
            elif BUG == "overwrites-queue" and new:
                self.queued[peer] = set(new)
            else:
                self.queued[peer] |= new

    def on_acknowledgement(self, source, number):
        if BUG == "ignores-acknowledgements":
            return
        batch = self.in_flight.pop(number, None)
        if BUG.endswith("clears-later-values"):
            self.queued[source].clear()
        if BUG == "first-acknowledgement-ends-retries" and batch:
            for other in self.in_flight.values():
                other["values"] -= batch["values"]

    def handle(self, source, body):
        """Returns the fields of the reply, or None for no reply."""
        kind = body["type"]
        if kind in ("batch_ok", "relay_ok"):
            return self.on_acknowledgement(source, body["in_reply_to"])
        if kind == "init":
            self.join_tree(body["node_id"], body["node_ids"])
        elif kind == "broadcast":
            self.learn([body["message"]], source)
        elif kind in ("batch", "relay"):
            is_duplicate = self.seen.issuperset(body["values"])
            self.learn(body["values"], source)
            if BUG in ("storm", "circle") or (is_duplicate and BUG.startswith("ignores-duplicates")):
                return None
        return {"messages": sorted(self.seen)} if kind == "read" else {}

    def retry(self, now):
        for number, batch in list(self.in_flight.items()):
            if now < batch["due"] or batch["tries"] == TRIES_MAX:
                continue
            batch.update(due=now + RETRY_AFTER, tries=batch["tries"] + 1)
            if BUG.endswith("with-new-ids"):
                self.in_flight[number := next(self.ids)] = self.in_flight.pop(batch["id"])
                batch["id"] = number
            self.send(batch["peer"], type="batch", msg_id=number, values=sorted(batch["values"]))

    def tick(self, now):
        for peer, values in self.queued.items():
            if len(values) >= (3 if BUG == "waits-for-full-batch" else 1):
                number = next(self.ids)
                self.in_flight[number] = {"id": number, "peer": peer, "values": set(values), "due": now, "tries": 0}
                values.clear()
            if BUG == "gossips-too" and self.seen:
                self.send(peer, type="batch", msg_id=next(self.ids), values=sorted(self.seen))
        self.retry(now)

    def run(self):
        due, pending = time.monotonic() + TICK, b""
        while True:
            if select.select([0], [], [], max(0, due - time.monotonic()))[0]:
                if not (data := os.read(0, 65536)):
                    return
                *lines, pending = (pending + data).split(b"\n")
                for message in map(json.loads, lines):
                    body = message["body"]
                    if (fields := self.handle(message["src"], body)) is not None:
                        self.send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **fields)
            if (now := time.monotonic()) >= due:
                due = now + TICK
                self.tick(now)


Node().run()
