"""Decides whether Belfry stores the result of a task that has `ignore_result`."""

from __future__ import annotations

from typing import Any

from valstorm._run import run
from valstorm.celery._message import ENVELOPE
from valstorm.celery._successors import Work
from valstorm.client._request import Record

_OWN_TASKS = "belfry."  # their results say what Belfry has done, and only the result backend ignores them


def has_caller(data: Record) -> bool:
    """Whether call() or a request to Belfry has started the run. Such a caller has no result backend to read."""
    envelope = data.get(ENVELOPE, {})
    is_of_celery = "id" in envelope or "entry" in envelope
    return not (is_of_celery or run.trigger or run.rule or run.failure)


def is_ignored(task: Any, work: Work) -> bool:
    """The header's False cannot overrule the task, because send_task sends it without knowing the task."""
    if task.name.startswith(_OWN_TASKS) or work.answers_caller():
        return False
    return bool(work.request["ignore_result"] or task.ignore_result)
