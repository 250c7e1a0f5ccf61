"""A request: its id, its fields as JSON, and how long it may take."""

from __future__ import annotations

import json
import keyword
import re
import uuid
from datetime import date, timedelta
from math import inf
from typing import Any

from valstorm._retry import _seconds
from valstorm.client._error import BelfryError
from valstorm.client._settings import header

Record = dict[str, Any]

WAIT_MAX = 600  # seconds; Belfry answers a request with `wait` by then


class Request:
    """A request as it is sent each time."""

    def __init__(self, verb: str, fields: Record) -> None:
        if not re.fullmatch(r"[a-z0-9_]+\.[a-z0-9_]+", verb):
            raise BelfryError("invalid", 'a request is named like "item.create", not %.100r' % verb)
        fields = {name[:-1] if name.endswith("_") and keyword.iskeyword(name[:-1]) else name: value
                  for name, value in fields.items()}
        own = fields.pop("request_id", None)
        self.verb, self.id = verb, uuid.uuid4().hex if own is None else header("request_id", own).strip()
        if not self.id:
            raise BelfryError("invalid", "request_id is empty: give one, or leave it out", "request_id")
        try:
            self.body = json.dumps(fields, ensure_ascii=False, allow_nan=False, default=_text).encode()
        except (TypeError, ValueError, RecursionError) as error:
            raise BelfryError("invalid", "%s cannot be written as JSON: %s" % (verb, error)) from None
        self.wait = _wait(fields.get("wait"))
        self.deadline = inf  # a time.monotonic() at which even a try in progress ends


def _text(value: object) -> str:
    if isinstance(value, date):
        return value.isoformat()
    if isinstance(value, timedelta):
        return "%dms" % -(-value // timedelta(milliseconds=1))
    raise TypeError("it holds a value of the type %s" % type(value).__name__)


def _wait(wait: object) -> float:
    """For how many seconds Belfry may hold the answer back."""
    try:
        asked = _seconds(wait if isinstance(wait, str) else _text(wait)) if wait else 0
    except (TypeError, ValueError):  # Belfry reads more forms, such as "2 minutes"
        return WAIT_MAX
    return max(0, min(asked, WAIT_MAX))
