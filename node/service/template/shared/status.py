"""Decides by the status of a response how a run continues."""

import random
from datetime import datetime
from email.utils import mktime_tz, parsedate_tz
from typing import Optional

import valstorm


def check_status(status: int, retry_after: str, problem: str, advice: str) -> None:
    """Returns for a status 2xx. The advice is for a status that another attempt would not change."""
    asked = seconds_of(retry_after.strip())
    if status == 429:
        raise valstorm.Snooze(problem, after=asked)  # the function's other runs wait, too
    if status == 408 or status >= 500:
        raise valstorm.Retry(problem, after=delay(asked) if asked else None)
    if not 200 <= status < 300:
        raise valstorm.Fail(f"{problem}: {advice}")


def seconds_of(retry_after: str) -> Optional[float]:
    """Reads the header Retry-After, which has seconds or a date."""
    if date := parsedate_tz(retry_after):
        return max(mktime_tz(date) - datetime.now().timestamp(), 1)
    return max(int(retry_after), 1) if retry_after.isdecimal() else None


def delay(asked: float) -> float:
    """Seconds until a busy server gets the next attempt. Without a random part, all runs would return at once."""
    backoff: float = min(10 * 2 ** ((valstorm.run.attempt or 1) - 1), 600)
    return max(asked, backoff) + random.uniform(0, backoff)
