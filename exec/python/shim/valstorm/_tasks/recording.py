"""Lets the tasks of an application store their races and timeouts, as stored code with steps does."""

from __future__ import annotations

import sys
from contextlib import suppress
from pathlib import Path
from types import ModuleType
from typing import Any, Callable, Iterable

from valstorm._frames import is_own_file
from valstorm._replay import completion


def record_choices(functions: Iterable[Callable[..., Any]]) -> None:
    packages = {function.__module__.partition(".")[0] for function in functions}
    modules = [module for name, module in list(sys.modules.items()) if _is_own(name, module, packages)]

    completion.install_for(map(_source, modules))
    for module in modules:
        completion.replace_in(vars(module))


def _is_own(name: str, module: object, packages: set[str]) -> bool:
    path = vars(module).get("__file__") if type(module) is ModuleType else None  # a lazy module must not load
    return isinstance(path, str) and name != "__main__" and (name.partition(".")[0] in packages or is_own_file(path))


def _source(module: ModuleType) -> str:
    with suppress(OSError):
        return Path(str(module.__file__)).read_text(errors="replace")
    return ""
