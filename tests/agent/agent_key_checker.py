"""Checks the guarantees of docs/agent/guarantees.md against what clients saw. It knows nothing of the agent's protocol.

Every written value is unique. Times are seconds on one monotonic clock, and the operations of one agent do not overlap.
"""
import collections
import math
from dataclasses import dataclass, field
from typing import Literal

# A crash can undo what an agent learned from others in its last half second. The rest is for a slow disk.
UNSAVED_SECONDS_MAX = 5.0
# The clocks of two concurrent writes may tie if they are this close.
CLOCK_RESOLUTION = 0.01


@dataclass(slots=True)
class Operation:
    """A write that was refused, and a delete that returned 0, changed nothing and are not recorded."""
    kind: Literal["get", "set", "del"]
    agent: int
    key: str
    value: str | None  # What was written or read. None for a delete and for an absent key.
    start: float
    end: float  # The time of the reply, or of the broken connection.
    is_acknowledged: bool = True
    ttl: float = math.inf


@dataclass
class Partition:
    start: float
    end: float
    side: set[int]


@dataclass
class History:
    operations: list[Operation] = field(default_factory=list)  # Those of each agent are in order.
    partitions: list[Partition] = field(default_factory=list)
    crashes: list[tuple[int, float]] = field(default_factory=list)  # The agent, at both ends of each downtime.
    final_time: float = math.inf  # Nothing was written from then on, and `final` was read.
    final: dict[int, dict[str, str]] = field(default_factory=dict)

    def may_have_seen(self, operation: Operation, write: Operation) -> bool:
        return operation.end > write.start and not any(
            cut.start < write.start and operation.end < cut.end
            and (write.agent in cut.side) != (operation.agent in cut.side) for cut in self.partitions)

    def crash_between(self, agent: int, start: float, end: float) -> float | None:
        return min((time for crashed, time in self.crashes if crashed == agent and start < time < end), default=None)

    def may_be_undone(self, learned: Operation, read: Operation) -> bool:
        """Whether a crash before `read` may have undone what the same agent showed in `learned`."""
        crash = self.crash_between(read.agent, learned.start, read.end)
        return learned.kind == "get" and crash is not None and crash - learned.end < UNSAVED_SECONDS_MAX


@dataclass
class Verdict:
    violations: list[str] = field(default_factory=list)
    counts: collections.Counter[str] = field(default_factory=collections.Counter)


@dataclass
class View:
    """What one agent has revealed of one key. Each value maps to the operation that is the evidence."""
    held: dict[str, Operation] = field(default_factory=dict)
    gone: dict[str, Operation] = field(default_factory=dict)


class KeyChecker:
    def __init__(self, history: History, operations: list[Operation], verdict: Verdict) -> None:
        self.history, self.operations, self.verdict = history, operations, verdict
        self.changes = [operation for operation in operations if operation.kind != "get"]
        self.writes = {change.value: change for change in self.changes if change.value is not None}
        self.views: dict[int, View] = collections.defaultdict(View)
        self.replaced: dict[str, Operation] = {}  # By the first acknowledged change that had certainly seen the value.
        self.seen_by: dict[str, set[str]] = collections.defaultdict(set)  # The values that a write has replaced.

    def report(self, what: str, read: Operation, evidence: Operation | None) -> None:
        self.verdict.violations.append(f"{what}: {read}, after {evidence}")

    def may_be_replaced(self, write: Operation, read: Operation) -> bool:
        return read.end >= write.start + write.ttl or any(
            change is not write and change.start < read.end and self.history.may_have_seen(change, write)
            for change in reversed(self.changes))

    def may_be_hidden(self, write: Operation, read: Operation) -> bool:
        return read.value in self.writes and self.writes[read.value].end + CLOCK_RESOLUTION > write.start

    def is_lost(self, write: Operation, read: Operation) -> bool:
        return read.value != write.value and not (self.may_be_hidden(write, read) or self.may_be_replaced(write, read))

    def check_change(self, change: Operation, view: View) -> None:
        if not change.is_acknowledged:
            return
        for value, evidence in view.held.items():
            if not self.history.may_be_undone(evidence, change):
                view.gone[value] = change
                self.replaced.setdefault(value, change)
                if change.value is not None:
                    self.seen_by[change.value].add(value)
        view.held = {} if change.value is None else {change.value: change}

    def check_nothing_returns(self, value: str, read: Operation, view: View) -> None:
        if value not in self.writes or self.writes[value].start > read.end:
            self.report("Unwritten value", read, None)
        elif (evidence := view.gone.pop(value, None)) is not None:
            if self.history.may_be_undone(evidence, read):
                self.verdict.counts["exception: a crash undid a change that the agent had just learned"] += 1
            else:
                self.report("Returned value", read, evidence)
        elif (change := self.replaced.get(value)) and self.history.crash_between(read.agent, change.start, read.end):
            self.verdict.counts["exception: reads of a restarted agent's old state"] += 1

    def check_nothing_is_lost(self, read: Operation, view: View) -> None:
        for value, evidence in list(view.held.items()):
            is_undone = self.history.may_be_undone(evidence, read)
            if self.is_lost(self.writes[value], read):
                del view.held[value]
                if is_undone:
                    self.verdict.counts["exception: a crash undid a change that the agent had just learned"] += 1
                else:
                    self.report("Lost write", read, evidence)
            elif is_undone:
                del view.held[value]
            elif read.value is None or value in self.seen_by[read.value]:
                del view.held[value]
                view.gone[value] = read

    def check_operations(self) -> None:
        for operation in self.operations:
            view = self.views[operation.agent]
            if operation.kind != "get":
                self.check_change(operation, view)
                continue
            if operation.value is not None:
                self.check_nothing_returns(operation.value, operation, view)
            self.check_nothing_is_lost(operation, view)
            if operation.value in self.writes:
                view.held.setdefault(operation.value, operation)

    def check_final(self, read: Operation) -> None:
        if read.value is not None and read.value not in self.writes:
            self.report("Unwritten value", read, None)
        if read.value in self.replaced:
            self.report("Returned value", read, self.replaced[read.value])
        for write in self.writes.values():
            if write.is_acknowledged and self.is_lost(write, read):
                self.report("Lost write", read, write)
            if write.is_acknowledged and not self.may_be_replaced(write, read):
                self.verdict.counts["writes that had to stay"] += 1
                self.verdict.counts["writes that had to outlast a later delete across a partition"] += any(
                    change.kind == "del" and change.start > write.end for change in self.changes)
        self.verdict.counts["values that had to stay deleted"] += sum(
            change.kind == "del" for change in self.replaced.values())


def check(history: History) -> Verdict:
    verdict = Verdict()
    (agent, state), *others = history.final.items()
    for other, theirs in others:
        if keys := sorted({key for key, _ in state.items() ^ theirs.items()}):
            verdict.violations.append(f"Unequal members: agents {agent} and {other} differ in {keys[:10]}")
    by_key: dict[str, list[Operation]] = {key: [] for key in state}
    for operation in sorted(history.operations, key=lambda operation: operation.start):
        by_key.setdefault(operation.key, []).append(operation)
    for key, operations in by_key.items():
        checker = KeyChecker(history, operations, verdict)
        checker.check_operations()
        checker.check_final(Operation("get", agent, key, state.get(key), history.final_time, history.final_time))
    return verdict
