"""Reads the URL of a database. SQLAlchemy reads one that names a driver, and the driver reads any other."""

from __future__ import annotations

import inspect
import re
from importlib import import_module
from typing import Any

DRIVERS = ("psycopg", "asyncpg", "psycopg2")

# SQLAlchemy allows a question mark in a password.
_URL = re.compile(
    r"postgres(?:ql)?(?:\+(?P<driver>\w+))?://"
    r"(?P<rest>(?:(?P<login>[^?]*|(?(driver)[^:/]*:(?!\d+/)[^@]*))@)?(?P<server>[^/?]*)/?(?P<name>[^?]*).*)"
)

_NOT_FOR_DRIVERS = ("async_fallback", "plugin", "prepared_statement_cache_size")


def parts_of(url: str) -> re.Match[str]:
    parts = _URL.fullmatch(url)
    if not parts:
        raise ValueError("the outbox needs a PostgreSQL URL: write it like postgresql://user@host/database")
    return parts


def read_with_sqlalchemy(url: str) -> tuple[str, dict[str, Any]] | None:
    """Returns the driver and the keywords of its connect, or None if SQLAlchemy could not use the URL."""
    parts = parts_of(url)
    if not parts["driver"] or re.search("[,%]", parts["server"]):  # several hosts or a socket, as libpq writes them
        return None

    try:
        from sqlalchemy.engine import make_url

        parsed = make_url(url).difference_update_query(_NOT_FOR_DRIVERS)
        dialect = parsed.get_dialect()()
        _, keywords = dialect.create_connect_args(parsed)
        inspect.signature(import_module(dialect.driver).connect).bind(**keywords)  # asyncpg has sslmode only in URLs
    except Exception:  # the driver reports a URL that it cannot read either
        return None

    is_for_libpq = dialect.driver != "asyncpg" and "ssl" in keywords  # it has ssl=true only in URLs
    return (dialect.driver, dict(keywords)) if dialect.driver in DRIVERS and not is_for_libpq else None
