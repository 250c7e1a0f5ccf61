"""The event loop of a worker. It stays open, because a global client belongs to the loop in which it has connected."""

from __future__ import annotations

import asyncio
import os
import threading
from asyncio import AbstractEventLoop
from functools import wraps
from typing import Any, Awaitable
from weakref import WeakSet

from valstorm._replay.loops import Loops

from belfry_shim import origin

# If more tasks of libraries are left, a library probably leaks one in each run, and the worker ends.
TASKS_MAX = 256

_NO_LOOP = {"_loop": None, "_set_called": False}


class EventLoop:
    """Serves an async execute, asyncio.run and async steps. Steps get further loops while this one is busy."""

    def __init__(self) -> None:
        self.loops = Loops(make=self._make, end=self._cancel_leftovers)
        self._of_libraries: WeakSet[asyncio.Task[Any]] = WeakSet()

        asyncio.set_event_loop(None)  # creates the policy, which then counts as a setting that runs must not change
        _set_current(None)
        self._record = _record()
        self._replace_asyncio_run()

    def run(self, value: Awaitable[Any]) -> Any:
        """Like asyncio.run, but the loop and the tasks of libraries stay."""
        try:
            return self.loops.finish(value)
        finally:
            self.loops.close()

    def end_run(self) -> bool:
        """Makes the worker's loop the current one again. Returns False if the worker must end."""
        if not self.loops.all and vars(self._record) == _NO_LOOP:  # as after most runs
            return True
        if not self.loops.all and _current() is None:
            _set_current(None)
            return True

        if not self.loops.all:
            self.loops.add()
        self.loops.close()
        _set_current(self.loops.all[0][0])

        closed = any(loop.is_closed() for loop, _ in self.loops.all)
        return not closed and sum(not task.done() for task in self._of_libraries) <= TASKS_MAX

    def _make(self) -> AbstractEventLoop:
        """The first loop is the code's own, if it has set one."""
        first = not self.loops.all
        loop = first and _current() or asyncio.new_event_loop()
        if first:
            _set_current(loop)

        self._of_libraries.update(task for task in asyncio.all_tasks(loop) if _runs_library(task))
        if loop.get_task_factory() is None:
            loop.set_task_factory(self._create_task)
        return loop

    def _create_task(self, loop: AbstractEventLoop, coroutine: Any, **options: Any) -> asyncio.Task[Any]:
        task: asyncio.Task[Any] = asyncio.Task(coroutine, loop=loop, **options)
        if _runs_library(task) and origin.is_library(origin.caller(coroutine)):
            self._of_libraries.add(task)
        return task

    def _cancel_leftovers(self, loop: AbstractEventLoop) -> None:
        """Cancels the tasks and timers of the function, which would otherwise continue in a later run. Never raises."""
        if loop.is_closed() or loop.is_running():
            return

        try:
            if getattr(loop, "_ready", True):  # such as the cleanup of an async generator
                loop.run_until_complete(asyncio.sleep(0))

            while left := asyncio.all_tasks(loop).difference(self._of_libraries):
                for task in left:
                    task.cancel()
                loop.run_until_complete(asyncio.gather(*left, return_exceptions=True))
        except BaseException:  # of a task, or a signal
            loop.close()  # so the worker ends

        for timer in getattr(loop, "_scheduled", ()):
            if not _calls_library(timer):
                timer.cancel()

    def _replace_asyncio_run(self) -> None:
        original = asyncio.run
        main_thread = os.getpid(), threading.get_ident()

        @wraps(original)
        def run(main: Any, **options: Any) -> Any:
            usual = asyncio.iscoroutine(main) and not any(options.values()) and asyncio._get_running_loop() is None
            if usual and (os.getpid(), threading.get_ident()) == main_thread:
                return self.run(main)
            return original(main, **options)

        setattr(asyncio, "run", run)


def _runs_library(task: asyncio.Task[Any]) -> bool:
    frame = getattr(task.get_coro(), "cr_frame", None)
    return frame is None or origin.is_library(frame)


def _calls_library(timer: Any) -> bool:
    callback = getattr(timer._callback, "func", timer._callback)  # looks into a partial
    code = getattr(callback, "__code__", None)
    return code is None or code.co_filename.startswith("/")


def _current() -> AbstractEventLoop | None:
    """The open loop that asyncio.get_event_loop returns. That function would create one."""
    loop: AbstractEventLoop | None = getattr(_record(), "_loop", None)
    return None if loop is None or loop.is_closed() or loop.is_running() else loop


def _set_current(loop: AbstractEventLoop | None) -> None:
    """Unlike asyncio.set_event_loop(None), this lets get_event_loop create a loop, as at the start of a script."""
    record = _record()
    if record is not None:
        record._loop = loop
        record._set_called = loop is not None


def _record() -> Any:
    return getattr(getattr(asyncio.events, "_event_loop_policy", None), "_local", None)
