"""Tells the threads to which a step gives work within which step they run."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from functools import cache, partial
from threading import Thread

TYPE_CHECKING = False
if TYPE_CHECKING:
    from contextvars import ContextVar
    from typing import Any, Callable


@cache
def follow_threads(within: ContextVar[Any]) -> None:
    """Passes the step on to new threads and to the jobs of thread pools. Python does that only for tasks."""
    start, submit = Thread.start, ThreadPoolExecutor.submit

    def start_within(thread: Thread) -> None:
        if within.get():
            setattr(thread, "run", partial(_call, within, within.get(), thread.run))
        start(thread)

    def submit_within(pool: ThreadPoolExecutor, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        return submit(pool, _call, within, within.get(), function, *args, **kwargs)

    setattr(Thread, "start", start_within)
    setattr(ThreadPoolExecutor, "submit", submit_within)


def _call(within: ContextVar[Any], work: object, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    within.set(work)
    return function(*args, **kwargs)
