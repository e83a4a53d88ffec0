"""Histories for the tests and the screenshots of the violation picture.

An entry is (process, type, f, value) or (process, type, f, value, more fields), each as EDN text.
"""
import random


def write_history(path, entries, has_times=True, first_time=1_000_000):
    """Writes the entries as EDN, a few milliseconds apart, and returns the path."""
    gaps = random.Random(1)
    time = first_time
    with open(path, "w", encoding="utf-8") as file:
        for index, (process, kind, f, value, *more) in enumerate(entries):
            time += gaps.randrange(500_000, 6_000_000)
            fields = [f":index {index}", f":process {process}", f":type :{kind}", f":f {f}", f":value {value}"]
            file.write("{" + ", ".join(fields + ([f":time {time}"] if has_times else []) + more) + "}\n")
    return path


def call(process, f, value, outcome="ok"):
    """Both entries of an operation that overlaps no other."""
    return [(process, "invoke", f":{f}", "nil" if f == "read" else value), (process, outcome, f":{f}", value)]


def stale_read_among_crashes():
    """Six operations. The read of 1 at index 11 is stale: the register holds 3 or 4."""
    return [
        *call(0, "write", 1),
        (1, "invoke", ":write", 2), (2, "invoke", ":read", "nil"), (1, "ok", ":write", 2),
        (0, "invoke", ":cas", "[2 3]"), (2, "ok", ":read", 2), (3, "invoke", ":write", 4), (0, "ok", ":cas", "[2 3]"),
        (1, "invoke", ":read", "nil"), (3, "info", ":write", 4, ":error :timeout"), (1, "ok", ":read", 1),
    ]


def long_register_history(count, wrong_at, crash_rate):
    """A correct register with five clients, except that the first read after operation `wrong_at` returns 99.

    Returns the entries and the index of that read's completion.
    """
    chance = random.Random(2)
    processes = list(range(5))
    pending = {}  # by client: f, argument, and the completion once the operation has taken effect
    entries, state, begun, wrong_index = [], 0, 1, None
    entries += call(0, "write", 0)
    while begun < count or pending:
        client = chance.randrange(5)
        process = processes[client]
        if client not in pending:
            if begun == count:
                continue
            begun += 1
            f, old, new = chance.choice(["read", "write", "cas"]), chance.randrange(5), chance.randrange(5)
            argument = {"read": "nil", "write": new, "cas": f"[{old} {new}]"}[f]
            pending[client] = [f, argument, old, new, None]
            entries.append((process, "invoke", f":{f}", argument))
            continue
        f, argument, old, new, completion = pending[client]
        if completion is None:
            succeeds = f != "cas" or old == state
            state = new if succeeds and f != "read" else state
            pending[client][4] = ("ok" if succeeds else "fail", state if f == "read" else argument)
            continue
        del pending[client]
        if f == "read" and begun > wrong_at and wrong_index is None:
            wrong_index, completion = len(entries), ("ok", 99)
        elif chance.random() < crash_rate:
            processes[client] += 5
            completion = ("info", argument)
        entries.append((process, completion[0], f":{f}", completion[1]))
    return entries, wrong_index
