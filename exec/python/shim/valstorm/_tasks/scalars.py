"""The codecs of values without parts. Their forms are those of valstorm._forms."""

from __future__ import annotations

import base64
import ipaddress
import re
import sys
from collections.abc import Iterable
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum, Flag
from fractions import Fraction
from math import isfinite, nan
from pathlib import PurePath
from typing import Any, Callable
from uuid import UUID
from zoneinfo import ZoneInfo

from valstorm import _json
from valstorm._forms import is_of, json_form
from valstorm._tasks.codec import Codec, Mismatch, evaluated, name_of, require, require_same
from valstorm._tasks.conversion import warn
from valstorm._times import parse_duration

PLAIN = (type(None), bool, int, float, str)
_NUMBERS = (int, float, Decimal, Fraction)

# Their constructors read their forms.
_FROM_TEXT = (
    UUID, Fraction, PurePath,
    ipaddress.IPv4Address, ipaddress.IPv6Address, ipaddress.IPv4Network, ipaddress.IPv6Network,
)


def scalar_for(kind: type) -> Codec | None:
    if kind in _BY_KIND:
        return _BY_KIND[kind]
    if issubclass(kind, Flag):
        return Flags(kind)
    if issubclass(kind, Enum):
        return Choice(kind, kind)
    return Text(kind, kind) if issubclass(kind, _FROM_TEXT) else None


class Scalar(Codec):
    def encode_result(self, value: Any) -> Any:
        try:
            return self.encode(value)
        except Mismatch:
            with suppress(Mismatch, ValueError, ArithmeticError):
                return self._convert(_native(value))
            raise

    def _convert(self, value: Any) -> Any:
        """Takes a whole number of another type, or a value with the same form, such as the string of a UUID."""
        if self.kind in _NUMBERS and isinstance(value, _NUMBERS) and value == int(value):
            return self.encode(self.kind(int(value)))

        form = json_form(value)
        if self.encode(self.decode(form)) != form:
            raise Mismatch("has another form")
        return form


def _native(value: Any) -> Any:
    return json_form(value) if is_of(value, "numpy", "generic") else value


class Plain(Scalar):
    """`to_base` converts the instance of a subclass, such as a member of a StrEnum."""

    def __init__(self, kind: type, to_base: Callable[[Any], Any] = lambda value: value) -> None:
        self.kind = kind
        self._to_base = to_base

    def encode(self, value: Any) -> Any:
        if self.kind is str and not isinstance(value, str):
            value = evaluated(value)

        require(value, self.kind)
        return self._to_base(value)

    def decode(self, form: Any) -> Any:
        return self.encode(form)


class Float(Scalar):
    kind = float

    def encode(self, value: Any) -> float:
        if type(value) is not int:
            require(value, float)
        elif abs(value) > sys.float_info.max or float(value) != value:
            raise Mismatch("has more digits than a float keeps: annotate it as int or Decimal")

        if not isfinite(value):
            raise Mismatch("is %s, which JSON cannot store: use None or a Decimal" % value)
        return float(value)

    def decode(self, form: Any) -> float:
        return self.encode(form)

    def decode_result(self, form: Any) -> Any:
        if form is None:
            return nan
        return _float_if_exact(form) if type(form) is int else self.decode(form)

    def _convert(self, value: Any) -> Any:
        if isinstance(value, int):
            return _float_if_exact(int(value))
        if isinstance(value, float) and not isfinite(value):
            warn("the result contains %s, which Belfry stores as null" % value)
            return None

        keeps_digits = isinstance(value, (Decimal, Fraction)) and Fraction(repr(float(value))) == Fraction(value)
        return self.encode(float(value) if keeps_digits else value)


def _float_if_exact(number: int) -> float:
    return float(number) if abs(number) <= sys.float_info.max and float(number) == number else number


class Text(Scalar):
    """A type whose form is a string."""

    def __init__(self, kind: type, read: Callable[[str], Any], write: Callable[[Any], str] = json_form) -> None:
        self.kind = kind
        self._read = read
        self._write = write

    def encode(self, value: Any) -> str:
        require(value, self.kind)
        form = self._write(value)
        if type(value) is not self.kind:
            require_same(value, self.decode(form))
        return form

    def decode(self, form: Any) -> Any:
        if not isinstance(form, str):
            raise Mismatch("must be %s as a string, not %s" % (name_of(self.kind), name_of(type(form))))

        try:
            return self._read(form)
        except (ValueError, ArithmeticError, LookupError, OSError):  # the last two for a time zone
            raise Mismatch("is not a valid %s" % name_of(self.kind)) from None

    def _convert(self, value: Any) -> Any:
        if not isinstance(value, self.kind):
            return super()._convert(value)

        warn("callers cannot read all of the %s in the result: return it as a string" % name_of(type(value)))
        return json_form(value)


