"""Prints how /proc/net, `ss` and ioctl() list this program's sockets and the loopback device. See differential.py."""
import fcntl
import os
import socket
import struct
import subprocess

from differential import ANY_PORT, bound, case, outcome, print_cases, settle, udp

SIOCGIFADDR, SIOCGIFMTU, SIOCGIFHWADDR = 0x8915, 0x8921, 0x8927

listener, unused, receiver, sender = socket.create_server(ANY_PORT, backlog=7), bound(), udp(), udp()
client = socket.create_connection(listener.getsockname())
accepted = listener.accept()[0]
waiting = socket.create_connection(listener.getsockname())
closing = socket.create_server(ANY_PORT)
closing_port = closing.getsockname()[1]
closing.close()
waiting.shutdown(socket.SHUT_WR)
sender.connect(receiver.getsockname())
settle()
NAMES = {"tcp": {listener.getsockname()[1]: "listener", unused.getsockname()[1]: "unused", closing_port: "closed",
                 client.getsockname()[1]: "client", waiting.getsockname()[1]: "waiting"},
         "udp": {receiver.getsockname()[1]: "receiver", sender.getsockname()[1]: "sender"}}


def lines_of(path):
    with open(path) as file:
        return file.read().splitlines()


@case
def files():
    links = {os.readlink(f"/proc/self/fd/{each.fileno()}")
             for each in (listener, receiver, sender, client, accepted, waiting)}
    rows = []
    for protocol, names in NAMES.items():
        for line in lines_of(f"/proc/net/{protocol}")[1:]:
            _, local, remote, state, queues, _, _, user, _, inode, *_ = line.split()
            ports = [names.get(int(address[9:], 16)) for address in (local, remote)]
            if ports[0] and local.startswith("0100007F"):
                rows.append(str((protocol, ports, remote[:8], state, queues if state == "0A" else "",
                                 f"socket:[{inode}]" in links and int(user) == os.geteuid())))
    return sorted(rows)


@case
def headers():
    return [lines_of(f"/proc/{place}net/{name}")[0] for name in ("tcp", "udp") for place in ("", "self/")]


@case
def ss():
    def rows(protocol, *arguments):
        ended = subprocess.run(["ss", "-Hn4", f"--{protocol}", *arguments], capture_output=True, text=True, check=True)
        found = []
        for state, unread, unsent, *addresses in map(str.split, ended.stdout.splitlines()):
            ports = [NAMES[protocol].get(int(each.split(":")[1].replace("*", "0"))) for each in addresses]
            # Only recent kernels list a TCP socket that is merely bound.
            if ports[0] not in (None, "unused") and addresses[0].startswith("127.0.0.1:"):
                found.append(str((state, ports, (unread, unsent) if state == "LISTEN" else ())))
        return sorted(found), ended.stderr
    port = listener.getsockname()[1]
    return [rows("tcp", "-a"), rows("tcp", "-l"), rows("udp", "-a"), rows("udp", "-l"),
            rows("tcp", "-a", f"( sport = :{port} )"), rows("tcp", "-a", f"dst 127.0.0.0/8 and not dport = :{port}"),
            rows("tcp", "-a", f"sport >= :{port} and sport <= :{port} or dport = :{port}")]


@case
def loopback_device():
    def ask(name, request):
        return outcome(lambda: fcntl.ioctl(sender, request, struct.pack("40s", name))[16:24])
    return [ask(name, request) for name in (b"lo", b"none") for request in (SIOCGIFADDR, SIOCGIFMTU, SIOCGIFHWADDR)]


print_cases()
