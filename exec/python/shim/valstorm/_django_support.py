"""Treats a run as Django treats a request. It never imports Django."""

from __future__ import annotations

import asyncio
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from contextvars import Context
from functools import cache, wraps
from typing import Any, ContextManager

from valstorm._django_threads import begin_attempt, databases_of_thread, end_attempt, pool_of_async_orm

_unwatched_submit = ThreadPoolExecutor.submit  # workers and the replay wrap it later


def keep_setup(django: Any, lasting: ContextManager[None]) -> None:
    """Lets the effects of django.setup() last, like those of an import. It sets the time zone only once."""
    setup: Any = getattr(django, "setup", None)
    if setup is None:
        return

    @wraps(setup)
    def kept(*args: Any, **kwargs: Any) -> Any:
        with lasting:
            return setup(*args, **kwargs)

    django.setup = kept


def close_stale_connections(ping: bool) -> None:
    """Closes database connections that are broken or older than CONN_MAX_AGE.

    Call it before an attempt with `ping`, which also tests persistent ones, and after the attempt without.
    """
    if has_databases():
        _close_in_this_thread(ping)
        close_in_other_threads(ping)


def close_in_other_threads(ping: bool) -> None:
    """The part of close_stale_connections that Celery's support for Django leaves out. It needs has_databases."""
    if ping:
        begin_attempt()
    else:
        for thread in end_attempt():
            thread.release()

    if pool := pool_of_async_orm():
        pool.submit(_close_in_this_thread, ping).result()


async def aclose_stale_connections(ping: bool, in_use: bool) -> None:
    """For async runs, which share their connections. While other runs have them `in_use`, only broken ones close."""
    if not has_databases():
        return

    if ping:
        begin_attempt()
    else:
        for thread in end_attempt():
            with suppress(RuntimeError):  # at the process_limit; the thread's next job closes them
                Context().run(_releaser().submit, thread.release)

    pool = pool_of_async_orm()
    if pool is None:
        return

    if in_use:
        # The pool's only thread may be within another run's slow query. The job belongs to no run, so none waits.
        Context().run(pool.submit, _close_in_this_thread, ping, in_use)
    else:
        await asyncio.wrap_future(pool.submit(_close_in_this_thread, ping))


def close_broken_connections() -> None:
    """Lets an after-hook connect again. A broken transaction stays, so that its commit fails."""
    if not has_databases():
        return

    _close_broken()
    if pool := pool_of_async_orm():
        # Its only thread does this before the queries of the hook. A worker would take it for a leftover of the run.
        _unwatched_submit(pool, _close_broken)


def _close_broken() -> None:
    for database in databases_of_thread():
        with suppress(Exception):  # Django closes no connection on an event loop
            if database.autocommit and _is_broken(database):
                database.close()


def _is_broken(database: Any) -> bool:
    return bool(database.errors_occurred and database.connection and not database.is_usable())


def has_databases() -> bool:
    return "django.db" in sys.modules and sys.modules["django.conf"].settings.configured


@cache
def _releaser() -> Any:
    """Django closes no connection on an event loop, and all threads of the loop's pool may be waiting for one."""
    return ThreadPoolExecutor(1, "belfry-django")


def _close_in_this_thread(ping: bool, in_use: bool = False) -> None:
    for database in databases_of_thread():
        if in_use and not _is_broken(database):
            continue

        database.queries_log.clear()
        database.close_if_unusable_or_obsolete()
        if ping and database.connection is not None and not database.is_usable():
            database.close()
