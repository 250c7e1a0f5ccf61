"""Warns a run that enqueues under its own key. Belfry takes the run itself for the duplicate, so a poller stops."""

from __future__ import annotations

from typing import Any

from valstorm import _host
from valstorm._run import run

_ENQUEUES = ("item.create", "item.create_many", "function.run", "automation.run")

_WARNING = (
    "this run enqueues under its own key %r, which creates nothing while the run has that key: "
    "for a successor, use valstorm.schedule(…, key=…), or task.using(key=…).schedule(…)"
)


def warn_of_own_key(verb: str, fields: dict[str, Any]) -> None:
    """Warns once in an attempt. It reads the request, since the outbox gives no response."""
    if not run.key or verb not in _ENQUEUES or "warned_of_own_key" in run._spec:
        return

    items = fields.get("items")
    if not isinstance(items, (list, tuple)):
        items = [fields]

    if any(isinstance(item, dict) and item.get("key") == run.key for item in items):
        run._spec["warned_of_own_key"] = True
        _host.current.warn(_WARNING % run.key)


def explain(error: dict[str, Any], fields: dict[str, Any]) -> str:
    """Returns the message of a refusal. For the run's own key, the node's advice to set `again` would not help."""
    is_own = run.key and fields.get("key") == run.key and error["code"] in ("already_exists", "illegal_transition")
    return _WARNING % run.key if is_own else str(error["message"])
