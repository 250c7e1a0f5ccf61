"""Reads and writes the settings of the process, such as variables, logging, rounding and signal handlers."""

from __future__ import annotations

import asyncio
import builtins
import decimal
import gc
import locale
import logging
import os
import signal
import socket
import sys
import tempfile
import threading
import time
import warnings
from _locale import setlocale  # the public wrappers of these two are several times slower
from _signal import getsignal
from functools import partial
from operator import attrgetter
from typing import Any, Callable, Iterable

Key = tuple[str, Any]  # the kind of a setting, and its subject, such as ("level", logging.root)
Settings = dict[Key, Any]  # a missing key and None mean the same: the default

DIRECTORY = ("directory", "directory")
UMASK = ("umask", "umask")
SIGNALS = ("signals", "signals")
WARNINGS = ("warnings", "warnings")
PATH = ("path", "path")
EXCEPTHOOK = ("attribute", (sys, "excepthook"))
DJANGO_SETTINGS = ("variable", b"DJANGO_SETTINGS_MODULE")

_SIGNALS = sorted(signal.valid_signals())[:31]
_ROUNDING = ("prec", "rounding", "Emin", "Emax", "capitals", "clamp")
_rounding_of = attrgetter(*_ROUNDING)

# Options that Belfry can also set: for each, the function that reads it and the one that sets it.
_OPTIONS: dict[str, tuple[Callable[[], Any], Callable[[Any], Any]]] = {
    "timeout": (socket.getdefaulttimeout, socket.setdefaulttimeout),
    "locale": (partial(setlocale, locale.LC_ALL, None), partial(locale.setlocale, locale.LC_ALL)),
    "disabled level": (partial(getattr, logging.root.manager, "disable"), logging.disable),
    "record factory": (logging.getLogRecordFactory, logging.setLogRecordFactory),
}
_INTERPRETER = (
    gc.isenabled, gc.get_threshold, sys.getrecursionlimit, sys.getswitchinterval, sys.gettrace, sys.getprofile,
)
_READERS: tuple[Callable[[], Any], ...] = (*(get for get, _ in _OPTIONS.values()), *_INTERPRETER)

# Attributes that code may replace.
_ATTRIBUTES = [
    *((sys, name) for name in ("stdin", "excepthook", "displayhook", "dont_write_bytecode")),
    *((builtins, name) for name in ("print", "open", "input")),
    (os, "environ"),
    (warnings, "showwarning"),
    (asyncio.events, "_event_loop_policy"),
    (threading, "excepthook"),
]
_WATCHED = [*_ATTRIBUTES, (tempfile, "tempdir"), (logging.root, "level")]
_NAMESPACES = tuple(vars(owner) for owner, _ in _WATCHED)  # faster than getattr
_NAMES = tuple(name for _, name in _WATCHED)

_environ: dict[bytes, bytes] = getattr(os.environ, "_data")  # a plain dict, so comparing it is fast


class Glance:
    """The settings that are quick to compare. The others change through functions that calls.py wraps."""

    def __init__(self) -> None:
        self._parts = [part.copy() for part in _quick_parts()]
        self._decimal = decimal.getcontext().copy()  # `!=` on its traps is much faster than `==` or a copy
        self._rounding = _rounding_of(self._decimal)

    def is_current(self) -> bool:
        context = decimal.getcontext()
        if context.traps != self._decimal.traps or _rounding_of(context) != self._rounding:
            return False
        return _quick_parts() == self._parts


def _quick_parts() -> list[Any]:
    return [
        _environ, sys.path, sys.meta_path, sys.path_hooks, warnings.filters, logging.root.handlers,
        list(map(dict.get, _NAMESPACES, _NAMES)), [get() for get in _READERS],
    ]


def rounding(context: decimal.Context) -> list[Any]:
    """A decimal context without its flags, which arithmetic sets."""
    return [_rounding_of(context), context.traps.copy()]


