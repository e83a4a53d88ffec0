"""taped_state.py CASE: builds some state, listens, and prints what has become of that state after a rest.

A tape has an image before listen(), so the second half runs in restored memory."""
import asyncio  # noqa: F401
import ctypes
import mmap
import os
import queue
import signal
import socket
import sqlite3
import subprocess
import sys
import threading
import time

PAGE = mmap.PAGESIZE


def discarded_memory():
    memory = mmap.mmap(-1, 3 * PAGE, flags=mmap.MAP_PRIVATE)
    memory[:] = b"x" * len(memory)
    yield
    memory.madvise(mmap.MADV_DONTNEED, PAGE, PAGE)
    memory.resize(600 * PAGE)  # by mremap()
    yield [memory[page * PAGE] for page in (0, 1, 2, 599)]


def memory_of_a_child():
    memory = mmap.mmap(-1, PAGE)
    read_end, write_end = os.pipe()
    if os.fork() == 0:
        memory[:5] = b"child"
        os.read(read_end, 1)
        memory[5:6] = b"!"
        os._exit(0)
    time.sleep(0.01)
    yield
    os.write(write_end, b".")
    os.wait()
    yield memory[:6]


def unmapped_file():
    file = os.memfd_create("unmapped")
    os.ftruncate(file, PAGE)
    with mmap.mmap(file, PAGE) as memory:
        memory[:4] = b"kept"
    yield
    yield os.pread(file, 4, 0)


def remapped_file():
    """SQLite grows its mapping in this way. The first resize() cannot stay in place, and the last one can."""
    file = os.memfd_create("remapped")
    os.ftruncate(file, PAGE)
    memory = mmap.mmap(file, PAGE)
    for pages in (600, 2, 3):
        memory.resize(pages * PAGE)
    memory[-4:] = b"kept"
    yield
    memory[:4] = b"anew"
    yield memory[-4:] + os.pread(file, 4, 0)


def database():
    """SQLite refuses to write if the inode of its file has changed."""
    connection = sqlite3.connect(os.environ["BRUIT_DIR"] + "/db", isolation_level=None)
    connection.execute("create table t (n)")
    yield
    connection.execute("insert into t values (7)")
    yield connection.execute("select n from t").fetchall()


def threads_and_signals():
    requests, taken = queue.Queue(), []
    worker = threading.Thread(target=lambda: taken.extend(iter(requests.get, None)))
    worker.start()
    signal.signal(signal.SIGALRM, lambda *_: requests.put("alarm"))
    signal.setitimer(signal.ITIMER_REAL, 0.01)
    requests.put(subprocess.check_output(["echo", "child"]))
    time.sleep(0.02)
    yield
    requests.put(None)
    worker.join()
    yield taken


def open_input():
    spare, source = (os.open(__file__, os.O_RDONLY) for _ in range(2))
    os.close(spare)
    os.read(source, 3)
    os.pipe()
    os.read(source, 5)
    yield
    yield source, os.read(source, 6)


def unknown_call():
    """No puppet may call modify_ldt()."""
    size = ctypes.CDLL(None).syscall(154, 0, None, 0)
    yield
    yield size


case = globals()[sys.argv[1]]()
next(case)
server = socket.create_server(("", 8000))
time.sleep(0.1)
print(next(case), flush=True)
time.sleep(86400)
