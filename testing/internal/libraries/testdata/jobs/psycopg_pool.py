import atexit
import os

from psycopg_pool import ConnectionPool

pool = ConnectionPool(os.environ["DATABASE_URL"], open=True)
atexit.register(pool.close)


def work(n, fail):
    with pool.connection() as connection:
        connection.execute("insert into orders values ('psycopg_pool', %s)", [n])
        if fail:
            connection.execute("select 1 / 0")

        return connection.execute("select n from orders where library = 'psycopg_pool' order by n").fetchall()
