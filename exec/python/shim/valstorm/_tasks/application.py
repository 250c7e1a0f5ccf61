"""The typed tasks of an application, in an executor and in belfry apply."""

from __future__ import annotations

import sys
from contextlib import suppress
from pathlib import Path
from types import ModuleType
from typing import Any

from valstorm._application import Application
from valstorm._frames import is_own_file
from valstorm._replay import completion
from valstorm._tasks.definition import Definition, registered
from valstorm._tasks.scope import run_in_scope


def parts() -> list[Application]:
    """Call it after all imports of the application."""
    return [TypedTasks(list(registered))] if registered else []


class TypedTasks(Application):
    def __init__(self, definitions: list[Definition]) -> None:
        self._definitions = definitions
        self._by_name = {definition.name: definition for definition in definitions}

    def describe(self) -> dict[str, Any]:
        tasks = [definition.describe() for definition in self._definitions]
        return {
            "tasks": tasks,
            "schedules": [trigger for definition in self._definitions for trigger in definition.triggers()],
            "pools": [str(task["settings"].get("pool", "default")) for task in tasks],
        }

    def start(self, hostname: str) -> None:
        """As for stored code with steps, a replay must see futures end in the same order."""
        packages = {definition.function.__module__.partition(".")[0] for definition in self._definitions}
        modules = [module for name, module in list(sys.modules.items()) if _is_own(name, module, packages)]

        completion.install_for(map(_source, modules))
        for module in modules:
            completion.replace_in(vars(module))

    def run(self, task: str, data: dict[str, Any]) -> Any:
        definition = self._by_name[task]
        return run_in_scope(lambda: definition.run(data), definition.is_async)


def _is_own(name: str, module: object, packages: set[str]) -> bool:
    path = vars(module).get("__file__") if type(module) is ModuleType else None  # a lazy module must not load
    return isinstance(path, str) and name != "__main__" and (name.partition(".")[0] in packages or is_own_file(path))


def _source(module: ModuleType) -> str:
    with suppress(OSError):
        return Path(str(module.__file__)).read_text(errors="replace")
    return ""
