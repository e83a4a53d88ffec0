"""Restarts agents with --restart-window, by a stop or a kill, during cuts and while the others publish.

BRUIT_SEEDS sets the number of seeds. A seed selects the faults, but the timing is that of real processes.
BRUIT_OLD_AGENT names the program of the previous release, and adds a rolling upgrade from it.
"""
import contextlib
import itertools
import math
import os
import random
import socket
import threading
import time
import unittest
from unittest import mock

import harness
from harness import AgentTest, Client, wait_for
from restart_window_test import WINDOW, Clock
from slow_link import SlowLink

SUBSCRIPTIONS = {"plain": ("SUBSCRIBE", "plain"), "pattern": ("PSUBSCRIBE", "pat*"),
                 "slow": ("SUBSCRIBE", "slow")}  # by topic
PADDING = {"slow": " " * 4000}  # STALLED_MESSAGES of these exceed the receive buffer of a SlowSubscriber.
STALLED_MESSAGES = 60
STEPS = 20
DRAIN_SECONDS = 1  # A stop waits this long for its subscribers.


def shut_down(*sockets):
    for end in sockets:
        with contextlib.suppress(OSError):
            end.shutdown(socket.SHUT_RDWR)


class Link(SlowLink):
    """The way to one agent. Two agents are cut off from each other while both of their links are cut."""

    def __init__(self, test):
        super().__init__(test, float("inf"))
        self.is_cut = False

    def set_cut(self, is_cut):
        self.is_cut = is_cut
        if is_cut:
            shut_down(*self.sockets[1:])

    def accept(self, port):
        while self.listener.fileno() != -1:
            count = len(self.sockets)
            super().accept(port)  # It returns when the agent is down, or the test has ended.
            shut_down(*self.sockets[count:][-2:])
            time.sleep(0.01)

    def relay(self, source, sink, is_limited):
        shut_down(sink) if self.is_cut else super().relay(source, sink, False)


class Subscriber:
    def __init__(self, agent, topic):
        self.agent, self.topic = agent, topic
        self.kills = 0  # of its agent
        self.received = {}  # The value of `kills` when each message last arrived.
        self.repeats = []  # Those without a kill in between, unless a stop had given up on their receipt.
        self.connect()

    def open(self):
        return self.agent.client()

    def pause(self):
        pass

    def end(self):
        """The agent has ended."""
        self.thread.join()

    def connect(self):
        self.client, self.has_answered = self.open(), threading.Event()
        self.drained_at = math.inf  # A stopping agent may repeat what the subscriber reads later than this.
        self.agent.test.addCleanup(shut_down, self.client.socket)  # close() would wait for the thread.
        self.client.call(*SUBSCRIPTIONS[self.topic])
        self.thread = threading.Thread(target=self.listen, daemon=True)
        self.thread.start()

    def listen(self):
        with contextlib.suppress(OSError, ValueError):
            while reply := self.client.read():
                if reply[0] == "pong":
                    if reply[1] == "caught up":
                        self.has_answered.set()
                    continue
                if not reply[-1].endswith("."):  # The end of the connection has cut the message off.
                    return
                number = reply[-1].rstrip(" .")
                if self.received.get(number) == self.kills:
                    self.repeats.append(number)
                self.received[number] = self.kills if time.monotonic() < self.drained_at else None
                self.pause()

    def catch_up(self):
        self.has_answered.clear()
        self.client.send("PING", "caught up")
        assert self.has_answered.wait(harness.PATIENCE)


class TcpSubscriber(Subscriber):
    def open(self):
        return self.agent.test.connect(("127.0.0.1", self.agent.port_of("TCP clients")))


class SlowSubscriber(TcpSubscriber):
    """Sends a PING after each message. After stall(), it reads on only when its agent has ended."""

    def open(self):
        self.may_read = threading.Event()
        self.may_read.set()
        client = super().open()
        client.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        return client

    def stall(self):
        self.may_read.clear()

    def pause(self):
        self.may_read.wait(harness.PATIENCE)
        with contextlib.suppress(OSError):
            self.client.send("PING")

    def end(self):
        self.may_read.set()
        super().end()


SUBSCRIBERS = {"plain": Subscriber, "pattern": TcpSubscriber, "slow": SlowSubscriber}


