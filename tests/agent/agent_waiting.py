"""Waiting for agents, in the scripts that check a guarantee and so must not give up early."""
import time
from collections.abc import Callable

# Seconds: two of the sweeps that repair what nothing else has noticed. Only a failing run waits this long.
PATIENCE = 150


def wait_for(condition: Callable[[], object]) -> bool:
    """Polls the condition, and returns whether it held within PATIENCE."""
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.1)
    return True
