"""Finds Django's tasks among the globals of modules, since Django keeps no list of them."""

from __future__ import annotations

import sys
from importlib import import_module
from types import ModuleType
from typing import Any

from django.tasks import Task


def imported_tasks() -> dict[str, Any]:
    """Returns the tasks by name. A definition wins over the copies that using() has made."""
    modules = [module for module in list(sys.modules.values()) if type(module) is ModuleType]

    tasks: dict[str, Any] = {}
    for module in modules:
        for name, value in list(vars(module).items()):
            if not issubclass(type(value), Task):  # isinstance would evaluate lazy objects
                continue
            if value.module_path not in tasks or value.module_path == "%s.%s" % (module.__name__, name):
                tasks[value.module_path] = value
    return tasks


def find_task(name: str) -> Any:
    """Returns None if this project has no such task."""
    module, _, attribute = name.rpartition(".")
    if not all(part.isidentifier() for part in module.split(".")):
        return None

    try:
        found = getattr(import_module(module), attribute, None)
    except ModuleNotFoundError:
        return None
    return found if isinstance(found, Task) else imported_tasks().get(name)  # as after send_later = task(send)
