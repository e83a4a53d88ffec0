#!/usr/bin/env python3
"""Nodes whose bugs a search has to aim at: searched.py KIND [ARGUMENT...]. Each keeps its state by itself."""
import heapq
import json
import os
import select
import sys
import time

KIND, *ARGUMENTS = sys.argv[1:]
STARTED = time.monotonic()
timers, unread, me, peers = [], b"", None, []


def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def reply(request, **fields):
    body = request["body"]
    send(request["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})


def after(seconds, action):
    heapq.heappush(timers, (time.monotonic() + seconds, id(action), action))


def unique_id(request):
    return [me, request["src"], request["body"]["msg_id"]]


def starts_slowly(request):
    """Refuses requests for two seconds. With `wall-clock`, its ids repeat after a step of the clock."""
    if time.monotonic() - STARTED < 2:
        return reply(request, type="error", code=11)
    if "wall-clock" not in ARGUMENTS:
        return reply(request, id=unique_id(request))
    time.sleep(0.002)
    reply(request, id=[me, int(time.time() * 1000)])


def beat():
    for peer in peers:
        send(peer, {"type": "beat"})
    after(float(ARGUMENTS[0]), lambda: beat())


def leaks_timers(request):
    """Each beat of a peer starts one more repeating timer. A second argument names a file that it creates once it has
    many."""
    if len(timers) == 1500 and ARGUMENTS[1:]:
        open(ARGUMENTS[1], "w").close()
    if request["body"]["type"] == "beat":
        return after(float(ARGUMENTS[0]), lambda: beat())
    reply(request, id=unique_id(request))


def multiply():
    after(0.05, lambda: multiply())
    after(0.06, lambda: multiply())


def leaks_quietly(request):
    """Its first request starts timers that multiply and send nothing. Timers that are due come before input."""
    if not timers:
        multiply()
    reply(request, id=unique_id(request))


def chatters(request):
    """A correct node with one repeating timer."""
    if request["body"]["type"] != "beat":
        reply(request, id=unique_id(request))


def piles_up(request):
    """Each request starts one repeating timer, as retransmissions do during a cut."""
    if request["body"]["type"] != "beat":
        beat()
        reply(request, id=unique_id(request))


def bursts(request):
    """It beats at a steady rate, which becomes a hundred times as high at its first request after four seconds."""
    if request["body"]["type"] != "beat":
        if time.monotonic() - STARTED > 4:
            ARGUMENTS[0] = state.setdefault("interval", float(ARGUMENTS[0]) / 100)
        reply(request, id=unique_id(request))


def stops_for_good(request):
    """Refuses every request once it has missed the beats of its peers. With `returns`, that ends after 20 s."""
    now = time.monotonic()
    if now - state.get("heard", now) > 0.3:
        state["down until"] = now + (20 if "returns" in ARGUMENTS else 1e9)
    if request["body"]["type"] == "beat":
        state["heard"] = now
    elif now < state.get("down until", 0):
        reply(request, type="error", code=11)
    else:
        reply(request, id=unique_id(request))


def needs_all(request):
    """Answers a request once it has passed through every node."""
    body = request["body"]
    original, ahead = (body["request"], body["ahead"]) if body["type"] == "pass_on" else (request, [*peers, me])
    if ahead:
        return send(ahead[0], {"type": "pass_on", "request": original, "ahead": ahead[1:]})
    reply(original, id=unique_id(original))


def stops_reading(request):
    """A set without a disk, which refuses reads from its fifth addition on."""
    if request["body"]["type"] == "read" and len(state.get("set", [])) >= 5:
        return reply(request, type="error", code=11)
    reply(request, **apply(request["body"]))


def has_shards(request):
    """A correct store of keys, in which the key k belongs to the node k + ARGUMENTS[0], modulo the number of nodes."""
    body = request["body"]
    keys = [step[1] for step in body["txn"]] if "txn" in body else [body["key"]]
    is_owner = all(me == f"n{(key + int(ARGUMENTS[0])) % (len(peers) + 1)}" for key in keys)
    reply(request, **(apply(body) if is_owner else {"type": "error", "code": 11}))


def blocks_reads(request):
    """It syncs each change. After a restart it refuses reads for ARGUMENTS[1] seconds, or with `silently` ignores
    them."""
    body = request["body"]
    is_read = body["type"] == "read" or any(step[0] == "r" for step in body.get("txn", []))
    if is_read and "restarted" in state and time.monotonic() - STARTED < float(ARGUMENTS[1]):
        return None if "silently" in ARGUMENTS else reply(request, type="error", code=11)
    print(json.dumps(body), file=journal, flush=True)
    os.fdatasync(journal)
    reply(request, **apply(body))


def apply(body):
    """Carries out a request of any workload with a disk, and returns the fields of its reply."""
    kind = body["type"]
    if kind == "generate":
        state["id"] = state.get("id", 0) + 1
        return {"id": [me, state["id"]]}
    if "delta" in body:
        state["sum"] = state.get("sum", 0) + body["delta"]
    elif kind == "add":
        state.setdefault("set", []).append(body["element"])
    elif kind == "txn":
        for step in body["txn"]:
            if step[0] == "append":
                state.setdefault(step[1], []).append(step[2])
            else:
                step[2] = list(state.get(step[1], []))
        return {"txn": body["txn"]}
    elif "key" not in body:
        return {"value": state.get("sum", 0) if "counter" in ARGUMENTS else state.get("set", [])}
    elif kind == "write":
        state[body["key"]] = body["value"]
    elif body["key"] not in state:
        return {"type": "error", "code": 20}
    elif kind == "read":
        return {"value": state[body["key"]]}
    elif state[body["key"]] != body["from"]:
        return {"type": "error", "code": 22}
    else:
        state[body["key"]] = body["to"]
    return {}


def commit_group():
    group, waiting[:] = waiting[:], []
    journal.writelines(json.dumps(request["body"]) + "\n" for request in group)
    journal.flush()
    if "late" not in ARGUMENTS and not all(f"late-{request['body']['type']}" in ARGUMENTS for request in group):
        os.fdatasync(journal)
    while "overlap" in ARGUMENTS and select.select([0], [], [], 0)[0]:
        receive()
        journal.writelines(json.dumps(request["body"]) + "\n" for request in waiting)
        journal.flush()
        group, waiting[:] = group + waiting, []
    for request in group:
        reply(request, **apply(request["body"]))
    os.fdatasync(journal)


def commits_groups(request):
    """Its arguments are a directory, the seconds for which it collects a group, and `late` (it syncs after its
    replies), `late-cas` (it does so only for that type), `overlap` (it also acknowledges what arrived during the sync)
    or `right`."""
    waiting.append(request)
    if len(waiting) == 1:
        after(float(ARGUMENTS[1]), lambda: commit_group())


def open_journal():
    """It never syncs the file `identity`, without which it does not start again."""
    os.chdir(ARGUMENTS[0])
    if not os.path.exists("identity"):
        with open("identity", "w") as identity:
            identity.write("a node")
    elif not os.path.getsize("identity"):
        sys.exit("the file identity is empty")
    else:
        state["restarted"] = True
    file = open("journal", "a+")
    file.seek(0)
    for line in file:
        apply(json.loads(line))
    return file


def skews_writes(request):
    """n0 runs transactions under snapshot isolation, for 10 ms each. Other nodes hand them to it."""
    if me != "n0":
        return send("n0", {"type": "hand_on", "request": request})
    request = request["body"].get("request", request)
    steps = request["body"]["txn"]
    snapshot = {key: list(state.get(key, [])) for _, key, _ in steps}

    def commit():
        written = [key for verb, key, _ in steps if verb == "append"]
        if any(state.get(key, []) != snapshot[key] for key in written):
            return reply(request, type="error", code=30)
        for step in steps:
            if step[0] == "append":
                state[step[1]] = snapshot[step[1]] = [*snapshot[step[1]], step[2]]
            else:
                step[2] = snapshot[step[1]]
        reply(request, txn=steps)
    after(0.01, commit)


def receive():
    global unread, me, peers
    received = os.read(0, 1 << 16)
    if not received:
        sys.exit()
    *lines, unread = (unread + received).split(b"\n")
    for request in map(json.loads, lines):
        if request["body"]["type"] != "init":
            handle(request)
            continue
        me = request["dest"]
        peers = [node for node in request["body"]["node_ids"] if node != me]
        reply(request)
        if handle in (leaks_timers, chatters, bursts, stops_for_good):
            after(float(ARGUMENTS[0]), lambda: beat())


handle = globals()[KIND.replace("-", "_")]
state, waiting = {}, []
journal = open_journal() if handle in (commits_groups, blocks_reads) else None
while True:
    if handle is leaks_quietly and timers and timers[0][0] <= time.monotonic():
        heapq.heappop(timers)[2]()
    elif select.select([0], [], [], max(0, timers[0][0] - time.monotonic()) if timers else None)[0]:
        receive()
    else:
        heapq.heappop(timers)[2]()
