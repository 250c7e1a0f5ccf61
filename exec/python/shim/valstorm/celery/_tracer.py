"""Runs a task with Celery's own tracer, and turns its state into the outcome of the run."""

from __future__ import annotations

import logging
from datetime import datetime, timedelta, timezone
from typing import Any

from celery import signals, states
from celery.app import trace
from celery.app.task import Context
from celery.exceptions import MaxRetriesExceededError, Reject, Retry
from kombu.exceptions import EncodeError

from valstorm import _json, _sentry_support
from valstorm._application import mark_recorded
from valstorm._attempt import has_next_attempt
from valstorm._frames import locals_of
from valstorm._retry import Fail, Snooze
from valstorm._run import run
from valstorm.celery import _chords, _ignored_result, _successors, _unsent
from valstorm.celery._aborted import announce_revoked
from valstorm.celery._beat_hooks import add_headers
from valstorm.celery._item import time_of
from valstorm.celery._message import ARGUMENTS_ONLY, ENVELOPE, request_of
from valstorm.celery._request import announce_rejection, celery_request
from valstorm.celery._retries import WORK_ID, Retries, is_rerun, latest_message
from valstorm.celery._revoke import has_marker, is_revoked
from valstorm.celery._soft_limit import SoftLimit
from valstorm.client._request import Record

_TEXT_LENGTH_MAX = 4096  # of a reason, or of a repr in place of a result

_ABANDONED = "the task has raised Ignore, so its chord cannot finish: return or raise instead, and rerun it"
_LATE_POLL = "the chord has failed, so the last rerun of its members sends the body"

_RESULT = _json.Value("result", _json.RESULT.bytes_max, ValueError, ValueError, "")
_RESULT.warn = lambda _: None  # the result backend has the exact value

_logger = logging.getLogger("valstorm.celery")


class _TraceInfo(trace.TraceInfo):
    """Makes a RETRY of a failure after which Belfry continues the run. A FAILURE would end get() and call errbacks.

    If the leader fails the run all the same, its abort report tells the backend."""

    def __init__(self, state: str, retval: Any = None) -> None:
        self.retried_error = None
        self.has_wrong_result = _is_about_result(retval)
        if state == states.FAILURE and not self.has_wrong_result and has_next_attempt(retval):
            self.retried_error = retval
            state = states.RETRY
            retval = Retry("Belfry retries after %r" % retval, exc=retval)

        super().__init__(state, retval)


