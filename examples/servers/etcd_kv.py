#!/usr/bin/env -S python3 -BS
"""etcd's JSON API, for the workload lin-kv. With the argument `serializable`, reads do not ask for a quorum."""
import base64
import http.client
import json
import sys

import adapter


def encode(number: int) -> str:
    return base64.b64encode(str(number).encode()).decode()


class Etcd(adapter.Client):
    def __init__(self) -> None:
        self.http = http.client.HTTPConnection("127.0.0.1", 2379)
        self.http.sock = adapter.connect("127.0.0.1", 2379)

    def post(self, method: str, **request: object) -> dict:
        try:
            self.http.request("POST", f"/v3/kv/{method}", json.dumps(request).encode())
            response = self.http.getresponse()
            text = response.read().decode()
        except http.client.HTTPException as error:
            raise OSError(repr(error)) from error
        if response.status != http.HTTPStatus.OK:
            raise OSError(text)  # A proposal that has timed out can still be committed.
        return json.loads(text)

    def set_up(self) -> None:
        self.post("range", key=encode(0))  # This succeeds once there is a leader.

    def read(self, body: dict) -> dict:
        found = self.post("range", key=encode(body["key"]), serializable="serializable" in sys.argv)
        if "kvs" not in found:
            raise adapter.Failed(adapter.KEY_MISSING)
        return {"value": int(base64.b64decode(found["kvs"][0]["value"]))}

    def write(self, body: dict) -> None:
        self.post("put", key=encode(body["key"]), value=encode(body["value"]))

    def cas(self, body: dict) -> None:
        key = encode(body["key"])
        result = self.post("txn", compare=[{"key": key, "target": "VALUE", "value": encode(body["from"])}],
                           success=[{"requestPut": {"key": key, "value": encode(body["to"])}}])
        if not result.get("succeeded"):
            raise adapter.Failed(adapter.PRECONDITION_FAILED)


adapter.run(Etcd)
