"""Has a database for each way to declare an outbox."""

import os

import django
import valstorm
from django.conf import settings
from django.db import connection
from sqlalchemy import create_engine, make_url
from sqlalchemy.ext.asyncio import create_async_engine
from valstorm import outbox


def url(database, driver="", server="POSTGRES"):
    return f"postgresql{driver}://shop@{os.environ[server]}/{database}"


server = make_url(url("django"))
settings.configure(DATABASES={"default": {
    "ENGINE": "django.db.backends.postgresql", "NAME": "django", "USER": "shop",
    "HOST": server.host, "PORT": server.port,
}})
django.setup()

engine = create_engine(url("engine", "+psycopg2"))
asyncpg_engine = create_async_engine(url("asyncpg_engine", "+asyncpg"))
psycopg_engine = create_async_engine(url("psycopg_engine", "+psycopg"))

for database in (connection, engine, asyncpg_engine, psycopg_engine, url("pooled", "+asyncpg", "PGBOUNCER")):
    outbox.declare(database)


@valstorm.task
def echo(text: str) -> str:
    return text


@valstorm.task
def enqueue_echo() -> str:
    with engine.begin() as transaction:
        return echo.using(transaction=transaction).enqueue("").id
