"""Lets a play wait for the threads and the jobs of pools that a stored function has left, as its worker does."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager
from functools import cache, wraps
from threading import Thread
from time import monotonic
from typing import Any

from valstorm import _host
from valstorm._frames import stack
from valstorm._own_code import is_own_file, is_standard_file
from valstorm._threads import has_work, wait_while

WAIT_MAX = 2.0  # seconds; a play has no timeout, and a test may release a thread only after it

_attempts: list[Started] = []  # the last one is the current one, since a mock may play another function


class Started:
    """The work that the user's code has started during an attempt."""

    def __init__(self) -> None:
        self.threads: list[Thread] = []
        self.jobs: list[Future[Any]] = []

    @contextmanager
    def noting(self) -> Iterator[None]:
        _install()
        _attempts.append(self)
        try:
            yield
        finally:
            _attempts.remove(self)

    def wait(self) -> None:
        deadline = monotonic() + WAIT_MAX
        wait_while(self._is_working, lambda: monotonic() > deadline)

        if self._is_working():
            _host.print_warning("execute has left a thread at work, for which a real run waits until its timeout")

    def _is_working(self) -> bool:
        """It looks at the threads twice, because a job may start one and end meanwhile."""
        return self._has_threads() or not all(job.done() for job in self.jobs) or self._has_threads()

    def _has_threads(self) -> bool:
        return any(thread.is_alive() and has_work(thread) for thread in self.threads)


@cache
def _install() -> None:
    """The wrappers stay, because the replay and libraries wrap the same methods later."""
    start = Thread.start
    submit = ThreadPoolExecutor.submit

    @wraps(start)
    def start_thread(thread: Thread) -> None:
        start(thread)
        for started in _attempts[-1:]:
            if _is_called_by_user():
                started.threads.append(thread)

    @wraps(submit)
    def submit_job(*args: Any, **kwargs: Any) -> Future[Any]:
        job: Future[Any] = submit(*args, **kwargs)
        for started in _attempts[-1:]:
            if _is_called_by_user():
                started.jobs.append(job)
        return job

    setattr(Thread, "start", start_thread)
    setattr(ThreadPoolExecutor, "submit", submit_job)


def _is_called_by_user() -> bool:
    """False for a library, and for a mock server of the test that starts a thread for each connection."""
    paths = (frame.f_code.co_filename for frame in stack(sys._getframe()))
    caller = next((path for path in paths if not is_standard_file(path)), None)
    return caller is not None and is_own_file(caller)
