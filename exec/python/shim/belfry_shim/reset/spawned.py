"""Passes valstorm.run on to the children of multiprocessing that are not forks of the worker."""

from __future__ import annotations

from typing import Any

from valstorm._run import run


def pass_run_on(process_module: Any) -> None:
    """Each Process copies the configuration of its parent, and is pickled with it."""
    process_module.current_process()._config["valstorm"] = _CurrentRun()


class _CurrentRun:
    """Sets valstorm.run in the process that unpickles it."""

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in run._spec.items() if name != "steps"}

    def __setstate__(self, spec: dict[str, Any]) -> None:
        run._spec = spec