class BytesText(Text):
    def _convert(self, value: Any) -> Any:
        """A string is wrong, even if it looks like Base64."""
        return self.encode(bytes(value) if isinstance(value, (bytearray, memoryview)) else value)


class DateText(Text):
    """To a type checker, a datetime is a date."""

    def decode_result(self, form: Any) -> Any:
        has_time = isinstance(form, str) and "T" in form
        return _BY_KIND[datetime].decode(form) if has_time else self.decode(form)

    def _convert(self, value: Any) -> Any:
        return _write_datetime(value) if isinstance(value, datetime) else super()._convert(value)


class DecimalText(Text):
    def decode(self, form: Any) -> Any:
        """People type numbers. One with a fraction has passed through a float, which keeps 15 digits."""
        if type(form) is float and (abs(form) >= 1e15 or float("%.15g" % form) != form):
            raise Mismatch("has more digits than a JSON number keeps: write it as a string")
        return super().decode(repr(form) if type(form) in (int, float) else form)


class Choice(Scalar):
    """An enum or a Literal."""

    def __init__(self, kind: type, choices: Iterable[Any]) -> None:
        self.kind = kind
        self._by_text = {_text_of(choice): choice for choice in choices}

    def encode(self, value: Any) -> Any:
        require(value, self.kind)
        form = _json.decode(_text_of(value))
        require_same(value, self.decode(form))
        return form

    def decode(self, form: Any) -> Any:
        text = _text_of(form)
        if text not in self._by_text:
            raise Mismatch("must be one of %.500s" % ", ".join(self._by_text))
        return self._by_text[text]


class Flags(Scalar):
    # Early releases of Python 3.11 drop unknown bits by default. Others do so only if the class asks for it.
    _drops_bits = getattr(Flag, "_boundary_", None) == "conform"

    def __init__(self, kind: type) -> None:
        self.kind = kind

    def encode(self, value: Any) -> Any:
        require(value, self.kind)
        return value.value

    def decode(self, form: Any) -> Any:
        require(form, int)
        invalid = Mismatch("is not a valid %s" % name_of(self.kind))
        try:
            flag = self.kind(form)
        except ValueError:
            raise invalid from None

        if self._drops_bits and form >= 0 and isinstance(flag, Flag) and flag.value != form:
            raise invalid
        return flag


def _text_of(choice: object) -> str:
    try:
        return _json.encode(choice, _json.DATA).decode()
    except (TypeError, ValueError):
        raise Mismatch("has a value that JSON cannot store: use strings or numbers") from None


def _write_datetime(value: datetime) -> str:
    """Adds the name of the zone as in RFC 9557. With only an offset, adding a day could give another local time."""
    if isinstance(value.tzinfo, ZoneInfo) and value.tzinfo.key not in (None, "UTC"):
        return "%s[%s]" % (value.isoformat(), value.tzinfo.key)
    return value.isoformat()


def _read_datetime(text: str) -> datetime:
    text, _, name = text.partition("[")
    value = datetime.fromisoformat(text.replace("Z", "+00:00"))  # Python 3.9 knows no Z
    if not name:
        return value

    zone = ZoneInfo(name.removesuffix("]"))
    for fold in (0, 1):  # astimezone would move a time that clocks skip
        local = value.replace(tzinfo=zone, fold=fold)
        if value.utcoffset() in (None, local.utcoffset()):
            return local
    return value.astimezone(zone)


def _write_date(value: date) -> str:
    if isinstance(value, datetime):
        raise Mismatch("must be date, not datetime")
    return value.isoformat()


def _write_time(value: time) -> str:
    if value.tzinfo and value.utcoffset() is None:
        raise Mismatch("would lose its time zone: pass a datetime")
    return value.isoformat()


def _read_timedelta(text: str) -> timedelta:
    if re.fullmatch(r"-?\d+(\.\d{1,3})?ms", text):
        return timedelta(microseconds=int(Fraction(text[:-2]) * 1000))
    return timedelta(milliseconds=parse_duration(text))


_BY_KIND: dict[type, Codec] = {codec.kind: codec for codec in (
    Plain(type(None)),
    Plain(bool),
    Plain(int, int.__int__),
    Plain(str, str.__str__),
    Float(),
    DecimalText(Decimal, Decimal),
    Text(datetime, _read_datetime, _write_datetime),
    DateText(date, date.fromisoformat, _write_date),
    Text(time, time.fromisoformat, _write_time),
    Text(timedelta, _read_timedelta),
    BytesText(bytes, lambda text: base64.b64decode(text, validate=True), lambda data: base64.b64encode(data).decode()),
)}
