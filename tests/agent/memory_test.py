"""The memory of the keys stays within what the manual tells an operator to allow, however their sizes change."""
import os
import random
import sys
import unittest
from pathlib import Path

from harness import Agent, AgentTest, wait_for

LIMIT = 32 << 20
KEY_OVERHEAD = 215  # with the name


def resident_bytes(agent: Agent) -> int:
    return int(Path(f"/proc/{agent.process.pid}/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE")


def value_of(key: str, size: int) -> str:
    return key.ljust(size - 1, key[-1]) + "."


@unittest.skipUnless(sys.platform == "linux" and os.environ.get("BRUIT_SANITIZED") != "1", "it reads /proc")
class Memory(AgentTest):
    def check_fillings(self, sizes: list[int], kept_share: float) -> None:
        """Fills the agent with values of each size, and deletes most of them again."""
        agent, chance = self.agent("a", "--key-bytes", LIMIT), random.Random(1)
        client, empty, kept = agent.client(), resident_bytes(agent), {}
        for size in sizes:
            count = (LIMIT - (1 << 20) - agent.status()["key_bytes"]) // (size + KEY_OVERHEAD)
            keys, step = [f"{size}:{number}" for number in range(count)], min(1000, 900_000 // size)
            for first in range(0, count, step):
                pairs = [word for key in keys[first:first + step] for word in (key, value_of(key, size))]
                self.assertEqual(client.call("MSET", *pairs), "+OK")
            kept |= dict.fromkeys(chance.sample(keys, int(kept_share * count)), size)
            unwanted = [key for key in keys if key not in kept]
            for first in range(0, len(unwanted), 2000):
                client.call("DEL", *unwanted[first:first + 2000])
        wait_for(lambda: resident_bytes(agent) - empty <= 3 * LIMIT, "three times --key-bytes")
        self.assertEqual([key for key, size in kept.items() if client.call("GET", key) != value_of(key, size)], [])

    def test_values_that_grow_quickly(self) -> None:
        self.check_fillings([300, 1000, 3000, 9000, 27_000, 81_000], 0.1)

    def test_values_that_grow_slowly_and_shrink_again(self) -> None:
        self.check_fillings([500, 700, 1000, 1400, 2000, 2800, 4000, 100_000, 3400, 1700], 0.02)
