"""Keeps Celery from checking the arguments of the tasks that a worker only forwards, such as the rest of a chain.

Their sender may have newer code. The check would fail a task that has finished its work, and drop its successors."""

from __future__ import annotations

import inspect
from typing import Any

from celery import states

from valstorm._frames import locals_of, stack
from valstorm.celery._settings import is_builtin


class _UnlessForwarded:
    """Stands for True in Task.typing."""

    def __bool__(self) -> bool:
        for frame in stack(inspect.currentframe()):
            if frame.f_code.co_name == "trace_task" and frame.f_globals.get("__name__") == "celery.app.trace":
                tracing = locals_of(frame)
                return tracing.get("state") != states.SUCCESS and not is_builtin(tracing["task"])
        return True


def skip_for_forwarded(app: Any) -> None:
    for task in app.tasks.values():
        if task.typing:
            task.typing = _UnlessForwarded()
