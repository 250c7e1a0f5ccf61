"""The options of a task, as settings of its function."""

from __future__ import annotations

import math
from datetime import timedelta
from fractions import Fraction
from typing import Any

from celery.utils.time import rate

TIMEOUT_MAX = timedelta(days=7).total_seconds()
_STARTS_MAX = 1_000_000  # of a limit's rate
_PERIOD_MAX = int(timedelta(days=366).total_seconds())


def is_builtin(task: Any) -> bool:
    """Says whether Celery gives this task to every application."""
    return bool(task.__module__ == "celery.app.builtins")


def settings_of(task: Any) -> dict[str, Any]:
    """Returns the fields of the function that differ from a task's defaults."""
    if is_builtin(task):  # applications share its function, so it has the settings of none
        return {"on_executor_loss": "fail"}
    if hasattr(task, "belfry_settings"):  # one of our own
        return dict(task.belfry_settings)

    settings = {"on_executor_loss": "retry" if task.acks_late else "fail"}

    queue = route(task, {}).get("queue")
    pool = pool_of(queue.name if queue else task.app.conf.task_default_queue)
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


def pool_of(queue: str) -> str:
    return "default" if queue == "celery" else queue


def rate_of(task: Any) -> str:
    """Returns rate_limit as the rate of a limit, which has a whole number of starts, or ""."""
    if is_builtin(task) or hasattr(task, "belfry_settings") or task.app.conf.worker_disable_rate_limits:
        return ""

    try:
        per_second = Fraction(rate(task.rate_limit)).limit_denominator(_PERIOD_MAX)
    except (KeyError, TypeError, ValueError):
        raise ValueError(f"{task.name} has the rate_limit {task.rate_limit!r}: write it like '10/s', '100/m' or '5/h'") from None
    if per_second <= 0:
        return ""

    for period, seconds in (("1s", 1), ("1m", 60), ("1h", 3600), (f"{per_second.denominator}s", per_second.denominator)):
        starts = per_second * seconds
        if starts.denominator == 1 and starts <= _STARTS_MAX:
            return f"{starts}/{period}"
    return f"{_STARTS_MAX}/{duration(max(1.0, float(_STARTS_MAX / per_second)))}"


def duration(seconds: float) -> str:
    """Writes a duration in its largest whole unit."""
    milliseconds = math.ceil(round(seconds * 1000, 3))
    for unit, size in (("h", 3_600_000), ("m", 60_000), ("s", 1000)):
        if milliseconds % size == 0:
            return f"{milliseconds // size}{unit}"
    return f"{milliseconds}ms"
