import os

import asyncpg

pool = None


async def work(n, fail):
    global pool
    if pool is None:
        pool = await asyncpg.create_pool(os.environ["DATABASE_URL"], min_size=2)

    async with pool.acquire() as connection, connection.transaction():
        await connection.execute("insert into orders values ('asyncpg', $1)", n)
        if fail:
            await connection.execute("select 1 / 0")

    return await pool.fetchval("select array_agg(n order by n) from orders where library = 'asyncpg'")
