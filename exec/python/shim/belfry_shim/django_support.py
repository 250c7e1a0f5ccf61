"""Treats a run as Django treats a request. It never imports Django."""

from __future__ import annotations

import sys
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
    if "django.db" not in sys.modules or not sys.modules["django.conf"].settings.configured:
        return

    _close_in_this_thread(ping)

    # The async methods of the ORM run in a thread of asgiref, which has connections of its own.
    sync_to_async = getattr(sys.modules.get("asgiref.sync"), "SyncToAsync", None)
    pool: Any = getattr(sync_to_async, "single_thread_executor", None)
    if getattr(pool, "_threads", None):
        pool.submit(_close_in_this_thread, ping).result()


def _close_in_this_thread(ping: bool) -> None:
    connections = sys.modules["django.db"].connections
    for alias in connections:
        # connections[alias] would load the driver of a database that the function never uses.
        database = getattr(connections._connections, alias, None)
        if database is None:
            continue

        database.queries_log.clear()
        database.close_if_unusable_or_obsolete()
        if ping and database.connection is not None and not database.is_usable():
            database.close()
