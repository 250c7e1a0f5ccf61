"""Waits for other processes."""

from __future__ import annotations

import time
from collections.abc import Callable, Sized


def until(done: Callable[[], bool], seconds: float) -> bool:
    """Returns whether done() became true in time."""
    deadline = time.monotonic() + seconds
    while not done():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.02)
    return True


def until_quiet(arrivals: Sized, seconds: float) -> None:
    """Returns when nothing has arrived for so many seconds."""
    seen = -1
    while seen != len(arrivals):
        seen = len(arrivals)
        time.sleep(seconds)
