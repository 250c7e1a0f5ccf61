"""Keeps the later imports of an application in its own release, when a deploy moves a link such as `current`."""

from __future__ import annotations

import os
import sys
from types import ModuleType


def pin(but: str) -> None:
    """Resolves the links in sys.path, also for the packages that were imported through them."""
    for number, entry in enumerate(sys.path):
        if entry == but or not isinstance(entry, str) or not os.path.isdir(entry):  # import hooks have entries, too
            continue

        named = os.path.abspath(entry)
        real = os.path.realpath(entry)
        if real != named:
            sys.path[number] = real
            _move_packages(named + os.sep, real + os.sep)


def _move_packages(old: str, new: str) -> None:
    for module in list(sys.modules.values()):
        paths = vars(module).get("__path__") if type(module) is ModuleType else None  # a lazy module would load
        if not isinstance(paths, list):  # a namespace package follows sys.path
            continue

        for number, path in enumerate(paths):
            if isinstance(path, str) and path.startswith(old):
                paths[number] = new + path.removeprefix(old)
