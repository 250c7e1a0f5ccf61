"""Refuses empty filters before a request is sent. A node takes None as no filter."""

from __future__ import annotations

from typing import Any

from valstorm.client._error import BelfryError
from valstorm.client._operations import BULK

OPTIONS = (
    "reason", "set", "dry_run", "keep_steps", "restart", "repeat", "run_as", "skip_doubtful", "strong", "limit",
    "cursor", "data",
)


def refuse_empty_filters(verb: str, fields: dict[str, Any]) -> None:
    for name in fields:
        if _widens(verb, fields, name):
            message = "%s is empty: give a value, or leave the field out; nothing was changed" % name
            raise BelfryError("invalid", message, name)


def _widens(verb: str, fields: dict[str, Any], name: str) -> bool:
    value = fields[name]
    if verb in BULK and name not in OPTIONS:
        return _is_empty(value)
    if verb == "user.token_delete":
        return name == "id" and bool(fields.get("all")) and _is_empty(value)
    if verb in ("limit.pause", "limit.resume"):
        return name == "group" and value is None
    return verb == "trigger.backfill" and name == "to" and _is_empty(value)


def _is_empty(value: object) -> bool:
    if isinstance(value, str):
        return not value.strip()
    if isinstance(value, (list, tuple)):  # ids=[] selects nothing
        return any(map(_is_empty, value))
    return value is None or value == {}
