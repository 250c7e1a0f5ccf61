"""The item of a message: when, where and how long its task runs."""

from __future__ import annotations

import warnings
from collections.abc import Mapping
from datetime import datetime, timedelta, timezone
from math import ceil
from typing import Any

from celery.utils.time import maybe_iso8601, maybe_make_aware

from valstorm.client._error import BelfryError
from valstorm.client._request import Record

# The limits of the API:
NAME_LENGTH_MAX = 200
TIMEOUT_MAX = timedelta(days=7)
START_WITHIN_MIN = timedelta(seconds=1)
START_WITHIN_MAX = timedelta(days=366)

_CLOCK_MARGIN = timedelta(seconds=10)  # the sender's clock may be ahead of the leader's


def pool_of(queue: str) -> str:
    return "default" if queue == "celery" else queue


def priority_of(priority: int | None, transport_options: Mapping[str, Any]) -> int:
    order = transport_options.get("priority_order", "high_first")
    if order not in ("high_first", "low_first"):
        message = 'priority_order is %.100r: use "high_first" as on RabbitMQ, or "low_first" as on Redis' % (order,)
        raise BelfryError("invalid", message, "priority_order")

    number = int(priority or 0)
    return number if order == "high_first" else -number


def time_of(header: str | datetime) -> datetime:
    """Reads eta or expires as Celery's worker does."""
    return maybe_make_aware(maybe_iso8601(header)).astimezone(timezone.utc)


def item_of(app: Any, headers: Record, queue: str, nonce: str) -> Record:
    """Returns the fields of item.create, except data and priority. Task ids recur, so the key has a nonce."""
    task_id = str(headers["id"])
    item = {
        "function": headers["task"], "name": task_id[:NAME_LENGTH_MAX], "key": "%s/%s" % (task_id, nonce),
        "request_id": nonce, "pool": pool_of(queue), **_start(headers),
    }

    time_limit, _ = headers.get("timelimit") or (None, None)
    if not time_limit and headers["task"].startswith("celery."):  # applications share the functions of built-in tasks
        time_limit = app.conf.task_time_limit
    if time_limit and time_limit <= TIMEOUT_MAX.total_seconds():
        item["timeout"] = _duration(time_limit)
    elif time_limit:
        warnings.warn("a time_limit above 7 days has no effect on %s: shorten it" % headers["task"])
    return item


def _start(headers: Record) -> Record:
    """The worker checks expires again, which covers what start_within cannot express."""
    now = datetime.now(timezone.utc)
    due = max(now, time_of(headers["eta"])) if headers.get("eta") else now
    start = {"run_date_time": _time(due)} if due > now else {"after": "0s"}
    if not headers.get("expires"):
        return start

    window = time_of(headers["expires"]) - due
    if window <= timedelta(0):  # it can never start, so it is stored as expired
        start = {"run_date_time": _time(now - _CLOCK_MARGIN)}
    if window <= START_WITHIN_MAX:
        start["start_within"] = _duration(max(window, START_WITHIN_MIN).total_seconds())
    return start


def _time(time: datetime) -> str:
    """Rounds up, so that no task starts before its eta."""
    return (time + timedelta(microseconds=999)).isoformat(timespec="milliseconds")


def _duration(seconds: float) -> str:
    return "%dms" % ceil(seconds * 1000)
