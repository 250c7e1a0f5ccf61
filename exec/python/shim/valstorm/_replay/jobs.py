"""Knows for each future and each task which steps its code has come to."""

from __future__ import annotations

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from functools import wraps
from weakref import WeakKeyDictionary

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    from valstorm._replay.order import Order

_jobs: WeakKeyDictionary[Any, Job] = WeakKeyDictionary()  # by future
_thread = threading.local()  # `job` is what a thread of a pool is doing


class Job:
    """The code behind a future. The steps of the jobs that it starts count as its own."""

    def __init__(self, parent: Job | None = None) -> None:
        self.parent = parent
        self.last = 0  # the number of its last step that is stored
        self.order: Order | None = None  # of that step
        self.steps: set[object] = set()  # in progress; they will follow all that are stored
        self.reported = False  # a wait has returned it as done
        self.overtaken = 0  # the `last` of a job that was reported before it, although steps were missing
        self.listeners: set[Callable[[Any], None]] | None = None  # None until its future calls `tell`

    def tell(self, future: Any) -> None:
        for listener in list(self.listeners or ()):
            listener(future)


def job_of(future: Any) -> Job:
    return _jobs.get(future) or _jobs.setdefault(future, Job())


def current_jobs() -> list[Job]:
    """The caller's job, and those that have started it."""
    jobs = []
    job = _current()
    while job:
        jobs.append(job)
        job = job.parent
    return jobs


def follow_jobs() -> None:
    """Gives a Job to all that pools and event loops start from now on."""
    submit = ThreadPoolExecutor.submit
    create_task = asyncio.BaseEventLoop.create_task

    @wraps(submit)
    def submit_job(pool: ThreadPoolExecutor, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        job = Job(_current())
        future = submit(pool, _call, job, function, *args, **kwargs)
        _jobs[future] = job
        return future

    @wraps(create_task)
    def create_job(*args: Any, **kwargs: Any) -> Any:
        task = create_task(*args, **kwargs)
        job_of(task).parent = _current()
        return task

    setattr(ThreadPoolExecutor, "submit", submit_job)
    setattr(asyncio.BaseEventLoop, "create_task", create_job)


def _current() -> Job | None:
    task = asyncio.current_task() if asyncio._get_running_loop() else None
    return job_of(task) if task else getattr(_thread, "job", None)


def _call(job: Job, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    _thread.job = job
    try:
        return function(*args, **kwargs)
    finally:
        _thread.job = None
        if job.order:
            job.order.yield_locks()
