"""Knows for each future and each task which steps its code has come to."""

from __future__ import annotations

import asyncio
import sys
import threading
from concurrent.futures import Future, ThreadPoolExecutor, TimeoutError
from functools import wraps
from weakref import WeakKeyDictionary

from valstorm._replay.activity import is_own_file
from valstorm._replay.races import Race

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
        self.order: Order | None = None  # of its steps
        self.raced = Race.NONE  # see race
        self.seen_pending = False  # by the last done() of the code; polling until the end is no race
        self.steps: set[object] = set()  # in progress; they will follow all that are stored
        self.reported = False  # a wait has returned it as done
        self.overtaken = 0  # the `last` of a job that was reported before it, although steps were missing
        self.listeners: set[Callable[[Any], None]] | None = None  # None until its future calls `tell`

    def join(self, order: Order) -> None:
        """Notes that the job has come to a step."""
        self.order = order
        order.jobs.add(self)
        if self.raced:
            self.race(self.raced)

    def race(self, race: Race = Race.CERTAIN) -> None:
        """Notes that something outside of the journal, such as a timeout, came before the end of the job."""
        self.raced = max(self.raced, race)
        if self.order:
            self.order.races.add(self.last or self.order.latest, race)

    def end(self) -> None:
        """The job may have appended to a list, and a later step may have passed it before that."""
        if self.order and self.order.latest != self.last:
            self.order.races.add(self.last, Race.POSSIBLE)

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
        task.add_done_callback(_end_task)
        return task

    setattr(ThreadPoolExecutor, "submit", submit_job)
    setattr(asyncio.BaseEventLoop, "create_task", create_job)


def follow_timeouts() -> None:
    """Tells a job when the code stops waiting for it. In a replay, its steps would end in time."""
    result = Future.result
    done = Future.done

    @wraps(done)
    def job_is_done(future: Future[Any]) -> bool:
        is_done = done(future)
        caller = sys._getframe().f_back
        if caller and caller.f_globals.get("__package__") != __package__ and is_own_file(caller.f_code.co_filename):
            job_of(future).seen_pending = not is_done
        return is_done

    @wraps(result)
    def result_of_job(future: Future[Any], timeout: float | None = None) -> Any:
        job_of(future).seen_pending = False
        try:
            return result(future, timeout)
        except TimeoutError:
            job_of(future).race()
            raise
        finally:
            del future  # its exception refers to this frame

    setattr(Future, "done", job_is_done)
    setattr(Future, "result", result_of_job)
    for module, name in ((asyncio, "shield"), (asyncio, "wrap_future"), (asyncio.futures, "wrap_future")):
        setattr(module, name, _racing(getattr(module, name)))


def _racing(wrap: Callable[..., Any]) -> Callable[..., Any]:
    """The timeouts of asyncio cancel the future that `wrap` returns, while the job behind it continues."""
    @wraps(wrap)
    def wrap_job(future: Any, **options: Any) -> Any:
        if not isinstance(future, Future):
            future = asyncio.ensure_future(future, **options)

        job = job_of(future)
        outer = wrap(future, **options)
        outer.add_done_callback(lambda done: job.race() if done.cancelled() else None)
        return outer

    return wrap_job


def _end_task(task: Any) -> None:
    if not task.cancelled():
        job_of(task).end()


def _current() -> Job | None:
    task = asyncio.current_task() if asyncio._get_running_loop() else None
    return job_of(task) if task else getattr(_thread, "job", None)


def _call(job: Job, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    _thread.job = job
    try:
        result = function(*args, **kwargs)
        job.end()
        return result
    finally:
        _thread.job = None
        if job.order:
            job.order.yield_locks()
