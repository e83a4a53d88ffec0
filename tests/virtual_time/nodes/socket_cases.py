"""Prints how sockets on 127.0.0.1 behave. It must print the same on Linux and in the virtual network."""
import array
import ctypes
import fcntl
import os
import select
import signal
import socket
import struct
import tempfile
import termios
import threading
import time
from socket import IPPROTO_TCP, SOL_SOCKET

from differential import ANY_PORT, bound, case, outcome, pair, print_cases, readiness, settle, udp


def set_timeout(each, option):
    each.setsockopt(SOL_SOCKET, option, struct.pack("ll", 0, 50_000))


@case
def refused():
    closed = bound()
    return outcome(socket.socket().connect, closed.getsockname())


@case
def refused_without_blocking():
    closed, client = bound(), socket.socket()
    client.setblocking(False)
    client.connect_ex(closed.getsockname())
    return readiness(client, 1), [client.getsockopt(SOL_SOCKET, socket.SO_ERROR) for _ in range(2)]


@case
def connect_again_after_a_refusal():
    server, client = bound(), socket.socket()
    first = client.connect_ex(server.getsockname())
    server.listen()
    client.connect(server.getsockname())
    client.send(b"x")
    return first, server.accept()[0].recv(9), client.connect_ex(server.getsockname())


@case
def names():
    a, b = pair()
    return a.getsockname() == b.getpeername(), a.getsockname()[0], outcome(socket.socket().getpeername)


@case
def unconnected():
    return outcome(socket.socket().recv, 1), outcome(socket.socket().send, b"x"), outcome(udp().send, b"x")


@case
def half_close():
    a, b = pair()
    a.shutdown(socket.SHUT_WR)
    b.send(b"x")
    return b.recv(9), a.recv(9), outcome(a.send, b"x")


@case
def close_with_unread_bytes():
    a, b = pair()
    a.send(b"x")
    settle()
    b.close()
    return outcome(a.recv, 9), a.recv(9)


@case
def close_of_a_copy():
    a, b = pair()
    copy = b.dup()
    b.close()
    settle()
    before = readiness(a)
    copy.close()
    return before, a.recv(9)


@case
def close_of_a_listener():
    listener = socket.create_server(ANY_PORT)
    client = socket.create_connection(listener.getsockname())
    ready = readiness(listener, 1)
    listener.close()
    return ready, outcome(client.recv, 9)


@case
def shutdown_wakes_accept():
    listener = socket.create_server(ANY_PORT)
    threading.Timer(0.05, listener.shutdown, [socket.SHUT_RDWR]).start()
    return outcome(listener.accept)


@case
def bytes_before_accept():
    listener = socket.create_server(ANY_PORT)
    with socket.create_connection(listener.getsockname()) as client:
        client.send(b"early")
    settle()
    accepted = listener.accept()[0]
    return accepted.recv(9), accepted.recv(9)


@case
def peek_and_count():
    a, b = pair()
    a.sendmsg([b"x", b"yz"])
    return b.recv(9, socket.MSG_PEEK), fcntl.ioctl(b, termios.FIONREAD, bytes(4)), b.recvfrom(1), b.recvmsg(9)


@case
def discard():
    a, b = pair()
    a.send(bytes(5000) + b"rest")
    settle()
    buffer = bytearray(b"." * 5000)
    sizes = b.recv_into(buffer, 3, socket.MSG_TRUNC | socket.MSG_PEEK), b.recv_into(buffer, 5000, socket.MSG_TRUNC)
    return sizes, set(buffer), b.recv(2), b.recv_into(buffer, 9, socket.MSG_TRUNC)


@case
def unsent_bytes():
    def queued(each, request):
        return struct.unpack("i", fcntl.ioctl(each, request, bytes(4)))[0]
    a, b = pair()
    a.setblocking(False)
    sent = 0
    while select.select([], [a], [], 0.2)[1]:
        sent += a.send(bytes(50_000))
    is_complete = queued(a, termios.TIOCOUTQ) + queued(b, termios.FIONREAD) == sent
    b.recv(sent, socket.MSG_WAITALL)
    time.sleep(0.5)  # Linux may delay its acknowledgement.
    listener = socket.create_server(ANY_PORT)
    return is_complete, queued(a, termios.TIOCOUTQ), outcome(queued, listener, termios.FIONREAD)


@case
def bytes_after_the_end_of_reading():
    a, b = pair()
    b.shutdown(socket.SHUT_RD)
    before = b.recv(9)
    a.send(b"x")
    settle()
    return before, b.recv(9), b.recv(9), b.recv(9, socket.MSG_DONTWAIT)


@case
def wait_for_all():
    a, b = pair()
    a.send(b"ab")
    threading.Timer(0.05, a.send, [b"cd"]).start()
    return b.recv(4, socket.MSG_WAITALL)


@case
def backpressure():
    a, b = pair()
    a.setblocking(False)
    sent = 0
    while select.select([], [a], [], 0.2)[1]:
        sent += a.send(bytes(50_000))
    while sent:
        sent -= len(b.recv(1 << 20))
    return readiness(a, 1)


@case
def large_blocking_write():
    a, b = pair()
    data = bytes(range(251)) * 40_000
    threading.Thread(target=lambda: (a.sendall(data), a.close())).start()
    return b.makefile("rb").read() == data


