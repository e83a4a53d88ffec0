"""A node for echo and broadcast with one beginner's mistake, or none.

    beginner.py [HABIT]
"""
import json
import sys
import threading

HABIT = sys.argv[1] if len(sys.argv) > 1 else ""
values, neighbours = [], []


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def retransmit():
    raise KeyError("pending")


if HABIT == "thread-dies":
    threading.Thread(target=retransmit).start()
for line in sys.stdin:
    message = json.loads(line)
    name, sender, body = message["dest"], message["src"], message["body"]
    kind = body["type"]
    if kind.endswith("_ok"):
        continue
    if kind == "tell":
        if body["x"] not in values:
            values.append(body["x"])
        continue
    reply = {"type": kind + "_ok", "in_reply_to": body["msg_id"]}
    if kind == "init":
        neighbours = [other for other in body["node_ids"] if other != name and HABIT != "thread-dies"]
    elif HABIT == "refuses":
        reply.update(type="error", code=11)
    elif kind == "echo":
        reply["echo"] = body["ecco" if HABIT == "crashes" and body["msg_id"] == 3 else "echo"]
    elif kind == "read":
        reply["messages"] = values
    elif kind == "broadcast":
        values.append(body["message"])
        for other in neighbours:
            send(name, other, {"type": "tell", "x": body["message"]})
    if HABIT == "swaps-" + kind:
        name, sender = sender, name
    send(name, sender, reply)
