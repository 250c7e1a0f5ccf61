"""Creates the bootsteps that start no service. Add-ons connect their receivers in them."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from celery import bootsteps
from celery.utils.imports import symbol_by_name

from valstorm.celery._receivers import connected

_KINDS = ("worker", "consumer")

_FAILED = (
    "steps[%r]: %s has raised %r, because Belfry may have no such part of Celery's worker, and is left out: "
    "move its code to the signal worker_init"
)


class Bootsteps:
    """Keep it, since a signal refers only weakly to the methods of a step."""

    def __init__(self, worker: Any) -> None:
        self.warnings: list[str] = []
        self._worker = worker
        self._steps: list[Any] = []

        for kind in _KINDS:
            for step in self._in_order(kind):
                self._create(kind, step)

    def _in_order(self, kind: str) -> list[Any]:
        blueprint = bootsteps.Blueprint(self._worker.app.steps[kind])
        try:
            blueprint.steps = blueprint.claim_steps()
            return list(filter(_is_passive, blueprint._finalize_steps(blueprint.steps)))
        except Exception as error:
            self.warnings.append("steps[%r]: Celery cannot load them (%r): correct their names" % (kind, error))
            return []

    def _create(self, kind: str, step: Any) -> None:
        """A failure only warns, since the application may have run without this step."""
        before = connected()
        try:
            created = step(self._worker, **self._worker.options)
            created.include(self._worker)
        except (Exception, SystemExit) as error:
            self.warnings.append(_FAILED % (kind, step.name, error))
            for found in connected():
                if found not in before:
                    found.disconnect()
            return

        self._steps.append(created)


def services_of(app: Any) -> Iterator[tuple[str, list[str]]]:
    """Yields each kind of steps, with the names of those that Belfry leaves out."""
    for kind, steps in sorted(app.steps.items()):
        services = [step for step in steps if not _is_passive(step)]
        if services:
            yield kind, sorted(str(getattr(step, "name", step)) for step in services)


def _is_passive(step: Any) -> bool:
    """Celery's own steps, which others require, are parts of the worker that Belfry replaces."""
    try:
        found = symbol_by_name(step)
        return not issubclass(found, bootsteps.StartStopStep) and not found.__module__.startswith("celery.")
    except Exception:  # a wrong name
        return False
