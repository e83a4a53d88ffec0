"""The services and the steps of small applications. Each request and each reply is one line over TCP.

    small_app.py store [synced]   keeps words in a file: "put WORD", and "list"
    small_app.py ids [counted]    hands out ids that should ascend: "next"
    small_app.py ask HOST WORD... sends each word, and notes the replies for `audit`
    small_app.py list HOST        prints the words of a store
    small_app.py audit HOST       fails unless the notes agree with the service

It imports nothing that is slow to start. That excludes the module socket, and the codec for host names.
"""
import _socket
import os
import sys
import time

OWN_FILE = os.environ["BRUIT_DIR"] + "/words"


def append(word: str, is_synced: bool = False) -> str:
    with open(OWN_FILE, "a") as file:
        print(word, file=file, flush=True)
        if is_synced:
            os.fsync(file.fileno())
    return word


def words() -> list[str]:
    with open(OWN_FILE, "a+") as file:
        file.seek(0)
        return file.read().replace("\0", " ").split()


def serve(answer) -> None:
    server = _socket.socket()
    server.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    server.bind(("", 7000))
    server.listen()
    while True:
        client = _socket.socket(fileno=server._accept()[0])
        client.settimeout(1)
        try:
            if request := client.recv(1000).decode().strip():
                print("got", request, flush=True)
                client.sendall(answer(request).encode() + b"\n")
        except OSError as error:
            print(error, flush=True)
        client.close()


def call(host: str, request: str, timeout: float = 2) -> str:
    found = _socket.getaddrinfo(host.encode(), 7000, 0, _socket.SOCK_STREAM)
    address = next(each[-1] for each in found if each[0] == _socket.AF_INET)
    connection = _socket.socket()
    connection.settimeout(timeout)
    reply = b""
    try:
        connection.connect(address)
        connection.sendall(request.encode() + b"\n")
        while not reply.endswith(b"\n") and (more := connection.recv(8192)):
            reply += more
    finally:
        connection.close()
    if not reply:
        raise ConnectionError("no reply")
    return reply.decode().strip()


def next_id(is_counted: bool) -> str:
    last = int((words() or ["0"])[-1])
    return append(str(max(time.time_ns(), last + 1 if is_counted else 0)), is_synced=True)


def audit(host: str) -> None:
    if host == "ids":
        assert words() == sorted(words()), "the ids do not ascend"
    else:
        missing = set(words()) - set(call(host, "list").split())
        assert not missing, f"{len(missing)} acknowledged words are missing"


if __name__ == "__main__":
    role, *arguments = sys.argv[1:]
    if role == "store":
        serve(lambda request: " ".join(words()) + " ." if request == "list"
              else append(request.split()[-1], bool(arguments)))
    elif role == "ids":
        serve(lambda request: next_id(bool(arguments)))
    elif role == "ask":
        for word in arguments[1:]:
            append(call(arguments[0], f"put {word}"))
    elif role == "list":
        print(call(arguments[0], "list"))
    else:
        audit(arguments[0])
