"""listen_outside.py DIRECTORY COMMAND...: listens while the command runs, and prints how many listeners were reached.

It must run in a new network namespace. In the command, PORT and PATH stand for the listeners' addresses.
"""
import fcntl
import select
import socket
import struct
import subprocess
import sys

SET_FLAGS, UP = 0x8914, 1
PORT, PATH = 7001, f"{sys.argv[1]}/outside"

assert len(socket.if_nameindex()) == 1 or not open("/proc/net/route").readlines()[1:], "not in a new namespace"
fcntl.ioctl(socket.socket(), SET_FLAGS, struct.pack("16sH22x", b"lo", UP))
listeners = []
for family, kind, address in ((socket.AF_INET, socket.SOCK_STREAM, ("", PORT)),
                              (socket.AF_INET, socket.SOCK_DGRAM, ("", PORT)),
                              (socket.AF_UNIX, socket.SOCK_STREAM, PATH),
                              (socket.AF_UNIX, socket.SOCK_STREAM, f"\0{PATH}")):
    listeners.append(socket.socket(family, kind))
    listeners[-1].bind(address)
    if kind == socket.SOCK_STREAM:
        listeners[-1].listen()
command = [word.replace("PORT", str(PORT)).replace("PATH", PATH) for word in sys.argv[2:]]
subprocess.run(command, stdout=sys.stderr, check=True)
print(len(select.select(listeners, [], [], 0)[0]))
