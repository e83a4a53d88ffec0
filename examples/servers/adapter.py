"""The library of the adapters: a Maelstrom node that hands each request to a client of the server on its host.

An adapter derives a class from `Client`, and calls `run()` with it. See docs/workbench/servers.md.
"""
import json
import os
import queue
import socket
import sys
import threading
import time

# The environment that bruit gives to the server and to its adapter.
NODE = os.environ["BRUIT_NODE"]
NODES = os.environ["BRUIT_NODES"].split()
DIRECTORY = os.environ["BRUIT_DIR"]

# Maelstrom's error codes. Only OUTCOME_UNKNOWN allows that the operation has had an effect.
UNAVAILABLE = 11
OUTCOME_UNKNOWN = 13
KEY_MISSING = 20
PRECONDITION_FAILED = 22
TRANSACTION_CONFLICT = 30

TIMEOUT_SECONDS = 2
RETRY_SECONDS = 0.25

_stdout_lock = threading.Lock()


class Failed(Exception):
    """The operation certainly had no effect, and never will."""

    def __init__(self, code: int, text: str = "") -> None:
        super().__init__(text)
        self.code = code


class Client:
    """One session with the server. The constructor connects, and each type of request has a method of its name.

    Such a method takes the request's body, and returns the fields of the reply or None. It raises `Failed`, or an
    `OSError` if the outcome is unknown. After an `OSError` the session is replaced, so that a late response is never
    taken for that of the next request. Any other exception ends the adapter, which fails the test.
    """

    def set_up(self) -> None:
        """Prepares the server for the load, and raises `OSError` until the cluster is ready. Every node calls it."""


def connect(host: str, port: int) -> socket.socket:
    """Opens a TCP connection on which every call times out."""
    connection = socket.socket()
    connection.settimeout(TIMEOUT_SECONDS)
    connection.connect((host.encode(), port))  # For a str, Python would first load its slow IDNA codec.
    return connection


def run(client_class: type[Client]) -> None:
    """Serves the requests on stdin. Each client of the workload has a thread and a session of its own."""
    inboxes: dict[str, queue.SimpleQueue[dict]] = {}
    for line in sys.stdin:
        request = json.loads(line)
        kind, source = request["body"]["type"], request["src"]
        if kind == "init":
            _set_up_once(client_class)
        if kind in ("init", "topology"):
            _reply(request, {"type": f"{kind}_ok"})
            continue
        if source not in inboxes:
            inboxes[source] = queue.SimpleQueue()
            threading.Thread(target=_serve, args=(client_class, inboxes[source]), daemon=True).start()
        inboxes[source].put(request)


def _set_up_once(client_class: type[Client]) -> None:
    """A restarted node must not wait for its cluster, which a partition may hide. It must not set it up again either,
    because that would conceal the loss of a table or a stream."""
    marker = os.path.join(DIRECTORY, "adapter-is-set-up")
    if os.path.exists(marker):
        return
    last_reason = None
    while True:
        try:
            client_class().set_up()
            break
        except (OSError, Failed) as error:
            if str(error) != last_reason:
                last_reason = str(error)
                print(f"waiting for the server: {error}", file=sys.stderr)
            time.sleep(RETRY_SECONDS)
    os.mkdir(marker)


def _serve(client_class: type[Client], inbox: queue.SimpleQueue[dict]) -> None:
    client = None
    while True:
        request = inbox.get()
        kind = request["body"]["type"]
        reply: dict[str, object]
        try:
            client = client or client_class()
            reply = {"type": f"{kind}_ok", **(getattr(client, kind)(request["body"]) or {})}
        except Failed as error:
            reply = {"type": "error", "code": error.code, "text": str(error)}
        except OSError as error:
            # Without a session, the request was never sent.
            reply = {"type": "error", "code": OUTCOME_UNKNOWN if client else UNAVAILABLE, "text": str(error)}
            client = None
        except Exception:
            sys.excepthook(*sys.exc_info())
            os._exit(1)  # sys.exit() would end only this thread.
        _reply(request, reply)


def _reply(request: dict, body: dict) -> None:
    message = {"src": NODE, "dest": request["src"], "body": {**body, "in_reply_to": request["body"]["msg_id"]}}
    with _stdout_lock:
        print(json.dumps(message), flush=True)
