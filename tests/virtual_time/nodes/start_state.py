"""start_state.py STATEMENT: loads many modules, runs the statement, and prints what a warm start must restore."""
import asyncio  # noqa: F401
import ctypes
import faulthandler
import mmap
import os
import random
import resource
import select
import signal
import sys
import time

LIBC = ctypes.CDLL(None)
signal.signal(signal.SIGUSR1, lambda *_: print("handled"))
signal.signal(signal.SIGHUP, signal.SIG_IGN)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR2])
faulthandler.enable()
source = open(__file__, "rb", buffering=0)  # noqa: SIM115
source.read(10)
waiter = select.epoll()
memory = mmap.mmap(-1, 4096, flags=mmap.MAP_PRIVATE)
memory[:4] = b"kept"
seen = [random.random(), time.time(), time.monotonic(), os.getpid(), hash("text"), id(memory)]
exec(sys.argv[1])

print(seen, source.read(10), source.fileno(), waiter.poll(0), os.get_inheritable(waiter.fileno()), flush=True)
for each in signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2:
    os.kill(os.getpid(), each)
print(signal.sigpending(), os.umask(0), os.getcwd(), resource.getrlimit(resource.RLIMIT_CORE), LIBC.personality(-1),
      os.get_inheritable(0), sorted(os.listdir("/dev/fd")), random.random(), os.urandom(4), time.time(), flush=True)
if os.fork() == 0:
    print(memory[:4], flush=True)
    os._exit(0)
os.wait()