@case
def send_file():
    a, b = pair()
    with tempfile.TemporaryFile(buffering=0) as file:
        file.write(b"abcdef")
        file.seek(1)
        sizes = os.sendfile(a.fileno(), file.fileno(), 3, 9), os.sendfile(a.fileno(), file.fileno(), None, 2)
        return sizes, file.tell(), b.recv(5, socket.MSG_WAITALL)


@case
def socket_as_stdout():
    a, b = pair()
    redirection = [(os.POSIX_SPAWN_DUP2, a.fileno(), 1)]
    os.waitpid(os.posix_spawn("/bin/echo", ["echo", "x"], os.environ, file_actions=redirection), 0)
    return b.recv(9)


@case
def bind_conflicts():
    listener, receiver, reuser = socket.create_server(ANY_PORT), udp(), socket.socket()
    reuser.setsockopt(SOL_SOCKET, socket.SO_REUSEADDR, 1)
    address = listener.getsockname()
    taken = [outcome(socket.socket().bind, address), outcome(reuser.bind, address), outcome(listener.bind, ANY_PORT),
             outcome(socket.socket(type=socket.SOCK_DGRAM).bind, receiver.getsockname())]
    listener.close()
    return taken, outcome(reuser.bind, address)


@case
def linger():
    a, b = pair()
    b.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    b.close()
    return outcome(a.recv, 9)


@case
def broken_pipe():
    signals = []
    signal.signal(signal.SIGPIPE, lambda *_: signals.append(1))
    a, b = pair()
    b.close()
    results = []
    for flags in (0, socket.MSG_NOSIGNAL, 0):
        settle()
        results.append(outcome(a.send, b"x", flags))
    settle()
    return results, signals


@case
def timeouts():
    ends, listener, receiver = pair(), socket.create_server(ANY_PORT), udp()
    a = ends[0]  # The other end must stay open.
    for each in (a, listener, receiver):
        set_timeout(each, socket.SO_RCVTIMEO)
    set_timeout(a, socket.SO_SNDTIMEO)
    return outcome(a.recv, 1), outcome(listener.accept), outcome(receiver.recv, 1), a.send(bytes(1 << 26)) < 1 << 26


@case
def signals_during_waits():
    """The C library's calls, because Python would repeat an interrupted one."""
    library, results = ctypes.CDLL(None, use_errno=True), []
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.01, 0.01)
    for interrupts in True, False:
        signal.siginterrupt(signal.SIGALRM, interrupts)
        (a, b), listener, client = pair(), socket.create_server(ANY_PORT), socket.socket()
        for call, arguments, end in ((library.read, (a.fileno(), ctypes.create_string_buffer(1), 1), (b.send, [b"x"])),
                                     (library.accept, (listener.fileno(), None, None),
                                      (client.connect, [listener.getsockname()]))):
            if not interrupts:
                threading.Timer(0.1, *end).start()
            results.append("done" if call(*arguments) > 0 else os.strerror(ctypes.get_errno()))
    signal.setitimer(signal.ITIMER_REAL, 0)
    return results


@case
def options():
    a = socket.socket()
    a.setsockopt(IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return [a.getsockopt(*each) for each in ((IPPROTO_TCP, socket.TCP_NODELAY), (SOL_SOCKET, socket.SO_KEEPALIVE),
                                             (SOL_SOCKET, socket.SO_TYPE), (SOL_SOCKET, socket.SO_DOMAIN))]


@case
def edges_of_epoll():
    a, b = pair()
    poller = select.epoll()
    poller.register(b, select.EPOLLIN | select.EPOLLRDHUP | select.EPOLLET)
    seen = []
    for step in (lambda: a.send(b"x"), settle, a.close):
        step()
        seen.append([events for _, events in poller.poll(0.1)])
    return seen


@case
def datagrams():
    a, b = socket.socket(type=socket.SOCK_DGRAM), udp()
    for payload in (b"xy", b"", b"abc"):
        a.sendto(payload, b.getsockname())
    settle()
    waiting = fcntl.ioctl(b, termios.FIONREAD, bytes(4))
    data, source = b.recvfrom(1)
    return (waiting, data, source == ("127.0.0.1", a.getsockname()[1]), b.recv(9), b.recv(9, socket.MSG_PEEK),
            b.recvmsg(2)[:3], readiness(b), outcome(a.sendto, bytes(70_000), b.getsockname()))


@case
def datagram_refused():
    a = udp()
    with udp() as closed:
        a.connect(closed.getsockname())
    a.send(b"x")
    return outcome(a.recv, 1)


@case
def many_messages():
    a, b = udp(), udp()
    a.connect(b.getsockname())
    libc = ctypes.CDLL(None)

    def transfer(call, descriptor, data):
        vector = array.array("Q", [data.buffer_info()[0], len(data)])
        header = array.array("Q", [0, 0, vector.buffer_info()[0], 1, 0, 0, 0, 0])
        return call(descriptor, ctypes.c_void_p(header.buffer_info()[0]), 1, 0, None), header[7], bytes(data)
    return (transfer(libc.sendmmsg, a.fileno(), array.array("B", b"abc")),
            transfer(libc.recvmmsg, b.fileno(), array.array("B", b"....")))


@case
def interfaces():
    return socket.gethostbyname("localhost"), socket.if_nameindex()[0]


print_cases()
