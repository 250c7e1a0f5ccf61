"""Turns the entries of beat_schedule into Belfry's schedules."""

from __future__ import annotations

import hashlib
import math
from datetime import timedelta
from typing import Any

import celery
from celery import beat, signals
from celery.backends.base import DisabledBackend
from celery.schedules import crontab

from valstorm._django_project import local_zone
from valstorm.celery import _cron, _item, _message, _settings
from valstorm.celery._receivers import receivers_of

_SWITCH = "belfry_schedules"
_OWN_SCHEDULERS = ("celery.beat.PersistentScheduler", "celery.beat.Scheduler")
_EVERY_EXECUTOR = "belfry"  # the pool that all executors of applications serve

# The bounds of catch_up_window and start_within, in seconds.
_WINDOW_MIN = 60
_WINDOW_MAX = timedelta(days=366).total_seconds()

_CUSTOM_SCHEDULER = (
    "beat_scheduler: Belfry creates no schedules for a custom scheduler: "
    f"keep celery beat running, and set {_SWITCH} = False to hide this warning"
)
_DATABASE = (
    "django_celery_beat: Belfry fires only beat_schedule, and does not see changes in Django's admin: "
    f"if you run celery beat -S django, keep it and set {_SWITCH} = False; otherwise set it to True"
)

send_entry = beat.Scheduler.apply_async  # Celery's own, before _beat_guard.py replaces it


def schedules_of(app: Any) -> tuple[list[dict[str, Any]], list[str]]:
    """Returns the fields of the triggers, and warnings."""
    undecided = app.conf.get(_SWITCH) is None
    if not belfry_fires(app):
        return [], [_CUSTOM_SCHEDULER] if undecided else []

    triggers = []
    warnings = []
    for name, fields in _entries(app).items():
        setting = f"beat_schedule[{name!r}]"
        try:
            entry = _read_entry(app, name, dict(fields))
            triggers.append(_trigger(app, entry))
        except _cron.Unsupported as kind:
            warnings.append(f"{setting}: Belfry does not fire {kind}: change it, or keep celery beat running for it")
            continue

        if getattr(entry.schedule, "relative", False):
            warnings.append(f"{setting}: the interval counts from the first apply, despite relative: use a crontab")
        if entry.task not in app.tasks:
            warnings.append(f"{setting}: it fails unless another application has {entry.task}: check the name")

    if triggers and not app.conf.timezone and not app.conf.enable_utc:
        warnings.append("enable_utc: schedules use UTC, not the zone of the machine: set timezone")
    elif not app.conf.timezone and local_zone() and any("time_zone" in trigger for trigger in triggers):
        warnings.append(f"timezone: schedules use UTC, but Django's TIME_ZONE is {local_zone()}: set timezone")

    if undecided and any(name.startswith("django_celery_beat") for name in app.conf.get("INSTALLED_APPS") or ()):
        warnings.append(_DATABASE)
    return triggers, warnings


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
        cleanup = "celery.backend_cleanup"
        entries.setdefault(cleanup, {"task": cleanup, "schedule": crontab(0, 4), "options": {"expires": 12 * 3600}})
    return entries


def _read_entry(app: Any, name: str, fields: dict[str, Any]) -> Any:
    if not fields.get("task") or fields.get("schedule") is None:
        raise ValueError(f"beat_schedule[{name!r}] is incomplete: give it a task and a schedule")

    unknown = fields.keys() - {"task", "schedule", "args", "kwargs", "options", "relative", "name"}
    if unknown:  # other schedulers have keys such as enabled
        raise _cron.Unsupported("an entry with " + ", ".join(sorted(unknown)))
    return beat.ScheduleEntry(**dict(fields, name=name, app=app))


