"""Lets Celery renew Django's connections around a whole attempt.

Its receivers would otherwise close the connection that a before_run hook has just set up.
"""

from __future__ import annotations

from typing import Any

from celery import signals
from celery.fixups.django import DjangoWorkerFixup
from celery.utils.dispatch import Signal

from valstorm._django_support import close_in_other_threads, has_databases


class Connections:
    """Create it after worker_init, at which Celery connects those receivers."""

    def __init__(self) -> None:
        self._before = _take_receivers(signals.task_prerun)
        self._after = _take_receivers(signals.task_postrun)

    def renew(self, task: Any, before: bool) -> None:
        signal = self._before if before else self._after
        if signal.receivers:
            signal.send(sender=task)
            if has_databases():
                close_in_other_threads(ping=before)


def _take_receivers(signal: Any) -> Any:
    taken = Signal(name=signal.name)
    for receiver in signal._live_receivers(None):
        if isinstance(getattr(receiver, "__self__", None), DjangoWorkerFixup):
            signal.disconnect(receiver)
            taken.connect(receiver, weak=False)
    return taken
