"""Tasks that use Django's connections outside of the main thread."""

import asyncio
import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

import django
import valstorm.celery
from asgiref.sync import sync_to_async
from celery import Celery
from django.conf import settings
from django.db import Error, connection, connections

HAS_SERVERS = "REDIS_URL" in os.environ
DATABASE = {"ENGINE": "django.db.backends." + ("postgresql" if HAS_SERVERS else "sqlite3"), "NAME": "shop"}
POOL = {"OPTIONS": {"pool": {"min_size": 1, "max_size": 1}}, "CONN_HEALTH_CHECKS": True} if HAS_SERVERS else {}

settings.configure(DATABASES={
    "default": {**DATABASE}, "persistent": {**DATABASE, "CONN_MAX_AGE": None}, "pooled": {**DATABASE, **POOL},
})
django.setup()

os.environ["DJANGO_SETTINGS_MODULE"] = "shop"  # turns Celery's support for Django on
app = Celery("shop")


def execute(sql="select 1", alias="default"):
    with connections[alias].cursor() as cursor:
        cursor.execute(sql)


threads = [ThreadPoolExecutor(1), ThreadPoolExecutor(1)]
prepared = ThreadPoolExecutor(1, initializer=execute, initargs=["create temporary table prepared (n int)"])
ways = [asyncio.to_thread, lambda *call: sync_to_async(call[0], thread_sensitive=False)(*call[1:])]
if HAS_SERVERS:
    from starlette.concurrency import run_in_threadpool

    ways.append(run_in_threadpool)

asyncio.run(sync_to_async(execute)())
events = {}


@valstorm.task
def in_thread(number: int, alias: str, *statements: str):
    for sql in statements:
        [*threads, prepared][number].submit(execute, sql, alias).result()


@valstorm.task
def in_new_thread(alias: str):
    with ThreadPoolExecutor(1) as pool:
        pool.submit(execute, "select 1", alias).result()


@app.task
def of_celery(sql):
    in_thread(0, "default", sql)


@valstorm.task(runs_per_worker=4)
async def on_loop(number: int, alias: str, *statements: str):
    for sql in statements:
        if sql in ("wait", "continue"):
            event = events.setdefault("gate", asyncio.Event())
            valstorm.progress(1)
            await event.wait() if sql == "wait" else event.set()
        else:
            await asyncio.wrap_future([*threads, prepared][number].submit(execute, sql, alias))


async def query():
    for alias in ("default", "persistent"):
        await sync_to_async(execute)("select 1", alias)
        for way in ways:
            await way(execute, "select 1", alias)


queries = [valstorm.task(name="serial")(query), valstorm.task(name="loop", runs_per_worker=4)(query)]


@valstorm.task
def is_atomic() -> bool:
    execute()
    return connection.in_atomic_block


@valstorm.task
async def ais_atomic() -> bool:
    return await sync_to_async(lambda: is_atomic())()


def lose():
    with suppress(Error):
        execute("select pg_terminate_backend(pg_backend_pid())")


async def alose():
    await sync_to_async(lose)()


@valstorm.after_run
def audit():
    return {"shop.lose": execute, "shop.alose": sync_to_async(execute)}.get(valstorm.run.function, str)()


losers = [valstorm.task(lose), valstorm.task(runs_per_worker=4)(alose)]
