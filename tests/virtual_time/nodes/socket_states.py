"""Prints the events of sockets in every state, and how the calls on them end. See differential.py."""
import select
import socket
import struct
import threading
from socket import SHUT_RD, SHUT_RDWR, SHUT_WR, SOL_SOCKET

from differential import ANY_PORT, bound, case, events_of, outcome, pair, print_cases, readiness, settle, udp, watching

STATES = []
KEPT = []  # The peers must stay open.


def state(function):
    STATES.append((function.__name__, function))
    return function


def kept(each):
    KEPT.append(each)
    return each


def connection(name, *steps):
    """Each step takes the observed socket and its peer."""
    def make():
        ends = kept(pair())
        for step in steps:
            step(*ends)
            settle()
        return ends[0]
    STATES.append((name, make))


def shuts(end, how):
    return lambda *ends: ends[end].shutdown(how)


def sends(end):
    return lambda *ends: ends[end].send(b"x")


def closes(_, peer):
    peer.close()


def resets(_, peer):
    peer.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    peer.close()


def fills(own, _):
    own.setblocking(False)
    while select.select([], [own], [], 0.2)[1]:
        while outcome(own.send, bytes(50_000)) != "EAGAIN":
            pass


OWN, PEER = 0, 1
connection("idle")
connection("readable", sends(PEER))
connection("full", fills)
connection("full_and_reset", fills, closes)
connection("fin_received", shuts(PEER, SHUT_WR))
connection("fin_sent", shuts(OWN, SHUT_WR))
connection("both_fins", shuts(OWN, SHUT_WR), shuts(PEER, SHUT_WR))
connection("both_fins_with_bytes", sends(PEER), shuts(PEER, SHUT_WR), shuts(OWN, SHUT_WR))
connection("reading_shut", shuts(OWN, SHUT_RD))
connection("both_shut", shuts(OWN, SHUT_RDWR))
connection("bytes_after_both_shut", shuts(OWN, SHUT_RDWR), sends(PEER))
connection("peer_closed", closes)
connection("sent_to_a_closed_peer", closes, sends(OWN))
connection("reset", resets)
connection("reset_after_bytes", sends(PEER), resets)


@state
def unconnected():
    return socket.socket()


@state
def listening():
    return socket.create_server(ANY_PORT)


@state
def listening_with_a_client():
    listener = listening()
    kept(socket.create_connection(listener.getsockname()))
    return listener


@state
def listener_shut():
    listener = listening()
    listener.shutdown(SHUT_RDWR)
    return listener


@state
def connecting():
    """A full backlog holds the handshake up."""
    listener, client = kept(socket.create_server(ANY_PORT, backlog=0)), socket.socket()
    kept(socket.create_connection(listener.getsockname()))
    settle()
    client.setblocking(False)
    client.connect_ex(listener.getsockname())
    return client


@state
def refused():
    client = socket.socket()
    client.connect_ex(kept(bound()).getsockname())
    return client


@state
def refused_without_blocking():
    client = socket.socket()
    client.setblocking(False)
    client.connect_ex(kept(bound()).getsockname())
    return client


state(udp)


@state
def datagram_waiting():
    own = udp()
    own.sendto(b"x", own.getsockname())
    return own


def refuse_datagram(own, peer):
    own.connect(peer.getsockname())
    peer.close()
    own.send(b"x")
    return own


@state
def datagram_refused():
    return refuse_datagram(udp(), udp())


@state
def datagram_waiting_and_refused():
    own, peer = udp(), udp()
    peer.sendto(b"x", own.getsockname())
    settle()
    return refuse_datagram(own, peer)


def datagrams_shut(how):
    own = udp()
    own.connect(kept(udp()).getsockname())
    own.shutdown(how)
    return own


STATES += [(f"datagrams_shut_{how}", lambda how=how: datagrams_shut(how)) for how in (SHUT_RD, SHUT_WR, SHUT_RDWR)]


def settled(make):
    each = make()
    settle()
    return each


def edges(each, flag):
    """An event is reported once, and again after the watch is renewed."""
    seen = []
    for events in (0, select.EPOLLIN, select.EPOLLOUT):
        poller = watching(select.epoll, each, events | flag)
        seen += [events_of(poller), events_of(poller)]
        poller.modify(each, events | flag)
        seen.append(events_of(poller))
    return seen


@case
def an_error_wakes_a_poll_that_watches_nothing():
    seen = []
    for make, wait in ((select.poll, 5000), (select.epoll, 5)):
        for ends, step in ((pair(), resets), ((udp(), udp()), refuse_datagram)):
            threading.Timer(0.05, step, ends).start()
            seen.append(events_of(watching(make, ends[0], 0), wait))
    return seen


print_cases()
for name, make in STATES:
    observed = settled(make)
    print(name, "events", readiness(observed))
    print(name, "edges", edges(observed, select.EPOLLET), edges(observed, select.EPOLLONESHOT))
    print(name, "error", observed.getsockopt(SOL_SOCKET, socket.SO_ERROR), readiness(observed))
    observed = settled(make)
    print(name, "calls", [outcome(observed.recv, 9, socket.MSG_DONTWAIT) for _ in range(3)], readiness(observed),
          outcome(lambda: bool(observed.getpeername())))
    # Linux may take a few more bytes from a socket that is not writable.
    sent = outcome(observed.send, b"x") if select.select([], [observed], [], 0)[1] else None
    settle()
    print(name, "ending", sent, outcome(observed.shutdown, SHUT_RDWR), flush=True)
