#!/usr/bin/env python3
"""A broadcast node that loses no value during a partition: challenge 3c.

A node forwards each new value, and retransmits it until the neighbour has acknowledged it.
"""
import json
import sys
import threading
import time

lock = threading.Lock()  # one thread reads stdin, and another retransmits
name = None
values = []  # the result of a read
unconfirmed = {}  # neighbour -> values that it may not have yet


def send(to, body):
    print(json.dumps({"src": name, "dest": to, "body": body}), flush=True)


def learn(new, giver):
    """Stores the new values, and sends them to every neighbour except their sender."""
    new = [value for value in new if value not in values]
    values.extend(new)
    for neighbour, owed in unconfirmed.items():
        if neighbour != giver and new:
            owed.extend(new)
            send(neighbour, {"type": "gossip", "values": new})


def repeat():
    while True:
        time.sleep(1)
        with lock:
            for neighbour, owed in unconfirmed.items():
                if owed:
                    send(neighbour, {"type": "gossip", "values": owed})


def handle(message):
    global name, unconfirmed
    sender, body = message["src"], message["body"]
    answer = {"type": body["type"] + "_ok"}
    match body["type"]:
        case "init":
            name = body["node_id"]
        case "topology":
            unconfirmed = {neighbour: [] for neighbour in body["topology"][name]}
        case "broadcast":
            learn([body["message"]], sender)
        case "read":
            answer["messages"] = values
        case "gossip":
            learn(body["values"], sender)
            answer["values"] = body["values"]
        case "gossip_ok":
            unconfirmed[sender] = [value for value in unconfirmed[sender] if value not in body["values"]]
            return
    if "msg_id" in body:
        answer["in_reply_to"] = body["msg_id"]
    send(sender, answer)


threading.Thread(target=repeat, daemon=True).start()
for line in sys.stdin:
    with lock:
        handle(json.loads(line))
