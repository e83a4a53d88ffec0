"""The checker of tests/agent/agent_key_chaos.py finds each kind of violation, and accepts what the guarantees allow."""
import math
import unittest

from agent_key_checker import History, Operation, Partition, check


def verdict(script, final, cut=None, step=1):
    """Runs steps such as "0 set a" on one key. `cut` gives the first and last step for which agent 0 is isolated."""
    history = History(final_time=1000, final={agent: {"k": value} if value != "-" else {}
                                              for agent, value in enumerate(final.split())})
    for number, words in enumerate(script.split(", ")):
        agent, kind, value, ttl = [*words.split(), None, None][:4]
        if kind == "crash":
            history.crashes.append((int(agent), number * step))
        else:
            history.operations.append(Operation(kind.rstrip("?"), int(agent), "k", value, number * step,
                                                number * step + 0.1, "?" not in kind, float(ttl or math.inf)))
    if cut:
        history.partitions.append(Partition(cut[0] - 0.5, cut[1] + 0.5, {0}))
    return check(history)


class KeyChecker(unittest.TestCase):
    def expect(self, violation, *arguments, **options):
        found = {text.split(":")[0] for text in verdict(*arguments, **options).violations}
        self.assertEqual(found, {violation} if violation else set())

    def test_members_end_equal(self):
        self.expect("Unequal members", "0 set a", "a -")

    def test_a_value_must_have_been_written(self):
        self.expect("Unwritten value", "0 get a, 1 set a", "a a")
        self.expect("Unwritten value", "0 get", "a a")

    def test_only_an_acknowledged_write_must_stay(self):
        self.expect("Lost write", "0 set a", "- -")
        self.expect(None, "0 set? a", "- -")

    def test_a_write_stays_on_its_agent_through_a_crash(self):
        self.expect("Lost write", "0 set a, 0 crash, 0 get", "a a")

    def test_a_write_may_expire_but_not_early(self):
        self.expect(None, "0 set a 1.5, 0 get a, 0 get", "- -")
        self.expect("Lost write", "0 set a 1.5, 0 get", "- -")

    def test_only_a_delete_that_may_have_seen_a_write_removes_it(self):
        self.expect(None, "0 set a, 1 del", "- -")
        self.expect("Lost write", "1 del, 0 set a", "- -")
        self.expect("Lost write", "0 set a, 1 del", "- -", cut=(0, 1))
        self.expect(None, "0 set a, 1 del", "a a", cut=(0, 1))

    def test_the_later_of_two_concurrent_writes_shows_until_it_expires(self):
        self.expect(None, "0 set a, 1 set b", "b b", cut=(0, 1))
        self.expect("Lost write", "0 set a, 1 set b", "a a", cut=(0, 1))
        self.expect(None, "0 set a, 1 set b 2, 0 get b, 0 get a", "a a", cut=(0, 1))
        self.expect("Lost write", "0 set a, 1 set b 2", "- -", cut=(0, 1))

    def test_a_value_that_was_seen_and_deleted_never_returns(self):
        self.expect("Returned value", "0 set a, 1 get a, 1 del", "a a")
        self.expect("Returned value", "0 set a, 1 get a, 1 del, 1 crash, 1 get a", "- -")
        self.expect("Returned value", "0 set a, 1 get a, 1 del, 0 get, 0 get a", "- -")
        self.expect("Returned value", "0 set a, 1 get a, 0 set b, 1 get b, 0 del, 1 get a", "- -")
        self.expect(None, "0 set a, 1 get a, 1 del, 0 get a", "- -")
        self.expect(None, "0 set a, 1 get a, 1 del?", "a a")

    def test_the_old_state_after_a_crash_is_counted_and_bounded(self):
        script = "0 set a, 1 get a, 0 del, 1 get, 1 crash, 1 get a"
        for allowed in script, "0 set a, 1 crash, 0 del, 1 crash, 1 get a":
            found = verdict(allowed, "- -")
            self.assertEqual(found.violations, [])
            self.assertEqual(sum(count for name, count in found.counts.items() if name.startswith("exception")), 1)
        self.expect("Returned value", script, "- -", step=10)
