"""The event loop in which valstorm.step awaits async functions."""

from __future__ import annotations

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from typing import Any, Awaitable, Callable

from valstorm._stop import Stopped


class Loops:
    """The steps of an attempt share one loop, since a client belongs to the loop in which it has connected. Only steps
    that threads do at the same time get further ones. `end` ends the function's work in a loop."""

    def __init__(
        self, make: Callable[[], asyncio.AbstractEventLoop], end: Callable[[asyncio.AbstractEventLoop], None]
    ) -> None:
        self.all: list[tuple[asyncio.AbstractEventLoop, threading.Lock]] = []
        self._make = make
        self._end = end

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
