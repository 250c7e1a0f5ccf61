"""Finds what an application uses and Belfry does not support. Warnings show no values, which may be secret."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from celery import VERSION, Task, signals
from celery.app.defaults import DEFAULTS
from celery.backends.rpc import RPCBackend
from celery.utils.dispatch import Signal

from valstorm.celery import _beat, _broker, _settings, _support
from valstorm.celery._bootsteps import services_of
from valstorm.celery._receivers import receivers_of

_NAMES_SHOWN_MAX = 3


def warnings_of(app: Any) -> list[str]:
    return [
        *_of_version(), *_of_settings(app), *_of_transport(app), *_of_queues(app), *_of_tasks(app),
        *_of_extensions(app),
    ]


def _of_version() -> Iterator[str]:
    newest = "%d.%d" % _support.NEWEST_TESTED
    if VERSION[:2] > _support.NEWEST_TESTED:
        yield f"Celery {VERSION[0]}.{VERSION[1]}: Belfry is tested up to {newest}: test your tasks, or install {newest}"


def _of_settings(app: Any) -> Iterator[str]:
    advice = {name: text for text, names in _support.UNSUPPORTED.items() for name in names.split()}

    found: dict[str, list[str]] = {}
    for name, default in sorted(DEFAULTS.items()):
        works = name in _support.SUPPORTED + _support.UNNECESSARY or name.startswith(_support.SUPPORTED_PREFIXES)
        if not works and app.conf.get(name, default) != default:
            text = advice.get(name, "Belfry does not know this setting, so it may have no effect: test it")
            found.setdefault(text, []).append(name)

    for text, names in found.items():
        yield f"{', '.join(names)}: {text}"


def _of_transport(app: Any) -> Iterator[str]:
    options = app.conf.broker_transport_options or {}
    ignored = sorted(options.keys() - _broker.OPTIONS)
    if ignored:
        yield f"broker_transport_options: Belfry ignores the options of other brokers: remove {', '.join(ignored)}"

    if "priority_order" not in options and _has_priorities(app):
        yield (
            "priority: higher numbers run first, unlike on Redis: "
            'set priority_order in broker_transport_options to "high_first" or "low_first"'
        )

    if issubclass(_settings.backend_class(app), RPCBackend):
        yield "result_backend: with rpc://, sending a task raises an error: use a database or Redis"


def _has_priorities(app: Any) -> bool:
    options = [dict(entry).get("options") or {} for entry in (app.conf.beat_schedule or {}).values()]
    options += [_settings.route(task, {}) for task in app.tasks.values()]
    return any(given.get("priority") for given in options)


def _of_queues(app: Any) -> Iterator[str]:
    for name, queue in sorted(_settings.queues_of(app).items()):
        setting = f"task_queues[{queue.alias or name!r}]"  # a Broadcast has a random name

        kinds = {bound.exchange.type for bound in (queue, *queue.bindings) if bound.exchange}
        for kind in sorted(kinds - {"direct", "topic"}):
            yield f"{setting}: sending to a {kind} exchange raises an error: use direct or topic"

        ignored = [key for key in ("expires", "message_ttl", "max_length", "max_length_bytes") if getattr(queue, key)]
        ignored += sorted((queue.queue_arguments or {}).keys() - {"x-max-priority"})
        if ignored:
            yield f"{setting}: a pool keeps each task until it runs or expires: remove {', '.join(ignored)}"


def _of_tasks(app: Any) -> Iterator[str]:
    found: dict[tuple[str, str], list[str]] = {}
    for name, task in sorted(app.tasks.items()):
        if not _settings.is_builtin(task) and not _settings.is_ours(task):
            for problem in _problems_of(task):
                found.setdefault(problem, []).append(name)

    for (option, text), names in found.items():
        yield f"{option} of {_some(names)}: {text}"


def _problems_of(task: Any) -> Iterator[tuple[str, str]]:
    for option in ("Request", "Strategy"):
        if getattr(task, option) != getattr(Task, option):
            yield option, "Belfry never calls it: move its code to before_start, on_failure or a signal"

    if task.acks_late and not task.acks_on_failure_or_timeout:
        yield "acks_on_failure_or_timeout", "a failed task is not delivered again: use autoretry_for"
    if _settings.time_limit_of(task) > _settings.TIMEOUT_MAX:
        yield "time_limit", "a limit above 7 days has no effect: shorten it"


def _of_extensions(app: Any) -> Iterator[str]:
    sent = _support.SENT_SIGNALS + ([] if _beat.belfry_fires(app) else ["beat_init"])
    for name, signal in sorted(vars(signals).items()):
        receivers = receivers_of(signal) if isinstance(signal, Signal) and name not in sent else []
        if receivers:
            yield f"signal {name}: Belfry does not send it: connect {_some(receivers)} to another signal"

    for kind, names in services_of(app):
        yield f"steps[{kind!r}]: Belfry starts no StartStopStep: move {_some(names)} to the signal worker_init"

    if app.user_options["worker"] or app.user_options["preload"]:
        yield "user_options: belfry does not accept these flags: use environment variables"


def _some(names: list[str]) -> str:
    more = len(names) - _NAMES_SHOWN_MAX
    return ", ".join(names[:_NAMES_SHOWN_MAX]) + (f" and {more} more" if more > 0 else "")
