#!/usr/bin/env python3
"""failing.py BEHAVIOUR [ARGUMENT]: a node for tests of verdicts and of logs. It logs each request."""
import json
import sys
import threading

behaviour, argument = (sys.argv[1:] + [""])[:2]
store = {}
peers, values = [], []


def send(source, destination, body):
    print(json.dumps({"src": source, "dest": destination, "body": body}), flush=True)


def register(body):
    """Two nodes are correct together if only n0 gets here."""
    if body["type"] == "read" and body["key"] in store and argument == "fixed":
        return {"value": store[body["key"]]}
    if body["type"] == "write":
        store[body["key"]] = body["value"]
        return {}
    if body["type"] == "cas" and store.get(body["key"]) == body["from"]:
        store[body["key"]] = body["to"]
        return {}
    return {"type": "error", "code": 22 if body["type"] == "cas" and body["key"] in store else 20}


def raise_error():
    raise KeyError("the first failure")


def generate(me, count):
    if behaviour == "repeats-and-spins" and count == 20:
        while True:
            pass
    if behaviour == "crashes" and count == 3 and me == "n1":
        threading.Thread(target=raise_error).start()
    if behaviour == "crashes" and count == 30 and me == "n0":
        raise KeyError("the second failure")
    if behaviour == "floods":
        sys.stderr.write(f"<b>{'x' * 96}\n" * 5000)
    if behaviour == "reads":
        with open(argument) as file:
            file.read()
    repeats = behaviour == "repeats-and-spins" or (behaviour in ("floods", "hostile") and count in (49, 50))
    return {"id": f"{me}-{(count + 1) // 2 if repeats else count + 1000}"}


for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    client, me, body = message["src"], message["dest"], message["body"]
    print(f"request {count}", argument if behaviour == "hostile" else "", file=sys.stderr, flush=True)
    reply = {}
    if body["type"] == "init":
        if behaviour == "needs-peers":
            body["node_ids"][1]
        peers = [node for node in body["node_ids"] if node not in (me, argument)]
    elif behaviour == "omits-peer":
        if body["type"] in ("broadcast", "tell"):
            values.append(body["message"])
        if body["type"] == "tell":
            continue
        for peer in peers if body["type"] == "broadcast" else []:
            send(me, peer, {"type": "tell", "message": body["message"]})
        reply = {"messages": values} if body["type"] == "read" else {}
    elif body["type"] == "generate":
        reply = generate(me, count)
    elif me != "n0":
        send(client, "n0", body)  # under the client's name, as the Raft of Maelstrom's tutorial does
        continue
    else:
        reply = register(body)
    send(me, client, {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **reply})
