"""Reads durations and times as a node does. node/manual/times.md has the grammar.

The node's readers are eventlog.ParseDuration and command.ParseTime. Tests give both sides the cases of
testing/internal/timecases: change the grammar there first.
"""

from __future__ import annotations

import re
from functools import lru_cache

TYPE_CHECKING = False  # a worker starts without datetime
if TYPE_CHECKING:
    from datetime import datetime

YEAR_MIN = 1971

_NANOSECONDS = {
    "w": 604800 * 10**9, "d": 86400 * 10**9, "h": 3600 * 10**9, "m": 60 * 10**9, "s": 10**9,
    "ms": 10**6, "us": 1000, "\u00b5s": 1000, "\u03bcs": 1000, "ns": 1,
}
_NUMBER = r"(?:\d+(?:\.\d*)?|\.\d+)"
_SMALL_UNIT = "[mnu\u00b5\u03bc]s"
_WORD = "(?i:weeks?|days?|hours?|hrs?|minutes?|mins?|seconds?|secs?|[wdhs])"  # without M, which may mean months
_PART = f"([+-]?{_NUMBER}) ?({_WORD}|{_SMALL_UNIT}|m)(?:,? and |,? )?"
_COUNT = rf"\+?{_NUMBER}(?:[eE][+-]?\d+)?"
_ORDERED = f"({_COUNT}w)?({_COUNT}d)?(?:([+-]?)(0|(?:{_NUMBER}(?:{_SMALL_UNIT}|[hms]))+))?"
_ORDERED_PART_MAX = 2**61  # nanoseconds; a node reads longer parts only as _UNORDERED
_UNORDERED = f"(?:{_NUMBER}(?:{_SMALL_UNIT}|[wdhms]))+"

_MONTHS = "january february march april may june july august september october november december".split()
_WEEKDAYS = "monday tuesday wednesday thursday friday saturday sunday".split()
_WEEKDAY = r"(?:(?P<weekday>[a-z]{3,9})\.?,? )?"
_MONTH = r"(?P<month>[a-z]{3,9})\.?"
_DAY = r"(?P<day>\d{1,2})(?:st|nd|rd|th|\.)?"
_DATES = (
    r"(?P<year>\d{4})[-/.](?P<month>\d{1,2}|[a-z]{3,9})[-/.](?P<day>\d{1,2})",
    _WEEKDAY + _DAY + "[-/ ]" + _MONTH + r",?[-/ ](?P<year>\d{4})",
    _WEEKDAY + _MONTH + "[-/ ]" + _DAY + r",?[-/ ](?P<year>\d{4})",
)
_AFTER_DATE = "(?:(?:,? at |,? |T)(?P<clock>.*))?"
_TWELVE_HOURS = r"(0?[1-9]|1[0-2])(:[\d:.]+)? ?([ap])\.?m\.?( .*)?"
_CLOCK = (
    r"(?P<hour>[01]?\d|2[0-3]):(?P<minute>[0-5]\d)(?::(?P<second>[0-5]\d)(?:[.,](?P<fraction>\d+))?)?"
    r"(?P<offset>Z|UTC|GMT|(?P<sign>[+-])(?P<hours>[01]\d|2[0-4])(?::?(?P<minutes>[0-5]\d|60))?)?"
)


