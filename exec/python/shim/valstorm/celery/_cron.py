"""Translates Celery's schedules into cron expressions."""

from __future__ import annotations

import calendar
import itertools
from datetime import timedelta
from typing import Any

from celery import schedules

from valstorm.celery._settings import duration

_INTERVAL_MAX = timedelta(days=3660).total_seconds()
_LEAP_YEAR = 2000


class Unsupported(Exception):
    """Names the kind of a schedule that Belfry cannot fire."""


def expression_of(schedule: Any) -> str:
    # A subclass may be due at any other time.
    if type(schedule) not in (schedules.crontab, schedules.schedule):
        raise Unsupported(f"a schedule of the class {type(schedule).__name__}")
    if schedule.nowfun:
        raise Unsupported("a schedule with nowfun")

    if isinstance(schedule, schedules.crontab):
        return _of_crontab(schedule)
    if not 1 <= schedule.seconds <= _INTERVAL_MAX:
        raise Unsupported("an interval below one second or above ten years")
    return "@every " + duration(schedule.seconds)


def _of_crontab(crontab: Any) -> str:
    minutes = _field(crontab.minute, range(60))
    hours = _field(crontab.hour, range(24))
    days = _field(crontab.day_of_month, range(1, 32))
    months = _field(crontab.month_of_year, range(1, 13))
    weekdays = _field(crontab.day_of_week, range(7))

    longest_month = max(calendar.monthrange(_LEAP_YEAR, month)[1] for month in crontab.month_of_year)
    if min(crontab.day_of_month) > longest_month:
        raise Unsupported("a crontab that is never due")

    if days != "*" and weekdays != "*":  # Celery needs both to match
        weekdays = "+" + weekdays
    return f"{minutes} {hours} {days} {months} {weekdays}"


def _field(chosen: set[int], whole: range) -> str:
    values = sorted(chosen)
    if not values:
        raise Unsupported("a crontab that is never due")
    if values == list(whole):
        return "*"

    step = len(whole) // len(values)
    if len(values) > 2 and len(whole) % step == 0 and values == list(whole[::step]):
        return f"*/{step}"

    parts = []
    for _, pairs in itertools.groupby(enumerate(values), lambda pair: pair[1] - pair[0]):
        run = [str(value) for _, value in pairs]
        parts.append(f"{run[0]}-{run[-1]}" if len(run) > 2 else ",".join(run))
    return ",".join(parts)
