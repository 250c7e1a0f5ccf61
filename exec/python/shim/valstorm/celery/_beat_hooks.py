"""Runs the code that libraries put around beat's Scheduler.apply_entry. Sentry checks in to its monitors there."""

from __future__ import annotations

import copy
from typing import Any

from celery import beat

from valstorm.client._request import Record


class _Scheduler(beat.Scheduler):
    def apply_async(self, entry: Any, *args: Any, **options: Any) -> None:
        """Sends nothing."""


def as_beat_sends(app: Any, entry: Any) -> Any:
    """Returns a copy of the entry with the options that such code has added."""
    hooked = copy.copy(entry)
    hooked.options = dict(entry.options)
    if "headers" in hooked.options:
        hooked.options["headers"] = dict(hooked.options["headers"] or {})

    if beat.Scheduler.apply_entry.__module__ != beat.__name__ or hasattr(beat.Scheduler.apply_entry, "__wrapped__"):
        _Scheduler(app, lazy=True).apply_entry(hooked)
    return hooked


def added_headers(app: Any, name: str) -> Record:
    """Returns the headers that such code adds to an entry whose schedule runs its task itself."""
    fields = next((dict(fields) for key, fields in (app.conf.beat_schedule or {}).items() if str(key) == name), None)
    if fields is None:  # only another release has the entry
        return {}

    entry = beat.ScheduleEntry(name, fields.get("task"), schedule=fields.get("schedule"), app=app)
    return dict(as_beat_sends(app, entry).options.get("headers") or {})
