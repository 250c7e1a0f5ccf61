import duckdb

connection = duckdb.connect()


def work(n, fail):
    connection.execute(f"copy (select range as amount from range({n * 1000})) to 'sales.parquet'")
    column = "missing" if fail else "amount"
    return connection.execute(f"select sum({column}) from 'sales.parquet'").fetchall()
