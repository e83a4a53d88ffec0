#!/usr/bin/env python3
"""Replaces agents as a rollout does, with the flags of deploy/kubernetes.yaml. Needs Linux, unshare and iproute2.

    tests/agent/agent_rollouts.py build/release/bin/bruit-agent

Each pod is a network namespace with a new address, and one name in a private /etc/hosts lists all pods, ready or not.
After a cold start, three replicas are replaced in turn, each as soon as all are ready. A single replica is stopped as
soon as its replacement is ready. A client writes to each agent before and while it stops.

A key is old once all agents have shown it. The exit status is 1 if an acknowledged key is lost or a ready agent denies
an old key, and 77 if namespaces are not permitted.
"""
import argparse
import contextlib
import http.client
import ipaddress
import itertools
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from agent_key_chaos import Agent, require
from agent_waiting import PATIENCE, wait_for

MANIFEST = (Path(__file__).resolve().parents[2] / "deploy/kubernetes.yaml").read_text()
FLAGS = dict(re.findall(r"^ +- (--[a-z-]+)=?(\S*)$", MANIFEST, re.MULTILINE))
MOUNTS = re.findall(r"mountPath: (\S+)", MANIFEST)
GRACE_SECONDS = int(re.findall(r"terminationGracePeriodSeconds: (\d+)", MANIFEST)[0])

# Replicas and storage. A single replica cannot pass its disk to a replacement that runs at the same time.
SCENARIOS = [(3, "kept disks"), (3, "memory"), (3, "discarded disks"), (1, "memory"), (1, "discarded disks")]
NETWORK = ipaddress.ip_network("10.0.0.0/16")
HOSTS_BYTES = 8192
REPLICAS_MAX = 100  # Their addresses fit into HOSTS_BYTES.
FIRST_KEYS, KEYS_PER_STEP, KEYS_PER_COMMAND = 2000, 20, 1000
SKIPPED = 77
# The kernel kills all agents, and removes all links and mounts, when the first process of these namespaces exits.
UNSHARE = ["unshare", *(["--map-root-user"] if os.geteuid() else []), "--net", "--mount", "--pid", "--kill-child"]


