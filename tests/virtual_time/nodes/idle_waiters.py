"""idle_waiters.py KIND COUNT: so many threads wait in one kind of call, while another closes a file 200 times.

Then each waiter gets what it has waited for, and the program prints how many have woken.
"""
import ctypes
import os
import select
import signal
import socket
import sys
import threading
import time

LIBC = ctypes.CDLL(None, use_errno=True)
NO_SIGNALS = ctypes.create_string_buffer(128)


def on_pipe(wait):
    source, target = os.pipe()
    return lambda: wait(source), lambda _: os.write(target, b"x")


def poll(descriptor, others=0):
    waiter = select.poll()
    for each in [descriptor, *(os.dup(descriptor) for _ in range(others))]:
        waiter.register(each, select.POLLIN)
    return waiter.poll()


def epoll(descriptor):
    with select.epoll() as waiter:
        waiter.register(descriptor, select.EPOLLIN | select.EPOLLET)
        return waiter.poll()


def masked_poll(descriptor):
    return LIBC.ppoll((ctypes.c_int * 2)(descriptor, select.POLLIN), 1, None, NO_SIGNALS) == 1


def accept():
    listener = socket.create_server(("127.0.0.1", 0))
    return listener.accept, lambda _: socket.create_connection(listener.getsockname())


def receive():
    near, far = socket.socketpair()
    return lambda: near.recv(1), lambda _: far.send(b"x")


def receive_tcp():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        far, near = socket.create_connection(listener.getsockname()), listener.accept()[0]
    return lambda: near.recv(1), lambda _: far.send(b"x")


def shut_down(wait):
    """The kernel does not see this shutdown of a virtual socket."""
    near = socket.socket(type=socket.SOCK_DGRAM)
    near.connect(("127.0.0.1", 9))
    return lambda: wait(near) is not None, lambda _: near.shutdown(socket.SHUT_RD)


def child():
    pid = os.posix_spawnp("sleep", ["sleep", "1d"], os.environ)
    return lambda: os.waitpid(pid, 0), lambda _: os.kill(pid, signal.SIGTERM)


def send_signal(thread):
    signal.pthread_kill(thread.ident, signal.SIGUSR1)


def signal_file():
    mask = (ctypes.c_ulong * 16)(1 << signal.SIGUSR1 - 1)
    return lambda: epoll(LIBC.signalfd(-1, mask, 0)), send_signal


KINDS = {
    "poll": lambda: on_pipe(poll),
    "large-poll": lambda: on_pipe(lambda source: poll(source, others=20)),
    "masked-poll": lambda: on_pipe(masked_poll),
    "select": lambda: on_pipe(lambda source: select.select([source], [], [source])[0]),
    "epoll": lambda: on_pipe(epoll),
    "read": lambda: on_pipe(lambda source: os.read(source, 1)),
    "accept": accept,
    "receive": receive,
    "receive-tcp": receive_tcp,
    "shut-down-receive": lambda: shut_down(lambda near: near.recv(1)),
    "shut-down-poll": lambda: shut_down(poll),
    "shut-down-epoll": lambda: shut_down(epoll),
    "child": child,
    "signal": lambda: (lambda: signal.sigwait([signal.SIGUSR1]), send_signal),
    "signal-file": signal_file,
}

signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
if "NOT_DUMPABLE" in os.environ:
    LIBC.prctl(4, 0)  # PR_SET_DUMPABLE
woken = []
waiters = []
for _ in range(int(sys.argv[2])):
    wait, wake = KINDS[sys.argv[1]]()
    thread = threading.Thread(target=lambda wait=wait: woken.append(bool(wait())))
    thread.start()
    waiters.append((thread, wake))
for _ in range(200):
    os.close(os.open(os.devnull, os.O_RDONLY))
    time.sleep(0.002)
early = len(woken)
for thread, wake in waiters:
    wake(thread)
    thread.join()
print(early, "early,", woken.count(True), "woken")
