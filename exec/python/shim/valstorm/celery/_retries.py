"""Keeps Celery's retries in one run, so that the run ends when its task does.

The transport hands over the message that self.retry publishes. The run stores it as a step, and waits until its eta.
The next attempt runs that message.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from time import time
from typing import Any

from valstorm import _steps
from valstorm._application import mark_retry
from valstorm._json import ResultTooLarge, compact
from valstorm._retry import AFTER_MAX, Snooze
from valstorm._run import run
from valstorm.celery import _large
from valstorm.celery._broker import Broker
from valstorm.celery._item import pool_of, time_of
from valstorm.celery._message import ENVELOPE, REPRS, bare_request
from valstorm.client._request import Record

WORK_ID = "belfry_work_id"  # a property of a message that retries a run

_STEP = "Celery retry "  # and a number; projection/task_steps.go knows this name
_METADATA = ("headers", "properties")

_current: ContextVar[Retries | None] = ContextVar("retries", default=None)


class Retries:
    """The retries of a run, as one attempt sees them."""

    def __init__(self, data: Record) -> None:
        self._request: Record = {}
        self._published: tuple[Broker, Record] | None = None

        steps = _take_steps()
        self._count = len(steps)
        self._own_data = data
        self.data, self.first_attempt = latest_message(data, steps, run.id)

    @contextmanager
    def intercepting(self, request: Record) -> Iterator[None]:
        self._request = request
        token = _current.set(self)
        try:
            yield
        finally:
            _current.reset(token)

    def is_retry(self, headers: Record) -> bool:
        request = self._request
        is_same_task = headers["id"] == request["id"] and headers["task"] == request["task"]
        return bool(is_same_task and headers.get("retries") == request["retries"] + 1)

    def intercept(self, broker: Broker, headers: Record, item: Record) -> bool:
        if self._published or not self.is_retry(headers):
            return False

        self._published = (broker, item)
        return True

    def snooze(self, reason: str, raised: Any) -> None:
        """Raises Snooze, unless the retry needs an item of its own. `raised` is Celery's Retry."""
        if self._published is None:
            return

        _, item = self._published
        retry = bare_request(item["function"], item["data"], run.id)
        due = time_of(retry["eta"]).timestamp() if retry["eta"] else 0
        if due - time() > AFTER_MAX or not _has_same_settings(self._request, retry, item["pool"]):
            return

        is_stored = self._store(item["data"])
        if not is_stored:
            return

        cause = raised.exc or raised.__context__
        if not isinstance(cause, BaseException):  # Celery takes any exc
            cause = None
        elif cause.__traceback__ is None:
            cause.__traceback__ = raised.__traceback__

        snooze = Snooze(reason, after=max(0, due - time()), hold=None)
        raise mark_retry(snooze, cause or raised) from cause  # the replay looks for a timeout behind it

    def send(self) -> None:
        """Stores the intercepted retry, if any, as an item."""
        if self._published:
            broker, item = self._published
            broker.create(item)

    def _store(self, data: Record) -> bool:
        """Returns False if the run has no room. Usually only metadata changes, so the rest is not stored again."""
        if _large.has_other_files(data, than=self._own_data):  # only the data of an item keeps files
            return False

        entry = {
            "run": run.id, "attempt": run.attempt,
            "metadata": {name: data[ENVELOPE].get(name, {}) for name in _METADATA},
        }

        rest = _with_metadata(data, {})
        if ENVELOPE not in self.data or compact(rest) != compact(_with_metadata(self.data, {})):
            entry["data"] = rest

        has_arguments = "data" in entry or any(name in data[ENVELOPE].get("headers", {}) for name in REPRS)
        if has_arguments and "confidential" in run._spec:  # the leader finds those only in the data of an item
            return False

        try:
            return bool(_steps._running().storage.store_entry(_STEP + str(self._count + 1), entry))
        except ResultTooLarge:
            return False


def intercept(broker: Broker, headers: Record, items: list[Record]) -> bool:
    """Takes a message if it is the retry of the running task."""
    retries = _current.get()
    if retries is None or len(items) != 1 or broker.nodes != Broker.own_nodes:
        return False
    if headers["task"] == "celery.chord_unlock":  # it polls each second, and each attempt would read all its steps
        return False
    return retries.intercept(broker, headers, items[0])


def pass_work_id(message: Record) -> None:
    """A retry may become an item of its own, which Belfry takes for new work."""
    retries = _current.get()
    if retries and retries.is_retry(message["headers"]) and "work_id" in run._spec:
        message["properties"][WORK_ID] = run.work_id


def is_rerun() -> bool:
    return "first_scheduled_for" in run._spec and bool(run.first_scheduled_for != run.scheduled_for)


def latest_message(data: Record, steps: list[Record], run_id: str) -> tuple[Record, int]:
    """Returns the data of a run's last retry, or else its own, and the first attempt with that data."""
    first_attempt = 1
    for step in steps:
        entry = step.get("result")
        if step["name"].startswith(_STEP) and entry and entry["run"] == run_id:  # a rerun may keep the original's steps
            data = _with_metadata(entry.get("data", data), entry["metadata"])
            first_attempt = entry["attempt"] + 1

    return data, first_attempt


def _take_steps() -> list[Record]:
    """Removes the retries from the journal, since the task's own steps must replay without them."""
    journal = run._spec.pop("steps", ())
    others = [step for step in journal if not step["name"].startswith(_STEP)]
    if others:
        run._spec["steps"] = others
    elif journal:
        _steps._running().worker.unmute()

    return [step for step in journal if step["name"].startswith(_STEP)]


def _with_metadata(data: Record, metadata: Record) -> Record:
    return {**data, ENVELOPE: {**data.get(ENVELOPE, {}), **{name: metadata.get(name, {}) for name in _METADATA}}}


def _has_same_settings(request: Record, retry: Record, pool: str) -> bool:
    """A run cannot change its pool, priority or timeout."""
    old = request["delivery_info"]
    new = retry["delivery_info"]
    if old["exchange"]:
        is_same_queue = old["exchange"] == new["exchange"] and old["routing_key"] == new["routing_key"]
    else:
        is_same_queue = pool_of(old["routing_key"]) == pool

    return is_same_queue and old["priority"] == new["priority"] and _time_limit(request) == _time_limit(retry)


def _time_limit(request: Record) -> float | None:
    seconds, _ = request["timelimit"] or (None, None)
    return seconds
