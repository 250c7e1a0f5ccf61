"""Asks Celery's Request what follows an end that its tracer does not handle. That differs between versions."""

from __future__ import annotations

import logging
from types import SimpleNamespace
from typing import Any

from billiard.einfo import ExceptionInfo
from celery.worker.request import Request

from valstorm.client._request import Record

_log = logging.getLogger("celery.worker.request")


class _HandlersOnly(Request):
    """Stores nothing and calls no errbacks. At a hard limit, Celery's pool does both twice."""

    store_errors = False
    _context = None
    has_announced_failure = False

    def send_event(self, kind: str, **_: Any) -> None:
        if kind == "task-failed":  # it follows the signal task_failure
            self.has_announced_failure = True


def celery_request(task: Any, fields: Record, kind: Any = Request) -> Any:
    """Takes the fields that the tracer gets."""
    canvas = {name: fields.get(name) for name in ("callbacks", "errbacks", "chain", "chord")}
    body = (fields["args"], fields["kwargs"], canvas)
    message = SimpleNamespace(
        headers=fields, body=body, payload=body, properties=fields["properties"], delivery_info=fields["delivery_info"],
    )
    return kind(message, app=task.app, task=task, hostname=fields.get("hostname"), decoded=True)


def stores_errors(task: Any, context: Any) -> bool:
    return bool(celery_request(task, _without_times(context)).store_errors)


def call_timeout_handlers(task: Any, context: Any, seconds: float | None) -> bool:
    """Versions after 5.6 call on_failure and after_return. Returns whether Celery has also sent task_failure."""
    request = celery_request(task, _without_times(context), _HandlersOnly)

    _log.addFilter(_drop)  # error trackers would get the failure twice
    try:
        request.on_timeout(soft=False, timeout=seconds)
    finally:
        _log.removeFilter(_drop)
    return bool(request.has_announced_failure)


def announce_rejection(task: Any, fields: Record, rejection: BaseException) -> None:
    """Versions after 5.6 store a failure, unless the task asks for a requeue."""
    info = ExceptionInfo((type(rejection), rejection, rejection.__traceback__))
    celery_request(task, fields).on_failure(info, return_ok=True)


def _without_times(context: Any) -> Record:
    """Request raises for a time that it cannot read, which may be why the task has failed."""
    return {**vars(context), "eta": None, "expires": None}


def _drop(record: logging.LogRecord) -> bool:
    return False
