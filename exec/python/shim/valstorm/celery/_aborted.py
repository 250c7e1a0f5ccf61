"""Tells the result backend of the ends that Celery's tracer has not seen, as the parent of a prefork worker does.

For each such end, the leader creates an item of a task that `register` adds. node/command/abort.go has its data.
"""

from __future__ import annotations

import logging
import signal
from typing import Any

from billiard.einfo import ExceptionInfo
from celery import Task, signals, states
from celery.app.task import Context
from celery.backends.base import DisabledBackend
from celery.exceptions import ChordError, TaskError, TaskRevokedError, TimeLimitExceeded, WorkerLostError

from valstorm import _sentry_support
from valstorm._attempt import CRASHES
from valstorm._retry import Fail
from valstorm._run import run
from valstorm.celery._chords import list_unpolled, with_id
from valstorm.celery._item import NAME_LENGTH_MAX
from valstorm.celery._message import ARGUMENTS_ONLY, ENVELOPE, bare_request, name_of, request_of
from valstorm.celery._request import call_timeout_handlers, stores_errors
from valstorm.celery._retries import WORK_ID, latest_message
from valstorm.celery._successors import end_for, mark_redelivery, speak_for
from valstorm.client._executor import create_in_run
from valstorm.client._request import Record

SHARED_HANDLER = "belfry.aborted"  # for Celery's built-in tasks, which all applications share

# Every application executor serves this pool. The retries outlast a backend that is down for most of a day.
_SETTINGS = {
    "pool": "belfry", "timeout": "5m", "on_executor_loss": "retry",
    "retry": {"max_attempts": 100, "backoff": "1s", "multiplier": 2, "max_backoff": "15m"},
}

_REDELIVERIES_MAX = 3  # as after lost executors; Celery would repeat a crashing task forever

_log = logging.getLogger("celery.worker.request")  # where Celery reports these failures, and Sentry finds them


def register(app: Any) -> None:
    def aborted(**report: Any) -> Record:
        """Tells the result backend that a task has timed out, crashed or was canceled."""
        return _handle(app, report)

    for name in (handler_of(app), SHARED_HANDLER):
        app.task(
            aborted, name=name, base=Task, shared=False, lazy=False, ignore_result=True,
            store_errors_even_if_ignored=False, belfry_settings=_SETTINGS,
        )


def handler_of(app: Any) -> str:
    """Each application has its own, since each has its own backend."""
    return "%s.%s" % (SHARED_HANDLER, name_of(app))


def announce_revoked(task: Any, context: Any, reason: str) -> None:
    """reason is revoked, terminated or expired."""
    # Unlike mark_as_revoked, this also ends the rest of a chain, for whose last task the caller waits.
    _store(task, context, TaskRevokedError(reason), states.REVOKED)

    terminated = reason == "terminated"
    signum = signal.SIGTERM if terminated else None
    signals.task_revoked.send(task, request=context, terminated=terminated, signum=signum, expired=reason == "expired")


def _handle(app: Any, report: Record) -> Record:
    if report.get("data_from") in ARGUMENTS_ONLY or run.data_from in ARGUMENTS_ONLY:
        (report.get("data") or {}).pop(ENVELOPE, None)
    if run.data_from not in ARGUMENTS_ONLY:  # steps contain envelopes too
        report["data"], _ = latest_message(report.get("data") or {}, report.get("steps", []), report["run"])

    task = task_named(app, report["task"])
    context = Context(_request(app, report), hostname=app.current_task.request.hostname, called_directly=False)
    error = _exception(report)
    speak_for(task.name, None if report.get("unstarted") else report["run"])
    end_for(vars(context))

    if task.name == "celery.chord_unlock":
        return _fail_chord(app, context.args[0], with_id(app.signature(context.args[1])), error)

    state = _recorded_state(task.backend, context.id, error)
    if state:
        return {"task_id": context.id, "state": state, "unchanged": True}

    if isinstance(error, TaskRevokedError):
        announce_revoked(task, context, str(error))
        return {"task_id": context.id, "state": states.REVOKED}

    if _wants_redelivery(task, context, report):
        _log.error("Task %s[%s] crashed, and is sent again: %r", task.name, context.id, error)
        return {"task_id": context.id, "redelivered_as": _redeliver(app, context, report)}

    with _sentry_support.tagging(report["task"], report["run"], will_retry=False):
        announce_failure(task, context, error)

    _sentry_support.await_delivery()  # the worker does that only after a run that fails
    return {"task_id": context.id, "state": states.FAILURE}


def task_named(app: Any, name: str) -> Any:
    """A plain task stands for one that only another version of the application has."""
    if name in app.tasks:
        return app.tasks[name]

    unknown: Any = type("Unknown", (Task,), {"name": name})
    unknown.bind(app)
    return unknown()


