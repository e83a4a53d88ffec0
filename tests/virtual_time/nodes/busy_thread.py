#!/usr/bin/env python3
"""A correct echo node with a thread that spins for as long as the node runs."""
import ctypes
import json
import sys
import threading

libc, spin_lock = ctypes.CDLL(None), ctypes.byref(ctypes.c_int())
libc.pthread_spin_init(spin_lock, 0)
libc.pthread_spin_lock(spin_lock)
threading.Thread(target=libc.pthread_spin_lock, args=(spin_lock,), daemon=True).start()
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body:
        reply["echo"] = body["echo"]
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
