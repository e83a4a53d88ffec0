#!/usr/bin/env python3
"""What `rounds` costs over real sockets with a real delay, without leaving this machine.

    sudo bench/wan.py build/release/bin/udp-broadcast

Each node is a process in a network namespace of its own (ip netns, Debian's iproute2). A switch in user space
joins them: it delays every packet, cuts them into two groups and counts. All get real-time priority, so that
other programs disturb little; the kernel still has to run them in time. Needs root and /dev/net/tun.

It prints packets and bytes (with IP's and UDP's headers) for each value, and how long values took to be on
every node: without faults, after a cut, and around a stall of all links. Ends with 1 if a value was lost.
"""

import argparse
import ctypes
import fcntl
import heapq
import multiprocessing
import os
import random
import select
import selectors
import signal
import statistics
import struct
import subprocess
import sys
import time

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


def namespace(node):
    return f"bruit{node}"


def address(node):
    return f"198.18.{node // 250}.{node % 250 + 1}"  # RFC 2544: for measurements


def open_tun(node):
    """A descriptor for all that the node sends to and gets from the others."""
    libc = ctypes.CDLL(None, use_errno=True)
    own = os.open("/proc/self/ns/net", os.O_RDONLY)
    there = os.open(f"/var/run/netns/{namespace(node)}", os.O_RDONLY)
    if libc.setns(there, 0) != 0:
        raise OSError(ctypes.get_errno(), "cannot enter the namespace")
    tun = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(tun, TUNSETIFF, struct.pack("16sH22x", b"wan", IFF_TUN | IFF_NO_PI))
    for words in (f"addr add {address(node)}/15 dev wan", "link set wan up mtu 1500 txqueuelen 20000", "link set lo up"):
        subprocess.run(["ip", *words.split()], check=True)
    libc.setns(own, 0)
    os.close(own)
    os.close(there)
    return tun


def switch(count, delay, control, loss=0.0):
    """Runs until `control` says quit. Answers "count" with (packets, bytes)."""
    os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(2))
    tuns = [open_tun(node) for node in range(count)]
    nodes = {tun: node for node, tun in enumerate(tuns)}
    poll = select.epoll()
    for descriptor in [*tuns, control.fileno()]:
        poll.register(descriptor, select.EPOLLIN)
    waiting, order, border, packets, size = [], 0, 0, 0, 0
    control.send("ready")
    while True:
        now = time.monotonic()
        while waiting and waiting[0][0] <= now:
            _, _, to, packet = heapq.heappop(waiting)
            try:
                os.write(tuns[to], packet)
            except OSError:
                pass  # its buffer is full: lost
        for descriptor, _ in poll.poll(max(0, waiting[0][0] - now) if waiting else 1):
            if descriptor == control.fileno():
                command = control.recv()
                if command == "quit":
                    return
                if command == "count":
                    control.send((packets, size))
                else:
                    border = command
                continue
            sender = nodes[descriptor]
            while True:
                try:
                    packet = os.read(descriptor, 2048)
                except BlockingIOError:
                    break
                to = (packet[18] * 250 + packet[19] - 1) if packet[0] >> 4 == 4 and packet[16:18] == b"\xc6\x12" else count
                if to >= count:
                    continue
                packets += 1
                size += len(packet)
                if loss and random.random() < loss:
                    continue
                if border == 0 or (sender < border) == (to < border):
                    order += 1
                    heapq.heappush(waiting, (time.monotonic() + delay, order, to, packet))


