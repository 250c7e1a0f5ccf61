"""An application whose import connects in every way."""

import asyncio
import atexit
import copy
import gc
import os
import random
import time
from pathlib import Path

import numpy
import redis
import sqlalchemy as sa
import valstorm
from sqlalchemy import orm
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine

HAS_SERVERS = "REDIS_URL" in os.environ
URLS = ["postgresql+psycopg:///shop", "postgresql+psycopg2:///shop"] if HAS_SERVERS else ["sqlite:///shop.db"]
WHO = sa.text("select pg_backend_pid()")


def engine_of(url, pool):
    def imitate_postgres(connection, _):
        number = random.getrandbits(60)
        connection.create_function("pg_backend_pid", 0, lambda: number)

    engine = sa.create_engine(url, poolclass=pool)
    if not HAS_SERVERS:
        sa.event.listen(engine, "connect", imitate_postgres)
    return engine


engines = [engine_of(url, pool) for url in URLS for pool in (sa.pool.QueuePool, sa.pool.StaticPool)]
holders = []
for engine in engines[::2]:
    holders += [orm.Session(engine), orm.scoped_session(orm.sessionmaker(engine)), orm.Session(engine.connect())]
    holders.append(engine.execution_options(logging_token="a").connect())
with_options = [
    engine.connect().execution_options(isolation_level="READ UNCOMMITTED")
    for engine in [sa.create_engine(url, future=True) for url in URLS]
]
savepoint = holders[0].begin_nested()

autocommit = sa.create_engine("sqlite:///audit.db", future=True, isolation_level="AUTOCOMMIT").connect()
autocommit.execute(sa.text("select 1"))  # SQLAlchemy counts this as a transaction, which has no locks

async_engines = []
if HAS_SERVERS:
    async_engines = [create_async_engine(f"postgresql+{driver}:///shop") for driver in ("asyncpg", "psycopg")]
    cache = redis.from_url(os.environ["REDIS_URL"])
    cache.ping()
async_sessions = list(map(AsyncSession, async_engines))

memory = sa.create_engine("sqlite://")
with memory.begin() as setup:
    setup.execute(sa.text("create table rates as select 19"))

numpy.random.normal()
unseeded = [random, random.Random(), numpy.random, numpy.random.default_rng(), numpy.random.RandomState()]
unseeded[3].random()
seeded = [random.Random(1), numpy.random.default_rng(1), numpy.random.RandomState(1)]
seeded += copy.deepcopy(seeded)


async def connections():
    found = [holder.scalar(WHO) for holder in holders] + [await session.scalar(WHO) for session in async_sessions]
    for engine in engines:
        with engine.connect() as connection:
            found.append(connection.scalar(WHO))
    for engine in async_engines:
        async with engine.connect() as connection:
            found.append(await connection.scalar(WHO))
    return found


loop = asyncio.new_event_loop()
OF_IMPORT = loop.run_until_complete(connections())
gc.freeze()


@atexit.register
def check_parent():
    savepoint.commit()  # fails if a worker has ended the transaction
    if loop.run_until_complete(connections()) == OF_IMPORT:
        print("the parent has its connections")


@valstorm.task
async def look(me: str, other: str):
    Path(me).touch()
    while not Path(other).exists():
        time.sleep(0.01)

    gc.unfreeze()
    gc.collect()
    with memory.connect() as connection:
        rate = connection.scalar(sa.text("select * from rates"))

    for connection in with_options:
        connection.execute(sa.text("select 1"))
        assert connection.get_isolation_level() == "READ UNCOMMITTED"

    own = [numpy.random.normal()] + [generator.random() for generator in unseeded] + await connections()
    for holder in holders:
        holder.close()
    return {"own": own, "parent": OF_IMPORT, "same": [rate] + [generator.random() for generator in seeded]}
