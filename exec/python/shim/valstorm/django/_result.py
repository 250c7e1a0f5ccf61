"""Turns Belfry's records into Django's TaskResult."""

from __future__ import annotations

import builtins
import copy
import dataclasses
from datetime import datetime, timedelta
from typing import Any

from django.conf import settings
from django.tasks import TaskResult, TaskResultStatus
from django.tasks.base import TaskError
from django.utils import timezone

from valstorm.client._request import Record
from valstorm.django._arguments import arguments_of

_STATUSES = {
    "Queued": TaskResultStatus.READY,
    "Processing": TaskResultStatus.RUNNING,
    "Completed": TaskResultStatus.SUCCESSFUL,
    "Failed": TaskResultStatus.FAILED,
    "Canceled": TaskResultStatus.FAILED,
}


def changed(frozen: Any, **fields: Any) -> Any:
    """Returns a copy of a task or a result. dataclasses.replace would refuse a queue that has left the settings."""
    other = copy.copy(frozen)
    for name, value in fields.items():
        object.__setattr__(other, name, value)
    return other


def as_django_time(time: datetime) -> datetime:
    return time if settings.USE_TZ else timezone.make_naive(time, timezone.get_default_timezone())


def ready_result(task: Any, result_id: str, data: Record, enqueued_at: datetime | None) -> Any:
    args, kwargs = arguments_of(data)
    return TaskResult(
        task=task, id=result_id, status=TaskResultStatus.READY, args=args, kwargs=kwargs, backend=task.backend,
        enqueued_at=enqueued_at, started_at=None, last_attempted_at=None, finished_at=None, errors=[], worker_ids=[],
    )


def stored_result(task: Any, record: Record) -> Any:
    """Takes a run, or an item with the fields of its run."""
    created = _time(record, "created_date")
    due = _time(record, "run_date_time")
    task = changed(
        task, priority=record.get("priority", 0), queue_name=record.get("pool", task.queue_name),
        run_after=due if due and created and due > created else None,
    )

    return changed(
        ready_result(task, record["id"], record.get("data") or {}, created),
        status=_STATUSES[record["status"]],
        started_at=_first_start(record),
        last_attempted_at=_time(record, "started_date"),
        finished_at=_time(record, "finished_date"),
        errors=_errors(record),
        worker_ids=[record.get("executor", "")] * record.get("attempt", 0),  # Django counts the attempts by them
        _return_value=record.get("result"),
    )


class _WithoutArguments(TaskResult):  # type: ignore[misc]
    def __getattr__(self, name: str) -> Any:
        raise self._refusal if name in ("args", "kwargs") else AttributeError(name)

    def __repr__(self) -> str:
        return "TaskResult(id=%r, status=%r)" % (self.id, self.status)


def without_arguments(result: Any, refusal: Exception) -> Any:
    """Returns a copy whose args and kwargs raise. So a user who may not read them can still follow the status."""
    other = object.__new__(_WithoutArguments)
    object.__setattr__(other, "_refusal", refusal)

    for field in dataclasses.fields(result):
        if field.name not in ("args", "kwargs"):
            object.__setattr__(other, field.name, getattr(result, field.name))
    return other


def _time(record: Record, field: str) -> datetime | None:
    return as_django_time(datetime.fromisoformat(record[field])) if record.get(field) else None


def _first_start(record: Record) -> datetime | None:
    if record.get("attempt", 0) < 2 or "lateness_ms" not in record:
        return _time(record, "started_date")

    due = datetime.fromisoformat(record["scheduled_for"])
    return as_django_time(due + timedelta(milliseconds=record["lateness_ms"]))


def _errors(record: Record) -> list[Any]:
    error = record.get("error")
    if record["status"] == "Canceled":
        error = {"type": "Canceled", "message": record.get("cancel_reason") or "the run was canceled"}
    if not error:
        return []

    traceback = error.get("traceback") or "%s: %s" % (error["type"], error.get("message", ""))
    return [TaskError(exception_class_path=_class_path(error), traceback=traceback)]


def _class_path(error: Record) -> str:
    if error.get("class_path"):
        return str(error["class_path"])
    if error["type"] == "ResultNotJSON":
        return "builtins.TypeError"  # as with Django's own backends
    if hasattr(builtins, error["type"]):
        return "builtins.%s" % error["type"]
    return "valstorm.TaskFailed"  # Belfry's own types, such as WorkerCrashed, have no class
