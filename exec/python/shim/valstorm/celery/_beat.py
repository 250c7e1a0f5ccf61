"""Turns the entries of beat_schedule into Belfry's schedules, and keeps celery beat from firing them too."""

from __future__ import annotations

import hashlib
import logging
import math
from datetime import timedelta
from typing import Any

import celery
from celery import beat, signals
from celery.backends.base import DisabledBackend
from celery.schedules import crontab

from valstorm.celery import _cron, _settings

_log = logging.getLogger("celery.beat")

_SWITCH = "belfry_schedules"
_OWN_SCHEDULERS = ("celery.beat.PersistentScheduler", "celery.beat.Scheduler")
_EVERY_EXECUTOR = "belfry"  # the pool that all executors of applications serve

# Belfry's bounds, in characters and seconds.
_NAME_LENGTH_MAX = 200
_WINDOW_MIN = 60
_WINDOW_MAX = timedelta(days=366).total_seconds()


def schedules_of(app: Any) -> tuple[list[dict[str, Any]], list[str]]:
    """Returns the fields of the triggers, and warnings."""
    if not _belfry_fires(app):
        if app.conf.get(_SWITCH) is not None:
            return [], []
        return [], [f"beat_scheduler: Belfry creates no schedules for a custom scheduler: keep celery beat running; {_SWITCH} = False hides this warning"]

    triggers = []
    warnings = []
    for entry in _entries(app):
        try:
            triggers.append(_trigger(app, entry))
        except _cron.Unsupported as kind:
            warnings.append(f"beat_schedule[{entry.name!r}]: Belfry does not fire {kind}: change it, or keep celery beat running for this entry")
            continue

        if getattr(entry.schedule, "relative", False):
            warnings.append(f"beat_schedule[{entry.name!r}]: relative has no effect, so the interval counts from the first apply: use a crontab")

    if triggers and not app.conf.timezone and not app.conf.enable_utc:
        warnings.append("enable_utc: schedules use UTC, not the zone of the machine: set timezone")

    has_database = any(name.startswith("django_celery_beat") for name in app.conf.get("INSTALLED_APPS") or ())
    if has_database and app.conf.get(_SWITCH) is None:
        warnings.append(
            "django_celery_beat: Belfry fires only beat_schedule, and does not see changes in Django's admin: "
            f"if you run celery beat -S django, keep it and set {_SWITCH} = False; otherwise set it to True"
        )
    return triggers, warnings


def leave_to_belfry(scheduler: Any) -> None:
    """Makes the scheduler of celery beat skip the entries that Belfry fires."""
    triggers, _ = schedules_of(scheduler.app)
    names = {trigger["name"] for trigger in triggers}
    if not names:
        return

    send = scheduler.apply_entry

    def apply_entry(entry: Any, *args: Any, **kwargs: Any) -> None:
        if _record_name(entry.name) not in names:
            send(entry, *args, **kwargs)

    scheduler.apply_entry = apply_entry
    _log.warning("beat skips the entries that Belfry fires: %s. To fire them here, set %s = False and run belfry apply --prune", sorted(names), _SWITCH)


def _belfry_fires(app: Any) -> bool:
    choice = app.conf.get(_SWITCH)
    if choice is None:
        scheduler = app.conf.beat_scheduler
        return scheduler in (beat.PersistentScheduler, beat.Scheduler) or str(scheduler).replace(":", ".") in _OWN_SCHEDULERS

    if not isinstance(choice, bool):
        raise ValueError(f"{_SWITCH} is {choice!r}: set it to True or False")
    return choice


def _entries(app: Any) -> list[Any]:
    scheduler = beat.Scheduler(app, lazy=True)
    if not isinstance(app.backend, DisabledBackend):  # else celery.backend_cleanup has nothing to delete
        scheduler.install_default_entries({})

    for name, entry in (app.conf.beat_schedule or {}).items():
        if not isinstance(entry, beat.ScheduleEntry) and (not entry.get("task") or entry.get("schedule") is None):
            raise ValueError(f"beat_schedule[{name!r}] is incomplete: give it a task and a schedule")
        scheduler.update_from_dict({name: entry})
    return list(scheduler.schedule.values())


def _trigger(app: Any, entry: Any) -> dict[str, Any]:
    # After an outage of any length, beat sends one message. It never looks at earlier runs.
    trigger = {"name": _record_name(entry.name), "cron_schedule": _cron.expression_of(entry.schedule), "overlap": "allow", "catch_up_window": "366d"}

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
    if not _is_json([args, kwargs]) or "_celery" in kwargs or entry.options.keys() - {"queue", "priority", "expires"}:
        return None

    options = _settings.route(task, entry.options, args, kwargs)
    pool = _settings.settings_of(task).get("pool", "default")
    if not options.get("queue") or _settings.pool_of(options["queue"].name) != pool or options.keys() & {"exchange", "routing_key"}:
        return None

    expiry = _start_within(options.get("expires"))
    if options.get("expires") and not expiry:
        return None

    call: dict[str, Any] = {"function": entry.task, **expiry}
    if args:
        kwargs["_celery"] = {"args": args}
    if kwargs:
        call["data"] = kwargs
    if options.get("priority"):
        call["priority"] = int(options["priority"])
    return call


def _has_hooks(task: Any) -> bool:
    """Says whether code of the application sees the task's messages, for example to add a header or take a lock."""
    observed = (signals.before_task_publish, signals.after_task_publish, signals.task_sent)
    return task.__class__.apply_async is not celery.Task.apply_async or any(signal.has_listeners(task.name) for signal in observed)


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
    """Adds a task that sends the entry as beat does. Each entry has its own, so its runs wait for an executor that knows it."""

    def send() -> Any:
        result = beat.Scheduler(app, lazy=True).apply_async(entry, advance=False)
        return getattr(result, "id", None)

    send.__doc__ = f"Sends {entry.task} for an entry of beat_schedule, and returns the task id."
    name = _record_name(f"belfry.beat.{app.main or 'app'}.{entry.name}")
    register = app.task(name=name, base=celery.Task, shared=False, lazy=False, ignore_result=True, belfry_settings={"pool": _EVERY_EXECUTOR, "on_executor_loss": "fail"})
    register(send)
    return name


def _record_name(name: Any) -> str:
    """Shortens a name. add_periodic_task makes one of the whole call."""
    text = str(name)
    if len(text) <= _NAME_LENGTH_MAX:
        return text

    suffix = "…" + hashlib.sha256(text.encode()).hexdigest()[:8]
    return text[: _NAME_LENGTH_MAX - len(suffix)] + suffix
