"""Where a connection or a declaration leads, as the application has written it."""

from __future__ import annotations

from functools import lru_cache
from typing import Any, NamedTuple
from urllib.parse import unquote

from valstorm.outbox._databases import DATABASES_MAX, Database
from valstorm.outbox._libraries import is_django, is_instance
from valstorm.outbox._url import parts_of


class Address(NamedTuple):
    """One database can have several, such as that of a pooler."""

    server: str
    name: str  # "" if the environment or the application's own code chooses it


def of_declared(database: Database) -> Address:
    if database.kind == "url":
        return _of_url(database.source)
    if database.kind == "sqlalchemy":
        return of_connection(database.source)

    from django.db import connections

    return of_connection(connections[database.source])


def of_connection(connection: Any) -> Address:
    if is_django(connection):
        settings = connection.settings_dict
        return _address(settings["HOST"], settings["PORT"], settings["NAME"])

    if is_instance(connection, "sqlalchemy.engine", "Engine", "Connection"):
        url = connection.engine.url
        return _address(url.host, url.port, url.database)

    if is_instance(connection, "asyncpg", "Connection"):  # it has no public attributes for them
        peer = getattr(connection, "_addr", "")
        host, port = peer if isinstance(peer, tuple) else (peer, None)
        return _address(host, port, getattr(getattr(connection, "_params", None), "database", ""))

    info = connection.info
    return _address(info.host, info.port, info.dbname)


@lru_cache(maxsize=DATABASES_MAX)
def _of_url(url: str) -> Address:
    parts = parts_of(url)
    host, _, port = unquote(parts["server"]).partition(":")
    return _address(host, port, unquote(parts["name"]))


def _address(host: object, port: object, name: object) -> Address:
    return Address("%s:%s" % (host or "", port or 5432), name if isinstance(name, str) else "")
