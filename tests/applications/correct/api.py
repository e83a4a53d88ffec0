"""An API without a bug, with habits that a search must not take for one. It keeps its rows in store.py."""
import threading
import time
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

lock = threading.Lock()
sessions = {}
places = threading.Semaphore(2)
news = threading.Event()


def store(method, path, timeout=5.0):
    connection = HTTPConnection("store", 8000, timeout=timeout)
    try:
        connection.request(method, path)
        reply = connection.getresponse()
        if reply.status != 200:
            raise ConnectionError(reply.status)
        return reply.read().decode()
    finally:
        connection.close()


def settle(action):
    """Pays or cancels the order, and refuses to wait for another request."""
    if not lock.acquire(blocking=False):
        return 409, ""
    try:
        return 200, store("POST", f"/order/{action}")
    finally:
        lock.release()


def log_in(handler):
    """The session works only once the reply has left."""
    store("POST", "/login/ada")
    time.sleep(0.01)
    sessions["session=first"] = "ada"
    handler.cookie = "session=first"
    return 200, ""


def admit(name):
    """It sheds all but two requests at once."""
    if not places.acquire(blocking=False):
        return 429, ""
    try:
        return 200, store("POST", f"/{name}/done")
    finally:
        places.release()


def await_news():
    """A long poll."""
    news.wait()
    return 200, ""


def answer(handler):
    _, word, name = [*handler.path.split("/"), ""][:3]
    if word == "poll":
        return await_news()
    if handler.command == "GET":
        return 200, store("GET", handler.path)
    if word == "order":
        return settle(name)
    if word == "login":
        return log_in(handler)
    if word == "cart":
        user = sessions.get(handler.headers["Cookie"])
        return (200, store("POST", f"/cart/{user}")) if user else (401, "")
    if word == "admit":
        return admit(name)
    if word == "news":
        store("POST", "/news/done")
        news.set()
        return 200, ""
    if word == "hasty":
        return 200, store("POST", f"/{name}/done", timeout=0.05)
    return 200, store("PUT", handler.path)


class Handler(BaseHTTPRequestHandler):
    cookie = None

    def stream(self):
        """Server-sent events."""
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n")
        news.wait()
        self.wfile.write(b"data: news\n\n")

    def do_GET(self):
        if self.path == "/events":
            return self.stream()
        try:
            status, text = answer(self)
        except (OSError, HTTPException):
            status, text = 503, ""
        self.send_response(status)
        if self.cookie:
            self.send_header("Set-Cookie", self.cookie)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_GET


ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever(poll_interval=600)
