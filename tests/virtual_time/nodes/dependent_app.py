"""An API that depends on a store, with one bug or habit for each fault of dependencies_test.py.

    dependent_app.py store        counts the orders in memory
    dependent_app.py api HABIT    passes POST /order and GET /count on to the store
    dependent_app.py call REQUEST sends it, and fails unless it succeeds
"""
import _queue
import _socket
import sys
import time

from tiny_http import ask, connect, serve, spawn

role, *arguments = sys.argv[1:]
orders, addresses, slots, open_requests = [], [], [1] * 5, []
pool = _queue.SimpleQueue()
for connection in range(8):
    pool.put(connection)
is_linked = True


def store(request, *_):
    if request.startswith("POST"):
        orders.append(1)
    return 200, len(orders)


def correct(request):
    return ask("store", request)


def leaking(request):
    """An error of the store keeps its slot, although a lost connection does not."""
    if not slots:
        return 500, "no slot is left"
    slots.pop()
    status = 200
    try:
        status, value = correct(request)
    finally:
        if status == 200:
            slots.append(1)
    return status, value


def deadlocking(request):
    """It takes a second connection while it holds the first."""
    first = pool.get()
    time.sleep(0.02)
    pool.put(pool.get())
    pool.put(first)
    return correct(request)


def shedding(request):
    """It drops the oldest requests, so that only two wait."""
    open_requests.append(ticket := object())
    del open_requests[:-2]
    time.sleep(0.02)
    return correct(request) if ticket in open_requests else (429, "")


def caching(request):
    """It resolves the name only once."""
    if not addresses:
        addresses.append(_socket.gethostbyname("store"))
    return ask(addresses[0], request)


def stay_linked():
    """It reconnects after every failure, except if a new connection is closed at once."""
    global is_linked
    while is_linked:
        time.sleep(1)
        try:
            is_linked = connect("store", 0.02).recv(1) != b""
        except OSError:
            pass


def linked(request):
    return correct(request) if is_linked else (500, "the link is gone")


if role == "store":
    serve(store)
elif role == "api":
    if arguments[0] == "linked":
        spawn(stay_linked)
    serve(lambda request, *_: globals()[arguments[0]](request))
else:
    status, value = ask("api", arguments[0])
    assert status == 200, f"status {status}: {value}"
    print(value)
