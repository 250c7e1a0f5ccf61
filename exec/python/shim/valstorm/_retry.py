"""Exceptions with which code decides whether and when a run is retried."""

import re
from math import ceil, isnan
from time import time

from valstorm._local_time import check_due_time
from valstorm._times import parse_duration, parse_time

AFTER_MAX = 30 * 24 * 3600  # seconds; the node has the same limit

_NUMBER = r"\d+(\.\d+)?"


class Retry(Exception):
    """Raise it to end the attempt as failed, and to choose when the next attempt starts.

        raise Retry(after=response.headers.get("Retry-After"))

    `after` is a timedelta, seconds, a duration such as "90s" or "5 minutes", a time, a Unix time in seconds or
    milliseconds, or the value of a header such as `Retry-After` or `X-RateLimit-Reset`. Unix times begin at
    1,000,000,000. A delay of more than 30 days counts as 30 days, and a time in the past means at once. Without
    `after`, the backoff of the function's `retry` setting applies.

    Only `retry` sets the number of attempts, which is one by default. A `Retry` in the last attempt fails the run.
    """

    def __init__(self, message="the code asks for another attempt", *, after=None):
        super().__init__(message)
        self.after = after
        self._after_ms = 0 if after is None else _milliseconds(after)


class Snooze(Retry):
    """Raise it to end the attempt without a failure. The run continues later, and uses none of its retries.

        raise Snooze(after=response.headers.get("Retry-After"))

    `after` is as for `Retry`. Without it, or with a string that is not a delay, the backoff of `retry` applies. `hold`
    says which other runs are blocked for the same time:

    - `"group"`: the runs of the same group of the function's limit. Without groups, all runs of the limit. Without a
      limit, all runs of the function.
    - `"limit"`: all runs of the limit. Without a limit, all runs of the function.
    - `None`: no other runs. Use it to poll, for example until an export is ready.

    From the second snooze in a row, a snooze lasts at least a second. After 1,000 snoozes in a row, the next one counts
    as a `Retry`.
    """

    def __init__(
        self, message: object = "the code asks to come back later", *, after: object = None, hold: object = "group"
    ) -> None:
        if isinstance(message, (int, float)) or hasattr(message, "total_seconds"):
            raise TypeError("the first argument of Snooze is a message: write Snooze(after=%r)" % (message,))
        if hold not in ("group", "limit", None):
            raise ValueError('hold must be "group", "limit" or None, not %.100r' % (hold,))
        if isinstance(after, str):
            try:
                _milliseconds(after)
            except ValueError:  # a server wrote the header, and an error here would fail each run that it refuses
                message, after = "%s (after=%.100r is no delay, so the backoff counts)" % (message, after), None
        super().__init__(message, after=after)
        self.hold = hold


class Fail(Exception):
    """Raise it to fail the run at once, without the retries that the function's `retry` setting allows."""


def _milliseconds(after):
    """Returns at least 1, which means at once. 0 would mean that the code has not set a delay."""
    if isinstance(after, str) and re.fullmatch(_NUMBER, after.strip(), re.ASCII):
        after = float(after.strip())

    if isinstance(after, (int, float)):
        after = _delay(after)
    elif isinstance(after, str):
        try:
            return max(1, min(parse_duration(after), 1000 * AFTER_MAX))
        except ValueError:
            pass
        after = round(_unix_time(after.strip()) - time(), 3)
    elif hasattr(after, "timestamp"):
        from datetime import timezone

        check_due_time("after", after)
        after = after.replace(tzinfo=after.tzinfo or timezone.utc).timestamp() - time()
    elif hasattr(after, "total_seconds"):
        after = after.total_seconds()
    if isinstance(after, bool) or not isinstance(after, (int, float)):
        raise TypeError("after must be a timedelta, seconds or a duration such as \"90s\", not %s" % type(after).__name__)
    if isnan(after):
        raise ValueError("after must be a number of seconds, not nan")
    return max(1, ceil(1000 * min(max(after, 0), AFTER_MAX)))


def _delay(number: float) -> float:
    """Returns the seconds until a Unix time of the years 2001 to 2286. Any other number is a delay already."""
    for per_second in (1, 1e3, 1e6, 1e9):
        if 1e9 * per_second <= number < 1e10 * per_second:
            return number / per_second - time()
    return number


def _unix_time(text: str) -> float:
    """Reads a time, or the date of a header. Without an offset, it is in UTC."""
    from datetime import timezone
    from email.utils import parsedate_to_datetime

    for read in (parse_time, parsedate_to_datetime):  # the second one ignores PM and +02:00
        try:
            at = read(text)
            return at.replace(tzinfo=at.tzinfo or timezone.utc).timestamp()
        except (TypeError, ValueError, IndexError, OverflowError):
            continue
    raise ValueError('after must be seconds or a duration such as "90s" or "5 minutes", or a time, not %.100r' % text)
