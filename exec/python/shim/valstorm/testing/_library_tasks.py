"""Calls a task of Celery or Django with the data of a run. No signal is sent, and no result backend is asked."""

from __future__ import annotations

import sys
from functools import partial
from typing import Any, Callable, NamedTuple

from valstorm._run import run


class LibraryTask(NamedTuple):
    name: str
    function: Callable[..., Any]
    run: Callable[[dict[str, Any]], Any]


def library_task(task: Any) -> LibraryTask | None:
    if _is_task_of("celery.app.task", task):
        return LibraryTask(task.name, task.run, partial(_run_celery, task))
    if _is_task_of("django.tasks.base", task):
        return LibraryTask(task.module_path, task.func, partial(_run_django, task))
    return None


def _is_task_of(module: str, task: object) -> bool:
    return isinstance(task, getattr(sys.modules.get(module), "Task", ()))


def _run_celery(task: Any, data: dict[str, Any]) -> Any:
    from valstorm.celery._message import request_of
    from valstorm.celery._retries import Retries

    request = request_of(task.app, task.name, Retries(data).data, run.id)
    task.push_request(request)  # it counts as called directly, so self.retry sends nothing
    try:
        return task.run(*request["args"], **request["kwargs"])
    finally:
        task.pop_request()


def _run_django(task: Any, data: dict[str, Any]) -> Any:
    from valstorm.django._application import _Attempt

    return _Attempt(task, data, "test")._call()