def _request(app: Any, report: Record) -> Record:
    """Reads as much as it can, since unreadable data may be why the task has failed."""
    name = report["task"]
    data = report.get("data") or {}
    try:
        return request_of(app, name, data, report["run"])
    except Exception:
        pass

    try:
        request = {**bare_request(name, data, report["run"]), **data[ENVELOPE].get("canvas", {})}
    except Exception:
        request = bare_request(name, {}, report["run"])
    return {**request, "args": [], "kwargs": {}}


def _exception(report: Record) -> Exception:
    if report["cause"] != "failed":
        return TaskRevokedError({"stopped": "terminated", "expired": "expired"}.get(report["cause"], "revoked"))
    if report["error"] == "Timeout":
        return TimeLimitExceeded(report.get("timeout"))

    kind = WorkerLostError if report["error"] in (*CRASHES, "ExecutorLost") else TaskError
    return kind("%s: %s" % (report["error"], report["reason"]))


def _recorded_state(backend: Any, task_id: str, error: Exception) -> str | None:
    """Returns the final state that the task has reached before its abort. A chord has counted that state already."""
    if isinstance(backend, DisabledBackend):
        return None

    meta = backend.get_task_meta(task_id, cache=False)
    if run.attempt > 1 and repr(meta["result"]) == repr(error):  # the last attempt stored it, but not in the chord
        return None
    return meta["status"] if meta["status"] in states.READY_STATES else None


def _store(task: Any, context: Any, error: Exception, state: str) -> None:
    store_result = stores_errors(task, context)
    task.backend.mark_as_failure(
        context.id, error, request=context, store_result=store_result, call_errbacks=False, state=state,
    )


def announce_failure(task: Any, context: Any, error: Exception) -> None:
    """It has the order of Celery's Request.on_failure, but an errback that raises does not hide the failure."""
    failures = []
    is_sent = False
    try:
        raise error  # backends and receivers read the current exception
    except Exception:
        info = ExceptionInfo()
        _store(task, context, error, states.FAILURE)
        _log.error("Task %s[%s] failed: %r", task.name, context.id, error, exc_info=(type(error), error, None))

        try:
            if context.errbacks:
                task.backend._call_task_errbacks(context, error, None)
        except Exception as failure:
            failures.append(("an errback", failure))

        try:
            is_sent = isinstance(error, TimeLimitExceeded) and call_timeout_handlers(task, context, error.args[0])
        except Exception as failure:
            failures.append(("a handler", failure))

        if not is_sent:
            signals.task_failure.send(
                task, task_id=context.id, exception=error, args=context.args, kwargs=context.kwargs,
                traceback=error.__traceback__, einfo=info,
            )

    if failures:  # a retry would repeat all of the above
        what, first = failures[0]
        raise Fail("%s of %s has raised %r" % (what, task.name, first)) from first


def _fail_chord(app: Any, group_id: str, body: Any, cause: Exception) -> Record:
    """Without the task that polls its header, a chord would never send its body."""
    error = ChordError("celery.chord_unlock has ended with %r" % cause)
    state = _recorded_state(app.backend, body.id, error)
    if state:
        return {"task_id": body.id, "state": state, "unchanged": True}

    try:
        raise error
    except ChordError:
        app.backend.chord_error_from_stack(body, error)

    list_unpolled(app.backend, group_id, body)
    return {"task_id": body.id, "state": states.FAILURE}


def _wants_redelivery(task: Any, context: Any, report: Record) -> bool:
    """The leader itself retries after a lost executor, and before a failure handler."""
    if report.get("final") or not (task.acks_late and task.reject_on_worker_lost):
        return False
    return report["error"] in CRASHES and context.properties.get("redeliveries", 0) < _REDELIVERIES_MAX


def _redeliver(app: Any, context: Any, report: Record) -> str | None:
    data = report.get("data") or {}
    envelope = data.setdefault(ENVELOPE, {})
    envelope["app"] = name_of(app)

    properties = envelope.setdefault("properties", {})
    properties["redeliveries"] = properties.get("redeliveries", 0) + 1
    if "work_id" in report:
        properties.setdefault(WORK_ID, report["work_id"])
    mark_redelivery(properties, report["run"])

    fields = {
        "function": report["task"], "name": str(context.id)[:NAME_LENGTH_MAX], "after": "0s", "data": data,
        "key": "%s/%s" % (context.id, report["run"]), "again": "keep", "request_id": run.id,
        **{name: report[name] for name in ("pool", "priority") if name in report},
    }
    if "timeout" in report:
        fields["timeout"] = "%dms" % round(report["timeout"] * 1000)

    item = create_in_run(fields)
    return item["id"] if item else None