def ip(*commands: str, namespace: int | None = None) -> None:
    enter = [] if namespace is None else ["nsenter", f"--net=/run/netns/{namespace}"]
    subprocess.run([*enter, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


def value_of(key: str) -> str:
    return key * 10


class Pod(Agent):
    """An agent in its own network namespace. The manifest's mount paths are below `root`."""

    def __init__(self, directory: Path, number: int, root: Path) -> None:
        super().__init__(directory, number)
        self.root, self.address = root, str(NETWORK[number + 2])
        self.socket = f"{root}{FLAGS['--socket']}"
        ip(f"netns add {number}", f"link add pod{number} type veth peer name eth0 netns {number}",
           f"link set pod{number} master pods up")
        ip("link set lo up", f"address add {self.address}/{NETWORK.prefixlen} dev eth0", "link set eth0 up",
           namespace=number)

    def launch(self, program: Path, flags: dict[str, str]) -> None:
        """Unlike start(), returns at once, so that the first moment of readiness is observed."""
        for mount in MOUNTS:
            Path(f"{self.root}{mount}").mkdir(parents=True, exist_ok=True)
        for flag in "--secret-file", "--password-file":
            shutil.copy(self.directory / flag.lstrip("-"), f"{self.root}{flags[flag]}")
        words = [f"{flag}={self.root if value.startswith('/') else ''}{value}" if value else flag
                 for flag, value in flags.items()]
        with open(self.directory / f"{self.number}.log", "wb") as log:
            self.process = subprocess.Popen(
                ["nsenter", f"--net=/run/netns/{self.number}", program, "run", f"--name={self.root.name}", *words],
                stdout=log, stderr=log)

    def has_exited(self) -> bool:
        return self.process is None or self.process.poll() is not None

    def is_ready(self) -> bool:
        port = int(FLAGS["--metrics-listen"].rpartition(":")[2])
        with contextlib.closing(http.client.HTTPConnection(self.address, port, timeout=PATIENCE)) as connection:
            with contextlib.suppress(ConnectionError):
                connection.request("GET", "/ready")
                return connection.getresponse().status == 200
        return False

    def count_absent(self, keys: list[str]) -> int:
        found = 0
        for start in range(0, len(keys), KEYS_PER_COMMAND):
            reply = self.call("EXISTS", *keys[start:start + KEYS_PER_COMMAND])
            require(isinstance(reply, int), f"agent {self.number} was ready, but refused a read: {reply}")
            found += reply
        return len(keys) - found


class Cluster:
    """Does the work of the controller, the probes and the DNS, and is the only client."""

    def __init__(self, program: Path, directory: Path, storage: str) -> None:
        self.program, self.directory, self.keeps_disks = program, directory, storage == "kept disks"
        self.flags = dict(FLAGS)
        if storage == "memory":
            del self.flags["--data-dir"]
            self.flags["--in-memory"] = ""
        elif storage == "discarded disks":
            self.flags["--leave-on-stop"] = ""
        self.pods: list[Pod] = []
        self.numbers, self.serials = itertools.count(), itertools.count()
        self.old_keys: list[str] = []
        self.new_keys: list[str] = []
        self.checks = 0

    def set_up(self) -> None:
        for name in "secret-file", "password-file":
            subprocess.run([self.program, "keygen", self.directory / name], check=True, capture_output=True)
        subprocess.run(["mount", "-n", "-t", "tmpfs", "tmpfs", "/run"], check=True)
        # Without "multi on", glibc returns only the first address of a name.
        for name, text in ("hosts", ""), ("host.conf", "multi on\n"), ("nsswitch.conf", "hosts: files\n"):
            (self.directory / name).write_text(text)
            if Path("/etc", name).exists():
                subprocess.run(["mount", "-n", "--bind", self.directory / name, f"/etc/{name}"], check=True)
        # Without a MAC address of its own, a bridge changes its address with its ports.
        ip("link set lo up", "link add pods address 02:00:00:00:00:01 type bridge",
           f"address add {NETWORK[1]}/{NETWORK.prefixlen} dev pods", "link set pods up")

    def publish_addresses(self) -> None:
        """Overwrites the file at a constant length, so that no lookup finds it truncated."""
        lines = "".join(f"{pod.address:15} {FLAGS['--join']}\n" for pod in self.pods)
        with open(self.directory / "hosts", "r+") as hosts:
            hosts.write(lines.ljust(HOSTS_BYTES, "\n"))

    def add(self, name: str) -> None:
        self.pods.append(pod := Pod(self.directory, next(self.numbers), self.directory / name))
        self.publish_addresses()
        pod.launch(self.program, self.flags)

    def probe(self, pod: Pod) -> bool:
        """Returns whether the agent is ready, and checks that it then has every old key."""
        require(not pod.has_exited(), f"agent {pod.number} has exited by itself")
        if not pod.is_ready():
            return False
        absent = pod.count_absent(self.old_keys)
        require(not absent, f"agent {pod.number} was ready, but denied {absent} of {len(self.old_keys)} old keys")
        self.checks += bool(self.old_keys)
        return True

    def probe_until(self, condition: Callable[[], bool], pods: list[Pod], seconds: float) -> bool:
        """Polls the condition much faster than wait_for(), because a sync takes only milliseconds."""
        deadline = time.monotonic() + seconds
        for turn in itertools.count():
            if condition() or time.monotonic() > deadline:
                break
            if turn % 20 == 0:
                for pod in pods:
                    self.probe(pod)
            time.sleep(0.005)
        return condition()

    def await_readiness(self) -> None:
        require(self.probe_until(lambda: all(map(self.probe, reversed(self.pods))), self.pods, PATIENCE),
                f"the agents were not ready after {PATIENCE} s")

    def write(self, pod: Pod, count: int) -> bool:
        """Returns whether the agent has acknowledged all writes."""
        with contextlib.suppress(ConnectionError, FileNotFoundError):
            for _ in range(count):
                key = f"key:{next(self.serials)}"
                if pod.call("SET", key, value_of(key)) != "OK":
                    return False
                self.new_keys.append(key)
            return True
        return False

    def age_keys(self) -> bool:
        if any(pod.count_absent(self.new_keys) for pod in self.pods):
            return False
        self.old_keys += self.new_keys
        self.new_keys = []
        return True

    def stop(self, pod: Pod) -> None:
        assert pod.process
        require(self.write(pod, KEYS_PER_STEP), f"agent {pod.number} was ready, but refused a write")
        pod.process.terminate()
        self.write(pod, KEYS_PER_STEP)
        others = [other for other in self.pods if other is not pod]
        require(self.probe_until(pod.has_exited, others, GRACE_SECONDS),
                f"agent {pod.number} did not stop within {GRACE_SECONDS} s")
        require((status := pod.kill()) == 0, f"agent {pod.number} stopped with status {status}")
        self.pods = others
        self.publish_addresses()
        ip(f"link delete pod{pod.number}", f"netns delete {pod.number}")
        if not self.keeps_disks:
            shutil.rmtree(pod.root)

    def roll_out(self, number: int) -> None:
        for pod in self.pods[::-1]:
            self.age_keys()
            if len(self.pods) == 1:
                self.add(f"replacement-{number}")
                self.await_readiness()
                self.stop(pod)
            else:
                self.stop(pod)
                self.add(pod.root.name)
                self.await_readiness()

    def require_all_keys(self) -> None:
        wait_for(self.age_keys)
        keys = self.old_keys + self.new_keys
        for pod in self.pods:
            state = pod.state()
            lost = [key for key in keys if state.get(key) != value_of(key)]
            require(not lost, f"agent {pod.number} has lost {len(lost)} of {len(keys)} keys, such as {lost[:3]}")

    def run(self, replicas: int, rollouts: int) -> str:
        self.set_up()
        start = time.monotonic()
        for ordinal in range(replicas):
            self.add(f"pod-{ordinal}")
        self.await_readiness()
        cold_start = time.monotonic() - start
        require(self.write(self.pods[0], FIRST_KEYS), "agent 0 was ready, but refused a write")
        self.require_all_keys()
        durations = []
        for number in range(rollouts):
            start = time.monotonic()
            self.roll_out(number)
            durations.append(time.monotonic() - start)
        self.require_all_keys()
        return (f"cold start in {cold_start:.1f} s, {rollouts} rollouts of at most {max(durations):.1f} s, "
                f"all {len(self.old_keys)} keys kept, no denial in {self.checks} checks")


def run_scenario(program: Path, replicas: int, storage: str, rollouts: int) -> int:
    require(os.getpid() == 1, "a scenario changes mounts and links, so it must run in its own namespaces")
    directory = Path(tempfile.mkdtemp(prefix="bruit-rollouts-"))
    title = f"{replicas} {'replica' if replicas == 1 else 'replicas'}, {storage}"
    cluster = Cluster(program, directory, storage)
    try:
        print(f"{title}: {cluster.run(replicas, rollouts)}")
    except (RuntimeError, OSError, subprocess.CalledProcessError) as error:
        print(f"{title}: FAILED: {error}. The logs are in {directory}")
        return 1
    finally:
        for pod in cluster.pods:
            pod.kill()
    shutil.rmtree(directory)
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=Path, help="the path of bruit-agent")
    parser.add_argument("--rollouts", type=int, default=10,
                        help="rollouts of three replicas; a single replica gets twice as many (default: 10)")
    parser.add_argument("--replicas", type=int,
                        help="roll out this many replicas instead, with one kind of storage after the other")
    parser.add_argument("--scenario", type=int, help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.rollouts < 1:
        parser.error("--rollouts must be at least 1")
    scenarios = SCENARIOS
    if arguments.replicas is not None:
        if not 2 <= arguments.replicas <= REPLICAS_MAX:
            parser.error(f"--replicas must be from 2 to {REPLICAS_MAX}")
        scenarios = [(arguments.replicas, storage) for replicas, storage in SCENARIOS if replicas > 1]
    if arguments.scenario is not None:
        replicas, storage = scenarios[arguments.scenario]
        rollouts = arguments.rollouts * (2 if replicas == 1 else 1)
        return run_scenario(arguments.program.resolve(), replicas, storage, rollouts)
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    trial = "mount -n -t tmpfs tmpfs /run && ip link add type bridge && ip link add type veth && ip netns add trial"
    if not shutil.which("unshare") or subprocess.run([*UNSHARE, "sh", "-c", trial], check=False).returncode:
        print("Skipped: this needs unshare, iproute2 and the permission to create network namespaces.")
        return SKIPPED
    commands = [[*UNSHARE, sys.executable, "-B", *sys.argv, f"--scenario={index}"] for index in range(len(scenarios))]
    if arguments.replicas is not None:
        return int(any([subprocess.call(command) for command in commands]))
    runs = [subprocess.Popen(command) for command in commands]
    return int(any([run.wait() for run in runs]))


if __name__ == "__main__":
    sys.exit(main())