class Cluster:
    def __init__(self, options):
        self.count = options.nodes
        self.rate = options.rate
        self.published = {}  # when
        self.held = [{} for _ in range(self.count)]  # since when
        self.rest = [b""] * self.count
        names = [f"{address(node)}:7000" for node in range(self.count)]
        self.selector = selectors.DefaultSelector()
        self.nodes = []
        for node in range(self.count):
            command = ["ip", "netns", "exec", namespace(node), "chrt", "-r", "1", options.program, str(node),
                       str(options.max), str(options.median), *names]
            process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
            os.set_blocking(process.stdout.fileno(), False)
            self.selector.register(process.stdout, selectors.EVENT_READ, node)
            self.nodes.append(process)
        self.read_until(time.monotonic() + 1)

    def read_until(self, end):
        while (left := end - time.monotonic()) > 0:
            for key, _ in self.selector.select(left):
                data = os.read(key.fd, 1 << 20)
                if not data:
                    raise RuntimeError(f"node {key.data} has ended")
                *lines, self.rest[key.data] = (self.rest[key.data] + data).split(b"\n")
                now = time.monotonic()
                for line in lines:
                    self.held[key.data][line[-16:]] = now

    def publish_for(self, seconds):
        """Values of 16 bytes, each at a random node."""
        values, start = [], time.monotonic()
        for number in range(round(seconds * self.rate)):
            self.read_until(start + number / self.rate)
            value = b"%016d" % len(self.published)
            self.published[value] = time.monotonic()
            random.choice(self.nodes).stdin.write(value + b"\n")
            values.append(value)
        return values

    def wait_for_all(self, patience=60):
        end = time.monotonic() + patience
        while time.monotonic() < end and any(len(held) < len(self.published) for held in self.held):
            self.read_until(time.monotonic() + 0.005)
        return all(len(held) == len(self.published) for held in self.held)

    def everywhere(self, value):
        return max(held[value] for held in self.held)

    def latencies(self, values):
        return sorted(1000 * (self.everywhere(value) - self.published[value]) for value in values)

    def end(self):
        for node in self.nodes:
            node.stdin.close()
            node.wait(5)


def measure(cluster, control, process, options):
    def count():
        control.send("count")
        return control.recv()

    def load(title, seconds, stall=0.0):
        before = count()
        values = cluster.publish_for(seconds / 3 if stall else seconds)
        if stall:
            os.kill(process.pid, signal.SIGSTOP)
            values += cluster.publish_for(stall)
            os.kill(process.pid, signal.SIGCONT)
            values += cluster.publish_for(seconds * 2 / 3 - stall)
        cluster.read_until(time.monotonic() + options.max / 1000)
        packets, size = (after - then for after, then in zip(count(), before))
        if not cluster.wait_for_all():
            return False
        latencies = cluster.latencies(values)
        late = sum(latency > options.max for latency in latencies)
        print(f"{title:<28}{packets / len(values):8.2f}{size / len(values):8.0f}{statistics.median(latencies):9.0f} ms"
              f"{latencies[-1]:7.0f} ms{late:6} of {len(values)}", flush=True)
        return True

    print(f"{'':<28}{'packets':>8}{'bytes':>8}{'median':>12}{'maximum':>10}{'late':>6}")
    cluster.publish_for(5)
    ok = load("without faults", 20)
    control.send(cluster.count // 2)
    cluster.publish_for(10)
    held_up = list(cluster.published)
    control.send(0)
    healed = time.monotonic()
    cluster.publish_for(4)
    ok = ok and cluster.wait_for_all()
    if ok:
        last = max(cluster.everywhere(value) for value in held_up) - healed
        print(f"{'after a cut of 10 s':<28}all that was held up is everywhere {1000 * last:.0f} ms after its end")
    for stall in (0.3, 1.0):
        ok = ok and load(f"all links stall for {stall} s", 20, stall)
    print("nothing was lost" if ok else "VALUES WERE LOST")
    return ok


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", help="udp-broadcast, or another program with its arguments and output")
    parser.add_argument("--nodes", type=int, default=25)
    parser.add_argument("--delay", type=float, default=100, help="one way, in ms (%(default)s)")
    parser.add_argument("--rate", type=float, default=50, help="values per second (%(default)s)")
    parser.add_argument("--max", type=int, default=600, help="the budget, in ms (%(default)s)")
    parser.add_argument("--median", type=int, default=400, help="the budget for half of the values, in ms (%(default)s)")
    options = parser.parse_args()
    options.program = os.path.abspath(options.program)
    if os.geteuid() != 0:
        sys.exit("wan.py: needs root, for network namespaces")
    control, other_end = multiprocessing.Pipe()
    process = multiprocessing.Process(target=switch, args=(options.nodes, options.delay / 1000, other_end), daemon=True)
    try:
        for node in range(options.nodes):
            subprocess.run(["ip", "netns", "add", namespace(node)], check=True)
        process.start()
        control.recv()
        os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))
        cluster = Cluster(options)
        ok = measure(cluster, control, process, options)
        cluster.end()
        control.send("quit")
        return 0 if ok else 1
    finally:
        for node in range(options.nodes):
            subprocess.run(["ip", "netns", "del", namespace(node)], check=False, stderr=subprocess.DEVNULL)


if __name__ == "__main__":
    sys.exit(main())
