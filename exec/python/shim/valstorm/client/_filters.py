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
    for name in _empty_filters(verb, fields):
        message = "%s is empty: give a value, or leave the field out; nothing was changed" % name
        raise BelfryError("invalid", message, name)


def _empty_filters(verb: str, fields: dict[str, Any]) -> list[str]:
    if verb in ("limit.pause", "limit.resume"):
        return ["group"] if fields.get("group", "") is None else []

    if verb in BULK:
        filters = [name for name in fields if name not in OPTIONS]
    elif verb == "user.token_delete" and fields.get("all"):
        filters = ["id"]
    elif verb == "trigger.backfill":
        filters = ["to"]
    else:
        return []
    return [name for name in filters if name in fields and _is_empty(fields[name])]


def _is_empty(value: object) -> bool:
    if isinstance(value, str):
        return not value.strip()
    if isinstance(value, (list, tuple)):  # ids=[] selects nothing
        return any(map(_is_empty, value))
    return value is None or value == {}
