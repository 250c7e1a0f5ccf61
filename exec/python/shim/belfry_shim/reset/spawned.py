"""Follows the children of multiprocessing, and passes valstorm.run on to those that are not forks of the worker."""

from __future__ import annotations

import sys
from functools import wraps
from typing import Any

from valstorm._run import run

from belfry_shim.process import origin

MODULE = "multiprocessing.process"

_BEGAN = "_belfry_began"  # an attribute of a Process: when the run that has started it began, or 0 for the top level


def pass_run_on(process_module: Any) -> None:
    """Each Process copies the configuration of its parent, and is pickled with it."""
    process_module.current_process()._config["valstorm"] = _CurrentRun()


def note_starts(process_module: Any) -> None:
    """Marks the processes that the function starts itself. Those of a pool or a manager never end unasked."""
    start = process_module.BaseProcess.start

    @wraps(start)
    def noted(process: Any) -> None:
        start(process)
        if origin.is_stored(sys._getframe(1)) and not process.daemon:
            setattr(process, _BEGAN, run._spec.get("began", 0))

    process_module.BaseProcess.start = noted


def any_at_work(of_top_level: bool) -> bool:
    """Whether a process that the run has started is alive."""
    starters = {run._spec.get("began", 0), 0} if of_top_level else {run._spec["began"]}
    children = sys.modules[MODULE].active_children() if MODULE in sys.modules else ()
    return any(getattr(child, _BEGAN, None) in starters for child in children)


class _CurrentRun:
    """Sets valstorm.run in the process that unpickles it."""

    def __getstate__(self) -> dict[str, Any]:
        return {name: value for name, value in run._spec.items() if name not in ("steps", "enqueues")}

    def __setstate__(self, spec: dict[str, Any]) -> None:
        run._spec = spec