class Tracer:
    """Does the part of Celery's consumer that surrounds the tracer. worker is the sender of the worker signals."""

    def __init__(self, worker: Any) -> None:
        self._worker = worker
        self._app = worker.app
        self._soft_limit = SoftLimit()
        _unsent.install()

    def arguments_of(self, name: str, data: Record) -> tuple[list[Any], Record]:
        """Returns those that `run` would pass."""
        _check_origin(data)

        latest, _ = latest_message(data, run._spec.get("steps", []), run.id)
        request = request_of(self._app, name, latest, run.id)
        return request["args"], request["kwargs"]

    def run(self, name: str, data: Record) -> Any:
        _check_origin(data)

        task = self._app.tasks[name]
        retries = Retries(data)
        request = request_of(self._app, name, retries.data, run.id)
        if run.failure:  # an opaque body contains the canvas of the failed task, which must not continue
            request.update(callbacks=None, errbacks=None, chain=None, chord=None)

        request["hostname"] = self._worker.hostname
        is_redelivered = run.attempt > retries.first_attempt or "redeliveries" in request["properties"]
        request["delivery_info"]["redelivered"] = is_redelivered

        if WORK_ID in request["properties"]:
            run._spec["work_id"] = request["properties"][WORK_ID]

        with _successors.running(request, _ignored_result.has_caller(data)) as work:
            return self._run_request(task, data, retries, work)

    def _run_request(self, task: Any, data: Record, retries: Retries, work: _successors.Work) -> Any:
        request = work.request
        backend = self._app.backend
        _chords.watch(backend)
        _chords.watch(task.backend)

        is_retry = retries.first_attempt > 1
        discard = _discard_retry if run.attempt > 1 else _discard
        if request["expires"] and not is_retry and is_rerun():
            request["expires"] = None
        if request["expires"] and time_of(request["expires"]) < datetime.now(timezone.utc):
            return discard(task, request, "expired")
        if (is_retry or not is_rerun()) and is_revoked(backend, request):
            return discard(task, request, "revoked")
        if _chords.is_late_poll(backend, request):
            return _state(states.IGNORED, _LATE_POLL)

        seconds = data.get(ENVELOPE, {}).get("expires_after")  # of a schedule, whose start_within enforces it
        if seconds:
            request["expires"] = (run.scheduled_for + timedelta(seconds=seconds)).isoformat()

        entry = retries.data.get(ENVELOPE, {}).get("entry")
        if entry and run.trigger and not is_retry:
            add_headers(self._app, entry, request)

        if signals.task_received.receivers:
            self._send_received(task, request)

        with retries.intercepting(request):
            value, info, _, text = self._trace(task, request)

        if info and info.state == states.RETRY:
            if has_marker(self._app.backend, request["id"]):
                return _discard_retry(task, request, "revoked")

            _logger.info("%s", info.retval)  # an exception may quote a secret, which steps and results would not mask
            retries.snooze(_text(str(info.retval)), info.retval)
        retries.send()  # also if the task has caught Celery's Retry

        if info is None and is_rerun():
            _chords.list_older_failure(task.backend, request)
        if info is None:
            return None if _ignored_result.is_ignored(task, work) else _storable(value, text)
        if isinstance(info.retried_error or info.retval, task.throws or ()):
            _sentry_support.skip(info.retried_error or info.retval)

        _drop_arguments(info.retried_error or info.retval)
        if info.has_wrong_result:
            return _json.Unstorable(mark_recorded(_json.ResultNotJSON(_json.conversion_failure(info.retval))))
        if info.retried_error is not None:
            raise info.retried_error
        if info.state == states.RETRY:
            return _state(states.RETRY, "the task raised Retry")
        if info.state == states.IGNORED and _chords.is_abandoned(task.backend, work):
            raise mark_recorded(Fail(_ABANDONED)) from info.retval
        if info.state == states.IGNORED:
            return _state(states.IGNORED, str(info.retval) or "the task raised Ignore")
        if info.state == states.REJECTED and info.retval.requeue and task.acks_late:  # as on Celery
            raise Snooze("the task raised Reject with requeue", after=0, hold=None)
        if info.state == states.REJECTED and not has_next_attempt(info.retval):
            announce_rejection(task, request, info.retval)
        raise mark_recorded(info.retval)

    def _trace(self, task: Any, request: Record) -> Any:
        if task.__trace__ is None:  # Sentry replaces build_tracer in its module
            task.__trace__ = trace.build_tracer(
                task.name, task, hostname=self._worker.hostname, app=self._app, Info=_TraceInfo,
            )

        _, seconds = request["timelimit"] or (None, None)
        seconds = seconds or task.soft_time_limit or self._worker.soft_time_limit
        arguments = (request["id"], request["args"], request["kwargs"], request)
        try:
            return self._soft_limit.call(seconds, task.__trace__, *arguments)
        except Reject as rejection:  # of the tracer itself
            return None, _TraceInfo(states.REJECTED, rejection), None, None

    def _send_received(self, task: Any, request: Record) -> None:
        received = celery_request(task, request)
        signals.task_received.send(sender=self._worker, request=received)
        request.update(received.request_dict)


def _check_origin(data: Record) -> None:
    if run.data_from in ARGUMENTS_ONLY and ENVELOPE in data:
        raise TypeError("the data of a rule's message, call() or schedule() may not contain _celery: remove it")


def _is_about_result(error: Any) -> bool:
    """Whether Celery's tracer has failed to serialize a result. A task raises the same class for a wrong delay()."""
    is_of_pickle = type(error).__name__ == "StatementError"  # of the database backend; an outage raises a subclass
    if not (isinstance(error, EncodeError) or is_of_pickle) or error.__traceback__ is None:
        return False
    return bool(locals_of(error.__traceback__.tb_frame).get("state") == states.SUCCESS)


def _drop_arguments(error: Any) -> None:
    """Celery lists all arguments in the message of this error, and alerts show it. The backend has it whole."""
    if isinstance(error, MaxRetriesExceededError) and str(error).startswith("Can't retry "):
        error.args = (str(error).partition(" args:")[0],)


def _discard(task: Any, request: Record, reason: str) -> Record:
    announce_revoked(task, Context(request), reason)
    return _state(states.REVOKED, reason)


def _discard_retry(task: Any, request: Record, reason: str) -> Record:
    """The task has begun and has not succeeded, so its run must not complete."""
    _discard(task, request, reason)
    raise mark_recorded(Fail("the retry of the task is " + reason))


def _state(state: str, reason: str) -> Record:
    return {"state": state, "reason": _text(reason)}


def _storable(value: Any, its_repr: str) -> Any:
    """The task has succeeded, so a value that Belfry cannot store must not fail its run."""
    try:
        return _json.decode_own(_json.encode(value, _RESULT).decode())
    except Exception:
        return _text(its_repr)


def _text(text: str) -> str:
    return text[:_TEXT_LENGTH_MAX].encode(errors="backslashreplace").decode()
