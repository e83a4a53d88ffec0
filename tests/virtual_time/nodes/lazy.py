"""Nodes that skip work which Maelstrom does not check, and correct ones that resemble them.

    lazy.py HABIT [ARGUMENT]
"""
import fcntl
import pickle
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[2] / "wrong_nodes"))
from right_node import Alone, Caller, Shared, Spreading  # noqa: E402
from wrong_node import Store, written  # noqa: E402


class Replicating(Caller, Store):
    """Correct: sends its writes to all other nodes."""

    def transact(self, txn):
        if written(txn):
            self.share([step for step in txn if step[0] != "r"])
        return super().transact(txn)

    def share(self, writes):
        for other in self.others:
            self.put(other, {"type": "copy", "writes": writes})

    def copy(self, body):
        self.apply(self.state, body["writes"])


class Batching(Replicating):
    """Correct: shares its writes twice a second."""
    batch, due = [], 0

    def share(self, writes):
        self.batch = self.batch + writes
        if time.monotonic() >= self.due:
            super().share(self.batch)
            self.batch, self.due = [], time.monotonic() + 0.5


class Deaf(Replicating):
    def copy(self, body):
        pass


class Tiring(Replicating):
    def share(self, writes):
        self.count += 1
        if self.count < 30:
            super().share(writes)


class Echoing(Store):
    def transact(self, txn):
        return txn


class Amnesic(Store):
    def transact(self, txn):
        return self.apply({}, txn)


class FirstWriteWins(Store):
    def transact(self, txn):
        before = dict(self.state)
        done = super().transact(txn)
        self.state.update(before)
        return done


class Refusing(Alone):
    """Serves the first requests of the type in its argument, and refuses the others."""

    def act(self, body):
        if body["type"] != sys.argv[2]:
            return super().act(body)
        self.count += 1
        return super().act(body) if self.count <= self.served else self.refusal()

    served = 8

    def refusal(self):
        return {"type": "error", "code": 11, "text": "busy"}

    def generate(self, body):
        return {"id": f"{self.name}-{self.count}"}


class Ignoring(Refusing):
    served = 1

    def refusal(self):
        return None


class Shy(Spreading):
    """Refuses reads after a pause."""
    last = None

    def read(self, body):
        last, self.last = self.last, time.monotonic()
        if self.name == "n1" and last and self.last - last > 5:
            return {"type": "error", "code": 11, "text": "busy"}
        return super().read(body)


class InFile(Alone):
    """All nodes keep one state in the file that the argument names."""

    def act(self, body):
        if body["type"] == "init":
            return super().act(body)
        with open(sys.argv[2], "ab+") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            file.seek(0)
            data = file.read()
            alone = pickle.loads(data) if data else Alone()
            answer = alone.act(body)
            file.truncate(0)
            pickle.dump(alone, file)
        return answer


class OwnCommits(Shared):
    def __init__(self):
        super().__init__()
        self.own = Alone()

    def act(self, body):
        return self.own.act(body) if "commit" in body["type"] else super().act(body)


{"replicating": Replicating, "batching": Batching, "alone": Alone, "deaf": Deaf, "tiring": Tiring, "echoing": Echoing,
 "amnesic": Amnesic, "first-write-wins": FirstWriteWins, "refusing": Refusing, "ignoring": Ignoring, "shy": Shy,
 "in-file": InFile, "own-commits": OwnCommits, "shared": Shared, "spreading": Spreading}[sys.argv[1]]().run()
