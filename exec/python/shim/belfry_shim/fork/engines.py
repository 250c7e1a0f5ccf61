"""Gives a fork its own connections of SQLAlchemy 1.4 and 2. Each async class wraps one of the classes here."""

from __future__ import annotations

from typing import Any

from belfry_shim.fork.objects import Objects

_OPEN_TRANSACTION = (
    "a transaction of SQLAlchemy on the database %r keeps its locks, and workers do not see its changes: "
    "commit or close its Session or Connection during the import"
)
_HELD = (
    "the import keeps a connection of SQLAlchemy to the database %r, and each worker gets a new one in its place: "
    "put statements such as SET or PRAGMA into the engine's connect event"
)


class Engines:
    def __init__(self, objects: Objects) -> None:
        engines = objects.of("sqlalchemy.engine.base", "Engine")
        self._pools = {engine: engine.pool for engine in engines if not _is_in_memory(engine.url)}

        connections = objects.of("sqlalchemy.engine.base", "Connection")
        self._checked_out = {found for found in connections if _is_connected(found) and found.engine in self._pools}
        self._sessions = [
            session for session in objects.of("sqlalchemy.orm.session", "Session")
            if self._checked_out.intersection(getattr(session.get_transaction(), "_connections", ()))
        ]

        # Code that has called raw_connection() continues to use that connection.
        pools = set(self._pools.values())
        in_use = {connection.connection._connection_record for connection in self._checked_out}
        self.connections = [
            record.driver_connection for record in objects.of("sqlalchemy.pool.base", "_ConnectionRecord")
            if record._ConnectionRecord__pool in pools and (record.fairy_ref is None or record in in_use)
        ]

        databases = {found.engine.url.database for found in self._checked_out if _may_hold_locks(found)}
        self.warnings = sorted(_OPEN_TRANSACTION % database for database in databases)

        holders = [found.engine for found in self._checked_out]
        holders += [engine for engine, pool in self._pools.items() if "connection" in vars(pool)]  # a StaticPool
        self.warnings += sorted({_HELD % engine.url.database for engine in holders})

    def drop(self) -> None:
        """Like dispose(close=False). Sessions and connections stay usable, and connect again."""
        renewed = {pool: pool.recreate() for pool in set(self._pools.values())}
        for engine, pool in self._pools.items():
            engine.pool = renewed[pool]

        for connection in filter(_is_connected, self._checked_out):
            _disconnect(connection)
            _keep_options(connection)

        for session in self._sessions:
            while transaction := session.get_nested_transaction() or session.get_transaction():
                transaction.close()  # a rollback would expire the objects that the import has loaded

        for connection in self._checked_out:
            if transaction := connection.get_transaction():
                transaction.rollback()


def _disconnect(connection: Any) -> None:
    """With an empty record, invalidate neither closes the driver's connection nor passes it to listeners."""
    record = connection.connection._connection_record
    if record is not None:
        record.dbapi_connection = None
        record.finalize_callback.clear()  # they would reset its options
    connection.invalidate()


def _keep_options(connection: Any) -> None:
    """SQLAlchemy connects again without options such as AUTOCOMMIT, so writes would be lost."""
    connect = connection._revalidate_connection

    def connect_with_options() -> Any:
        connected = connect()
        connection.dialect.set_connection_execution_options(connection, connection.get_execution_options())
        return connected

    connection._revalidate_connection = connect_with_options


def _may_hold_locks(connection: Any) -> bool:
    is_autocommit = hasattr(connection, "_is_autocommit_isolation") and connection._is_autocommit_isolation()
    return connection.in_transaction() and not is_autocommit


def _is_connected(connection: Any) -> bool:
    return getattr(getattr(connection, "_dbapi_connection", None), "dbapi_connection", None) is not None


def _is_in_memory(url: Any) -> bool:
    """A new connection would find such a database empty."""
    if url.get_backend_name() not in ("sqlite", "duckdb"):
        return False

    has_no_file = url.query.get("mode") == "memory" or url.query.get("vfs") == "memdb"
    return has_no_file or not url.database or ":memory:" in url.database
