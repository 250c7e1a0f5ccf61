"""The event loop in which valstorm.step awaits async functions."""

from __future__ import annotations

import asyncio
import selectors
import threading
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from inspect import CO_ASYNC_GENERATOR, CO_COROUTINE

from valstorm._stop import Stopped

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any, Awaitable, Callable


class Loops:
    """The steps of an attempt share one loop, since a client belongs to the loop in which it has connected. Only steps
    that threads do at the same time get further ones. A worker passes `make` and `end` to keep them for later runs."""

    def __init__(
        self,
        make: Callable[[], asyncio.AbstractEventLoop] | None = None,
        end: Callable[[asyncio.AbstractEventLoop], None] | None = None,
    ) -> None:
        self.all: list[tuple[asyncio.AbstractEventLoop, threading.Lock]] = []
        self._make = make or asyncio.new_event_loop
        self._end = end or _close

    def add(self) -> None:
        self.all.append((self._make(), threading.Lock()))

    def finish(self, value: Awaitable[Any]) -> Any:
        """Awaits a value. Within an async execute, this thread's loop stands still, so another thread does that."""
        if asyncio._get_running_loop() is None:
            return self._run(value)
        pool = ThreadPoolExecutor(1)  # no "with": after a timeout it would wait for the step
        context = copy_context()
        future = pool.submit(lambda: context.run(self._run, value))
        future.exception()  # waits
        pool.shutdown()
        return future.result()

    def close(self) -> None:
        """Ends the tasks that steps have left, as asyncio.run does. Never raises."""
        for loop, busy in self.all:
            if busy.acquire(blocking=False):
                self._end(loop)
                busy.release()

    def _acquire(self) -> tuple[asyncio.AbstractEventLoop, threading.Lock]:
        """Takes the first free loop. The code may have closed one, or run it itself."""
        while True:
            for loop, busy in self.all:
                if not loop.is_closed() and not loop.is_running() and busy.acquire(blocking=False):
                    return loop, busy
            self.add()

    def _run(self, value: Awaitable[Any]) -> Any:
        loop, busy = self._acquire()
        try:
            return loop.run_until_complete(value)
        except Stopped:  # it has interrupted the loop, and the step's code must hear of it
            self._end(loop)
            raise
        finally:
            busy.release()


def loop_is_busy(frame: FrameType | None) -> bool:
    """Tells whether a frame is an event loop's own work or a callback, and neither a coroutine nor the wait for events.
    The loop would only log an exception that is raised there, or lose the wake-up of a task."""
    if frame is not None and frame.f_globals is vars(selectors) and frame.f_code.co_name == "select":
        return False
    while frame is not None and not frame.f_code.co_flags & (CO_COROUTINE | CO_ASYNC_GENERATOR):
        if frame.f_code is asyncio.BaseEventLoop.run_forever.__code__:
            return True
        frame = frame.f_back
    return False


def _close(loop: asyncio.AbstractEventLoop) -> None:
    async def end() -> None:
        left = asyncio.all_tasks() - {asyncio.current_task()}
        for task in left:
            task.cancel()
        await asyncio.gather(*left, return_exceptions=True)
        await loop.shutdown_asyncgens()
        await loop.shutdown_default_executor()

    try:
        if not loop.is_closed():
            loop.run_until_complete(end())
            loop.close()
    except BaseException:  # of a task: the steps have ended without it
        pass
