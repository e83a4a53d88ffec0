"""The steps of redis-sentinel.toml. The load writes to the first host that accepts it."""
import os
import socket
import sys
import time

HOSTS = ("r0", "r1", "r2")
ACKNOWLEDGED = os.environ["BRUIT_DIR"] + "/acknowledged"


def call(host, command, port=6379):
    try:
        with socket.create_connection((host, port), 0.5) as connection:
            connection.sendall(command.encode() + b"\r\n")
            return connection.recv(9999).decode()
    except OSError as error:
        return f"-{error}"


def setup():
    open(ACKNOWLEDGED, "w").close()
    assert all("sentinels=3" in call(host, "info sentinel", 26379) for host in HOSTS)


def load():
    for value in range(8):
        if any(call(host, f"sadd s {value}").startswith(":") for host in HOSTS):
            with open(ACKNOWLEDGED, "a") as file:
                print(value, file=file)
        time.sleep(0.7)


def check():
    time.sleep(12)
    lost = [value for value in open(ACKNOWLEDGED).read().split() if call("r1", f"sismember s {value}") != ":1\r\n"]
    assert not lost, f"lost {lost}"


{"setup": setup, "load": load, "check": check}[sys.argv[1]]()
