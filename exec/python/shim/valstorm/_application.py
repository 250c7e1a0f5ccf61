"""An installed application, whose tasks an executor with --app runs."""

from __future__ import annotations

from typing import Any, Protocol


class Application(Protocol):
    """One process loads the application, and forks the workers."""

    def describe(self) -> dict[str, Any]:
        """Returns its tasks, schedules and unsupported settings, as JSON values. It needs no start."""

    def start(self, hostname: str) -> None:
        """Called once, before the first fork."""

    def start_worker(self) -> None:
        """Called in each worker, before its first run."""

    def run(self, task: str, data: dict[str, Any]) -> Any:
        """Runs a task that describe lists. Returns the result of the run, or raises its error."""

    def stop_worker(self) -> None:
        """Called in each worker that ends by itself."""

    def stop(self) -> None:
        """Called once, in the process that has called start."""


def mark_recorded(error: BaseException) -> BaseException:
    """Marks an error of Application.run that the framework has recorded. Belfry reports other ends to task.on_abort."""
    vars(error)["_belfry_recorded"] = True
    return error


def is_recorded(error: BaseException) -> bool:
    return "_belfry_recorded" in vars(error)
