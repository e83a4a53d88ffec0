"""A lin-kv node that copies each write to its peers without a version, and logs each message that it receives."""
import json
import sys

store = {}
peers = []
for line in sys.stdin:
    print("Received", line.strip(), file=sys.stderr, flush=True)
    message = json.loads(line)
    body = message["body"]
    outgoing = []
    if body["type"] == "init":
        peers = [name for name in body["node_ids"] if name != body["node_id"]]
    if body["type"] in ("write", "copy"):
        store[body["key"]] = body["value"]
        print("stores", body["value"], file=sys.stderr, flush=True)
    if body["type"] == "write":
        outgoing = [(peer, {"type": "copy", "key": body["key"], "value": body["value"]}) for peer in peers]
    if body["type"] != "copy":
        result = {"value": store.get(body["key"])} if body["type"] == "read" else {}
        outgoing.append((message["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **result}))
    for receiver, sent in outgoing:
        print(json.dumps({"src": message["dest"], "dest": receiver, "body": sent}), flush=True)
