"""hard_worker.py WAY [DIRECTORY]: an echo node that needs much more CPU time than virtual time.

The node reads its real CPU time from /proc, so it works for equally long on every machine.
"""
import json
import os
import sys

way = sys.argv[1]
statistics = os.open("/proc/self/schedstat", os.O_RDONLY)


def cpu_seconds():
    return int(os.pread(statistics, 99, 0).split()[0]) / 1e9


def work(seconds):
    """Returns how many steps that took."""
    end, steps = cpu_seconds() + seconds, 0
    while cpu_seconds() < end:
        steps += 1
        compute(1)
    return steps


def compute(steps):
    """Makes no system call."""
    sum(range(100_000 * steps))


def read_and_work(paths):
    for path in paths:
        open(path).close()
        work(0.1)


if way == "boots":
    read_and_work(sorted(entry.path for entry in os.scandir(sys.argv[2])))
if way == "computes":
    steps_per_second = 4 * work(0.25)

for number, line in enumerate(sys.stdin):
    request = json.loads(line)
    body = request["body"]
    if way == "serves":
        work(0.1)
    if way == "computes":  # After the first interruption, bruit waits only 50 ms before the next.
        compute(2 * steps_per_second if number == 0 else steps_per_second // 7)
    while way == "rereads" and number == 2:
        read_and_work([__file__])
        print("still waiting", file=sys.stderr, flush=True)
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body:
        reply["echo"] = body["echo"]
    print(json.dumps({"src": request["dest"], "dest": request["src"], "body": reply}), flush=True)
