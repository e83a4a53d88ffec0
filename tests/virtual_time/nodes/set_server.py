"""A grow-only set that is replicated over TCP, and its adapter.

    set_server.py server [FLAW...]    no-sync, no-retry, forgetful (refuses reads after a restart), leak
    set_server.py adapter
"""
import json
import os
import socket
import sys
import threading
import time

PORT = 7000
NODE = os.environ["BRUIT_NODE"]
FLAWS = sys.argv[2:]


def ask(host, request):
    with socket.create_connection((host.encode(), PORT), timeout=1) as connection:
        connection.sendall(json.dumps(request).encode() + b"\n")
        reply = connection.makefile("rb").readline()
    if not reply:
        raise OSError("no reply")
    return json.loads(reply)


class Server:
    def __init__(self):
        path = os.path.join(os.environ["BRUIT_DIR"], "elements")
        self.has_restarted = os.path.exists(path)
        self.file = open(path, "a+b", buffering=0)
        self.file.seek(0)
        self.elements = set(map(int, self.file.read().split()))
        self.lock = threading.Lock()

    def store(self, elements):
        with self.lock:
            for element in sorted(set(elements) - self.elements):
                self.file.write(b"%d\n" % element)
                if "no-sync" not in FLAWS:
                    os.fsync(self.file.fileno())
                self.elements.add(element)
            return sorted(self.elements)

    def push(self, peer):
        pushed = []
        while True:
            time.sleep(0.2)
            elements = self.store([])
            try:
                if elements != pushed:
                    ask(peer, elements)
                pushed = elements
            except OSError:
                pushed = elements if "no-retry" in FLAWS else pushed

    def run(self):
        listener = socket.create_server(("", PORT))
        print(f"{NODE} listens in {os.environ['BRUIT_DIR']}", flush=True)
        if "leak" in FLAWS:  # The inode of a new pipe differs in each run.
            print("inode", os.fstat(os.pipe()[0]).st_ino, flush=True)
        for peer in os.environ["BRUIT_NODES"].split():
            if peer != NODE:
                threading.Thread(target=self.push, args=[peer]).start()
        while True:
            threading.Thread(target=self.answer, args=[listener.accept()[0]]).start()

    def answer(self, connection):
        with connection:
            try:
                request = connection.makefile("rb").readline()
                if request and not ("forgetful" in FLAWS and self.has_restarted):
                    connection.sendall(json.dumps(self.store(json.loads(request))).encode() + b"\n")
            except OSError:
                pass


def await_server():
    while True:
        try:
            return socket.create_connection((b"127.0.0.1", PORT)).close()
        except OSError:
            time.sleep(0.5)


def adapt():
    for line in sys.stdin:
        request = json.loads(line)
        body = request["body"]
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
        try:
            if body["type"] == "init":
                await_server()
            elif body["type"] == "add":
                ask("127.0.0.1", [body["element"]])
            elif body["type"] == "read":
                reply["value"] = ask("127.0.0.1", [])
        except OSError:
            reply.update(type="error", code=13)
        print(json.dumps({"src": NODE, "dest": request["src"], "body": reply}), flush=True)


Server().run() if sys.argv[1] == "server" else adapt()