@lru_cache(maxsize=256)  # each replay of a loop reads the same few again
def parse_duration(text: str) -> int:
    """Returns milliseconds, rounded up. Raises ValueError, also for a negative duration. The caller sets a maximum."""
    short = _without_words(text)
    ordered = re.fullmatch(_ORDERED, short, re.ASCII)
    if short and ordered and max(map(_sum, ordered.groups(""))) <= _ORDERED_PART_MAX:
        weeks, days, sign, rest = ordered.groups("")
        nanoseconds = _sum(weeks + days) + (-_sum(rest) if sign == "-" else _sum(rest))
    elif is_short_duration(short.removeprefix("+")):
        nanoseconds = _sum(short)
    else:
        raise ValueError("%.100r is not a duration: write it like 90s, 1h30m, 3d or 4 hours" % text)

    if nanoseconds < 0:
        raise ValueError("%.100r is negative: give a duration of 0s or more" % text)
    return -(-nanoseconds // 10**6)


def is_short_duration(text: str) -> bool:
    """Whether a string is a duration without words, spaces and signs, such as 1h30m."""
    return bool(re.fullmatch(_UNORDERED, text, re.ASCII))


def _single_spaced(text: str) -> str:
    """Python counts U+001C to U+001F as spaces, but a node does not."""
    return " ".join(re.findall(r"[\S\x1c-\x1f]+", text))


def _without_words(text: str) -> str:
    """Writes "1 hour and 30 minutes" as 1h30m. Other strings stay as they are."""
    short = ""
    rest = _single_spaced(text)
    while rest:
        part = re.match(_PART, rest, re.ASCII)
        if not part:
            return text

        number, unit = part.groups()
        short += number + (unit if unit in _NANOSECONDS else unit[0].lower())
        rest = rest[part.end():]
    return short


def _sum(parts: str) -> int:
    """Returns nanoseconds. It uses floats where a node does, so that both round alike."""
    total = 0
    for number, unit in re.findall(f"({_COUNT})({_SMALL_UNIT}|[wdhms])", parts, re.ASCII):
        length = _NANOSECONDS[unit]
        if float(number) * length > 2**63:  # beyond each limit, and perhaps infinite
            total += 2**63
        elif unit in ("w", "d"):
            total += int(float(number) * length)
        else:
            whole, _, fraction = number.partition(".")
            fraction = fraction[:18]
            total += int(whole or 0) * length + int(int(fraction or 0) * (length / 10 ** len(fraction)))
    return total


def parse_time(text: str, zone: str | None = None) -> datetime:
    """Returns a time in UTC, rounded up to the millisecond. `zone` is that of a text without an offset. Raises
    ValueError."""
    from datetime import timedelta

    midnight, rest = _split_date(text)
    if midnight and not rest:
        raise ValueError("%.100r has no time of day: write it like %s 09:00" % (text, midnight.date()))

    rest = re.sub(r"^([0-9:.,]+) ", r"\1", _in_24_hours(rest))  # the space before the offset
    clock = re.fullmatch(_CLOCK, rest, re.ASCII)
    if not midnight or not clock:
        raise ValueError("%.100r is not a time: write it like 2026-11-24T12:00:00Z or 24 Nov 2026 12:00" % text)

    part = clock.groupdict("0")
    offset = timedelta(hours=int(part["hours"]), minutes=int(part["minutes"]))
    elapsed = timedelta(hours=int(part["hour"]), minutes=int(part["minute"]), seconds=int(part["second"]))
    elapsed += offset if part["sign"] == "-" else -offset

    elapsed_max = midnight.replace(9999, 12, 31, 23, 59, 59, 999000) - midnight
    if midnight.year < YEAR_MIN or elapsed > elapsed_max:
        raise ValueError("%.100r is out of range: use a year from %d to 9999" % (text, YEAR_MIN))

    nanoseconds = int(part["fraction"][:9].ljust(9, "0"))
    elapsed += timedelta(milliseconds=-(-nanoseconds // 10**6))
    time = midnight + min(elapsed, elapsed_max)
    return _from_zone(time, zone) if zone and not clock["offset"] else time


def _from_zone(shown: datetime, name: str) -> datetime:
    """Returns when the clocks of a zone first show a time. If they skip it, that is the end of the gap."""
    from datetime import timedelta, timezone
    from zoneinfo import ZoneInfo

    try:
        local = shown.replace(tzinfo=ZoneInfo(name))
    except KeyError:
        raise ValueError("there is no time zone %.100r: write it like Europe/Berlin" % name) from None

    while local.timestamp() > local.replace(fold=1).timestamp():  # only within a gap
        local = local.replace(second=0, microsecond=0) + timedelta(minutes=1)
    return local.astimezone(timezone.utc)


def _split_date(text: str) -> tuple[datetime | None, str]:
    """Returns the date with which a string begins, or None, and the rest. A weekday must be that of the date."""
    from datetime import datetime, timezone

    for form in _DATES:
        found = re.fullmatch(form + _AFTER_DATE, _single_spaced(text), re.ASCII | re.IGNORECASE)
        if not found:
            continue

        part = found.groupdict("")
        named = [number for number, name in enumerate(_MONTHS, 1) if name.startswith(part["month"].lower())]
        try:
            month = named[0] if named else int(part["month"])
            midnight = datetime(int(part["year"]), month, int(part["day"]), tzinfo=timezone.utc)
        except ValueError:
            continue

        if _WEEKDAYS[midnight.weekday()].startswith(part.get("weekday", "").lower()):
            return midnight, part["clock"]
    return None, ""


def _in_24_hours(clock: str) -> str:
    """Writes 9 PM as 21:00."""
    found = re.fullmatch(_TWELVE_HOURS, clock, re.ASCII | re.IGNORECASE)
    if not found:
        return clock

    hour, minutes, half, zone = found.groups("")
    return "%d%s%s" % (int(hour) % 12 + (12 if half in "pP" else 0), minutes or ":00", zone)
