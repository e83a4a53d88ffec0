"""The steps of beanstalkd.toml. The first job stays, so that each compaction of the log must move it."""
import os
import socket
import sys
import time

NOTES = os.environ["BRUIT_DIR"] + "/notes"
JOBS = 9


def body_of(job):
    return f"job{job}:".encode() + b"x" * 1500


def call(line, body=b""):
    """Returns the words of the reply, and its data."""
    with socket.create_connection(("queue", 11300), 5) as connection:
        connection.sendall(line.encode() + b"\r\n" + (body and body + b"\r\n"))
        stream = connection.makefile("rb")
        words = stream.readline().decode().split()
        if not words:
            raise OSError("the server has closed the connection")
        return words, stream.read(int(words[-1])) if words[0] == "FOUND" else None


def put(body):
    words, _ = call(f"put 1 0 60 {len(body)}", body)
    if words[0] != "INSERTED":
        raise OSError(f"the server has refused a job: {words}")
    return words[1]


def note(*words):
    with open(NOTES, "a") as notes:
        print(*words, file=notes)


def setup():
    call("list-tube-used")
    open(NOTES, "w").close()


def load():
    for job in range(JOBS):
        try:
            key = put(body_of(job))
            note(key, job, "deleting" if job else "put")
            if job and call(f"delete {key}")[0] == ["DELETED"]:
                note(key, job, "deleted")
        except OSError as error:
            print(job, error)
            time.sleep(1)


def check():
    states = {(key, job): state for key, job, state in map(str.split, open(NOTES))}
    for (key, job), state in states.items():
        is_there = call(f"peek {key}")[1] == body_of(job)
        assert is_there or state != "put", f"the acknowledged job {job} is lost"
        assert not is_there or state != "deleted", f"the deleted job {job} is back"
    put(b"new")


{"setup": setup, "load": load, "check": check}[sys.argv[1]]()
