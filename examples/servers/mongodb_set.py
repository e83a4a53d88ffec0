#!/usr/bin/env -S python3 -B
"""A collection of MongoDB, for the workload g-set. It needs PyMongo. A majority acknowledges each write."""
import contextlib
from collections.abc import Iterator

import pymongo

import adapter

ALREADY_INITIALIZED = 23
TIMEOUTS = {f"{kind}TimeoutMS": 1000 * adapter.TIMEOUT_SECONDS for kind in ("connect", "socket", "serverSelection")}

# The driver has a pool of connections and follows the primary, so all clients share it.
database = pymongo.MongoClient(adapter.NODES, replicaSet="main", w="majority", readConcernLevel="majority",
                               retryWrites=False, connect=False, **TIMEOUTS).test


@contextlib.contextmanager
def unknown_outcomes() -> Iterator[None]:
    try:
        yield
    except pymongo.errors.PyMongoError as error:
        raise OSError(repr(error)) from error


def initiate_replica_set() -> None:
    members = [{"_id": index, "host": node} for index, node in enumerate(adapter.NODES)]
    with pymongo.MongoClient("127.0.0.1", directConnection=True, **TIMEOUTS) as local:
        try:
            local.admin.command("replSetInitiate", {"_id": "main", "members": members})
        except pymongo.errors.OperationFailure as error:
            if error.code != ALREADY_INITIALIZED:
                raise


class MongodbSet(adapter.Client):
    @unknown_outcomes()
    def set_up(self) -> None:
        if adapter.NODE == adapter.NODES[0]:
            initiate_replica_set()
        database.ready.with_options(write_concern=pymongo.WriteConcern(len(adapter.NODES))).insert_one({})

    @unknown_outcomes()
    def add(self, body: dict) -> None:
        database.elements.insert_one({"_id": body["element"]})

    @unknown_outcomes()
    def read(self, body: dict) -> dict:
        return {"value": [document["_id"] for document in database.elements.find()]}


adapter.run(MongodbSet)
