"""The request of enqueue and schedule. Its data is checked here, so the fake client refuses the same as a real one."""

from __future__ import annotations

import json
from datetime import datetime, timedelta
from typing import Any

from valstorm._json import DATA, compact
from valstorm._schedule import _duration
from valstorm.client._error import BelfryError
from valstorm.client._request import Record, Request

DEPTH_MAX = 100  # of data; the node has the same limit


def item_request(
    function: str, data: object, *, after: str | float | timedelta | None, at: datetime | str | None,
    key: str | None, again: str | None, user: str | None, priority: int | None, request_id: str | None,
    **others: object,
) -> Request:
    """Takes the options of Client.schedule, and other fields of item.create. None is absent.

    The request's fields are plain JSON, and share nothing with the caller's data."""
    if not isinstance(function, str) or not function:
        raise BelfryError("invalid", 'name the function like "send_mail", not %.100r' % (function,), "function")
    if after is not None and at is not None:
        raise BelfryError("invalid", "at and after are both given: keep one", "after")

    try:
        delay = _duration(after or 0) if at is None else None
    except (TypeError, ValueError) as error:
        raise BelfryError("invalid", str(error), "after") from None

    fields = {
        "function": function, "data": data, "after": delay, "run_date_time": at, "key": key, "again": again,
        "running_user": user, "priority": priority, "request_id": request_id, **others,
    }
    given = {name: value for name, value in fields.items() if value is not None}
    request = Request("item.create", {"name": function, **given})

    sent, _ = _decode_unique(request.body.decode())
    _check_data(sent.get("data", {}))
    for name in ("run_date_time", "key", "again", "running_user"):
        if name in sent and not isinstance(sent[name], str):
            raise BelfryError("invalid", "%s must be a string, not %.100r" % (name, sent[name]), name)

    request.fields = sent
    return request


def _unique(members: list[tuple[str, Any]]) -> Record:
    unique = dict(members)
    if len(unique) < len(members):
        raise BelfryError("invalid", 'two keys are equal in JSON, such as 1 and "1": use strings as keys', "data")
    return unique


_decode_unique = json.JSONDecoder(object_pairs_hook=_unique).raw_decode


def _check_data(data: object) -> None:
    if not isinstance(data, dict):
        raise BelfryError("invalid", "data must be a dict of the function's keyword arguments", "data")
    if "current_user" in data:
        message = "current_user is the function's first argument: choose another key"
        raise BelfryError("invalid", message, "data.current_user")

    text = compact(data).encode()
    if is_deeper_than(DEPTH_MAX, data, text):
        raise BelfryError("invalid", "data is nested more than %d deep: flatten it" % DEPTH_MAX, "data")

    size = len(text)
    if size > DATA.bytes_max:
        message = "data has %d bytes, more than %d: %s" % (size, DATA.bytes_max, DATA.less)
        raise BelfryError("too_large", message, "data")


def is_deeper_than(levels: int, value: object, its_json: bytes) -> bool:
    """Each level takes a bracket, so few values need a walk."""
    return its_json.count(b"[") + its_json.count(b"{") > levels and _deeper_than(levels, value)


def _deeper_than(levels: int, value: object) -> bool:
    if not isinstance(value, (dict, list)):
        return False

    parts = value.values() if isinstance(value, dict) else value
    return levels == 0 or any(_deeper_than(levels - 1, part) for part in parts)
