"""The level and the extra fields of a log record, as JSON values.

A value is kept whole or left out, since the runtime could not mask a part of a secret.
"""

from __future__ import annotations

import logging
import math
from enum import Enum
from types import FrameType
from typing import Any

from valstorm._json import compact

# Bytes of JSON. All fields and the note of the omitted ones fit into wire.ExtraBytesMax.
FIELD_BYTES_MAX = 1024
EXTRA_BYTES_MAX = 4000

# Formatters add the further names.
_STANDARD = {*vars(logging.makeLogRecord({})), "message", "asctime"}

# Other objects appear as their class. Their str() may do anything: that of a QuerySet queries the database.
_MODULES_OF_VALUES = ("datetime", "decimal", "fractions", "ipaddress", "pathlib", "uuid", "zoneinfo")

_EMIT = getattr(logging.StreamHandler.emit, "__code__", None)


def details_of_writer(frame: FrameType | None) -> dict[str, Any]:
    """frame writes to a stream. If it is a StreamHandler's, as after basicConfig, the text is that of its record."""
    if frame is None or frame.f_code is not _EMIT or "record" not in frame.f_locals:
        return {}
    return details_of(frame.f_locals["record"], getattr(frame.f_locals.get("self"), "formatter", None))


def details_of(record: logging.LogRecord, formatter: logging.Formatter | None) -> dict[str, Any]:
    """Returns the fields that the message to the runtime needs besides the text."""
    details: dict[str, Any] = {}

    level = record.levelno
    if isinstance(level, int) and level != logging.INFO:
        details["level"] = min(max(level, logging.DEBUG), logging.CRITICAL)

    if formatter is not None and type(formatter) is not logging.Formatter:  # it may redact the fields, or print them
        return details

    given = [(name, value) for name, value in vars(record).items() if name not in _STANDARD and not _is_private(name)]
    if given:
        details["extra"] = _extra_of(given)
    return details


def _is_private(name: object) -> bool:
    """structlog, for example, passes its logger to its formatter in such a field."""
    return isinstance(name, str) and name.startswith("_")


def _extra_of(given: list[tuple[str, Any]]) -> dict[str, Any]:
    extra: dict[str, Any] = {}
    room = EXTRA_BYTES_MAX

    for name, value in given:
        try:
            field = _Converter().convert({name: value})
            size = len(compact(field).encode("utf-8", "backslashreplace"))
        except Exception:  # logging must not fail the run
            continue

        if size <= min(room, FIELD_BYTES_MAX):
            extra.update(field)
            room -= size

    if len(extra) < len(given):
        extra["_left_out"] = len(given) - len(extra)
    return extra


class _Converter:
    """Converts one field. It gives up early on a value that is huge, deeply nested or cyclic."""

    DEPTH_MAX = 8

    def __init__(self) -> None:
        self._values = 0

    def convert(self, value: Any, depth: int = 0) -> Any:
        self._values += 1
        if self._values > FIELD_BYTES_MAX or depth > self.DEPTH_MAX:
            raise ValueError("the value is too large")

        kind = type(value)  # isinstance would evaluate a lazy object
        if issubclass(kind, dict):
            return {str(_scalar(name)): self.convert(element, depth + 1) for name, element in value.items()}
        if issubclass(kind, (list, tuple, set, frozenset)):
            return [self.convert(element, depth + 1) for element in value]
        return _scalar(value)


def _scalar(value: Any) -> Any:
    kind = type(value)
    if value is None or issubclass(kind, (str, int)):
        return value
    if issubclass(kind, float):
        return value if math.isfinite(value) else str(value)
    if issubclass(kind, (bytes, Enum, BaseException)) or kind.__module__.partition(".")[0] in _MODULES_OF_VALUES:
        return str(value)
    return "<%s>" % kind.__name__
