"""Refuses a due time without a time zone, unless the process is in UTC.

Elsewhere, datetime.now() means local time and datetime.utcnow() means UTC, and nothing tells the two apart.
"""

from __future__ import annotations

import time

from valstorm._excused import is_excused

_AMBIGUOUS = (
    "%s has no time zone, and this process is not in UTC: "
    "add .astimezone() for local time, or .replace(tzinfo=timezone.utc) for UTC"
)


def is_naive(value: object) -> bool:
    from datetime import datetime

    return isinstance(value, datetime) and value.tzinfo is None


def is_ambiguous(value: object) -> bool:
    """It tests the zone, and not the offset at that time. Otherwise code in London would begin to fail in summer."""
    return bool(time.timezone or time.altzone) and is_naive(value)


def check_due_time(name: str, value: object) -> None:
    """Raises ValueError."""
    if is_ambiguous(value) and not is_excused("local time"):
        raise ValueError(_AMBIGUOUS % name)
