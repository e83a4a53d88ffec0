"""Services whose requests hang, and correct ones that only look so.

    hanging_app.py worker           replies after 50 ms
    hanging_app.py api [single]     serves the requests of ROUTES, with `single` on one connection at a time
    hanging_app.py call REQUEST...  sends each on one connection, and waits for at most 5 s
    hanging_app.py listen REQUEST   sends it, and 1 s later posts a message, which the request awaits
"""
import _thread
import sys
import time

from tiny_http import ask, call, connect, serve, spawn

writing, messages = [], []


def wait_forever():
    time.sleep(1e6)


def work(on_error):
    try:
        return ask("worker", "POST /work")
    except OSError:
        on_error()
        return 504, ""


def write():
    writing.append(1)
    try:
        return ask("worker", "POST /work")
    finally:
        writing.pop()


def publish():
    messages.append(ask("worker", "POST /work"))
    arrival.release()
    return 200, ""


def poll():
    arrival.acquire()
    return 200, ""


def stream(peer, head):
    peer.sendall(head + b"\r\n\r\n")
    wait_forever()


arrival = _thread.allocate_lock()
arrival.acquire()
ROUTES = {
    "POST /forgotten": lambda _: work(wait_forever),
    "POST /proxied": lambda _: work(lambda: time.sleep(60)),
    "POST /slow": lambda _: work(lambda: time.sleep(300)),
    "PUT /profile": lambda _: write(),
    "GET /profile": lambda _: wait_forever() if writing else (200, ""),
    "POST /message": lambda _: publish(),
    "GET /poll": lambda _: poll(),
    "GET /events": lambda peer: stream(peer, b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream"),
    "GET /socket": lambda peer: stream(peer, b"HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket"),
}

role, *arguments = sys.argv[1:]
if role == "worker":
    serve(lambda *_: time.sleep(0.05) or (200, ""))
elif role == "api":
    serve(lambda request, _, peer: ROUTES[request](peer),
          start=(lambda function, *rest: function(*rest)) if arguments else spawn)
elif role == "listen":
    spawn(lambda: time.sleep(1) or ask("api", "POST /message"))
    call(listener := connect("api"), arguments[0])
    time.sleep(5)
else:
    api = connect("api")
    for each in arguments:
        assert call(api, each)[0] == 200, each
