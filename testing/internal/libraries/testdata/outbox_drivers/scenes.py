"""Uses the outboxes of shop.py, whose executor runs. The scenes follow each other."""

import asyncio
import time
from datetime import UTC, datetime, timedelta
from unittest import TestCase

import asyncpg
import psycopg
import psycopg2
from django.db import connection, migrations, transaction
from shop import asyncpg_engine, echo, engine, enqueue_echo, psycopg_engine, url
from sqlalchemy import text
from sqlalchemy.ext.asyncio import AsyncSession
from sqlalchemy.orm import Session
from valstorm import TaskFailed, outbox
from valstorm.client import BelfryError, Client

TEXT = "100% 'é' :x \\ \0 🔔"
PATIENCE = 120

belfry = Client()
raises = TestCase().assertRaisesRegex
db = psycopg.connect(url("engine"), autocommit=True)


def await_attention(*wanted):
    """Takes the reason and the count of each entry."""
    deadline = time.monotonic() + PATIENCE
    while True:
        entries = belfry.run.failures()["attention"]
        if [(entry["reason"], entry["count"]) for entry in entries] == list(wanted):
            return entries

        assert time.monotonic() < deadline, entries
        time.sleep(0.1)


def enqueue(target, **options):
    return echo.using(transaction=target, **options).enqueue(TEXT)


def aenqueue(target):
    return echo.using(transaction=target).aenqueue(TEXT)


def a_missing_table_is_reported():
    for entry in await_attention(*[("relay_failed", 1)] * 5):
        assert "outbox.SCHEMA" in entry["detail"], entry
    assert "cannot relay the outbox" in str(belfry.cluster.status())

    with Session(engine) as session:
        for target in (db, connection, session):
            raises(BelfryError, "outbox.SCHEMA", enqueue, target)


async def async_libraries():
    jobs = []
    for async_engine in (asyncpg_engine, psycopg_engine):
        async with async_engine.begin() as conn:
            await conn.execute(text(outbox.SCHEMA))
            jobs.append(await aenqueue(conn))

        async with AsyncSession(async_engine) as session:
            raises(BelfryError, "needs aenqueue", enqueue, session)
            await aenqueue(session)
            await session.rollback()
            jobs.append(await aenqueue(session))
            await session.commit()
        await async_engine.dispose()

    async with await psycopg.AsyncConnection.connect(url("engine")) as conn:
        await aenqueue(conn)
        await conn.rollback()
        jobs.append(await aenqueue(conn))

    async with asyncpg.create_pool(url("pooled"), min_size=1) as pool, pool.acquire() as conn:
        await conn.execute(outbox.SCHEMA)
        with raises(BelfryError, "transaction's connection"):
            async with conn.transaction():
                await aenqueue(conn)
                await aenqueue(pool)
        async with conn.transaction():
            jobs.append(await aenqueue(conn))

    return [*jobs, await aenqueue(connection)]


def only_committed_jobs_run():
    with connection.schema_editor() as editor:
        for _ in range(2):
            migrations.RunSQL(outbox.SCHEMA).database_forwards("shop", editor, None, None)
    db.execute(outbox.SCHEMA)

    with transaction.atomic():
        jobs = [enqueue(connection)]
        with transaction.atomic():
            enqueue(connection)
            transaction.set_rollback(True)

    for target in (Session(engine), engine.connect(), psycopg.connect(url("engine")), psycopg2.connect(url("engine"))):
        enqueue(target)
        target.rollback()
        jobs.append(enqueue(target))
        assert jobs[-1].status() == "Pending"
        target.commit()
        target.close()

    jobs += asyncio.run(async_libraries())
    assert [job.result(PATIENCE) for job in jobs] == [TEXT] * 12
    assert belfry.item.count()["count"] == 12
    await_attention()


def bad_input_adds_no_row():
    for options in ({"key": "a*"}, {"again": "keep"}, {"user": "bob"}, {"priority": 0.5}, {"after": "x"}, {"at": "x"}):
        raises(BelfryError, "invalid", enqueue, db, **options)
    raises(BelfryError, "connection or session", enqueue, engine)


def refused_rows_stay_and_block_no_other():
    holder = echo.using(key="taken", after="1d").enqueue("other data")
    waiting = enqueue(db, key="taken")
    db.execute("insert into belfry_outbox (id, task, item) select 'x' || n, 'bad', '{' from generate_series(1, 250) n")
    assert enqueue(db).result(PATIENCE) == TEXT

    [entry] = await_attention(("rows_refused", 251))
    assert waiting.id in entry["detail"] and "taken" not in entry["message"], entry

    holder.cancel()
    db.execute("delete from belfry_outbox where task = 'bad'")
    assert waiting.result(PATIENCE) == TEXT


def a_refused_row_never_replaces_a_later_job():
    with db.transaction():
        earlier = enqueue(db, key="latest", again="replace", pool="no pool")
        later = enqueue(db, key="latest", again="replace", after="1d")

    assert enqueue(db).result(PATIENCE) == TEXT
    db.execute("update belfry_outbox set item = replace(item, 'no pool', 'default')")

    raises(TaskFailed, "replaced by " + later.id, earlier.result, PATIENCE)
    assert later.status() == "Queued"


def duplicates_are_one_job():
    before = belfry.item.count()["count"]
    with db.transaction():
        for _ in range(2):
            enqueue(db, id="sci_0000000000004711")
            enqueue(db, key="twice", after="1d")
            time.sleep(0.002)

    enqueue(db).result(PATIENCE)
    assert belfry.item.count()["count"] == before + 3


def times_count_from_the_enqueue():
    with db.transaction():
        delayed = enqueue(db, after="1d")
        urgent = enqueue(db, start_within="1s")
        time.sleep(1.1)
        latest = datetime.now(UTC) + timedelta(days=1, seconds=-1)

    raises(TaskFailed, "expired", urgent.result, PATIENCE)
    assert datetime.fromisoformat(belfry.item.get(delayed.id)["run_date_time"]) < latest


def a_merged_handle_follows_its_item():
    holder = echo.using(key="merged", after="1d").enqueue("first")
    merged = enqueue(db, key="merged", again="keep")
    enqueue(db).result(PATIENCE)

    belfry.item.start(id=holder.id)
    assert merged.result(PATIENCE) == "first"


def a_job_is_in_the_family_of_the_run_that_wrote_it() -> None:
    written = enqueue_echo.enqueue().result(PATIENCE)
    echo.handle(written, pending=True).result(PATIENCE)

    rows = belfry.run.family(id=written)["rows"]
    found = [(row.get("relation"), row["function"]["name"]) for row in rows]
    assert found == [(None, "shop.enqueue_echo"), ("enqueue", "shop.echo")], rows


def large_jobs_take_several_requests():
    with db.transaction():
        jobs = [echo.using(transaction=db).enqueue('"' * 99_000) for _ in range(6)]
    assert [len(job.result(PATIENCE)) for job in jobs] == [99_000] * 6


a_missing_table_is_reported()
only_committed_jobs_run()
bad_input_adds_no_row()
refused_rows_stay_and_block_no_other()
a_refused_row_never_replaces_a_later_job()
duplicates_are_one_job()
a_merged_handle_follows_its_item()
a_job_is_in_the_family_of_the_run_that_wrote_it()
large_jobs_take_several_requests()
await_attention()
times_count_from_the_enqueue()  # last, since an expired item needs attention
