"""Lets the tasks of an application store their races and timeouts, as stored code with steps does."""

from __future__ import annotations

import sys
from contextlib import suppress
from pathlib import Path
from types import ModuleType

from valstorm._own_code import is_own_file
from valstorm._replay import completion, rounds, transactions  # noqa: F401  each fork would compile the last two


def record_choices() -> None:
    """Call it after the application's imports."""
    modules = list(filter(_is_own, list(sys.modules.values())))

    completion.install_for(map(_source, modules))
    for module in modules:
        completion.replace_in(vars(module))


def _is_own(module: object) -> bool:
    path = vars(module).get("__file__") if type(module) is ModuleType else None  # a lazy module must not load
    return isinstance(path, str) and is_own_file(path)


def _source(module: ModuleType) -> str:
    with suppress(OSError):
        return Path(str(module.__file__)).read_text(errors="replace")
    return ""
