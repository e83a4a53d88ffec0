#!/usr/bin/env python3
"""The node of examples/broadcast.go. Its argument chooses how it waits for the next retransmission: see WAYS."""
import json
import os
import random
import select
import signal
import sys
import threading
import time

name = None
values = set()
unacknowledged = {}


def send(destination, **body):
    os.write(1, (json.dumps({"src": name, "dest": destination, "body": body}) + "\n").encode())


def handle(line):
    global name
    request = json.loads(line)
    body, reply = request["body"], {}
    if body["type"] == "init":
        name = body["node_id"]
        unacknowledged.update({peer: set() for peer in set(body["node_ids"]) - {name}})  # in the order of their hashes
    elif body["type"] == "broadcast":
        for known in (values, *unacknowledged.values()):
            known.add(body["message"])
    elif body["type"] == "read":
        reply["messages"] = list(values)
    elif body["type"] == "gossip":
        values.update(body["messages"])
        return send(request["src"], type="gossip_ok", messages=body["messages"])
    elif body["type"] == "gossip_ok":
        return unacknowledged.get(request["src"], set()).difference_update(body["messages"])
    send(request["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)


def retransmit():
    """Returns the seconds until the next call."""
    for peer, pending in unacknowledged.items():
        if pending:
            send(peer, type="gossip", messages=list(pending))
    return random.uniform(0.1, 0.2)


def with_thread(wait):
    lock = threading.Lock()

    def repeat():
        while True:
            with lock:
                delay = retransmit()
            wait(delay)

    threading.Thread(target=repeat, daemon=True).start()
    for line in sys.stdin:
        with lock:
            handle(line)


def with_asyncio():
    import asyncio

    async def repeat():
        while True:
            await asyncio.sleep(retransmit())

    async def main():
        reader = asyncio.StreamReader()
        await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
        task = asyncio.create_task(repeat())
        async for line in reader:
            handle(line)
        task.cancel()

    asyncio.run(main())


def with_alarm():
    signal.signal(signal.SIGALRM, lambda *_: signal.setitimer(signal.ITIMER_REAL, retransmit()))
    signal.setitimer(signal.ITIMER_REAL, 0.1)
    for line in sys.stdin:
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
        handle(line)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGALRM])


def with_select(timeout_max):
    unparsed, due = b"", 0
    while True:
        if select.select([0], [], [], min(timeout_max, max(0, due - time.monotonic())))[0]:
            *lines, unparsed = (unparsed + (os.read(0, 65536) or sys.exit())).split(b"\n")
            for line in lines:
                handle(line)
        if time.monotonic() >= due:
            due = time.monotonic() + retransmit()


WAYS = {
    "threads": lambda: with_thread(threading.Event().wait),
    "asyncio": with_asyncio,
    "alarm": with_alarm,
    "select": lambda: with_select(1),
    "busy-select": lambda: with_select(0),
    "child": lambda: with_thread(lambda delay: os.system(f"sleep {delay}")),
}
WAYS[sys.argv[1]]()
