"""Makes the row of a job. It refuses what it can now, since the caller is gone when Belfry reads the row."""

from __future__ import annotations

import re
from datetime import datetime, timedelta, timezone
from typing import NamedTuple

from valstorm._json import compact
from valstorm._run import run
from valstorm._times import parse_duration, parse_time
from valstorm._trace import current_context
from valstorm.client._error import BelfryError
from valstorm.client._ids import new_item_id
from valstorm.client._request import Record
from valstorm.outbox._table import ITEM_BYTES_MAX

# The node has the same limits.
KEY_LENGTH_MAX = 500
PRIORITY_MAX = 1_000_000


class Row(NamedTuple):
    id: str
    task: str
    key: str | None
    replaces: bool
    item: str


def make(fields: Record) -> Row:
    """Takes the body of item.create, as plain JSON."""
    _check_options(fields)
    _check_times(fields)
    _check_key(fields.get("key", ""), fields.get("again"))

    fields = _with_due_time(fields)
    trace = _trace()
    item = compact({**fields, "trace": trace} if trace else fields)

    size = len(item.encode())
    if size > ITEM_BYTES_MAX:
        raise BelfryError("too_large", "the job has %d bytes, more than %d: pass less" % (size, ITEM_BYTES_MAX), "data")

    replaces = fields.get("again") in ("replace", "follow")
    return Row(fields.get("id") or new_item_id(), fields["function"], fields.get("key") or None, replaces, item)


def _trace() -> dict[str, str]:
    """It also names the run that writes the row. Earlier leaders refuse a row with an unknown field anywhere else."""
    context = current_context()
    return {**context, "run": run.id} if run.id else context


def _with_due_time(fields: Record) -> Record:
    """Belfry would count `after` and `start_within` from the relay, which an outage delays."""
    if "after" not in fields:
        return fields
    if fields.get("key") and fields.get("again", "refuse") == "refuse":  # a duplicate must be an identical request
        return fields

    delay = parse_duration(fields["after"])
    if not delay and "start_within" not in fields:  # a clock that is ahead would only delay it
        return fields

    try:
        due = datetime.now(timezone.utc) + timedelta(milliseconds=delay)
    except OverflowError:
        raise BelfryError("invalid", "after is too far away: give a shorter delay", "after") from None

    others = {name: value for name, value in fields.items() if name != "after"}
    return {**others, "run_date_time": due.isoformat(timespec="milliseconds")}


def _check_options(fields: Record) -> None:
    if fields.get("running_user"):
        message = "a job from an outbox runs as the creator of its function: leave user out"
        raise BelfryError("invalid", message, "running_user")
    if "request_id" in fields:
        raise BelfryError("invalid", "request_id has no effect in a transaction: use key instead", "request_id")

    priority = fields.get("priority", 0)
    if type(priority) is not int or abs(priority) > PRIORITY_MAX:
        message = "%.40r is not a priority: use %d to %d" % (priority, -PRIORITY_MAX, PRIORITY_MAX)
        raise BelfryError("invalid", message, "priority")


def _check_times(fields: Record) -> None:
    for name in fields.keys() & {"run_date_time", "after", "timeout", "start_within"}:
        try:
            if name == "run_date_time":
                parse_time(str(fields[name]))
            else:
                parse_duration(str(fields[name]))
        except ValueError as error:
            raise BelfryError("invalid", str(error), name) from None


def _check_key(key: str, again: str | None) -> None:
    if len(key) > KEY_LENGTH_MAX or re.search(r"[\x00-\x1f\x7f-\x9f]|(\*|~[0-9]+)$", key):
        message = "%.60r is not a key: use up to %d visible characters, and do not end with * or with ~ and a number"
        raise BelfryError("invalid", message % (key, KEY_LENGTH_MAX), "key")

    if again and again not in ("refuse", "keep", "replace", "follow"):
        message = '%.40r is not a valid value: use "refuse", "keep", "replace" or "follow"'
        raise BelfryError("invalid", message % again, "again")
    if again and not key:
        raise BelfryError("invalid", "again needs a key: give one, or leave again out", "again")
