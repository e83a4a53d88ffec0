#!/usr/bin/env -S python3 -B
"""Quorum queues of RabbitMQ, for the workload g-set. It needs Pika.

An exchange copies each element into one queue for each node. A read moves the node's messages into a synced file.
"""
import contextlib
import os
import threading
from collections.abc import Iterator

import pika
from pika.adapters.utils.connection_workflow import AMQPConnectorException

import adapter

PERSISTENT = pika.BasicProperties(delivery_mode=2)

file_lock = threading.Lock()


@contextlib.contextmanager
def unknown_outcomes() -> Iterator[None]:
    try:
        yield
    except (pika.exceptions.AMQPError, AMQPConnectorException) as error:
        raise OSError(repr(error)) from error


class RabbitmqSet(adapter.Client):
    @unknown_outcomes()
    def __init__(self) -> None:
        self.channel = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", heartbeat=0)).channel()
        self.channel.confirm_delivery()

    @unknown_outcomes()
    def set_up(self) -> None:
        # A queue is replicated only on the members that have joined, so each announces itself with an exchange.
        self.channel.exchange_declare(adapter.NODE)
        if adapter.NODE != adapter.NODES[0]:
            return
        for node in adapter.NODES:
            self.channel.exchange_declare(node, passive=True)
        self.channel.exchange_declare("set", "fanout", durable=True)
        for node in adapter.NODES:
            self.channel.queue_declare(node, durable=True, arguments={"x-queue-type": "quorum"})
            self.channel.queue_bind(node, "set")

    @unknown_outcomes()
    def add(self, body: dict) -> None:
        self.channel.basic_publish("set", "", str(body["element"]), PERSISTENT, mandatory=True)

    @unknown_outcomes()
    def read(self, body: dict) -> dict:
        with file_lock, open("elements", "a+") as file:
            while (message := self.channel.basic_get(adapter.NODE))[0]:
                delivery, _, element = message
                print(int(element), file=file, flush=True)
                os.fsync(file)
                self.channel.basic_ack(delivery.delivery_tag)
            file.seek(0)
            return {"value": sorted(set(map(int, file)))}


adapter.run(RabbitmqSet)
