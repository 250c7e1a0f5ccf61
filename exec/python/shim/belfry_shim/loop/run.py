"""A run in a worker with runs_per_worker, and the tasks, threads and processes that work for it."""

from __future__ import annotations

import asyncio
import os
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import Context
from functools import partial, wraps
from subprocess import Popen
from threading import Thread
from types import MethodType
from typing import Any, Callable, Optional, cast
from weakref import WeakValueDictionary

from valstorm._frames import current_frames, stack
from valstorm._own_code import is_own_file
from valstorm._run import RunState, current
from valstorm._stop import Stopped

from belfry_shim.code.kinds import Job
from belfry_shim.reporting.progress import Reporter

_owners: WeakValueDictionary[int, LoopRun] = WeakValueDictionary()  # by pid, which the kernel may use again
_jobs_lock = threading.Lock()  # guards LoopRun.in_jobs, so that no exception hits the next job of a thread


class LoopRun(RunState):
    """One attempt. Its tasks and threads find it in a context variable."""

    task: asyncio.Task[None]  # calls the function; set when the loop begins the run

    def __init__(self, number: int, job: Job, spec: dict[str, Any], progress: Reporter) -> None:
        super().__init__(spec)
        self.number = number
        self.job = job
        self.progress = progress
        self.span: Any = None  # see tracing.py

        self.result: bytes | None = None
        self.done: dict[str, Any] = {}  # how it has ended without a result
        self.answer: dict[str, Any] = {}  # further fields of its last message
        self.stop: type[Stopped] | None = None  # set once the runtime has asked it to end
        self.kill_after = 0.0  # seconds; set with `stop`
        self.interrupt_at = 0.0  # from then on, a signal may raise `stop` in code that blocks the loop
        self.interrupted: asyncio.Task[Any] | None = None  # the task that has got that exception
        self.ended = False  # the work that is left belongs to no run

        self.tasks: set[asyncio.Task[Any]] = set()
        self.jobs: set[Future[Any]] = set()  # of thread pools
        self.in_jobs: set[int] = set()  # the threads that execute them
        self.threads: list[Thread] = []
        self.programs: set[int] = set()  # pids; a Popen would keep its pipes open
        self.forked = False  # such a process may work until the worker ends

    def live_programs(self) -> list[int]:
        return [pid for pid in self.programs.copy() if _owners.get(pid) is self and _is_alive(pid)]

    def is_working(self) -> bool:
        has_threads = any(map(_is_working, self.threads))
        return bool(self.tasks or self.jobs or has_threads or self.live_programs() or self.forked)

    def stop_jobs(self) -> None:
        """Raises `stop` in its jobs. A thread gets that only when it executes Python code again."""
        import ctypes

        for job in self.jobs.copy():
            job.cancel()

        with _jobs_lock:
            while self.in_jobs:
                thread = ctypes.c_ulong(self.in_jobs.pop())
                ctypes.pythonapi.PyThreadState_SetAsyncExc(thread, ctypes.py_object(self.stop))


_current = cast(Callable[[], Optional[LoopRun]], current.get)


def current_run() -> LoopRun | None:
    """The run for which the caller works, unless that has ended."""
    run = _current()
    return None if run is None or run.ended else run


class RunLoop(asyncio.SelectorEventLoop):
    """Notes the tasks of each run. A task factory would not do, since the code may set its own."""

    def create_task(self, coro: Any, **options: Any) -> asyncio.Task[Any]:
        task = super().create_task(coro, **options)

        context = options.get("context")
        run = current_run() if context is None else context.get(current)
        if run:
            run.tasks.add(task)
            task.add_done_callback(run.tasks.discard)
        return task


def follow_work() -> None:
    """Notes the threads, jobs and processes of each run from now on."""
    start = Thread.start
    submit: Any = ThreadPoolExecutor.submit
    open_program = Popen.__init__

    @wraps(start)
    def start_thread(thread: Thread) -> None:
        if type(thread).__module__ == "anyio._backends._asyncio" and hasattr(thread, "queue"):
            _follow_anyio_jobs(thread.queue)
        elif run := current_run():
            _follow_thread(run, thread)
        start(thread)

    @wraps(submit)
    def submit_job(pool: ThreadPoolExecutor, job: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Future[Any]:
        run = current_run()
        if run is None:
            return submit(pool, job, *args, **kwargs)

        # A new thread of the pool belongs to no run.
        future: Future[Any] = call_for(None, partial(submit, pool, _do_job, run, partial(job, *args, **kwargs)))
        run.jobs.add(future)
        future.add_done_callback(run.jobs.discard)
        return future

    @wraps(open_program)
    def start_program(program: Popen[Any], *args: Any, **kwargs: Any) -> None:
        open_program(program, *args, **kwargs)
        if run := current_run():
            run.programs.add(program.pid)
            _owners[program.pid] = run

    setattr(Thread, "start", start_thread)
    setattr(ThreadPoolExecutor, "submit", submit_job)
    setattr(Popen, "__init__", start_program)
    os.register_at_fork(after_in_parent=_note_fork)
    os.register_at_fork(
        before=_jobs_lock.acquire, after_in_parent=_jobs_lock.release, after_in_child=_jobs_lock.release
    )


def call_for(run: LoopRun | None, work: Callable[[], Any]) -> Any:
    before = current.set(run)
    try:
        return work()
    finally:
        current.reset(before)


def _follow_thread(run: LoopRun, thread: Thread) -> None:
    """Thread.run must remain a method, because Sentry's wrapper passes the thread to its function."""
    work = thread.run
    setattr(thread, "run", MethodType(lambda _: call_for(run, work), thread))
    run.threads.append(thread)


def _is_working(thread: Thread) -> bool:
    """A daemon thread counts only within the user's code. Libraries such as Sentry start one that never ends."""
    if not thread.is_alive():
        return False
    if not thread.daemon:
        return True

    return any(is_own_file(frame.f_code.co_filename) for frame in stack(current_frames().get(thread.ident or 0)))


def _follow_anyio_jobs(queue: Any) -> None:
    """anyio has a thread pool of its own, which FastAPI's run_in_threadpool uses."""
    put = queue.put_nowait

    def put_job(item: Any) -> None:
        run = current_run()
        if run and isinstance(item, tuple) and isinstance(item[0], Context):
            context, job, *rest = item
            item = (context, partial(_do_anyio_job, run, job), *rest)
        put(item)

    queue.put_nowait = put_job


def _do_anyio_job(run: LoopRun, job: Callable[..., Any], *args: Any) -> Any:
    running: Future[Any] = Future()
    run.jobs.add(running)
    try:
        return _do_job(run, partial(job, *args))
    finally:
        run.jobs.discard(running)


def _do_job(run: LoopRun, job: Callable[[], Any]) -> Any:
    thread = threading.get_ident()
    try:
        run.in_jobs.add(thread)
        return call_for(run, job)
    finally:
        with _jobs_lock:
            run.in_jobs.discard(thread)


def _note_fork() -> None:
    if run := current_run():
        run.forked = True


def _is_alive(pid: int) -> bool:
    """Popen.poll would take the exit status from asyncio."""
    try:
        return not os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT)
    except ChildProcessError:
        return False
