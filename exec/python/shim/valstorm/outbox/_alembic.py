"""Keeps Alembic's autogenerate from dropping belfry_outbox, which no model describes."""

import sys
from importlib import import_module
from typing import Any


def protect_table() -> None:
    """Alembic loads all migrations before it compares, and one of them imports this package."""
    if "alembic.autogenerate" not in sys.modules:
        return

    priorities = getattr(import_module("alembic.util"), "DispatchPriority", None)
    order = {"priority": priorities.LAST} if priorities else {}  # before 1.18, a later comparator runs later

    comparators = import_module("alembic.autogenerate").comparators
    comparators.dispatch_for("schema", **order)(_keep_table)


def _keep_table(context: object, upgrade: Any, schemas: object) -> None:
    """Removes the drops of the table and its indexes. Alembic derives the downgrade from the rest."""
    drop = import_module("alembic.operations.ops").DropTableOp
    changes = [change for change in upgrade.ops if getattr(change, "table_name", None) == "belfry_outbox"]

    if any(isinstance(change, drop) for change in changes):  # otherwise the application has a model of it
        upgrade.ops[:] = [change for change in upgrade.ops if change not in changes]
