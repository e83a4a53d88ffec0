#!/usr/bin/env -S python3 -BS
"""serf's command-line client, for the workload g-set. An element is a tag, and a member has room for about 100."""
import json
import subprocess

import adapter


def serf(*arguments: str) -> str:
    # The adapter's stdin and stdout carry the workload, so the child must not inherit them.
    result = subprocess.run(["serf", *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if result.returncode != 0:
        raise OSError((result.stdout + result.stderr).strip())
    return result.stdout


def members() -> list[dict]:
    return json.loads(serf("members", "-format", "json"))["members"]


class Tags(adapter.Client):
    def set_up(self) -> None:
        if len(members()) < len(adapter.NODES):
            raise OSError("a member has not joined")

    def add(self, body: dict) -> None:
        serf("tags", "-set", f"{body['element']}=")

    def read(self, body: dict) -> dict:
        return {"value": sorted(int(tag) for member in members() for tag in member["tags"])}


adapter.run(Tags)
