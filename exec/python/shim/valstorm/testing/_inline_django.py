"""Lets inline tasks work in the transaction of a Django test, although each thread has its own connections."""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

from valstorm._django_support import has_databases
from valstorm._django_threads import databases_of_thread


def transactions() -> list[Any]:
    """Returns the caller's connections that are within `atomic`."""
    return [database for database in databases_of_thread() if database.in_atomic_block] if has_databases() else []


async def atransactions() -> list[Any]:
    """Django runs an async test with async_to_sync, whose thread has the transaction."""
    asgiref = sys.modules.get("asgiref.sync")
    if asgiref and asyncio.get_running_loop() in asgiref.AsyncToSync.loop_thread_executors:
        return list(await asgiref.sync_to_async(transactions)())
    return []


@contextmanager
def sharing(databases: list[Any]) -> Iterator[None]:
    """Gives the connections to this thread and to that of the async ORM, as LiveServerTestCase does for its server."""
    if not databases:
        yield
        return

    from asgiref.sync import SyncToAsync

    with ExitStack() as stack:
        stack.enter_context(_borrow(databases))

        pool: Any = SyncToAsync.single_thread_executor
        is_owner = any(thread.ident == databases[0]._thread_ident for thread in pool._threads)
        if not is_owner:
            borrowed = pool.submit(_borrow, databases).result()
            stack.callback(lambda: pool.submit(borrowed.close).result())
        yield


def _borrow(databases: list[Any]) -> ExitStack:
    """Closing the result in the same thread restores its own connections."""
    from django.db import connections

    stack = ExitStack()
    for database in databases:
        database.inc_thread_sharing()
        stack.callback(database.dec_thread_sharing)

        stack.callback(connections.__setitem__, database.alias, connections[database.alias])
        connections[database.alias] = database
    return stack
