"""Keeps the worker from resetting the process under an imported module, which would not set itself up again.

    change during a run                                              after the run
    made by an import, or by django.setup()                          stays
    sys.path, from which a package was then imported                 stays
    a variable, under which a package was then imported              the worker ends
    a variable, log handler or hook, by a call of an imported module the worker ends
    anything else                                                    is undone: see restore.py

Where the worker ends, the change may be meant for the process or for one customer. A new process is right for both.
"""

from __future__ import annotations

import logging
import os
import sys
from contextvars import ContextVar, copy_context
from functools import wraps
from threading import get_ident
from typing import Any

from valstorm._hooks import registered

from belfry_shim import django_support, origin, spawned
from belfry_shim.importing import watch_imports
from belfry_shim.restore import Process
from belfry_shim.settings import Settings, environ

_DJANGO_SETTINGS = b"DJANGO_SETTINGS_MODULE"  # always meant for the process


class LibrarySetup:
    """A context manager: what changes within it stays. It may be nested."""

    def __init__(self, process: Process) -> None:
        self._process = process
        self._main_thread = get_ident()
        self._depth = 0
        self._before: _Snapshot | None = None  # taken at the outermost level
        self._new_package = False  # imported since then

        # Of the current run:
        self._watching = False
        self._separable = True
        self._variables: set[bytes] = set()  # on which an imported module may rely
        self._handlers: list[tuple[logging.Logger, logging.Handler]] = []  # the same
        self._hooks = 0  # how many hooks may stay
        self._context: dict[ContextVar[Any], Any] = {}  # values that imports have set

        watch_imports(self, self._imported)
        self._note_variables()
        self._note_handlers()
        if "multiprocessing.process" in sys.modules:
            self._imported("multiprocessing.process")

    def begin_run(self) -> None:
        self._watching = self._process.state is not None
        self._hooks = len(registered)

    def end_run(self) -> bool:
        """Returns False if the worker must end. Call it outside of the run's context, before Process.restore."""
        self._watching = False
        if len(registered) > self._hooks:
            return False
        if not (self._variables or self._handlers or self._context):
            return self._separable

        for variable, value in self._context.items():
            variable.set(value)

        kept = self._process.state.settings.environ
        loses_variable = any(environ.get(name) != kept.get(name) for name in self._variables.copy())
        loses_handler = any(handler in logger.handlers for logger, handler in self._handlers)

        self._context.clear()
        self._variables.clear()
        self._handlers.clear()
        return self._separable and not loses_variable and not loses_handler

    def __enter__(self) -> None:
        if get_ident() != self._main_thread:  # a snapshot would also catch what the run changes meanwhile
            return

        self._depth += 1
        if self._depth == 1 and self._watching:
            self._new_package = False
            self._before = self._snapshot()

    def __exit__(self, *_: object) -> None:
        if get_ident() != self._main_thread:
            return

        self._depth -= 1
        if self._depth or self._before is None:
            return

        after = self._snapshot()
        if after is not None:
            self._keep(self._before, after)
        self._before = None

    def _snapshot(self) -> _Snapshot | None:
        try:
            return _Snapshot(self._process)
        except Exception:  # the run has removed its directory, or replaced something that a snapshot uses
            self._separable = False
            return None

    def _keep(self, before: _Snapshot, after: _Snapshot) -> None:
        state = self._process.state
        if self._new_package:
            state.settings.adopt_path(before.settings)
            if _DJANGO_SETTINGS in before.settings.environ:
                state.settings.environ.setdefault(_DJANGO_SETTINGS, before.settings.environ[_DJANGO_SETTINGS])
            self._variables.update(name for name, _ in before.settings.environ.items() ^ state.settings.environ.items())

        if not state.settings.adopt(before.settings, after.settings):
            self._separable = False

        self._hooks += after.hooks - before.hooks
        for directory, old, new in zip(state.directories, before.files, after.files):
            directory.files |= new - old

        for variable, value in after.context.items():
            if variable not in before.context:
                self._context[variable] = value

    def _imported(self, name: str) -> None:
        if self._before is not None and "." not in name and origin.is_imported_module(name):
            self._new_package = True

        if name == "django":
            django_support.keep_setup(sys.modules[name], self)
        elif name == "multiprocessing.process":
            spawned.pass_run_on(sys.modules[name])

    def _called_by_module(self) -> bool:
        return self._watching and not self._depth and origin.is_imported(origin.caller())

    def _note_variables(self) -> None:
        putenv = os.putenv  # os.environ calls it

        @wraps(putenv)
        def noted(name: Any, value: Any) -> None:
            putenv(name, value)
            if self._called_by_module():
                self._variables.add(os.fsencode(name))

        setattr(os, "putenv", noted)

    def _note_handlers(self) -> None:
        add_handler = logging.Logger.addHandler

        @wraps(add_handler)
        def noted(logger: logging.Logger, hdlr: logging.Handler) -> None:
            is_new = hdlr not in logger.handlers and not isinstance(hdlr, logging.NullHandler)
            add_handler(logger, hdlr)
            if is_new and self._called_by_module():
                self._handlers.append((logger, hdlr))

        setattr(logging.Logger, "addHandler", noted)


class _Snapshot:
    def __init__(self, process: Process) -> None:
        self.settings = Settings()
        self.files = [set(os.listdir(directory.path)) for directory in process.state.directories]
        self.hooks = len(registered)
        self.context = copy_context()
