"""A little HTTP/1.1 with a thread for each connection. A message has one value, in a field.

It imports nothing that is slow to start.
"""
import _socket
import _thread


def spawn(function, *arguments):
    _thread.start_new_thread(function, arguments)


def connect(host, timeout=5, port=80):
    peer = _socket.socket()
    peer.settimeout(timeout)
    peer.connect((host, port))
    return peer


def receive(peer):
    """Returns the words of the first line, and the value of the last field."""
    head = b""
    while not head.endswith(b"\r\n\r\n"):
        if not (more := peer.recv(999)):
            raise ConnectionError("the connection is closed")
        head += more
    lines = head.decode().split("\r\n")
    return lines[0].split(), lines[-3].partition(": ")[2]


def send(peer, first_line, value=""):
    peer.sendall(f"{first_line}\r\nContent-Length: 0\r\nValue: {value}\r\n\r\n".encode())


def call(peer, request, value=""):
    """Returns the status and the value of the reply."""
    send(peer, f"{request} HTTP/1.1", value)
    words, value = receive(peer)
    return int(words[1]), value


def ask(host, request, value="", timeout=5):
    peer = connect(host, timeout)
    try:
        return call(peer, request, value)
    finally:
        peer.close()


def converse(peer, handle):
    """The handler gets the request, its value and the socket. It returns a status and a value, or has replied."""
    try:
        while True:
            words, value = receive(peer)
            try:
                reply = handle(" ".join(words[:2]), value, peer)
            except OSError as error:
                reply = 500, error
            if reply:
                send(peer, f"HTTP/1.1 {reply[0]} Reply", reply[1])
    except OSError:
        peer.close()


def serve(handle, start=spawn):
    listener = _socket.socket()
    listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
    listener.bind(("0.0.0.0", 80))
    listener.listen(50)
    while True:
        start(converse, _socket.socket(fileno=listener._accept()[0]), handle)
