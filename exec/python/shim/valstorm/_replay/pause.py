"""Lets threads and tasks share code that waits. That code is a generator, and yields how long to pause."""

from __future__ import annotations

import asyncio
import threading
from contextlib import closing, suppress
from typing import Generator, Optional

Pauses = Generator[Optional[float], None, None]  # seconds; None lasts until Pause.wake

POLL = 0.001  # seconds between two looks at other threads, which cannot report that they block
SLOW_POLL = 0.01  # while a step waits for its turn: to that step, a caller that polls seems busy


class Pause(threading.Condition):
    """The pauses of one thread, or of one task in `loop`."""

    def __init__(self, loop: asyncio.AbstractEventLoop | None = None) -> None:
        super().__init__()
        self.loop = loop
        self.thread = threading.current_thread()
        self._woken = False
        self._future: asyncio.Future[None] | None = None

    def wake(self) -> None:
        """Ends the present pause, or the next one. Any thread may call it."""
        if self.loop:
            with suppress(RuntimeError):  # the loop is closed
                self.loop.call_soon_threadsafe(self._end_pause)
            return

        with self:
            self._woken = True
            self.notify()

    def block(self, pauses: Pauses) -> None:
        try:
            for seconds in pauses:
                with self:
                    if not self._woken:
                        self.wait(seconds)
                    self._woken = False
        finally:
            pauses.close()

    async def suspend(self, pauses: Generator[float | None, None, object]) -> None:
        loop = asyncio.get_running_loop()
        with closing(pauses):
            for seconds in pauses:
                self._future = loop.create_future()
                timer = None if seconds is None else loop.call_later(seconds, self._end_pause)
                try:
                    await self._future
                finally:
                    if timer:
                        timer.cancel()

    def _end_pause(self) -> None:
        if self._future and not self._future.done():
            self._future.set_result(None)
