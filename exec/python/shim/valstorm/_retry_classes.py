"""Applies the settings retry_on and no_retry_on to an exception.

It imports no module that a setting names: that would run code in a failing attempt."""

from __future__ import annotations

import builtins
import sys
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from valstorm._groups import has_only, is_group
from valstorm._retry import Fail, Retry
from valstorm._stop import Stopped

SETTINGS = ("retry_on", "no_retry_on")

_EXEMPT = (Retry, Fail, Stopped)  # with these, the code or Belfry has decided already


def why_not_retried(error: BaseException, spec: Mapping[str, Any]) -> str:
    """Returns how the settings in the spec of a run rule out a retry, or ""."""
    return _refusal(error, spec.get("retry_on", ()), spec.get("no_retry_on", ()))


def warnings_of(error: BaseException, spec: Mapping[str, Any]) -> Iterator[str]:
    """Yields the lines for the output of an attempt that has raised."""
    if has_only(error, _EXEMPT):
        return

    for setting in SETTINGS:
        for name in spec.get(setting, ()):
            if not _is_known(name):
                yield "%s has %s, which is no exception class of an imported module: %s" % (
                    setting, name, "correct the name, or import its module at the top of the code")

    reason = why_not_retried(error, spec)
    if reason:
        yield "not retried: " + reason
    elif spec.get("retry_on") and spec.get("step_tries") == 1:
        yield "not retried: retry_on adds no attempts, so raise max_attempts of retry"


def names_of(setting: str, given: Any) -> list[str]:
    """Returns the value of a setting for a class, a name, or several of these."""
    names = []
    for entry in given if isinstance(given, (list, tuple)) else [given]:
        if isinstance(entry, str):
            names.append(entry)
        elif not _is_exception_class(entry):
            raise TypeError("%s has %.100r: give a list of exception classes, such as [OSError]" % (setting, entry))
        elif issubclass(entry, _EXEMPT):
            message = "%s does not apply to timeouts, cancels, Retry, Snooze and Fail: take %s out"
            raise TypeError(message % (setting, entry.__name__))
        else:
            names.append(_path_of(entry))
    return names


def _refusal(error: BaseException, only: Sequence[str], never: Sequence[str]) -> str:
    if not (only or never) or has_only(error, _EXEMPT):
        return ""

    kind = type(error)
    for name in never:
        if _matches(kind, name):
            return "%s matches %s in no_retry_on" % (kind.__name__, name)

    is_allowed = not only or any(_matches(kind, name) for name in only)
    if is_group(error):
        reasons = (_refusal(part, () if is_allowed else only, never) for part in getattr(error, "exceptions"))
        return next(filter(None, reasons), "")
    return "" if is_allowed else "%s matches no class in retry_on (%s)" % (kind.__name__, ", ".join(only))


def _matches(kind: type, name: str) -> bool:
    exported = _look_up(name)
    return any(base is exported or _is_named(base, name) for base in kind.__mro__)


def _is_known(name: str) -> bool:
    if _is_exception_class(_look_up(name)):
        return True

    classes: list[type] = [BaseException]
    while classes:
        kind = classes.pop()
        if _is_named(kind, name):
            return True
        classes.extend(type.__subclasses__(kind))
    return False


def _is_named(kind: type, name: str) -> bool:
    return name in (kind.__name__, kind.__qualname__, _path_of(kind))


def _look_up(name: str) -> object:
    """Finds a class by another name than its own, such as requests.Timeout or IOError."""
    parts = name.split(".")
    length = next((n for n in range(len(parts) - 1, 0, -1) if ".".join(parts[:n]) in sys.modules), 0)

    found: object = sys.modules[".".join(parts[:length])] if length else builtins
    try:
        for part in parts[length:]:
            found = getattr(found, part)
    except Exception:  # the __getattr__ of a lazy module may raise any
        return None
    return found


def _path_of(kind: type) -> str:
    return "%s.%s" % (kind.__module__, kind.__qualname__)


def _is_exception_class(value: object) -> bool:
    return isinstance(value, type) and issubclass(value, BaseException)