def _trigger(app: Any, entry: Any) -> dict[str, Any]:
    # After an outage of any length, beat sends one message. It never looks at earlier runs.
    trigger = {
        "name": record_name(entry.name), "cron_schedule": _cron.expression_of(entry.schedule),
        "overlap": "allow", "catch_up_window": "366d",
    }

    if isinstance(entry.schedule, crontab):
        trigger["time_zone"] = str(app.conf.timezone or "UTC")

        deadline = app.conf.get("beat_cron_starting_deadline")
        if deadline is not None:
            trigger["catch_up_window"] = _settings.duration(min(max(deadline, _WINDOW_MIN), _WINDOW_MAX))

    call = _direct_call(app, entry) or {"function": _register_sender(app, entry)}
    return trigger | _start_within(entry.options.get("expires")) | call


def _direct_call(app: Any, entry: Any) -> dict[str, Any] | None:
    """Returns the fields with which a trigger runs the task itself, or None if the entry needs a message."""
    task = app.tasks.get(entry.task)
    if task is None or _has_hooks(task):
        return None

    args = list(entry.args or ())
    kwargs = dict(entry.kwargs or {})
    if not _is_json([args, kwargs]) or entry.options.keys() - {"queue", "priority", "expires"}:
        return None

    options = _settings.route(task, entry.options, args, kwargs)
    queue = options.get("queue")
    if not queue or options.keys() & {"exchange", "routing_key"}:
        return None
    if _item.pool_of(queue.name) != _settings.settings_of(task).get("pool", "default"):
        return None

    expiry = _start_within(options.get("expires"))
    if options.get("expires") and not expiry:
        return None

    priority = options.get("priority")
    properties = {"priority": priority} if priority else {}  # for its retries
    data = _message.data_of_call(task, args, kwargs, properties=properties, serializer="json")
    if expiry:  # a task may compute its due time from request.expires
        data.setdefault(_message.ENVELOPE, {})["expires_after"] = math.ceil(options["expires"])

    call = {
        "function": entry.task,
        "data": data,
        "priority": _item.priority_of(priority, app.conf.broker_transport_options or {}),
    }
    return {field: value for field, value in call.items() if value} | expiry


def _has_hooks(task: Any) -> bool:
    """Says whether code of the application sees the task's messages, for example to add a header or take a lock."""
    observed = (signals.before_task_publish, signals.after_task_publish, signals.task_sent)
    return task.__class__.apply_async is not celery.Task.apply_async or any(map(receivers_of, observed))


def _start_within(expires: Any) -> dict[str, str]:
    if isinstance(expires, (int, float)) and 1 <= expires <= _WINDOW_MAX:
        return {"start_within": _settings.duration(expires)}
    return {}


def _is_json(value: Any) -> bool:
    """Says whether JSON carries a value unchanged."""
    if type(value) is list:
        return all(_is_json(element) for element in value)
    if type(value) is dict:
        return all(type(key) is str and _is_json(element) for key, element in value.items())
    if type(value) is float:
        return math.isfinite(value)
    return value is None or type(value) in (str, int, bool)


def _register_sender(app: Any, entry: Any) -> str:
    """Adds a task that sends the entry as beat does. With one for each entry, runs wait for executors that have it."""

    def send() -> Any:
        result = send_entry(beat.Scheduler(app, lazy=True), entry, advance=False)
        return getattr(result, "id", None)

    send.__doc__ = f"Sends {entry.task} for an entry of beat_schedule, and returns the task id."
    name = record_name(f"belfry.beat.{_message.name_of(app)}.{entry.name}")
    settings = {"pool": _EVERY_EXECUTOR, "on_executor_loss": "fail"}
    app.task(send, name=name, base=celery.Task, shared=False, lazy=False, ignore_result=True, belfry_settings=settings)
    return name


def record_name(name: Any) -> str:
    """Shortens a name. add_periodic_task makes one of the whole call."""
    text = str(name)
    if len(text) <= _item.NAME_LENGTH_MAX:
        return text

    suffix = "…" + hashlib.sha256(text.encode()).hexdigest()[:8]
    return text[:_item.NAME_LENGTH_MAX - len(suffix)] + suffix
