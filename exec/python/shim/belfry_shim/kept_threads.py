"""Tells to which run the work of a thread or a task belongs, in a worker with keep_worker.

All threads stay. A thread, a task or a job of a pool belongs to the run that started it. Afterwards it belongs to no
run, so that it cannot print or schedule as another user. Writers of logs serve every run.
"""

from __future__ import annotations

import _thread
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import ContextVar
from functools import wraps
from threading import Thread
from typing import Any, Callable
from weakref import WeakKeyDictionary

from belfry_shim.threads import finish_work

_run: ContextVar[int] = ContextVar("belfry.kept_run", default=0)  # the number of the run; its tasks inherit it


class KeptThreads:
    def __init__(self) -> None:
        self._current = 1  # the number of the present run, or of the next one
        self._main = threading.current_thread()
        self._started_by: WeakKeyDictionary[Thread, int] = WeakKeyDictionary()
        self._askers: set[Thread] = set()  # other threads that have used steps or scheduled items in this run

        self._note_starts()
        self._note_jobs()

    def begin_run(self) -> None:
        _run.set(self._current)

    def end_run(self) -> None:
        for thread in threading.enumerate() if _thread._count() else ():
            if finish_work(thread):
                self._started_by.pop(thread, None)

        self._askers.clear()
        self._current += 1
        _run.set(self._current)  # another function may load before its run begins

    def in_background(self) -> bool:
        """Whether the caller is a thread, a task or a job that an earlier run has left."""
        return self._owner() != self._current

    def any_in_background(self) -> bool:
        return _thread._count() > 0

    def may_use_steps(self) -> bool:
        """Whether the caller may use steps and schedule items for the current run."""
        if self.in_background():
            return False

        thread = threading.current_thread()
        if thread is not self._main:
            self._askers.add(thread)
        return True

    def may_stay(self) -> bool:
        """False while another thread may be within a step. It would store that step in a later run."""
        return not any(thread.is_alive() for thread in self._askers.copy())

    def _owner(self) -> int:
        return _run.get() or self._started_by.get(threading.current_thread(), self._current)

    def _note_starts(self) -> None:
        start = Thread.start

        @wraps(start)
        def noted(thread: Thread) -> None:
            self._started_by[thread] = self._owner()
            start(thread)

        setattr(Thread, "start", noted)

    def _note_jobs(self) -> None:
        submit = ThreadPoolExecutor.submit

        @wraps(submit)
        def noted(pool: ThreadPoolExecutor, job: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Future[Any]:
            return submit(pool, self._work_for, self._owner(), job, *args, **kwargs)

        setattr(ThreadPoolExecutor, "submit", noted)

    def _work_for(self, run: int, job: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        before = _run.set(run)
        try:
            return job(*args, **kwargs)
        finally:
            _run.reset(before)
            self._askers.discard(threading.current_thread())
