"""Treats a run as Django treats a request. It never imports Django."""

from __future__ import annotations

import sys
from functools import wraps
from typing import Any, Callable, ContextManager

# The driver's connections that were open after loading, by Django's wrappers.
_kept: dict[Any, Any] = {}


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


def keep_connections() -> None:
    """Exempts the open connections from CONN_MAX_AGE. The top level may have set them up, for example with SET ROLE."""
    _for_each_database(_keep)


def kept_connection_lost() -> bool:
    """Whether a run would get a new connection in place of a kept one. Only loading can repeat its setup."""
    return any(database.connection is not kept or database.closed_in_transaction for database, kept in _kept.items())


def close_stale_connections(ping: bool) -> None:
    """Closes database connections that are broken or older than CONN_MAX_AGE. `ping` also tests persistent ones."""
    _for_each_database(_close_if_broken if ping else _close_if_stale)


def _keep(database: Any) -> None:
    if database.connection is not None:
        database.close_at = None
        _kept.setdefault(database, database.connection)


def _close_if_broken(database: Any) -> None:
    _close_if_stale(database)
    if database.connection is not None and not database.is_usable():
        database.close()

    if database in _kept:
        database.health_check_done = True  # Django's own check would reconnect silently


def _close_if_stale(database: Any) -> None:
    database.queries_log.clear()
    database.close_if_unusable_or_obsolete()
    if database in _kept and database.connection is not None:
        _end_transaction(database)


def _end_transaction(database: Any) -> None:
    """Django overlooks a transaction from a plain BEGIN, or with AUTOCOMMIT off."""
    if database.in_atomic_block:
        database.close()
    elif database.vendor != "postgresql":
        try:
            database.rollback()
        except sys.modules["django.db"].Error:
            database.close()
    elif database.connection.info.transaction_status:
        database.close()  # a rollback could undo a SET of the top level


def _for_each_database(action: Callable[[Any], None]) -> None:
    if "django.db" not in sys.modules or not sys.modules["django.conf"].settings.configured:
        return

    _for_each_in_this_thread(action)

    # The async methods of the ORM run in a thread of asgiref, which has connections of its own.
    sync_to_async = getattr(sys.modules.get("asgiref.sync"), "SyncToAsync", None)
    pool: Any = getattr(sync_to_async, "single_thread_executor", None)
    if getattr(pool, "_threads", None):
        pool.submit(_for_each_in_this_thread, action).result()


def _for_each_in_this_thread(action: Callable[[Any], None]) -> None:
    connections = sys.modules["django.db"].connections
    for alias in connections:
        # connections[alias] would load the driver of a database that the function never uses.
        database = getattr(connections._connections, alias, None)
        if database is not None:
            action(database)
