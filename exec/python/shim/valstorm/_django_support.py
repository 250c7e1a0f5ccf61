"""Treats a run as Django treats a request. It never imports Django."""

from __future__ import annotations

import asyncio
import sys
from contextvars import Context
from functools import wraps
from typing import Any, ContextManager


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
    """Closes database connections that are broken or older than CONN_MAX_AGE. `ping` also tests persistent ones."""
    if not _has_databases():
        return

    _close_in_this_thread(ping)
    if pool := _pool_of_async_orm():
        pool.submit(_close_in_this_thread, ping).result()


async def aclose_stale_connections(ping: bool, in_use: bool) -> None:
    """For async runs, which share their connections. While other runs have them `in_use`, only broken ones close."""
    pool = _pool_of_async_orm()
    if pool is None or not _has_databases():
        return

    if in_use:
        # The pool's only thread may be within another run's slow query. The job belongs to no run, so none waits.
        Context().run(pool.submit, _close_in_this_thread, ping, in_use)
    else:
        await asyncio.wrap_future(pool.submit(_close_in_this_thread, ping))


def _has_databases() -> bool:
    return "django.db" in sys.modules and sys.modules["django.conf"].settings.configured


def _pool_of_async_orm() -> Any:
    """The async methods of the ORM run in a thread of asgiref, which has connections of its own. None before that."""
    sync_to_async = getattr(sys.modules.get("asgiref.sync"), "SyncToAsync", None)
    pool = getattr(sync_to_async, "single_thread_executor", None)
    return pool if getattr(pool, "_threads", None) else None


def _close_in_this_thread(ping: bool, in_use: bool = False) -> None:
    connections = sys.modules["django.db"].connections
    for alias in connections:
        # connections[alias] would load the driver of a database that the function never uses.
        database = getattr(connections._connections, alias, None)
        if database is None:
            continue
        if in_use and not (database.errors_occurred and database.connection and not database.is_usable()):
            continue

        database.queries_log.clear()
        database.close_if_unusable_or_obsolete()
        if ping and database.connection is not None and not database.is_usable():
            database.close()