def read() -> Settings:
    found: Settings = {
        DIRECTORY: _directory(),
        UMASK: _umask(),
        SIGNALS: (list(map(getsignal, _SIGNALS)), signal.pthread_sigmask(signal.SIG_BLOCK, ())),
        WARNINGS: list(warnings.filters),
        PATH: list(sys.path),
        ("importers", None): (list(sys.meta_path), list(sys.path_hooks)),
        ("rounding", "current"): rounding(decimal.getcontext()),
        ("rounding", "of new threads"): rounding(decimal.DefaultContext),
        ("tempdir", None): tempfile.tempdir or os.environ.get("TMPDIR"),  # tempfile sets it at its first use
    }
    found.update((("variable", name), value) for name, value in _environ.copy().items())
    found.update((("option", name), get()) for name, (get, _) in _OPTIONS.items())
    found.update((("interpreter", get), get()) for get in _INTERPRETER)
    found.update((("attribute", place), vars(place[0]).get(place[1])) for place in _ATTRIBUTES)

    for logger in (logging.root, *logging.root.manager.loggerDict.copy().values()):
        if isinstance(logger, logging.Logger):
            _read_logger(logger, found)
    return found


def differences(one: Settings, other: Settings) -> set[Key]:
    return {key for key in one.keys() | other.keys() if one.get(key) != other.get(key)}


def can_write(key: Key) -> bool:
    return key[0] in _WRITERS


def write(wanted: Settings, keys: Iterable[Key]) -> None:
    for key in keys:
        kind, subject = key
        _WRITERS[kind](subject, wanted.get(key))


def _directory() -> str:
    try:
        return os.getcwd()
    except FileNotFoundError:
        return ""


def _umask() -> int:
    mask = os.umask(0o077)
    os.umask(mask)
    return mask


def _read_logger(logger: logging.Logger, found: Settings) -> None:
    if not (logger.level or logger.handlers or logger.filters or logger.disabled) and logger.propagate:
        return

    handlers = [handler for handler in logger.handlers if not isinstance(handler, logging.NullHandler)]
    found["level", logger] = logger.level or None
    found["handlers", logger] = handlers or None
    found["filters", logger] = logger.filters[:] or None
    found["disabled", logger] = logger.disabled or None
    found["stops records", logger] = not logger.propagate or None

    for handler in handlers:
        found["handler", handler] = (handler.level, handler.formatter, handler.filters[:])


def _write_handlers(logger: logging.Logger, handlers: list[logging.Handler] | None) -> None:
    """Libraries give their loggers a NullHandler, which stays."""
    silent = [handler for handler in logger.handlers if isinstance(handler, logging.NullHandler)]
    logger.handlers = [*silent, *(handlers or ())]


def _write_handler(handler: logging.Handler, options: tuple[Any, ...] | None) -> None:
    if options is not None:  # else no logger has this handler
        handler.level, handler.formatter, handler.filters[:] = options


def _write_variable(name: bytes, value: bytes | None) -> None:
    if value is None:
        os.environb.pop(name, None)
    else:
        os.environb[name] = value

    if name == b"TZ":
        time.tzset()


def _write_rounding(which: str, wanted: list[Any]) -> None:
    context = decimal.getcontext() if which == "current" else decimal.DefaultContext
    values, traps = wanted
    for name, value in zip(_ROUNDING, values):
        setattr(context, name, value)
    context.traps = traps.copy()


def _write_signals(_: object, wanted: tuple[list[Any], set[int]]) -> None:
    handlers, mask = wanted
    for number, handler in zip(_SIGNALS, handlers):
        if getsignal(number) != handler:
            signal.signal(number, handler)
    signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _write_warnings(_: object, filters: list[Any]) -> None:
    warnings.resetwarnings()  # makes the module forget what it has derived from the filters
    getattr(warnings, "filters")[:] = filters


_WRITERS: dict[str, Callable[[Any, Any], object]] = {
    "directory": lambda _, path: os.chdir(path),
    "umask": lambda _, mask: os.umask(mask),
    "signals": _write_signals,
    "warnings": _write_warnings,
    "rounding": _write_rounding,
    "variable": _write_variable,
    "option": lambda name, value: _OPTIONS[name][1](value),
    "level": lambda logger, level: logger.setLevel(level or logging.NOTSET),
    "handlers": _write_handlers,
    "filters": lambda logger, filters: setattr(logger, "filters", list(filters or ())),
    "disabled": lambda logger, disabled: setattr(logger, "disabled", bool(disabled)),
    "stops records": lambda logger, stops: setattr(logger, "propagate", not stops),
    "handler": _write_handler,
}
