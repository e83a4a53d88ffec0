"""Programs that send tokens in every usual way, and print none.

    token_user.py api     stores nothing durably, and answers HTTP
    token_user.py cache   answers as Redis does, and quotes each command in an error
    token_user.py load    sends the tokens to both
    token_user.py check   fails if `api` has forgotten the load's request
"""
import contextlib
import http.client
import http.server
import os
import socket
import sys

NOTE = os.environ["BRUIT_DIR"] + "/stored"


class Handler(http.server.BaseHTTPRequestHandler):
    bodies: list[bytes] = []

    def reply(self, body: bytes) -> None:
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.send_header("Set-Cookie", "session=" + os.environ["TOKEN"])
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        self.bodies.append(self.rfile.read(int(self.headers["Content-Length"])))
        self.reply(self.bodies[-1])

    def do_GET(self) -> None:
        self.reply(b"".join(self.bodies))

    def log_message(self, *_: object) -> None:
        pass


def call(method: str, token: str, body: str | None = None) -> bytes:
    connection = http.client.HTTPConnection("api", 8000, timeout=5)
    connection.request(method, f"/orders?token={token}", body, {"Authorization": f"Bearer {token}"})
    return connection.getresponse().read()


def ask_redis(token: str) -> None:
    with socket.create_connection(("cache", 6379), timeout=5) as peer:
        for words in ["AUTH", token], ["HELLO", "2", "AUTH", "default", token], ["SET", "key", token]:
            strings = "".join(f"${len(word)}\r\n{word}\r\n" for word in words)
            peer.sendall(f"*{len(words)}\r\n{strings}".encode())
            peer.recv(1000)
    with socket.create_connection(("cache", 6379), timeout=5) as peer:
        peer.sendall(f"AUTH {token}\r\n".encode())
        peer.recv(1000)


if sys.argv[1] == "api":
    with open(".env", "a") as settings:
        settings.write("STARTED=yes\n")
    http.server.HTTPServer(("", 8000), Handler).serve_forever()
elif sys.argv[1] == "cache":
    server = socket.create_server(("", 6379))
    while True:
        with server.accept()[0] as client, contextlib.suppress(ConnectionError):
            while request := client.recv(1000):
                client.sendall(b"-ERR unknown command " + b" ".join(request.split()) + b"\r\n")
elif sys.argv[1] == "load":
    tokens = [os.environ["TOKEN"], os.environ["OF_FILE"]]
    call("POST", tokens[0], " ".join(tokens))
    open(NOTE, "w").close()
    for each in tokens:
        ask_redis(each)
        call("GET", each)
else:
    assert call("GET", os.environ["TOKEN"]) or not os.path.exists(NOTE), "an order is lost"
