"""The event loop of all plays. As in a worker it stays open, since a global client belongs to the loop in which it has
connected."""

from __future__ import annotations

import asyncio
import atexit
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from typing import Any

from valstorm._own_code import is_library_file
from valstorm._replay.loops import Loops

_executors: dict[asyncio.AbstractEventLoop, ThreadPoolExecutor] = {}
_kept: set[asyncio.Task[Any]] = set()  # of open lifespans


def _make() -> asyncio.AbstractEventLoop:
    loop = asyncio.new_event_loop()
    atexit.register(loop.close)
    _renew_executor(loop)
    return loop


def _end(loop: asyncio.AbstractEventLoop) -> None:
    """Ends the function's tasks and threads, as asyncio.run does. The tasks of libraries stay."""
    if loop.is_closed():
        return

    while left := [task for task in asyncio.all_tasks(loop) - _kept if not _is_of_library(task)]:
        for task in left:
            task.cancel()
        with suppress(BaseException):  # of a task: the steps have ended without it
            loop.run_until_complete(asyncio.gather(*left, return_exceptions=True))

    executor = _executors[loop]
    _renew_executor(loop)
    with ThreadPoolExecutor(1) as pool:  # its threads may need the loop
        loop.run_until_complete(loop.run_in_executor(pool, executor.shutdown))


def _renew_executor(loop: asyncio.AbstractEventLoop) -> None:
    _executors[loop] = ThreadPoolExecutor(thread_name_prefix="asyncio")
    loop.set_default_executor(_executors[loop])


def _is_of_library(task: asyncio.Task[Any]) -> bool:
    frame = getattr(task.get_coro(), "cr_frame", None)
    if frame is None or frame.f_globals.get("__name__", "").startswith("valstorm."):
        return False
    return is_library_file(frame.f_code.co_filename)


loops = Loops(_make, _end)


@contextmanager
def keeping_tasks() -> Iterator[None]:
    """Lets the tasks that exist now outlast the plays within the block."""
    tasks = {task for loop, _ in loops.all for task in asyncio.all_tasks(loop)} - _kept
    _kept.update(tasks)
    try:
        yield
    finally:
        _kept.difference_update(tasks)
