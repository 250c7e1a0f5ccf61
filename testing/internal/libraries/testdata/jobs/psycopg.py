import os

import psycopg

connection = psycopg.connect(os.environ["DATABASE_URL"])


def work(n, fail):
    connection.execute("insert into orders values ('psycopg', %s)", [n])
    if fail:
        raise ValueError("the card was declined")

    rows = connection.execute("select n from orders where library = 'psycopg' order by n").fetchall()
    connection.commit()
    return rows
