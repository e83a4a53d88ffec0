"""The steps, as a client of ejabberd's HTTP API. Each argument names a function."""
import json
import os
import sys
import uuid
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

REGISTERED = Path(os.environ["BRUIT_DIR"], "registered")


def call(command: str, arguments: dict[str, str]) -> Any:
    request = Request(f"http://chat:5280/api/{command}", json.dumps(arguments).encode(),
                      {"Content-Type": "application/json"})
    with urlopen(request, timeout=10) as reply:
        return json.load(reply)


def ready() -> None:
    call("get_offline_count", {"user": "nobody", "host": "chat"})


def talk() -> None:
    account = {"user": uuid.uuid4().hex, "host": "chat"}
    call("register", account | {"password": "password"})
    with REGISTERED.open("a") as file:
        print(account["user"], file=file)
    call("send_message", {"type": "chat", "from": "admin@chat", "to": f"{account['user']}@chat", "subject": "",
                          "body": "hello"})
    assert call("get_offline_count", account) == {"value": 1}, "the message is not waiting"


def audit() -> None:
    for user in REGISTERED.read_text().split():
        assert call("check_account", {"user": user, "host": "chat"}) == 0, "a registered account is missing"


for name in sys.argv[1:]:
    {"ready": ready, "talk": talk, "audit": audit}[name]()
