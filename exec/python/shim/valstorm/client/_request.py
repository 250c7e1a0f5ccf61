"""A request: its id, its fields as JSON, and how long it may take."""

from __future__ import annotations

import json
import keyword
import os
import re
from datetime import timedelta
from math import inf
from typing import Any

from valstorm._forms import json_form
from valstorm._times import parse_duration
from valstorm._trace import current_context
from valstorm.client import _naive_times
from valstorm.client._error import BelfryError
from valstorm.client._filters import refuse_empty_filters
from valstorm.client._own_key import refuse_own_key
from valstorm.client._settings import header

Record = dict[str, Any]

WAIT_MAX = 600  # seconds; Belfry answers a request with `wait` by then

_VERB = re.compile(r"[a-z0-9_]+\.[a-z0-9_]+")
_KEYWORDS = {name + "_": name for name in keyword.kwlist}  # callers write try_ for the field try


class Request:
    """A request as it is sent each time."""

    def __init__(self, verb: str, fields: Record) -> None:
        if not _VERB.fullmatch(verb):
            raise BelfryError("invalid", 'a request is named like "item.create", not %.100r' % verb)

        fields = dict(zip(map(_KEYWORDS.get, fields, fields), fields.values()))
        own = fields.pop("request_id", None)
        self.verb, self.id = verb, os.urandom(16).hex() if own is None else header("request_id", own).strip()
        self.has_own_id = own is not None
        if not self.id:
            raise BelfryError("invalid", "request_id is empty: give one, or leave it out", "request_id")

        sent = _naive_times.with_offset(fields) if verb in ("item.update", "item.update_many") else fields
        try:
            self.body = _encode(sent).encode()
        except (TypeError, ValueError, RecursionError) as error:
            raise BelfryError("invalid", "%s cannot be written as JSON: %s" % (verb, error)) from None
        refuse_empty_filters(verb, fields)
        _naive_times.check(verb, "", fields)
        refuse_own_key(verb, fields)

        self.fields = fields
        self.trace = current_context()
        self.wait = _wait(fields.get("wait"))
        self.deadline = inf  # a time.monotonic() at which even a try in progress ends
        self.executor_timeout = 0.0  # seconds for which the executor of a run retries; 0 for as long as it can


def _form(value: object) -> Any:
    if isinstance(value, timedelta):  # the API takes whole milliseconds
        return "%dms" % -(-value // timedelta(milliseconds=1))

    form = json_form(value)
    if form is value:
        raise TypeError("it contains a value of the type %s" % type(value).__name__)
    return form


_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, default=_form).encode


def _wait(wait: object) -> float:
    """For how many seconds Belfry may hold the answer back."""
    try:
        asked = parse_duration(wait if isinstance(wait, str) else _form(wait)) / 1000 if wait else 0
    except (AttributeError, TypeError, ValueError):  # Belfry says what is wrong
        return WAIT_MAX
    return min(asked, WAIT_MAX)
