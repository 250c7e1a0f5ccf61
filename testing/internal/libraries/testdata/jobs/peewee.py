import os

import peewee

db = peewee.PostgresqlDatabase(os.environ["DATABASE_URL"])


class Orders(db.Model):
    library = peewee.TextField()
    n = peewee.IntegerField(primary_key=True)


def work(n, fail):
    with db.atomic():
        Orders.create(library="peewee", n=n)
        if fail:
            db.execute_sql("select 1 / 0")

    return [order.n for order in Orders.select().where(Orders.library == "peewee").order_by(Orders.n)]
