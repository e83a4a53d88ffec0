"""notebook.py serve FILE SYNCHRONOUS | ping | add | audit: notes in SQLite, and the steps that test them."""
import os
import socket
import sqlite3
import sys

ACKNOWLEDGED = os.environ["BRUIT_DIR"] + "/acknowledged"


def serve(path, synchronous):
    database = sqlite3.connect(os.path.expanduser(path), isolation_level=None)
    database.execute(f"pragma synchronous = {synchronous}")
    database.execute("create table if not exists notes (text)")
    with socket.create_server(("0.0.0.0", 7000)) as server:
        while True:
            with server.accept()[0] as peer:
                if note := peer.recv(100).decode().strip():
                    database.execute("insert into notes values (?)", [note])
                peer.sendall(" ".join(["ok", *(row[0] for row in database.execute("select * from notes"))]).encode())


def ask(note=""):
    with socket.create_connection(("notes", 7000), timeout=20) as server:
        server.sendall(f"{note}\n".encode())
        words = server.recv(1000).decode().split()
    assert words[:1] == ["ok"]
    return words[1:]


def add():
    for note in "ant", "bee":
        ask(note)
        with open(ACKNOWLEDGED, "a") as file:
            print(note, file=file)


def audit():
    with open(ACKNOWLEDGED, "a+") as file:
        file.seek(0)
        lost = set(file.read().split()) - set(ask())
    sys.exit("FAIL: a note is lost" if lost else 0)


{"serve": serve, "ping": ask, "add": add, "audit": audit}[sys.argv[1]](*sys.argv[2:])
