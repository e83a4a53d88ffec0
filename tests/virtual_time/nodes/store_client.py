"""Imitates the first messages of some protocols, of which bruit labels the packets.

    store_client.py                 answers each message on port 7000
    store_client.py KIND:HOST...    sends one request of each KIND, which is sql, redis, http or other
"""
import socket
import sys

MESSAGES = {"sql": [b"\0\0\0\x10\0\3\0\0user\0a\0\0", b"Q\0\0\0\x0dselect 1\0"],
            "redis": [b"*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n"],
            "http": [b"GET / HTTP/1.1\r\nHost: a\r\n\r\n"],
            "other": [b"hello there\n"]}

for argument in sys.argv[1:]:
    kind, host = argument.split(":")
    with socket.create_connection((host, 7000)) as connection:
        for message in MESSAGES[kind]:
            connection.sendall(message)
            connection.recv(100)
if not sys.argv[1:]:
    server = socket.create_server(("", 7000))
    while True:
        with server.accept()[0] as connection:
            while connection.recv(100):
                connection.sendall(b"\n")
