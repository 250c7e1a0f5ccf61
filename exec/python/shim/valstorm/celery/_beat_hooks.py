"""Runs the code that libraries put around beat's Scheduler.apply_entry. Sentry checks in to its monitors there."""

from __future__ import annotations

import copy
from types import SimpleNamespace
from typing import Any

from celery import beat
from celery.app.task import Context

from valstorm.client._request import Record


class _Scheduler(beat.Scheduler):
    def apply_async(self, entry: Any, *args: Any, **options: Any) -> Any:
        """Sends nothing. Celery 5.2 logs the id of the result."""
        return SimpleNamespace(id=None)


def as_beat_sends(app: Any, entry: Any) -> Any:
    """Returns a copy of the entry with the options that such code has added."""
    hooked = copy.copy(entry)
    hooked.options = dict(entry.options)
    if "headers" in hooked.options:
        hooked.options["headers"] = dict(hooked.options["headers"] or {})

    if beat.Scheduler.apply_entry.__module__ != beat.__name__ or hasattr(beat.Scheduler.apply_entry, "__wrapped__"):
        _Scheduler(app, lazy=True).apply_entry(hooked)
    return hooked


def add_headers(app: Any, name: str, request: Record) -> None:
    """Adds the headers of such code to the request of an entry whose schedule runs its task itself."""
    added = _added_headers(app, name)
    if not added:
        return

    # Celery 5.2 shows a task only the headers below this key. Sentry ends its check-in from them.
    request["headers"] = {**(Context(request).headers or {}), **added}
    request.update(added)


def _added_headers(app: Any, name: str) -> Record:
    fields = next((dict(fields) for key, fields in (app.conf.beat_schedule or {}).items() if str(key) == name), None)
    if fields is None:  # only another release has the entry
        return {}

    entry = beat.ScheduleEntry(name, fields.get("task"), schedule=fields.get("schedule"), app=app)
    return dict(as_beat_sends(app, entry).options.get("headers") or {})
