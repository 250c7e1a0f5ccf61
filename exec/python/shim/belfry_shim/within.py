"""Knows the step within which code runs, also in the tasks and threads that the step gives work to."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from contextvars import ContextVar
from functools import cache, partial
from threading import Thread

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    from belfry_shim.steps import Work

within: ContextVar[Work | None] = ContextVar("within", default=None)


@cache
def follow_threads() -> None:
    """Passes the step on to new threads and to the jobs of thread pools. Python does that only for tasks."""
    start, submit = Thread.start, ThreadPoolExecutor.submit

    def start_within(thread: Thread) -> None:
        if within.get():
            setattr(thread, "run", partial(_call, within.get(), thread.run))
        start(thread)

    def submit_within(pool: ThreadPoolExecutor, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        return submit(pool, _call, within.get(), function, *args, **kwargs)

    setattr(Thread, "start", start_within)
    setattr(ThreadPoolExecutor, "submit", submit_within)


def _call(work: Work | None, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    within.set(work)
    return function(*args, **kwargs)
