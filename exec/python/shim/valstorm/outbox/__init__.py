"""Enqueue tasks inside a PostgreSQL transaction. A job exists if and only if its transaction commits.

Run `SCHEMA` in a migration, call `declare` beside the tasks, and enqueue with `task.using(transaction=...)`.
"""

from valstorm.outbox import _alembic
from valstorm.outbox._databases import declare
from valstorm.outbox._table import SCHEMA

__all__ = ["SCHEMA", "declare"]

_alembic.protect_table()
