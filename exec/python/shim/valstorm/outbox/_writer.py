"""Adds a job to the outbox, in the caller's transaction. It never commits, and never contacts Belfry."""

from __future__ import annotations

from contextlib import contextmanager
from importlib import import_module
from typing import Any, Iterator

from valstorm.client._error import BelfryError
from valstorm.client._request import Record
from valstorm.outbox import _row, _unread
from valstorm.outbox._address import Address, of_connection
from valstorm.outbox._databases import declared
from valstorm.outbox._libraries import is_django, is_instance
from valstorm.outbox._table import MISSING

# A duplicate id must not fail the transaction. Belfry ignores it too, once the first row is relayed.
_INSERT = "insert into belfry_outbox (id, task, key, replaces, item) values (%s) on conflict do nothing"
_PSYCOPG = _INSERT % "%s, %s, %s, %s, %s"
_ASYNCPG = _INSERT % "$1, $2, $3, $4, $5"
_SQLALCHEMY = _INSERT % ":id, :task, :key, :replaces, :item"

_UNDEFINED_TABLE = "42P01"


def add(fields: Record, transaction: Any) -> str:
    """Takes the body of item.create, and returns the id that the item gets."""
    row = _row.make(fields)
    target = _without_cursor(transaction)

    with _checking_setup():
        if is_django(target):
            _insert_with_django(target, row)
        elif _is_sqlalchemy(target):
            _insert_with_sqlalchemy(target, row)
        elif is_instance(target, "psycopg", "Connection"):
            _insert_with_cursor(target, row, row_factory=import_module("psycopg.rows").tuple_row)
        elif is_instance(target, "psycopg2.extensions", "connection"):
            _insert_with_cursor(target, row, cursor_factory=import_module("psycopg2.extensions").cursor)
        else:
            raise _unsupported(target, "enqueue", "Django, SQLAlchemy or psycopg. An async one needs aenqueue")
    return row.id


async def aadd(fields: Record, transaction: Any) -> str:
    row = _row.make(fields)
    target = _without_cursor(transaction)

    with _checking_setup():
        if is_django(target):
            await _insert_in_django_thread(target.alias, row)
        elif is_instance(target, "sqlalchemy.ext.asyncio", "AsyncSession", "async_scoped_session", "AsyncConnection"):
            await _insert_with_async_sqlalchemy(target, row)
        elif is_instance(target, "psycopg", "AsyncConnection"):
            await _insert_with_async_psycopg(target, row)
        elif is_instance(target, "asyncpg", "Connection"):  # also one from a pool
            await _insert_with_asyncpg(target, row)
        else:
            raise _unsupported(target, "aenqueue", "SQLAlchemy, psycopg or asyncpg. A blocking one needs enqueue")
    return row.id


def _without_cursor(target: Any) -> Any:
    """The caller may still read from their cursor."""
    if is_instance(target, "psycopg2.extensions", "cursor"):
        return target.connection
    if is_instance(target, "psycopg", "Cursor", "AsyncCursor", "Transaction", "AsyncTransaction"):
        return target.connection
    return target


def _is_sqlalchemy(target: object) -> bool:
    is_session = is_instance(target, "sqlalchemy.orm", "Session", "scoped_session")
    return is_session or is_instance(target, "sqlalchemy.engine", "Connection")


def _sqlalchemy_insert(row: _row.Row) -> Any:
    from sqlalchemy import text

    return text(_SQLALCHEMY).bindparams(**row._asdict())


def _insert_with_sqlalchemy(target: Any, row: _row.Row) -> None:
    result = target.execute(_sqlalchemy_insert(row))

    address = _address_of_result(result)
    if address and _unread.needs_check(address):
        _unread.check(address, result.connection.exec_driver_sql(_unread.QUERY).scalar())


async def _insert_with_async_sqlalchemy(target: Any, row: _row.Row) -> None:
    from sqlalchemy.util import greenlet_spawn

    result = await target.execute(_sqlalchemy_insert(row))

    address = _address_of_result(result)
    if address and _unread.needs_check(address):
        statistics = await greenlet_spawn(result.connection.exec_driver_sql, _unread.QUERY)
        _unread.check(address, statistics.scalar())


def _address_of_result(result: Any) -> Address | None:
    """Only the result tells which connection a session has chosen. Tests may use SQLite, or a mock."""
    is_real = is_instance(result, "sqlalchemy.engine", "CursorResult") and result.dialect.name == "postgresql"
    return of_connection(result.connection) if is_real else None


async def _insert_with_async_psycopg(connection: Any, row: _row.Row) -> None:
    await connection.execute(_PSYCOPG, row)

    address = of_connection(connection)
    if _unread.needs_check(address):
        async with connection.cursor(row_factory=import_module("psycopg.rows").tuple_row) as cursor:
            await cursor.execute(_unread.QUERY)
            _unread.check(address, *await cursor.fetchone())


async def _insert_with_asyncpg(connection: Any, row: _row.Row) -> None:
    await connection.execute(_ASYNCPG, *row)

    address = of_connection(connection)
    if _unread.needs_check(address):
        _unread.check(address, await connection.fetchval(_unread.QUERY))


def _insert_with_cursor(connection: Any, row: _row.Row, **for_tuples: Any) -> None:
    with connection.cursor() as cursor:
        cursor.execute(_PSYCOPG, list(row))

    address = of_connection(connection)
    if _unread.needs_check(address):
        with connection.cursor(**for_tuples) as cursor:
            cursor.execute(_unread.QUERY)
            _unread.check(address, *cursor.fetchone())


def _insert_with_django(connection: Any, row: _row.Row) -> None:
    if connection.vendor != "postgresql":
        message = "the database %r is %s, and an outbox needs PostgreSQL: enqueue in transaction.on_commit instead"
        raise BelfryError("invalid", message % (connection.alias, connection.vendor), "transaction")

    _insert_with_cursor(connection, row)


async def _insert_in_django_thread(alias: str, row: _row.Row) -> None:
    """That thread has the connection that the async methods of models use."""
    from asgiref.sync import sync_to_async
    from django.db import connections

    await sync_to_async(lambda: _insert_with_django(connections[alias], row))()


def _unsupported(target: object, method: str, libraries: str) -> BelfryError:
    message = "%s cannot write to a %s.%s: pass the transaction's connection or session, of %s"
    kind = type(target)
    return BelfryError("invalid", message % (method, kind.__module__, kind.__name__, libraries), "transaction")


@contextmanager
def _checking_setup() -> Iterator[None]:
    """Other errors of the database pass unchanged, since applications retry some of them."""
    if not declared:
        message = "no executor would relay this job: call valstorm.outbox.declare(database) beside the tasks"
        raise BelfryError("invalid", message, "transaction")

    try:
        yield
    except Exception as error:
        cause = error.__cause__ or error  # Django and SQLAlchemy wrap the driver's
        state = getattr(cause, "sqlstate", None) or getattr(cause, "pgcode", None)
        if state == _UNDEFINED_TABLE and "belfry_outbox" in str(cause):
            raise BelfryError("invalid", MISSING, "transaction") from error
        raise
