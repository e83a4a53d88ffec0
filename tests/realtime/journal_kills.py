#!/usr/bin/env python3
"""Kills a node again and again under load, and looks for what it has acknowledged.

    journal_kills.py PROGRAM FOLDER [SECONDS] [RATE]

PROGRAM is a broadcast node of ours; its journal is kept in FOLDER, which must be empty. A cluster of one: nobody
else can bring anything back. Exit code 1 if an acknowledged value is missing.
"""
import json
import random
import subprocess
import sys
import threading
import time

program, folder = sys.argv[1:3]
seconds = float(sys.argv[3]) if len(sys.argv) > 3 else 120
rate = float(sys.argv[4]) if len(sys.argv) > 4 else 1000


def line(kind, number, **fields):
    body = {"type": kind, "msg_id": number, **fields}
    return json.dumps({"src": "c1", "dest": "n1", "body": body}) + "\n"


class Node:
    def __init__(self, acknowledged):
        self.process = subprocess.Popen(
            [program, "--journal", folder], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.process.stdin.write(line("init", 0, node_id="n1", node_ids=["n1"]))
        self.process.stdin.flush()
        answer = json.loads(self.process.stdout.readline())["body"]
        if answer["type"] != "init_ok":
            sys.exit(answer["text"])
        self.acknowledged = acknowledged
        self.reader = threading.Thread(target=self.read)
        self.reader.start()

    def read(self):
        for text in self.process.stdout:
            if not text.endswith("\n"):
                return  # cut off by the kill
            body = json.loads(text)["body"]
            if body["type"] == "broadcast_ok":
                self.acknowledged.add(body["in_reply_to"])

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.reader.join()


random.seed(1)
acknowledged = set()
sent = kills = 0
end = time.monotonic() + seconds
while time.monotonic() < end:
    node = Node(acknowledged)
    dies = time.monotonic() + random.uniform(0.05, 1)
    begun, first = time.monotonic(), sent
    while time.monotonic() < dies:
        due = first + int((time.monotonic() - begun) * rate)
        node.process.stdin.write("".join(line("broadcast", n, message=n) for n in range(sent + 1, due + 1)))
        node.process.stdin.flush()
        sent = max(sent, due)
        time.sleep(0.001)
    node.kill()
    kills += 1

last = subprocess.run([program, "--journal", folder], text=True, stdout=subprocess.PIPE, check=True,
                      input=line("init", 0, node_id="n1", node_ids=["n1"]) + line("read", 1))
held = json.loads(last.stdout.splitlines()[1])["body"]["messages"]
missing = acknowledged - set(held)
print(f"{kills} kills, {sent} values sent, {len(acknowledged)} acknowledged, {len(held)} there, {len(missing)} missing, "
      f"{len(held) - len(set(held))} twice")
sys.exit(1 if missing or len(held) != len(set(held)) else 0)
