"""The programs of features.py that run both natively and in the sandbox: feature_servers.py KIND COUNT."""
import os
import queue
import socket
import sys
import threading
from collections.abc import Callable


def echo(connection: socket.socket) -> None:
    while connection.recv(1):
        connection.send(b"y")


def in_thread(connection: socket.socket) -> None:
    threading.Thread(target=echo, args=[connection], daemon=True).start()


def in_thread_with_timeout(connection: socket.socket) -> None:
    connection.settimeout(1000)  # The thread then waits in poll().
    in_thread(connection)


def in_process(connection: socket.socket) -> None:
    if os.fork() == 0:
        os.closerange(3, connection.fileno())  # A copy of a client would keep its connection open.
        os.closerange(connection.fileno() + 1, 1 << 20)
        echo(connection)
        os._exit(0)
    connection.close()


def serve(start: Callable[[socket.socket], None], count: int) -> None:
    listener = socket.create_server(("127.0.0.1", 0))
    clients = []
    for _ in range(count):
        clients.append(socket.create_connection(listener.getsockname()))
        start(listener.accept()[0])
    for client in clients * 5:
        client.send(b"x")
        client.recv(1)
    if start is in_process:  # The time of a child counts only if its parent has waited for it.
        for client in clients:
            client.close()
        for _ in clients:
            os.wait()


def pool(count: int) -> None:
    def work() -> None:
        while True:
            results.put(jobs.get())

    jobs: queue.Queue[int] = queue.Queue()
    results: queue.Queue[int] = queue.Queue()
    for _ in range(count):
        threading.Thread(target=work, daemon=True).start()
    for job in range(5 * count):
        jobs.put(job)
        results.get()


def connections(count: int) -> None:
    listener = socket.create_server(("127.0.0.1", 0))
    for _ in range(count):
        with socket.create_connection(listener.getsockname()) as client, listener.accept()[0] as connection:
            client.send(b"x")
            connection.recv(1)


def files(count: int) -> None:
    for number in range(count):
        with open(f"file{number}", "w") as file:
            file.write("x" * 100)


def lines(count: int) -> None:
    for number in range(count):
        print("line", number, file=sys.stderr, flush=True)


KINDS: dict[str, Callable[[int], None]] = {
    "threads": lambda count: serve(in_thread, count), "timeouts": lambda count: serve(in_thread_with_timeout, count),
    "processes": lambda count: serve(in_process, count), "pool": pool, "connections": connections, "files": files,
    "lines": lines}

if __name__ == "__main__":
    KINDS[sys.argv[1]](int(sys.argv[2]))
    os._exit(0)
