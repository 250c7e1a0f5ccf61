"""Turns the entries of beat_schedule into Belfry's schedules."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from celery import beat
from celery.backends.base import DisabledBackend
from celery.schedules import crontab

from valstorm._django_project import local_zone
from valstorm.celery import _beat_call, _cron, _settings

_SWITCH = "belfry_schedules"
_OWN_SCHEDULERS = ("celery.beat.PersistentScheduler", "celery.beat.Scheduler")
_CLEANUP = "celery.backend_cleanup"
_WINDOW_MIN = 60  # seconds, of catch_up_window

_CUSTOM_SCHEDULER = (
    "beat_scheduler: Belfry creates no schedules for a custom scheduler: "
    f"set {_SWITCH} = True to fire beat_schedule with Belfry, or keep celery beat running and set it to False"
)
_SENDER = (
    "beat_schedule[%s]: %s, so the schedule runs a sender, belfry.beat.…: look for the task's output in its successor"
)
_DATABASE = (
    "django_celery_beat: Belfry fires only beat_schedule, and does not see changes in Django's admin: "
    f"if you run celery beat -S django, keep it and set {_SWITCH} = False; otherwise set it to True"
)

_UNFIRED = (
    "beat_schedule[%r]: Belfry does not fire %s: "
    f"change it, or keep celery beat running for it and set {_SWITCH} = True"
)
_MACHINE_ZONE = "enable_utc: Celery reads crontabs in the zone of its machine, which Belfry does not know: set timezone"


def schedules_of(app: Any) -> tuple[list[dict[str, Any]], list[str]]:
    """Returns the fields of the triggers, and warnings."""
    if not belfry_fires(app):
        return [], []

    triggers = []
    warnings = []
    sent: dict[str, list[str]] = {}  # the entries that need a sender, by their reason
    for name, fields in _entries(app).items():
        setting = f"beat_schedule[{name!r}]"
        try:
            entry = _read_entry(app, name, dict(fields))
            timetable = _timetable(app, entry, dict(fields))
        except _cron.Unsupported as kind:
            warnings.append(f"{setting}: Belfry does not fire {kind}: change it, or keep celery beat running for it")
            continue

        if getattr(entry.schedule, "relative", False):
            warnings.append(f"{setting}: the interval counts from the first apply, despite relative: use a crontab")

        call = None
        if entry.task not in app.tasks:
            warnings.append(f"{setting}: it fails unless another application has {entry.task}: check the name")
        else:
            try:
                call = _beat_call.direct_call(app, entry)
            except _beat_call.NeedsSender as reason:
                sent.setdefault(str(reason), []).append(repr(name))
        triggers.append(timetable | (call or {"function": _beat_call.register_sender(app, entry)}))

    warnings += [_SENDER % (", ".join(names), reason) for reason, names in sent.items()]
    return triggers, warnings + _warnings_of_zone(app, triggers)


def _warnings_of_zone(app: Any, triggers: list[dict[str, Any]]) -> list[str]:
    has_crontab = any("time_zone" in trigger for trigger in triggers)
    if has_crontab and app.conf.enable_utc and not app.conf.timezone and local_zone():
        return [f"timezone: schedules use UTC, but Django's TIME_ZONE is {local_zone()}: set timezone"]
    return []


def faults_of(app: Any, triggers: list[dict[str, Any]]) -> Iterator[str]:
    """Yields why periodic tasks would stop or move once the user has stopped celery beat."""
    has_crontab = any("time_zone" in trigger and trigger["name"] != _CLEANUP for trigger in triggers)
    if has_crontab and not app.conf.enable_utc and not app.conf.timezone:
        yield _MACHINE_ZONE

    if app.conf.get(_SWITCH) is not None:
        return

    if not belfry_fires(app):
        yield _CUSTOM_SCHEDULER
    elif any(name.startswith("django_celery_beat") for name in app.conf.get("INSTALLED_APPS") or ()):
        yield _DATABASE
    else:
        for name, fields in _entries(app).items():
            try:
                _timetable(app, _read_entry(app, name, dict(fields)), dict(fields))
            except _cron.Unsupported as kind:
                yield _UNFIRED % (name, kind)


def belfry_fires(app: Any) -> bool:
    choice = app.conf.get(_SWITCH)
    if choice is None:
        scheduler = app.conf.beat_scheduler
        name = f"{scheduler.__module__}.{scheduler.__name__}" if isinstance(scheduler, type) else str(scheduler)
        return name.replace(":", ".") in _OWN_SCHEDULERS

    if not isinstance(choice, bool):
        raise ValueError(f"{_SWITCH} is {choice!r}: set it to True or False")
    return choice


def _entries(app: Any) -> dict[str, Any]:
    """Adds what Scheduler.install_default_entries does, without creating the backend."""
    entries = dict(app.conf.beat_schedule or {})

    backend = _settings.backend_class(app)
    if app.conf.result_expires and backend is not DisabledBackend and not backend.supports_autoexpire:
        entries.setdefault(_CLEANUP, {"task": _CLEANUP, "schedule": crontab(0, 4), "options": {"expires": 12 * 3600}})
    return entries


def _read_entry(app: Any, name: str, fields: dict[str, Any]) -> Any:
    if not fields.get("task") or fields.get("schedule") is None:
        raise ValueError(f"beat_schedule[{name!r}] is incomplete: give it a task and a schedule")

    fields.pop("description", None)  # django-celery-beat has it
    unknown = fields.keys() - {"task", "schedule", "args", "kwargs", "options", "relative", "name"}
    if unknown:  # other schedulers have keys such as enabled
        raise _cron.Unsupported("an entry with " + ", ".join(sorted(unknown)))
    return beat.ScheduleEntry(**dict(fields, name=name, app=app))


def _timetable(app: Any, entry: Any, fields: dict[str, Any]) -> dict[str, Any]:
    # After an outage of any length, beat sends one message. It never looks at earlier runs.
    trigger = {
        "name": _beat_call.record_name(entry.name), "cron_schedule": _cron.expression_of(entry.schedule),
        "overlap": "allow", "catch_up_window": "366d",
    }

    if isinstance(entry.schedule, crontab):
        trigger["time_zone"] = str(app.conf.timezone or "UTC")

        deadline = app.conf.get("beat_cron_starting_deadline")
        if deadline is not None:
            trigger["catch_up_window"] = _settings.duration(min(max(deadline, _WINDOW_MIN), _beat_call.WINDOW_MAX))

    if "description" in fields:
        trigger["description"] = str(fields["description"])
    return trigger | _beat_call.start_within(entry.options.get("expires"))
