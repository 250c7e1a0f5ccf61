"""The call of a beat entry. Its schedule runs the task itself, or a sender that publishes it as beat does."""

from __future__ import annotations

import hashlib
import math
from datetime import timedelta
from typing import Any

import celery
from celery import beat, signals

from valstorm.celery import _item, _message, _settings, _successors
from valstorm.celery._beat_hooks import as_beat_sends
from valstorm.celery._receivers import receivers_of
from valstorm.client._request import Record

WINDOW_MAX = timedelta(days=366).total_seconds()  # of catch_up_window and start_within

_EVERY_EXECUTOR = "belfry"  # the pool that all executors of applications serve

_BASIC_OPTIONS = {"queue", "priority", "expires"}
_HEADER_OPTIONS = {"ignore_result", "shadow"}
_OPTIONS = _BASIC_OPTIONS | _HEADER_OPTIONS | {
    "exchange", "routing_key", "time_limit", "soft_time_limit", "headers",
    "retry", "retry_policy",  # of the publish, which a schedule does not need
}

send_entry = beat.Scheduler.apply_async  # Celery's own, before _beat_guard.py replaces it


class NeedsSender(Exception):
    """Says why a schedule cannot run the task of an entry itself."""


def direct_call(app: Any, entry: Any) -> Record:
    """Returns the fields with which a schedule runs the task itself."""
    task = app.tasks[entry.task]
    args = list(entry.args or ())
    kwargs = dict(entry.kwargs or {})
    _check(task, entry.options, [args, kwargs])

    options = _settings.route(task, entry.options, args, kwargs)
    queue = _queue_of(app, options)
    expiry = start_within(options.get("expires"))
    if options.get("expires") and not expiry:
        raise NeedsSender("expires is not a number of seconds up to a year")

    priority = options.get("priority")
    properties: Record = {"priority": priority} if priority else {}  # for its retries
    call = {"function": entry.task, "priority": _item.priority_of(priority, app.conf.broker_transport_options or {})}

    if _item.pool_of(queue) != _settings.settings_of(task).get("pool", "default"):
        call["pool"] = _item.pool_of(queue)
        properties["delivery_info"] = {"exchange": "", "routing_key": queue}
    if 0 < (entry.options.get("time_limit") or 0) <= _settings.TIMEOUT_MAX:
        call["timeout"] = _settings.duration(entry.options["time_limit"])

    data = _message.data_of_call(task, args, kwargs, _headers_of(entry.options, options), properties, "json")
    envelope = data.setdefault(_message.ENVELOPE, {})
    envelope["entry"] = str(entry.name)
    if expiry:  # a task may compute its due time from request.expires
        envelope["expires_after"] = math.ceil(options["expires"])

    # Release 0.6.0 sends these entries. Their tasks may rely on a UUID, and their schedules need the sender until
    # the next apply.
    if "pool" in call or entry.options.keys() - _BASIC_OPTIONS or options.keys() & {"exchange", "routing_key"}:
        envelope["uuid"] = True
        register_sender(app, entry, is_obsolete=True)

    return {field: value for field, value in call.items() if value} | {"data": data} | expiry


def _check(task: Any, options: Record, arguments: list[Any]) -> None:
    """Code that sees the messages may add a header, or take a lock."""
    if task.__class__.apply_async is not celery.Task.apply_async:
        raise NeedsSender("the class of the task has its own apply_async")

    for signal in (signals.before_task_publish, signals.after_task_publish, signals.task_sent):
        if receivers_of(signal):
            raise NeedsSender(f"{receivers_of(signal)[0]} receives {signal.name}")

    unknown = options.keys() - _OPTIONS
    if unknown:
        raise NeedsSender("a schedule has no option " + ", ".join(sorted(unknown)))
    if not _is_json([arguments, options.get("headers")]):
        raise NeedsSender("the arguments or headers are not plain JSON")


def _queue_of(app: Any, options: Record) -> str:
    """Takes the options after routing."""
    queue = options.get("queue")
    if not queue:
        raise NeedsSender("its router fails")

    given = options.keys() & {"exchange", "routing_key"}
    is_direct = queue.exchange is not None and queue.exchange.type == "direct"
    if not given or is_direct and len(given) == 1:  # Celery then ignores the one that is given
        return str(queue.name)

    def is_bound(bound: Any) -> bool:
        is_of_exchange = bound.exchange is not None and bound.exchange.name == options.get("exchange")
        return bool(is_of_exchange and bound.routing_key == options.get("routing_key"))

    matching = [each.name for each in app.amqp.queues.values() if any(map(is_bound, (each, *each.bindings)))]
    if not is_direct or matching != [queue.name]:
        raise NeedsSender("an exchange chooses its queues")
    return str(queue.name)


def _headers_of(given: Record, routed: Record) -> Record:
    headers = {**(given.get("headers") or {}), **{name: given[name] for name in sorted(given.keys() & _HEADER_OPTIONS)}}
    if given.keys() & {"time_limit", "soft_time_limit"}:
        headers["timelimit"] = [routed.get("time_limit"), routed.get("soft_time_limit")]
    return headers


def start_within(expires: Any) -> dict[str, str]:
    if isinstance(expires, (int, float)) and 1 <= expires <= WINDOW_MAX:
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


def register_sender(app: Any, entry: Any, is_obsolete: bool = False) -> str:
    """Adds a task that sends the entry. With one for each entry, runs wait for executors that have it.

    Only executors offer an obsolete one: belfry apply leaves it out."""

    def send() -> Any:
        _successors.hand_on_any()
        scheduler = beat.Scheduler(app, lazy=True)
        result = send_entry(scheduler, as_beat_sends(app, entry), advance=False)
        return getattr(result, "id", None)

    send.__doc__ = f"Sends {entry.task} for an entry of beat_schedule, and returns the task id."
    name = record_name(f"belfry.beat.{_message.name_of(app)}.{entry.name}")
    app.task(
        send, name=name, base=celery.Task, shared=False, lazy=False, ignore_result=True,
        belfry_settings={"pool": _EVERY_EXECUTOR, "on_executor_loss": "fail"}, belfry_is_obsolete=is_obsolete,
    )
    return name


def record_name(name: Any) -> str:
    """Shortens a name. add_periodic_task makes one of the whole call."""
    text = str(name)
    if len(text) <= _item.NAME_LENGTH_MAX:
        return text

    suffix = "…" + hashlib.sha256(text.encode()).hexdigest()[:8]
    return text[:_item.NAME_LENGTH_MAX - len(suffix)] + suffix
