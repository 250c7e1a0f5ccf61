"""Keeps a celery beat that still runs from sending the entries that Belfry fires."""

from __future__ import annotations

import functools
import logging
from typing import Any

from celery import beat

from valstorm.celery._beat import schedules_of
from valstorm.celery._beat_call import record_name, send_entry
from valstorm.celery._transport import Transport

_log = logging.getLogger("celery.beat")

_SKIPPED = (
    "beat skips the entries that Belfry fires: %s. "
    "To fire them here, set belfry_schedules = False and run belfry apply --app MODULE --prune"
)


def install() -> None:
    """The signal beat_init would not do: celery --quiet beat loads broker_transport only for its first message."""
    beat.Scheduler.apply_async = _send_unless_belfry_fires


def _send_unless_belfry_fires(scheduler: Any, entry: Any, producer: Any = None, advance: bool = True, **kw: Any) -> Any:
    if record_name(entry.name) not in _fired_by_belfry(scheduler.app):
        return send_entry(scheduler, entry, producer, advance, **kw)

    if advance:
        scheduler.reserve(entry)
    return scheduler.app.AsyncResult("skipped")  # Celery 5.2 logs the id of the result


@functools.cache
def _fired_by_belfry(app: Any) -> set[str]:
    if not isinstance(app.connection_for_write().transport, Transport):
        return set()

    triggers, _ = schedules_of(app)
    names = {trigger["name"] for trigger in triggers}
    if names:
        _log.warning(_SKIPPED, ", ".join(sorted(names)))
    return names
