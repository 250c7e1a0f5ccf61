"""Writes transactions, and compares Belfry's items with the committed orders."""

import os

import psycopg
import valstorm
from valstorm import outbox
from valstorm.client import Client

URL = os.environ["DATABASE_URL"]
GROUP = 25  # transactions that share their keys; a relay's first request ends with a group

outbox.declare(URL)
os.register_at_fork(after_in_child=lambda: os.environ.update(PGAPPNAME=str(os.getpid())))  # shows a relay's pid


@valstorm.task
def ship(order: int) -> int:
    return order


def migrate():
    """While the table gate has a row, a relay stops between sending and deleting."""
    with psycopg.connect(URL) as db:
        db.execute(outbox.SCHEMA)
        db.execute("""
            alter table orders add job text, add key text;
            create table gate ();
            create function pass_gate() returns trigger language plpgsql as
                'begin while exists (select from gate) loop perform pg_sleep(0.05); end loop; return old; end';
            create trigger gate before delete on belfry_outbox for each row execute function pass_gate()
        """)


def write(first, count, hold_relays):
    with psycopg.connect(URL, autocommit=True) as db:
        if hold_relays:  # so that their next request is a full one
            db.execute("select pg_advisory_lock(hashtext('belfry_outbox'), 'belfry_outbox'::regclass::oid::int)")

        for n in range(first, first + count):
            again = (None, "keep", "refuse", "replace")[n % 4]
            key = again and f"{again}/{n // GROUP}"

            with db.transaction(force_rollback=n % 5 == 0):
                task = ship.using(transaction=db, key=key, again=again, after="1d" if key else None)
                job = task.enqueue(0 if again == "refuse" else n)
                db.execute("insert into orders (n, job, key) values (%s, %s, %s)", [n, job.id, key])


def verify():
    with psycopg.connect(URL) as db:
        orders = db.execute("select n, job, coalesce(key, '') from orders order by n").fetchall()

    belfry = Client()
    items = {item["id"]: item for item in belfry.each("item.list")}
    first = {key: job for _, job, key in reversed(orders)}
    last = {key: job for _, job, key in orders}

    for n, job, key in orders:
        if not key:
            assert items.pop(job)["data"] == {"order": n}
            assert ship.handle(job).result(120) == n
        elif key.startswith("replace"):
            replaced = (items.pop(job).get("cancel_reason") or "").startswith("replaced")
            assert replaced == (job != last[key]), (n, key)
        elif job == first[key]:
            del items[job]
        else:
            assert belfry.item.get(id=job)["id"] == first[key], (n, key)

    print(len(orders), "committed,", len(items), "other items")
