"""Services that lose what they have acknowledged, and correct ones that only look so.

    forgetful_app.py store         keeps a value for each path in a synced file
    forgetful_app.py stub          does so in memory
    forgetful_app.py api DESIGN    serves the function of that name
    forgetful_app.py subscriber    tells the api each second that it is connected, and never reconnects
    forgetful_app.py LOAD          runs the function of that name, on one connection that it never reopens
"""
import posix
import sys
import time

from tiny_http import ask, call, connect, serve, spawn

DIRECTORY = posix.environ[b"BRUIT_DIR"].decode()
memory, pool = {}, []


def in_file(request, value, syncs=True):
    method, path = request.split()
    if method == "GET":
        file = posix.open(DIRECTORY + path, posix.O_RDONLY | posix.O_CREAT)
        return 200, posix.read(file, 99).decode()
    file = posix.open(DIRECTORY + path, posix.O_WRONLY | posix.O_CREAT | posix.O_APPEND)
    posix.write(file, value.encode())
    if syncs:
        posix.fsync(file)
    return 200, ""


def in_memory(request, value):
    method, path = request.split()
    if method != "GET":
        memory[path] = value
    return 200, memory.get(path, "")


def durable(request, value):
    return ask("store", request, value)


def unsynced(request, value):
    return in_file(request, value, syncs=False)


def early(request, value):
    if request.startswith("GET"):
        return in_memory(request, value) if memory else durable(request, value)
    spawn(lambda: time.sleep(2) or durable(request, value))
    return in_memory(request, value)


def cached(request, value):
    durable("GET /other", "")
    return in_memory(request, value)


def stubbed(request, value):
    return ask("stub", request, value)


def session(request, value):
    if request.startswith("GET") and not memory:
        return 401, ""
    memory["session"] = True
    return durable(request, value)


def on_pool(host, request, value):
    """Like many pools, it reconnects only after a failed call."""
    peer = pool.pop() if pool else connect(host)
    reply = call(peer, request, value)
    pool.append(peer)
    return reply


def pooled(request, value):
    return on_pool("store", request, value)


def swallowing(request, value):
    """Its pool drops a connection that the store has closed. Any other error yields an empty value."""
    try:
        if pool:
            pool[0].settimeout(0.01)
            pool[0].recv(1)
            pool.clear()
    except TimeoutError:
        pool[0].settimeout(5)
    except OSError:
        pool.clear()
    try:
        return pooled(request, value)
    except OSError:
        return 200, ""


def notifying(request, value):
    reply = durable(request, value)
    on_pool("stub", "PUT /changed", "yes")
    return reply


def warming(request, value):
    """After a restart, it misses its data for 30 s."""
    if request.startswith("GET") and not memory and time.monotonic() < STARTED + 30:
        return 200, ""
    memory["is_warm"] = True
    return durable(request, value)


def subscribed(request, value):
    if request == "PUT /alive":
        memory["heard"] = time.monotonic()
    return durable(request, value) if time.monotonic() - memory.get("heard", -9) < 2 else (200, "")


def route(design, request, value, peer):
    if request == "GET /broken":
        memory["errors"] = memory.get("errors", 0) + 1
        return 500, memory["errors"]
    if request == "GET /time":
        return 200, time.time()
    if request == "GET /events":
        return peer.sendall(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n")
    return design(request, value)


def read_back(api, expected="a"):
    reply = call(api, "GET /note")
    assert reply == (200, expected), f"the note is {reply}"


def write_and_read(api):
    call(api, "POST /note", "a")
    read_back(api)


def write_twice(api):
    call(api, "POST /note", "a")
    call(api, "POST /note", "b")
    read_back(api, "ab")


def write_own_note(api):
    path = f"/{time.time_ns()}"
    assert call(api, f"POST {path}", "a")[0] == 200, "the write has failed"
    assert call(api, f"GET {path}") == (200, "a"), "the note is wrong"


def read_notice(_):
    sys.exit(ask("stub", "GET /changed") != (200, "yes"))


def compare_clocks(api):
    call(api, "POST /note", "a")
    assert abs(float(call(api, "GET /time")[1]) - time.time()) < 1


def expect_error(api):
    call(api, "POST /note", "a")
    assert call(api, "GET /broken") == (500, "1"), "the request was resent"


def stream_before(api):
    call(events := connect("api"), "GET /events")
    write_and_read(api)
    events.close()


def stream_after(api):
    write_and_read(api)
    assert call(api, "GET /events")[0] == 200


STARTED = time.monotonic()
role, *arguments = sys.argv[1:]
if role in ("store", "stub"):
    serve(lambda request, value, _: (in_file if role == "store" else in_memory)(request, value))
elif role == "api":
    time.sleep(float(posix.environ.get(b"START_SECONDS", 0)))
    serve(lambda *rest: route(globals()[arguments[0]], *rest))
elif role == "subscriber":
    time.sleep(0.2)
    subscription = connect("api")
    try:
        while True:
            call(subscription, "PUT /alive")
            time.sleep(1)
    except OSError:
        time.sleep(1e6)
else:
    globals()[role](connect("api", timeout=2))
