"""Checks the datetimes without a time zone in a request."""

from __future__ import annotations

import sys
import warnings
from datetime import datetime, timezone
from typing import Any

from valstorm._local_time import check_due_time, is_ambiguous, is_naive
from valstorm.client._error import BelfryError

_ITEM = ("run_date_time",)
_BOUNDS = ("starts_at", "ends_at")
_WITHOUT_TIMES = (str, int)

# The fields that decide when work runs, by their operation.
_DUE_TIMES = {
    "item.create": _ITEM, "item.create_many": _ITEM, "item.replace_many": _ITEM,
    "item.update": _ITEM, "item.update_many": _ITEM,
    "trigger.create": _BOUNDS, "trigger.update": _BOUNDS, "trigger.pause": ("until",), "limit.pause": ("until",),
    "trigger.pause_many": ("until",),
}


def check(verb: str, name: str, value: object) -> None:
    """Looks at the times that Belfry reads. Those within data only pass through."""
    if isinstance(value, datetime):
        _check_time(verb, name, value)
    elif isinstance(value, (list, tuple)):
        for element in value:
            check(verb, name, element)
    elif isinstance(value, dict) and name not in ("data", "where") and not value.get("time_zone"):
        for field, inner in value.items():
            if type(inner) not in _WITHOUT_TIMES:  # saves a call for nearly all fields
                check(verb, field, inner)


def with_offset(move: dict[str, Any]) -> dict[str, Any]:
    """Takes the fields of item.update or item.update_many. Belfry would read utcnow() in the zone of the item."""
    if isinstance(move.get("set"), dict):
        return {**move, "set": with_offset(move["set"])}

    due: Any = move.get("run_date_time")
    if not is_naive(due) or move.get("time_zone"):
        return move
    return {**move, "run_date_time": due.replace(tzinfo=timezone.utc)}


def _check_time(verb: str, name: str, time: datetime) -> None:
    if name in _DUE_TIMES.get(verb, ()):
        try:
            check_due_time(name, time)
        except ValueError as error:
            raise BelfryError("invalid_time", str(error), name) from None
    elif name not in _BOUNDS and is_ambiguous(time):  # the bounds of a task's schedule are in the schedule's zone
        message = "%s has no time zone, and Belfry's default is UTC, not local time: add .astimezone() for local time"
        warnings.warn(message % name, RuntimeWarning, _caller_level())


def _caller_level() -> int:
    """The stacklevel of the first caller outside of valstorm."""
    level = 1
    frame = sys._getframe(1)
    while frame.f_back and frame.f_globals.get("__name__", "").startswith("valstorm."):
        level += 1
        frame = frame.f_back
    return level
