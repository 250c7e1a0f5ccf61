"""Ends the work of one run, while the others on its event loop continue."""

from __future__ import annotations

import asyncio
import inspect
from contextlib import suppress
from time import monotonic
from typing import Any

from belfry_shim.loop.run import LoopRun, call_for
from belfry_shim.process.channel import Channel

LOOK_EVERY = 0.02  # seconds
# How long work may continue after the run's own task has ended. Libraries clean up in tasks, and share some.
LEFTOVERS_MAX = 0.5


async def stop(run: LoopRun, channel: Channel) -> None:
    """Returns when nothing works for the run any more. If that takes too long, the runtime kills the worker."""
    deadline = monotonic() + run.kill_after
    run.answer["stopped"] = "asked"
    run.interrupt_at = deadline
    if run.interrupted is not run.task:
        run.task.cancel()

    await asyncio.wait([run.task], timeout=run.kill_after)
    await _wait(run, min(deadline, monotonic() + min(LEFTOVERS_MAX, run.kill_after / 2)))
    if not run.is_working():
        return

    run.answer["retired"] = "leftovers"  # later runs may rely on a task that ends now
    for task in run.tasks:
        task.cancel()
    _end_jobs_and_programs(run, channel)
    await _wait(run, deadline)

    closed: set[asyncio.Task[Any]] = set()  # a loop that swallows everything would repeat its work at each try
    while run.is_working():
        run.answer["stopped"] = "killed"
        for task in run.tasks - closed:
            closed.add(task)
            _close(run, task)

        _end_jobs_and_programs(run, channel)
        await asyncio.sleep(LOOK_EVERY)


async def cancel_rest_of_gather(run: LoopRun) -> None:
    """asyncio.gather raises the first exception, and its other tasks would continue beside the retry."""
    rest = [task for task in run.tasks if _is_rest_of_gather(task)]
    for task in rest:
        task.cancel()

    if rest:
        await asyncio.wait(rest)


async def _wait(run: LoopRun, deadline: float) -> None:
    while run.is_working() and monotonic() < deadline:
        await asyncio.sleep(LOOK_EVERY)


def _end_jobs_and_programs(run: LoopRun, channel: Channel) -> None:
    for pid in run.live_programs():
        channel.send(of=run.number, kill=pid)  # the sandbox hides its children from us
    run.stop_jobs()


def _close(run: LoopRun, task: asyncio.Task[Any]) -> None:
    """Ends a coroutine that swallows CancelledError. Its `finally` runs up to its first await."""
    coroutine: Any = task.get_coro()
    with suppress(BaseException):
        call_for(run, coroutine.close)

    task.cancel()
    task.add_done_callback(lambda _: task.cancelled() or task.exception())  # else asyncio logs the closed coroutine


def _is_rest_of_gather(task: asyncio.Task[Any]) -> bool:
    for callback, _ in getattr(task, "_callbacks", None) or ():
        if getattr(callback, "__qualname__", "").endswith("gather.<locals>._done_callback"):  # _gather in 3.9
            return bool(inspect.getclosurevars(callback).nonlocals["outer"].done())
    return False
