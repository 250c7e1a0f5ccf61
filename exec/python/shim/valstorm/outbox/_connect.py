"""Opens the relay's connection as the application would. It avoids pools, whose connections a fork shares."""

from __future__ import annotations

import asyncio
import sys
from importlib import import_module
from importlib.util import find_spec
from typing import Any

from valstorm.outbox._databases import Database
from valstorm.outbox._drivers import Asyncpg, Connection, Psycopg, Psycopg2
from valstorm.outbox._libraries import is_instance
from valstorm.outbox._url import DRIVERS, parts_of, read_with_sqlalchemy

_UNSUPPORTED = "the outbox needs PostgreSQL with psycopg, psycopg2 or asyncpg: use one of them"


class Connector:
    """Keep it while its connection is in use."""

    def __init__(self) -> None:
        self._owner: Any = None  # of the connection; it would close that when it is freed
        self._loop = asyncio.new_event_loop()
        asyncio.set_event_loop(self._loop)

    def connect(self, database: Database) -> Connection:
        ways = {"url": self._to_url, "django": self._with_django, "sqlalchemy": self._with_sqlalchemy}
        connection = ways[database.kind](database.source)

        if is_instance(connection, "psycopg", "Connection", "AsyncConnection"):
            return Psycopg(connection)
        if is_instance(connection, "psycopg2.extensions", "connection"):
            return Psycopg2(connection)
        if is_instance(connection, "asyncpg", "Connection"):
            return Asyncpg(connection, self._loop)
        raise RuntimeError(_UNSUPPORTED)

    def _to_url(self, url: str) -> Any:
        parts = parts_of(url)
        plain = "postgresql://" + parts["rest"]
        driver, keywords = read_with_sqlalchemy(url) or (_choose_driver(parts["driver"]), {})

        try:
            connect = import_module(driver).connect
            connection = connect(**keywords) if keywords else connect(plain)
            return self._loop.run_until_complete(connection) if driver == "asyncpg" else connection
        except Exception as error:  # drivers quote a URL that they cannot parse
            password = (parts["login"] or "").partition(":")[2]
            raise ConnectionError(str(error).replace(password or parts["rest"] or url, "***")) from None

    def _with_django(self, alias: str) -> Any:
        from django.db import connections

        self._owner = connections[alias].copy()
        self._owner.settings_dict["OPTIONS"].pop("pool", None)
        self._owner.connect()
        return self._owner.connection

    def _with_sqlalchemy(self, engine: Any) -> Any:
        from sqlalchemy.util import greenlet_spawn

        connect = engine.pool.recreate().connect
        self._owner = self._loop.run_until_complete(greenlet_spawn(connect)) if engine.dialect.is_async else connect()
        return self._owner.driver_connection


def _choose_driver(named: str | None) -> str:
    """Prefers a driver that the application has imported, since each reads other options in a URL."""
    for driver in sorted(DRIVERS, key=lambda driver: (driver != named, driver not in sys.modules)):
        if find_spec(driver):
            return driver
    raise RuntimeError(_UNSUPPORTED)
