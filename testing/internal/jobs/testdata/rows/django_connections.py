"""A connection is recognized by a setting, which a new one does not have."""

import asyncio

from valstorm import after_run, before_run, run

from journal import FOLDER, cell, is_row, note, set_up_django
from reasons import CELERY_CONNECTIONS, CONNECTIONS_OF_TESTS
from scripts import runs
from table import Differs, completed, row


def query(sql: str, database: str = "default") -> object:
    found = connections[database].cursor().execute(sql).fetchone()
    return found and found[0]


def mark(database: str = "default") -> bool:
    """Returns whether the connection was marked before."""
    was_marked = query("pragma cache_size", database) == hash(cell()) % 10**6
    query(f"pragma cache_size = {hash(cell()) % 10**6}", database)
    return was_marked


def begin() -> None:
    connections["lasting"].set_autocommit(False)
    query("begin", "lasting")
    query("create temp table half_done (n)", "lasting")


def in_the_jobs_thread(hook):
    return sync_to_async(hook)() if cell().endswith("_async") else hook()


if FOLDER:
    from asgiref.sync import sync_to_async
    from django.db import connections

    set_up_django()
    aquery, amark, abegin = map(sync_to_async, (query, mark, begin))
    before_run(lambda: is_row("shares_a_connection_with_its_hooks") and in_the_jobs_thread(mark))
    after_run(lambda: is_row("shares_a_connection_with_its_hooks") and in_the_jobs_thread(lambda: note(mark())))


@row(
    [True, completed(True)] * 2,
    script=runs(2),
)
async def shares_a_connection_with_its_hooks(n: int):
    return await amark()


@row(
    [completed([False, False]), completed([False, True])],
    Differs("celery", [completed([False, False])] * 2, CELERY_CONNECTIONS),
    Differs("TESTS", [completed([False, False]), completed([True, True])], CONNECTIONS_OF_TESTS),
    script=runs(2),
)
async def follows_conn_max_age(n: int):
    return [await amark(), await amark("lasting")]


@row(
    [completed(False)] * 2,
    script=runs(2), only_async=True,
)
async def follows_conn_max_age_in_to_thread(n: int):
    return await asyncio.to_thread(mark)


@row([completed(0)], Differs("TESTS", [completed(1)], CONNECTIONS_OF_TESTS), attempts=2)
async def drops_the_transaction_of_a_failed_attempt():
    if run.attempt == 1:
        await abegin()
        raise ValueError
    return await aquery("select count(*) from temp.sqlite_master", "lasting")
