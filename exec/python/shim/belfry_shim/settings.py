"""A snapshot of the settings of the process: environment, hooks, search paths, signal handlers and logging."""

from __future__ import annotations

import _locale
import asyncio
import builtins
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
from _signal import getsignal
from functools import partial
from operator import is_
from typing import Any, Callable

from belfry_shim import origin

_SIGNALS = sorted(signal.valid_signals())[:31]

# Options of the interpreter: for each, the function that reads it and the one that sets it.
_OPTIONS: tuple[tuple[Callable[[], Any], Callable[[Any], Any]], ...] = (
    (socket.getdefaulttimeout, socket.setdefaulttimeout),
    (partial(_locale.setlocale, locale.LC_ALL, None), partial(locale.setlocale, locale.LC_ALL)),
    (partial(getattr, logging.root.manager, "disable"), logging.disable),
    (gc.isenabled, lambda was: gc.enable() if was else gc.disable()),
    (gc.get_threshold, lambda was: gc.set_threshold(*was)),
    (sys.getrecursionlimit, sys.setrecursionlimit),
    (sys.getswitchinterval, sys.setswitchinterval),
    (sys.gettrace, sys.settrace),
    (sys.getprofile, sys.setprofile),
)
_READERS = tuple(get for get, _ in _OPTIONS)

# Attributes that code may replace.
_NAMES = (
    (sys, ("stdin", "path", "meta_path", "path_hooks", "excepthook", "displayhook", "dont_write_bytecode")),
    (os, ("environ",)),
    (tempfile, ("tempdir",)),
    (warnings, ("filters", "showwarning")),
    (logging, ("_logRecordFactory", "_warnings_showwarning")),
    (logging.root, ("level", "handlers")),
    (builtins, ("print", "open", "input")),
    (asyncio.events, ("_event_loop_policy",)),
    (threading, ("excepthook",)),
)
_OWNERS = tuple(owner for owner, names in _NAMES for _ in names)
_ATTRIBUTES = tuple(name for _, names in _NAMES for name in names)
_NAMESPACES = tuple(map(vars, _OWNERS))  # faster than getattr

_PATH = 0  # places in the result of _lists
_WARNINGS = 1

environ: dict[bytes, bytes] = getattr(os.environ, "_data")  # a plain dict, so comparing it is fast


class Settings:
    def __init__(self) -> None:
        self.environ = dict(environ)
        self._options = [get() for get in _READERS]
        self._names = list(map(dict.get, _NAMESPACES, _ATTRIBUTES))
        self._lists = [held[:] for held in _lists()]
        self._signals = list(map(getsignal, _SIGNALS))
        self._loggers = _loggers()

    def adopt(self, before: Settings, after: Settings) -> bool:
        """Takes over the changes between two later snapshots. Returns False if the run had changed one of the same
        settings before, so that the two changes cannot be separated."""
        if before._lists[_WARNINGS] != self._lists[_WARNINGS]:  # libraries import within catch_warnings
            after._lists[_WARNINGS] = before._lists[_WARNINGS]

        separable = True
        for part, kept in vars(self).items():
            base = _by_key(kept)
            old = _by_key(vars(before)[part])
            new = _by_key(vars(after)[part])

            for key in old.keys() | new.keys():
                if old.get(key) == new.get(key):
                    continue
                separable = separable and old.get(key) == base.get(key)
                if key in new:
                    kept[key] = new[key]
                else:
                    kept.pop(key, None)
        return separable

    def adopt_path(self, other: Settings) -> None:
        self._lists[_PATH] = other._lists[_PATH]

    def restore(self) -> None:
        """Restores all but logging and signal handlers, which take long to compare."""
        if not all(map(is_, map(dict.get, _NAMESPACES, _ATTRIBUTES), self._names)):
            self._restore_names()

        if [get() for get in _READERS] != self._options:
            for (get, put), was in zip(_OPTIONS, self._options):
                if get() != was:
                    put(was)

        if _lists() != self._lists:
            if warnings.filters != self._lists[_WARNINGS]:
                warnings.resetwarnings()  # makes the module forget what it has derived from the filters
            for held, was in zip(_lists(), self._lists):
                held[:] = was

        if environ != self.environ:
            self._restore_environment()

    def restore_signals(self) -> None:
        for number, was in zip(_SIGNALS, self._signals):
            if getsignal(number) != was:
                signal.signal(number, was)

    def restore_logging(self) -> None:
        """Loggers that the run has created are reset."""
        found = _loggers()
        for name in found.keys() | self._loggers.keys():
            logger = logging.getLogger(name)
            was = self._loggers.get(name) or _unconfigured(logger)
            if _configuration(logger) == was:
                continue

            level, logger.propagate, logger.disabled, handlers, logger.filters[:] = was
            logger.setLevel(level)
            logger.handlers[:] = [handler for handler, *_ in handlers]
            for handler, *options in handlers:
                handler.level, handler.formatter, handler.filters[:] = options

    def _restore_names(self) -> None:
        for place, (owner, name, was) in enumerate(zip(_OWNERS, _ATTRIBUTES, self._names)):
            value = getattr(owner, name, None)
            if name == "excepthook" and _package_of(value) not in ("", _package_of(was)):
                self._names[place] = value  # Sentry installs its hook once, however often it is initialized
            elif value is not was:
                setattr(owner, name, was)

    def _restore_environment(self) -> None:
        """Leaves unchanged variables alone, because background threads may read them."""
        for name in environ.keys() - self.environ.keys():
            del os.environb[name]
        for name, was in self.environ.items() - environ.items():
            os.environb[name] = was
        time.tzset()


def _lists() -> list[Any]:
    return [sys.path, warnings.filters, sys.meta_path, sys.path_hooks, logging.root.handlers]


def _by_key(part: Any) -> dict[Any, Any]:
    return part if isinstance(part, dict) else dict(enumerate(part))


def _package_of(function: object) -> str:
    """The imported package that defines a function, or "" for the function's own code and for Python's."""
    module = str(getattr(function, "__module__", ""))
    return module.partition(".")[0] if origin.is_imported_module(module) else ""


def _loggers() -> dict[str, tuple[Any, ...]]:
    """The configuration of each logger that has one, by name."""
    found = {"": _configuration(logging.root)}
    for name, logger in logging.root.manager.loggerDict.copy().items():
        if not isinstance(logger, logging.Logger):
            continue
        if logger.level or logger.handlers or logger.filters or logger.disabled or not logger.propagate:
            found[name] = _configuration(logger)
    return found


def _configuration(logger: logging.Logger) -> tuple[Any, ...]:
    return logger.level, logger.propagate, logger.disabled, list(map(_handler, logger.handlers)), logger.filters[:]


def _unconfigured(logger: logging.Logger) -> tuple[Any, ...]:
    """Libraries give their loggers a NullHandler, which stays."""
    handlers = [_handler(handler) for handler in logger.handlers if isinstance(handler, logging.NullHandler)]
    return logging.NOTSET, True, False, handlers, []


def _handler(handler: logging.Handler) -> tuple[Any, ...]:
    return handler, handler.level, handler.formatter, handler.filters[:]