class Publisher(threading.Thread):
    """Publishes a message of each topic, and writes a key, on one agent after the other."""

    def __init__(self, agents):
        super().__init__(daemon=True)
        self.agents, self.acknowledged, self.is_done = agents, [], threading.Event()
        self.start()

    def run(self):
        for number, agent in enumerate(itertools.cycle(self.agents)):
            if self.is_done.wait(0.005):
                return
            commands = [("SET", number, 1),
                        *(("PUBLISH", topic, f"{number}{PADDING.get(topic, '')}.") for topic in SUBSCRIPTIONS)]
            with contextlib.suppress(OSError), contextlib.closing(Client(agent.socket)) as client:
                if not any(str(reply).startswith("-") for reply in client.pipeline(commands)):
                    self.acknowledged.append(str(number))

    def await_progress(self, messages=3):
        count = len(self.acknowledged)
        wait_for(lambda: len(self.acknowledged) > count + messages, "further messages")


class RestartChaos(AgentTest):
    def start_cluster(self, environment=None):
        self.links = [Link(self) for _ in "abc"]
        self.agents = []
        for name, link in zip("abc", self.links):
            flags = ["--advertise", link.address, "--join", self.links[0].address, "--remove-after", "30d", *WINDOW,
                     "--client-listen", "127.0.0.1:0"]
            self.agents.append(self.agent(name, *flags, environment=environment))
            link.forward_to(self.agents[-1].port)
        self.wait_for_roster(*self.agents)
        self.subscribers = [SUBSCRIBERS[topic](agent, topic) for agent in self.agents for topic in SUBSCRIPTIONS]
        self.publisher = Publisher(self.agents)
        self.addCleanup(self.publisher.is_done.set)

    def restart(self, agent, is_kill):
        """Returns the agent's subscribers, none of which is connected."""
        subscribers = [subscriber for subscriber in self.subscribers if subscriber.agent is agent]
        for subscriber in subscribers:
            subscriber.drained_at = time.monotonic() + DRAIN_SECONDS
        agent.kill() if is_kill else agent.stop()
        for subscriber in subscribers:
            subscriber.end()
            subscriber.kills += is_kill
        self.publisher.await_progress()
        agent.start()
        return subscribers

    def fall_behind(self, agent):
        [slow] = [each for each in self.subscribers if each.agent is agent and each.topic == "slow"]
        slow.stall()
        self.publisher.await_progress(STALLED_MESSAGES)

    def assert_nothing_is_lost(self):
        self.publisher.is_done.set()
        self.publisher.join()
        for link in self.links:
            link.set_cut(False)
        expected = set(self.publisher.acknowledged)
        for agent in self.agents:
            wait_for(lambda: all(
                expected <= {fields[1].rstrip(" .") for _, fields in agent.call("XRANGE", topic, "-", "+")}
                for topic in SUBSCRIPTIONS), f"the messages on agent {agent.name}")
            wait_for(lambda: expected <= set(agent.call("KEYS", "*")), f"the keys on agent {agent.name}")
        for subscriber in self.subscribers:
            subscriber.catch_up()
            self.assertEqual(expected - set(subscriber.received), set(), (subscriber.agent.name, subscriber.topic))

    def search(self, seed):
        chance, clock = random.Random(seed), Clock(self)
        self.start_cluster(clock.environment)
        for _ in range(STEPS):
            for link in self.links:
                link.set_cut(chance.random() < 0.6)
            self.publisher.await_progress()
            if chance.random() < 0.4:  # The windows end, and what the cuts hold up becomes older than they are.
                for subscriber in self.subscribers:
                    subscriber.catch_up()
                clock.let_minutes_pass(11)
                self.publisher.await_progress()
            agent = chance.choice(self.agents)
            if chance.random() < 0.25:
                self.fall_behind(agent)
            for restarts_left in reversed(range(chance.choice([1, 1, 2, 3]))):
                for subscriber in self.restart(agent, is_kill=chance.random() < 0.4):
                    if restarts_left == 0 or chance.random() < 0.5:
                        subscriber.connect()
        self.assert_nothing_is_lost()
        self.assertEqual([each.repeats for each in self.subscribers if each.repeats and each.topic != "slow"], [])

    @unittest.skipUnless("BRUIT_OLD_AGENT" in os.environ, "BRUIT_OLD_AGENT is not set")
    def test_a_rolling_upgrade_loses_nothing(self):
        with mock.patch.object(harness, "AGENT", os.environ["BRUIT_OLD_AGENT"]):
            self.start_cluster()
        # Release 0.8 can lose messages of a subscriber that sends a PING at the stop.
        self.subscribers = [each for each in self.subscribers if each.topic != "slow"]
        for agent in self.agents[:2]:
            agent.flags.append("--avoid-hub")
        for agent in self.agents:
            self.publisher.await_progress()
            for subscriber in self.restart(agent, is_kill=False):
                subscriber.connect()
            agent.wait_for_status(ready=True)
        self.assert_nothing_is_lost()


for number in range(int(os.environ.get("BRUIT_SEEDS", 2))):
    setattr(RestartChaos, f"test_seed_{number}", lambda self, seed=number: self.search(seed))
