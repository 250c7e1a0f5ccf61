"""Waits for the threads and the jobs of pools that a stored function has left, as the end of a script does."""

from __future__ import annotations

from concurrent.futures import thread as pools
from threading import Thread
from time import sleep
from typing import Callable

# The first and the longest pause between two looks, in seconds.
_PAUSE_MIN = 0.0005
_PAUSE_MAX = 0.02


def is_of_pool(thread: Thread) -> bool:
    """Such a thread ends only with its pool. A ProcessPoolExecutor has one that manages its jobs."""
    return thread in getattr(pools, "_threads_queues") or hasattr(thread, "pending_work_items")


def has_work(thread: Thread) -> bool:
    """Whether a script would wait for a thread. It cannot tell for a ThreadPoolExecutor, so count the jobs of those."""
    if thread.daemon:
        return False
    return not is_of_pool(thread) or bool(getattr(thread, "pending_work_items", None))


def wait_while(is_working: Callable[[], bool], must_end: Callable[[], bool]) -> None:
    """It does not join, because a replay would take that for a deadlock, and fail a run whose code has returned."""
    pause = _PAUSE_MIN
    while is_working() and not must_end():
        sleep(pause)
        pause = min(2 * pause, _PAUSE_MAX)
