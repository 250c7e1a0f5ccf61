import os

import psycopg2

connection = psycopg2.connect(os.environ["DATABASE_URL"])


def work(n, fail):
    cursor = connection.cursor()
    cursor.execute("insert into orders values ('psycopg2', %s)", [n])
    if fail:
        cursor.execute("select 1 / 0")  # aborts the transaction

    cursor.execute("select n from orders where library = 'psycopg2' order by n")
    connection.commit()
    return cursor.fetchall()
