"""file_calls.py DIRECTORY STEP...: a node of unique-ids that runs one STEP, which is Python, at each request.

The steps run in the directory. What they print goes to the log.
"""
import contextlib
import errno
import json
import mmap  # noqa: F401 (for the steps)
import os
import sys
import time  # noqa: F401 (for the steps)


def create(name, data=b"", flags=0):
    file = os.open(name, os.O_RDWR | os.O_CREAT | flags, 0o600)
    os.write(file, data)
    return file


def attempt(call, *arguments):
    """Returns the result of the call, or the name of its error."""
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


os.chdir(sys.argv[1])
steps = iter(sys.argv[2:])
for line in sys.stdin:
    request = json.loads(line)
    if request["body"]["type"] == "generate":
        with contextlib.redirect_stdout(sys.stderr):
            exec(next(steps, ""))
    body = {"type": request["body"]["type"] + "_ok", "in_reply_to": request["body"]["msg_id"]}
    if request["body"]["type"] == "generate":
        body["id"] = os.urandom(8).hex()
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)
