"""Drops the connections of Django in other threads of the parent. Its main thread closes its own at the start."""

from __future__ import annotations

import sys
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from valstorm._django_threads import pool_of_async_orm

from belfry_shim.fork.objects import Objects


class DjangoConnections:
    def __init__(self, objects: Objects) -> None:
        databases = objects.of("django.db.backends.base.base", "BaseDatabaseWrapper")
        self.connections = [database.connection for database in databases]
        self.warnings: list[str] = []
        self._pools: list[Any] = []

    def drop(self) -> None:
        # A thread of the parent may have opened psycopg's pool again.
        postgres = getattr(sys.modules.get("django.db.backends.postgresql.base"), "DatabaseWrapper", None)
        pools = getattr(postgres, "_connection_pools", {})
        self._pools.extend(pools.values())
        pools.clear()

        if pool_of_async_orm():  # it would wait forever for its thread, which a fork does not have
            sys.modules["asgiref.sync"].SyncToAsync.single_thread_executor = ThreadPoolExecutor(1)
