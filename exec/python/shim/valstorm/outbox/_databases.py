"""The databases whose outboxes an application has declared."""

from __future__ import annotations

from typing import Any, Literal, NamedTuple

from valstorm.outbox._libraries import is_django, is_instance
from valstorm.outbox._url import parts_of

DATABASES_MAX = 32  # each has a process; exec/wire has the same limit


class Database(NamedTuple):
    kind: Literal["url", "django", "sqlalchemy"]
    source: Any  # the URL, the alias or the engine
    name: str  # for people


# By address, since an application factory makes a new engine in each test.
declared: dict[object, Database] = {}


def declare(database: object) -> None:
    """Has the application's executors relay the outbox of a database. Call it in a module that `--app` imports.

    `database` is a PostgreSQL URL, an `Engine` or `AsyncEngine` of SQLAlchemy, or a connection of Django, such as
    `django.db.connection`. The call opens no connection.
    """
    found = _recognize(database)
    address = found.source.url if found.kind == "sqlalchemy" else found.source

    if address not in declared and len(declared) == DATABASES_MAX:
        raise ValueError("an application can declare %d outboxes: split the application" % DATABASES_MAX)
    declared[address] = found


def _recognize(database: Any) -> Database:
    if isinstance(database, str):
        return Database("url", database, parts_of(database)["name"] or "default")

    if is_django(database):
        return Database("django", database.alias, database.alias)

    engine = database.sync_engine if is_instance(database, "sqlalchemy.ext.asyncio", "AsyncEngine") else database
    if is_instance(engine, "sqlalchemy.engine", "Engine"):
        return Database("sqlalchemy", engine, engine.url.database or "default")

    raise TypeError(
        "the outbox cannot use a %s: declare a URL, an engine of SQLAlchemy or a connection of Django"
        % type(database).__name__
    )
