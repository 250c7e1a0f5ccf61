"""The relay's connection, over each driver. None names a prepared statement, which PgBouncer may not follow."""

from __future__ import annotations

import asyncio
import selectors
from contextlib import suppress
from typing import Any, Protocol, Sequence

LISTEN = "listen belfry_outbox"


class Connection(Protocol):
    pid: int  # of the server process, as the handshake has named it

    def execute(self, sql: str) -> object:
        """Runs statements. Only they begin and end transactions."""

    def query(self, sql: str) -> Sequence[Sequence[str]]:
        """Runs one statement inside a transaction. All its columns must be text, and not null."""

    def listen(self) -> None: ...

    def wait(self, seconds: float) -> None:
        """Returns early if a notification has arrived since the last wait."""


class Psycopg:
    """Uses the libpq layer, which is the same for blocking and async connections."""

    def __init__(self, connection: Any) -> None:
        self._connection = connection
        self._libpq = connection.pgconn
        self.pid: int = self._libpq.backend_pid

    def execute(self, sql: str) -> Any:
        from psycopg import errors, pq

        result = self._libpq.exec_(sql.encode())
        if result.status == pq.ExecStatus.FATAL_ERROR:
            raise errors.error_from_result(result)
        return result

    def query(self, sql: str) -> Sequence[Sequence[str]]:
        result = self.execute(sql)
        columns = range(result.nfields)
        return [[result.get_value(row, column).decode() for column in columns] for row in range(result.ntuples)]

    def listen(self) -> None:
        self.execute(LISTEN)

    def wait(self, seconds: float) -> None:
        if not self._libpq.notifies():
            _await_input(self._libpq.socket, seconds)

        self._libpq.consume_input()
        while self._libpq.notifies():
            pass


class Psycopg2:
    def __init__(self, connection: Any) -> None:
        from psycopg2.extensions import cursor

        connection.commit()  # the application's setup may have begun a transaction
        connection.autocommit = True
        connection.set_client_encoding("UTF8")

        self._connection = connection
        self._cursor = connection.cursor(cursor_factory=cursor)
        self.pid: int = connection.get_backend_pid()

    def execute(self, sql: str) -> None:
        self._cursor.execute(sql)

    def query(self, sql: str) -> Sequence[Sequence[str]]:
        self.execute(sql)
        return list(self._cursor)

    def listen(self) -> None:
        self.execute(LISTEN)

    def wait(self, seconds: float) -> None:
        if not self._connection.notifies:
            _await_input(self._connection.fileno(), seconds)

        self._connection.poll()
        self._connection.notifies.clear()


class Asyncpg:
    def __init__(self, connection: Any, loop: asyncio.AbstractEventLoop) -> None:
        self._connection = connection
        self._finish = loop.run_until_complete
        self._notified = asyncio.Event()
        self.pid: int = connection.get_server_pid()

    def execute(self, sql: str) -> None:
        self._finish(self._connection.execute(sql))

    def query(self, sql: str) -> Sequence[Sequence[str]]:
        statement = self._finish(self._connection.prepare(sql, name=""))
        return list(self._finish(statement.fetch()))

    def listen(self) -> None:
        self._finish(self._connection.add_listener("belfry_outbox", lambda *_: self._notified.set()))

    def wait(self, seconds: float) -> None:
        with suppress(asyncio.TimeoutError):
            self._finish(asyncio.wait_for(self._notified.wait(), seconds))
        self._notified.clear()


def _await_input(fd: int, seconds: float) -> None:
    with selectors.DefaultSelector() as selector:
        selector.register(fd, selectors.EVENT_READ)
        selector.select(seconds)
