"""The options of an application and its tasks, in Belfry's terms."""

from __future__ import annotations

import math
from datetime import timedelta
from fractions import Fraction
from typing import Any

from celery.app import backends
from celery.utils.time import rate

from valstorm.celery import _item
from valstorm.celery._aborted import SHARED_HANDLER, handler_of

TIMEOUT_MAX = _item.TIMEOUT_MAX.total_seconds()
_STARTS_MAX = 1_000_000  # of a limit's rate
_PERIOD_MAX = int(timedelta(days=366).total_seconds())


def is_builtin(task: Any) -> bool:
    """Says whether every application has this task."""
    return bool(task.__module__ == "celery.app.builtins" or task.name == SHARED_HANDLER)


def on_abort_of(task: Any) -> str:
    if is_ours(task):  # no caller waits for one of our own
        return ""
    return SHARED_HANDLER if is_builtin(task) else handler_of(task.app)


def is_ours(task: Any) -> bool:
    """Says whether this package has added the task. The application's defaults do not apply to it."""
    return hasattr(task, "belfry_settings")


def settings_of(task: Any) -> dict[str, Any]:
    """Returns the fields of the function that differ from a task's defaults."""
    if is_ours(task):
        return dict(task.belfry_settings)
    if is_builtin(task):  # applications share its function, so it has the settings of none
        return {"on_executor_loss": "fail"}

    settings = {"on_executor_loss": "retry" if task.acks_late else "fail"}

    queue = route(task, {}).get("queue")
    pool = _item.pool_of(queue.name if queue else task.app.conf.task_default_queue)
    if pool != "default":
        settings["pool"] = pool

    if 0 < time_limit_of(task) <= TIMEOUT_MAX:
        settings["timeout"] = duration(time_limit_of(task))
    return settings


def time_limit_of(task: Any) -> float:
    return float(task.time_limit or task.app.conf.task_time_limit or 0)


def route(task: Any, options: dict[str, Any], args: Any = (), kwargs: Any = None) -> dict[str, Any]:
    """Returns the options with which Celery would send a call, or none if a router fails."""
    given = {key: value for key, value in (task._get_exec_options() | options).items() if value is not None}
    try:
        return dict(task.app.amqp.router.route(given, task.name, args, kwargs, task))
    except Exception:  # it may need the arguments of a real call, whose item then has its own pool
        return {}


def queues_of(app: Any) -> dict[str, Any]:
    """Returns the queues that celery worker consumes. app.amqp.queues also has each one that a route has named."""
    return dict(app.amqp.Queues(app.conf.task_queues))


def backend_class(app: Any) -> Any:
    """An instance may connect to its server, which belfry apply need not reach."""
    found, _ = backends.by_url(app.backend_cls or app.conf.result_backend, app.loader)
    return found


def rate_of(task: Any) -> str:
    """Returns rate_limit as the rate of a limit, which has a whole number of starts, or ""."""
    if is_builtin(task) or is_ours(task) or task.app.conf.worker_disable_rate_limits:
        return ""

    try:
        per_second = Fraction(rate(task.rate_limit)).limit_denominator(_PERIOD_MAX)
    except (KeyError, TypeError, ValueError):
        raise ValueError(f"{task.name} has the rate_limit {task.rate_limit!r}: write it like '100/m'") from None
    if per_second <= 0:
        return ""

    for seconds in (1, 60, 3600, per_second.denominator):
        starts = per_second * seconds
        if starts.denominator == 1 and starts <= _STARTS_MAX:
            return f"{starts}/{duration(seconds)}"
    return f"{_STARTS_MAX}/{duration(max(1.0, float(_STARTS_MAX / per_second)))}"


def duration(seconds: float) -> str:
    """Writes a duration in its largest whole unit."""
    milliseconds = math.ceil(round(seconds * 1000, 3))
    for unit, size in (("h", 3_600_000), ("m", 60_000), ("s", 1000)):
        if milliseconds % size == 0:
            return f"{milliseconds // size}{unit}"
    return f"{milliseconds}ms"
