"""What Chromium expects of Linux. The argument names a function, which prints what it has seen."""
import ctypes
import errno
import fcntl
import os
import select
import socket
import struct
import sys
import threading
import time

libc = ctypes.CDLL(None, use_errno=True)
IN_MOVED_TO, IN_CREATE, IN_IGNORED = 0x80, 0x100, 0x8000


def error_of(function, *arguments):
    try:
        function(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]
    return "none"


def system_files():
    for path in "/proc/self/statm", "/proc/meminfo", f"/proc/{os.getpid()}/status", "/etc/hosts":
        for flags in 0, os.O_NONBLOCK:
            file = os.open(path, os.O_RDONLY | flags)
            print(fcntl.fcntl(file, fcntl.F_GETFL) & (os.O_ACCMODE | os.O_NONBLOCK), file, os.get_inheritable(file),
                  error_of(os.write, file, b"x"), error_of(os.ftruncate, file, 0), len(os.read(file, 3)))
            os.close(file)


def credentials():
    """A child sends a message with its implicit credentials, and one in two parts with explicit ones."""
    near, far = socket.socketpair()
    far.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
    if (child := os.fork()) == 0:
        near.send(b"a")
        own = struct.pack("3i", os.getpid(), os.getuid(), os.getgid())
        near.sendmsg([b"b"], [(socket.SOL_SOCKET, socket.SCM_CREDENTIALS, own)])
        time.sleep(0.01)
        near.send(b"c")
        os._exit(0)
    near.close()
    for size, flags in (1, socket.MSG_PEEK), (1, 0), (2, socket.MSG_WAITALL):
        data, [(_, _, sender)], _, _ = far.recvmsg(size, 64, flags)
        print(data, struct.unpack("3i", sender) == (child, os.getuid(), os.getgid()))


def probes():
    landlock_create_ruleset, f2fs_features, wireless_name = 444, 0x8004f50c, 0x8b1b
    print(libc.syscall(landlock_create_ruleset, None, 0, 1), errno.errorcode[ctypes.get_errno()])
    print(error_of(fcntl.ioctl, os.open(".", os.O_RDONLY), f2fs_features, bytes(4)))
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        print(error_of(fcntl.ioctl, probe, wireless_name, b"lo".ljust(32, b"\0")) != "none")


def watch(*paths):
    instance = libc.inotify_init()
    watches = [libc.inotify_add_watch(instance, path.encode(), IN_CREATE | IN_MOVED_TO) for path in paths]
    assert min(watches) > 0
    return instance, watches


def mask_of_event(instance):
    return struct.unpack_from("iI", os.read(instance, 4096))[1]


def quiet_watches():
    instance, watches = watch("/", "/etc", ".", os.environ["BRUIT_DIR"])
    print(select.select([instance], [], [], 1)[0])
    threading.Timer(1, libc.inotify_rm_watch, (instance, watches[0])).start()
    print(mask_of_event(instance) == IN_IGNORED)


def own_event():
    """No descriptor changes after the rename."""
    os.chdir(os.environ["BRUIT_DIR"])
    os.mkdir("old")
    instance, _ = watch(".")
    threading.Timer(1, os.rename, ("old", "new")).start()
    print(mask_of_event(instance) & IN_MOVED_TO != 0)


def foreign_event():
    select.select([watch("inbox")[0]], [], [])


if __name__ == "__main__":
    globals()[sys.argv[1]]()
