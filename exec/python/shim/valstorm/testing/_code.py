"""The code that a test plays: a module, an execute, a task, or a file."""

from __future__ import annotations

import ast
import codecs
import os
import sys
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from types import CodeType, ModuleType
from typing import Any, Callable

from valstorm._own_code import declare
from valstorm._retry_classes import SETTINGS, names_of
from valstorm._script import GUARD_NEVER_RUNS, idle_guard
from valstorm._tasks.definition import Definition
from valstorm.testing._helpers import Helpers
from valstorm.testing._library_tasks import LibraryTask

MODULE = "belfry_function"  # as in a worker


class Code:
    def __init__(
        self, function: ModuleType | Callable[..., Any] | Definition | LibraryTask | str | os.PathLike[str]
    ) -> None:
        self.function = function
        self.is_task = isinstance(function, (Definition, LibraryTask))
        self.shares_loop = isinstance(function, Definition) and bool(function.settings.get("runs_per_worker"))
        self.retry_classes: dict[str, list[str]] = {}
        self.compiled: CodeType | None = None
        if isinstance(function, (str, os.PathLike)):
            self.path = Path(function).resolve()
            self.name, source = self.path.stem, self.path.read_bytes()
            wide = source.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
            tree = ast.parse(source.decode("utf-16") if wide else source, self.path)
            if idle_guard(tree):
                raise TypeError("%s: %s" % (self.path.name, GUARD_NEVER_RUNS))

            self.compiled = compile(tree, self.path, "exec", dont_inherit=True)
            self.helpers = Helpers(self.path)
            self.set_retry_classes(self.helpers.project.settings())
        elif isinstance(function, (Definition, LibraryTask)):
            self.name = function.name
            self.set_retry_classes(getattr(function, "settings", {}))
            declare([function.function.__module__])
        else:
            module = function.__name__ if isinstance(function, ModuleType) else getattr(function, "__module__", "")
            self.name = module.rpartition(".")[2]

    def set_retry_classes(self, settings: Mapping[str, Any]) -> None:
        for setting in SETTINGS:
            if settings.get(setting) is not None:
                self.retry_classes[setting] = names_of(setting, settings[setting])

    def globals_of(self, execute: Callable[..., Any]) -> dict[str, Any]:
        function = self.function.function if isinstance(self.function, (Definition, LibraryTask)) else execute
        return getattr(function, "__globals__", {})

    @contextmanager
    def loaded(self) -> Iterator[Callable[..., Any]]:
        """Gives execute. A file and its helpers run anew, as in a new process."""
        if self.compiled is None:
            yield self.function if callable(self.function) else _execute(self.function)
            return
        module = sys.modules[MODULE] = ModuleType(MODULE)
        module.__file__ = str(self.path)
        try:
            with self.helpers.importable():
                exec(self.compiled, vars(module))
                yield _execute(module)
        finally:
            sys.modules.pop(MODULE, None)


def _execute(module: object) -> Callable[..., Any]:
    if isinstance(module, (Definition, LibraryTask)):
        run = module.run
        return lambda current_user, /, **data: run(data)

    execute: Callable[..., Any] | None = getattr(module, "execute", None)
    if execute is None or not callable(execute):
        raise TypeError("%.200r has no execute: write def execute(current_user, **kwargs): in it" % (module,))
    return execute
