"""Refuses a run that enqueues under its own key. The run would count as the duplicate, so a poller would stop."""

from __future__ import annotations

from typing import Any

from valstorm._excused import is_excused
from valstorm._run import run
from valstorm.client._error import BelfryError

ENQUEUES = ("item.create", "item.create_many", "function.run", "automation.run")

_OWN_KEY = (
    "this run has the key %r itself, so enqueuing under it creates nothing: for a successor, use "
    'valstorm.schedule(…, key=…) or task.using(key=…).schedule(…); for one more run after this one, add '
    'again="follow"; if this run is enough, add again="keep"'
)


def refuse_own_key(verb: str, fields: dict[str, Any]) -> None:
    """It reads the request, since the outbox and a batch give no response. The node refuses again="replace" itself."""
    if not run.key or verb not in ENQUEUES:
        return

    items = fields.get("items")
    if not isinstance(items, (list, tuple)):
        items = [fields]

    if any(map(_is_lost, items)) and not is_excused("own key"):
        raise BelfryError("already_exists", _OWN_KEY % run.key, "key")


def _is_lost(item: object) -> bool:
    return isinstance(item, dict) and item.get("key") == run.key and item.get("again") in (None, "", "refuse")


def explain(error: dict[str, Any], fields: dict[str, Any]) -> str:
    """Returns the message of a refusal. For the run's own key, the node's advice to wait for its end would not help."""
    is_own = run.key and fields.get("key") == run.key and error["code"] in ("already_exists", "illegal_transition")
    is_own = is_own and fields.get("again") != "follow"  # only another function makes the node refuse that
    return _OWN_KEY % run.key if is_own else str(error["message"])
