"""Renews Django's connections in the threads of pools, such as that of asyncio.to_thread. It never imports Django.

A thread checks its connections before its first job for an attempt. They close only after all attempts that have used
the thread, because an attempt may keep a cursor or a transaction from one job to the next.
"""

from __future__ import annotations

import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import cache, partial, wraps
from typing import Any, Callable
from weakref import ref

from valstorm._forms import is_of
from valstorm._run import current


def pool_of_async_orm() -> Any:
    """The async methods of the ORM run in a thread of asgiref, which has connections of its own. None before that."""
    pool = _asgiref_pool()
    return pool if getattr(pool, "_threads", None) else None


def _asgiref_pool() -> Any:
    sync_to_async = getattr(sys.modules.get("asgiref.sync"), "SyncToAsync", None)
    return getattr(sync_to_async, "single_thread_executor", None)


def databases_of_thread() -> list[Any]:
    """connections.all() would load the driver of a database that the function never uses."""
    connections = sys.modules["django.db"].connections
    databases = [getattr(connections._connections, alias, None) for alias in connections]
    return [database for database in databases if database is not None]


def _has_pool(database: Any) -> bool:
    return bool(database.settings_dict.get("OPTIONS", {}).get("pool"))


class PoolThread:
    def __init__(self, has_initializer: bool) -> None:
        self.attempts: set[_Attempt] = set()  # in progress, which have used it
        self._has_initializer = has_initializer  # which may have set a connection up, and does not run again
        self._databases = databases_of_thread()
        self._busy = threading.Lock()

    def work(self, attempt: _Attempt | None, job: Callable[[], Any]) -> Any:
        try:
            with self._busy:
                if attempt and attempt not in self.attempts:
                    self._close_stale(ping=True)
                    attempt.add(self)

                try:
                    return job()
                finally:
                    self._databases = databases_of_thread()
                    if attempt and any(map(_has_pool, self._databases)):
                        attempt.borrowers.add(self)
        finally:
            if attempt and attempt.has_ended:
                self.release()

    def is_connected(self) -> bool:
        return any(database.connection is not None for database in self._databases)

    def release(self) -> None:
        """Any thread without an event loop may call it. Idle threads would otherwise use up a pool of connections."""
        is_idle = self._busy.acquire(blocking=False)
        if is_idle:
            try:
                self._close_stale(ping=False)
            finally:
                self._busy.release()

    def _close_stale(self, ping: bool) -> None:
        for database in self._databases:
            if database.connection is None or database.in_atomic_block or database.allow_thread_sharing:
                continue

            database.inc_thread_sharing()
            try:
                with suppress(Exception):  # Django forgets a connection even if closing it fails
                    self._close_if_stale(database, ping)
            finally:
                database.dec_thread_sharing()

    def _close_if_stale(self, database: Any, ping: bool) -> None:
        if not self.attempts and not self._has_initializer:
            database.queries_log.clear()
            database.close_if_unusable_or_obsolete()

        may_be_in_transaction = self.attempts and not database.autocommit
        if ping and database.connection is not None and not may_be_in_transaction and not database.is_usable():
            database.close()


class _Attempt:
    def __init__(self) -> None:
        self.has_ended = False
        self.borrowers: set[PoolThread] = set()  # even after such a thread has ended, its pool needs a release
        self._threads: list[ref[PoolThread]] = []  # a thread that ends frees its connections
        self._lock = threading.Lock()

    def add(self, thread: PoolThread) -> None:
        with self._lock:
            if not self.has_ended:
                self._threads.append(ref(thread))
                thread.attempts.add(self)

    def end(self) -> list[PoolThread]:
        with self._lock:
            self.has_ended = True

        threads = list(filter(None, [reference() for reference in self._threads]))
        for thread in threads:
            thread.attempts.discard(self)
        return [thread for thread in threads if not thread.attempts and thread.is_connected()]


_attempts: dict[object, _Attempt] = {}  # by run; a worker that serves one run at a time has only the key None
_local = threading.local()


def begin_attempt() -> None:
    _follow_pools()
    if hasattr(sys.modules.get("anyio.to_thread"), "run_sync"):
        _follow_anyio()

    _attempts.setdefault(current.get(), _Attempt())


def end_attempt() -> list[PoolThread]:
    """Returns the threads to release."""
    attempt = _attempts.pop(current.get(), None)
    return attempt.end() if attempt else []


def _followed(job: Callable[..., Any], has_initializer: bool) -> Callable[..., Any]:
    attempt = _attempts.get(current.get())

    def work(*args: Any, **kwargs: Any) -> Any:
        if not hasattr(_local, "thread"):
            _local.thread = PoolThread(has_initializer)
        return _local.thread.work(attempt, partial(job, *args, **kwargs))

    work.__qualname__ = str(getattr(job, "__qualname__", ""))  # a replay knows a job by this name
    return work


@cache
def _follow_pools() -> None:
    submit = ThreadPoolExecutor.submit

    @wraps(submit)
    def submit_job(pool: Any, job: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
        if pool is not _asgiref_pool() and not is_of(pool, "concurrent", "InterpreterPoolExecutor"):
            job = _followed(job, _has_initializer(pool))
        return submit(pool, job, *args, **kwargs)

    setattr(ThreadPoolExecutor, "submit", submit_job)


def _has_initializer(pool: Any) -> bool:
    if hasattr(pool, "_create_worker_context"):  # from Python 3.14 on
        return getattr(pool._create_worker_context(), "initializer", None) is not None
    return getattr(pool, "_initializer", None) is not None


@cache
def _follow_anyio() -> None:
    """anyio has a thread pool of its own, which FastAPI's run_in_threadpool uses."""
    module = sys.modules["anyio.to_thread"]
    run_sync = module.run_sync

    @wraps(run_sync)
    async def run_job(func: Callable[..., Any], *args: Any, **options: Any) -> Any:
        return await run_sync(_followed(func, has_initializer=False), *args, **options)

    setattr(module, "run_sync", run_job)
