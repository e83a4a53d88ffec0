"""n0 has the data. n1 relays each request to it, and calls it failed if a few pings pass without an answer.

The pings have numbers, so they are no heartbeats. A poll never returns a message.
"""
import json
import queue
import sys
import threading
import time

events = queue.Queue()
registers, relayed, offsets = {}, [], {}


def read_input():
    for line in sys.stdin:
        events.put(json.loads(line))


def tick():
    while True:
        time.sleep(0.04)
        events.put(None)


def send(node, to, body):
    print(json.dumps({"src": node, "dest": to, "body": body}), flush=True)


def answer(request):
    reply = {"type": request["type"] + "_ok", "in_reply_to": request.get("msg_id")}
    if request["type"] == "write":
        registers[request["key"]] = request["value"]
    elif request["type"] == "read":
        reply["value"] = registers[request["key"]]
    elif request["type"] == "send":
        reply["offset"] = offsets[request["key"]] = offsets.get(request["key"], -1) + 1
    return {**reply, **{"poll": {"msgs": {}}, "list_committed_offsets": {"offsets": {}}}.get(request["type"], {})}


threading.Thread(target=read_input, daemon=True).start()
node, ticks = None, 1000
while True:
    message = events.get()
    if message is None:
        ticks += 1
        send(node, "n1" if node == "n0" else "n0", {"type": "ping", "count": ticks})
        while relayed and relayed[0][0] < ticks:
            _, client, number = relayed.pop(0)
            send(node, client, {"type": "error", "code": 11, "in_reply_to": number})
        continue
    body = message["body"]
    if body["type"] == "init":
        node = body["node_id"]
        if len(body["node_ids"]) > 1:
            threading.Thread(target=tick, daemon=True).start()
    if body["type"] == "relay":
        answer({"type": "write", "key": body["slot"], "value": body["content"]})
    elif body["type"] == "write" and node == "n1":
        relayed.append((ticks + 5, message["src"], body["msg_id"]))
        send(node, "n0", {"type": "relay", "slot": body["key"], "content": body["value"]})
    elif body["type"] != "ping":
        send(node, message["src"], answer(body))
