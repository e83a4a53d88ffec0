"""The steps, as a client of Buildbot's REST API. Each argument names a function."""
import json
import os
import sys
import time
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

ACCEPTED = Path(os.environ["BRUIT_DIR"], "accepted")
SUCCESS = 0


def call(path: str, body: object = None) -> Any:
    request = Request(f"http://master:8010/api/v2/{path}", json.dumps(body).encode() if body else None,
                      {"Content-Type": "application/json"})
    with urlopen(request, timeout=10) as reply:
        return json.load(reply)


def result_of(buildset: str) -> int | None:
    for _ in range(20):
        time.sleep(0.5)
        state = call(f"buildsets/{buildset}")["buildsets"][0]
        if state["complete"]:
            return int(state["results"])
    return None


def ready() -> None:
    assert call("workers/worker")["workers"][0]["connected_to"], "the worker is not connected"


def force() -> None:
    buildset = call("forceschedulers/force", {"jsonrpc": "2.0", "id": 1, "method": "force", "params": {}})["result"][0]
    with ACCEPTED.open("a") as file:
        print(buildset, file=file)
    assert result_of(buildset) == SUCCESS, "the build has not succeeded"


def audit() -> None:
    """A fault may make a build fail, but each accepted build must end."""
    for buildset in ACCEPTED.read_text().split():
        assert result_of(buildset) is not None, "an accepted build has not ended"


for name in sys.argv[1:]:
    {"ready": ready, "force": force, "audit": audit}[name]()
