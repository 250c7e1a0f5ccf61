"""Warns about a datetime without a time zone, such as datetime.now(): Python means local time, and Belfry UTC."""

from __future__ import annotations

import sys
import warnings

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def warn_if_local(name: str, time: Any) -> None:
    from datetime import datetime

    if not isinstance(time, datetime) or time.tzinfo is not None:
        return

    try:
        offset = datetime.combine(time.date(), time.time()).astimezone().utcoffset()  # pandas has another astimezone
    except (ValueError, OverflowError, OSError):  # such as datetime.min
        return

    if offset:
        message = "%s has no time zone, and Belfry's default is UTC, not local time: add .astimezone() for local time"
        warnings.warn(message % name, RuntimeWarning, _caller_level())


def _caller_level() -> int:
    """The stacklevel of the first caller outside of valstorm."""
    level = 1
    frame = sys._getframe(1)
    while frame.f_back and frame.f_globals.get("__name__", "").startswith("valstorm."):
        level += 1
        frame = frame.f_back
    return level
