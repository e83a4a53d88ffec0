"""Small services over HTTP with races, and correct ones that a search must not accuse. BUG=none corrects the races.

    racy_app.py store              adds 1 to a counter at POST /NAME, and returns it at GET /NAME
    racy_app.py api                serves the paths of ROUTES
    racy_app.py call METHOD PATH...  prints each reply of the api, and fails unless its status is 200
    racy_app.py feed               sends a byte per second to each subscriber, such as the api with FEED=yes

It imports nothing that is slow to start.
"""
import _socket
import _thread
import posix
import sys
import time

IS_FIXED = posix.environ.get(b"BUG") == b"none"
STORE_IDLE_SECONDS = 300
pool = []
accounts = set()
lock, join_lock, invite_lock = (_thread.allocate_lock() for _ in range(3))
places = list(range(5))
heard = [0]


def connect(host):
    peer = _socket.socket()
    peer.settimeout(5)
    peer.connect((host, 80))
    return peer


def read_head(peer, collects=True):
    head = b""
    while not head.endswith(b"\r\n\r\n") and (collects or not head):
        if not (more := peer.recv(999)):
            raise ConnectionError("the connection is closed")
        head += more
    return head.decode().split()


def call(peer, request, collects=True):
    peer.sendall(f"{request} HTTP/1.1\r\nContent-Length: 0\r\n\r\n".encode())
    words = read_head(peer, collects)
    if words[1:2] != ["200"]:
        raise ConnectionError(f"{request} got {words[1:2]}")
    return int(words[-1])


def ask(request, **options):
    return call(connect("store"), request, **options)


def write_behind():
    peer = connect("store")
    if IS_FIXED:
        return call(peer, "POST /notes")
    _thread.start_new_thread(call, (peer, "POST /notes"))
    return 0


def pooled():
    peer, used = pool.pop() if pool else (None, 0)
    if not peer or (IS_FIXED and time.monotonic() - used > 60):
        peer = connect("store")
    call(peer, "GET /notes")
    pool.append((peer, time.monotonic()))
    return 0


def create():
    if "user" in accounts:
        return "409 Conflict"
    accounts.add("user")
    return ask("POST /users")


def delete():
    return accounts.remove("user") or 0 if "user" in accounts else "404 Not Found"


def sign_up():
    return ask("GET /users") or ask("POST /users")


def exclusive(refusal):
    if not lock.acquire(blocking=False):
        return refusal
    try:
        return sign_up()
    finally:
        lock.release()


def locked(own_lock):
    with lock if IS_FIXED else own_lock:
        return sign_up()


def slow_sign_up():
    exists = ask("GET /users")
    time.sleep(3)
    return exists or ask("POST /users")


def careless():
    peer = connect("store")
    peer.sendall(b"POST /users HTTP/1.1\r\nContent-Length: 0\r\n\r\n")
    return "502 Refused" if peer.recv(999).split()[1:2] != [b"200"] and IS_FIXED else 0


def leaky():
    if not places:
        return "503 Empty"
    place = places.pop()
    try:
        ask("GET /users")
    except OSError:
        if not IS_FIXED:
            raise
    places.append(place)
    return 0


def write_and_read_back():
    write_behind()
    return ask("GET /notes") or "500 Missing"


def subscribe():
    while True:
        try:
            peer = connect("feed")
            peer.settimeout(5 if IS_FIXED else None)
            while peer.recv(9):
                heard[0] = time.monotonic()
        except OSError:
            time.sleep(1)


def feed():
    def beat(peer):
        while peer.send(b"."):
            time.sleep(1)

    listener = listen()
    while True:
        _thread.start_new_thread(beat, (_socket.socket(fileno=listener._accept()[0]),))


ROUTES = {
    "POST /note": write_behind,
    "GET /notes": lambda: ask("GET /notes"),
    "GET /pooled": pooled,
    "GET /hasty": lambda: ask("GET /notes", collects=IS_FIXED),
    "POST /signup": sign_up,
    "GET /users": lambda: ask("GET /users"),
    "POST /count": lambda: ask("POST /users"),
    "POST /user": create,
    "DELETE /user": delete,
    "POST /exclusive": lambda: exclusive("503 Busy\r\nRetry-After: 1"),
    "POST /book": lambda: exclusive("409 Conflict"),
    "PUT /book": lambda: exclusive("409 Conflict"),
    "POST /join": lambda: locked(join_lock),
    "POST /invite": lambda: locked(invite_lock),
    "POST /slow": slow_sign_up,
    "POST /careless": careless,
    "GET /leaky": leaky,
    "POST /checked": write_and_read_back,
    "GET /heard": lambda: 0 if time.monotonic() - heard[0] < 3 else "500 Deaf",
}


def converse(peer, handle):
    try:
        while True:
            request = " ".join(read_head(peer)[:2])
            try:
                result = handle(request)
            except OSError as error:
                print(error, flush=True)
                result = "500 Error"
            status, value = (result, 0) if isinstance(result, str) else ("200 OK", result)
            peer.sendall(f"HTTP/1.1 {status}\r\nContent-Length: 0\r\nValue: {value}\r\n\r\n".encode())
    except OSError:
        peer.close()


def listen():
    listener = _socket.socket()
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind(("0.0.0.0", 80))
    listener.listen(50)
    return listener


def serve(handle):
    listener = listen()
    while True:
        peer = _socket.socket(fileno=listener._accept()[0])
        peer.settimeout(STORE_IDLE_SECONDS)
        _thread.start_new_thread(converse, (peer, handle))


def count(request):
    method, name = request.split()
    with open(posix.environ[b"BRUIT_DIR"].decode() + name, "a") as file:
        file.write("." if method == "POST" else "")
        return file.tell()


if sys.argv[1] == "call":
    api = connect("api")
    for each in zip(sys.argv[2::2], sys.argv[3::2], strict=True):
        print(call(api, " ".join(each)))
elif sys.argv[1] == "feed":
    feed()
else:
    if b"FEED" in posix.environ:
        _thread.start_new_thread(subscribe, ())
    serve(count if sys.argv[1] == "store" else lambda request: ROUTES[request]())
