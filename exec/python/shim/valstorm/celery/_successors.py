"""Marks the messages to which a task hands its work on, so that their end counts for its schedule.

A task hands its work on if it sends a message that ends in its own task id: a retry as another item, or the canvas of
replace. The sender of a beat entry does so with any message. A redelivery continues the work of the run that has
crashed. Each message on that way has the property belfry_work, which node/command/successor.go reads:

    run         the run that has begun the work
    until       the id of the task that ends it; null for the message's own, which may be the id of its run
    decides     its failure is that of the work; false for the members of a chord, whose failures come together
    succeeds    its sender has not done the work by completing
    has_caller  a caller waits for the result of the task that ends it; absent if false
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

from valstorm._run import run
from valstorm.client._request import Record

WORK = "belfry_work"
UNLOCK = "celery.chord_unlock"


class Work:
    """The work of the running task."""

    def __init__(self, request: Record, has_caller: bool) -> None:
        self.request = request
        self.inherited = None if run.failure else _inherited_by(request)
        self._has_caller = has_caller

        self.is_sender = False
        self.has_served_chord = False  # it has counted itself in a chord, or has sent a task that will

        # The task whose end is told to the result backend, and the run that repeats it. A queued item has no run.
        self.origin: Record = {"task": request["task"], "run": run.id}

    def answers_caller(self) -> bool:
        """Whether a caller gets the result of the running task from Belfry."""
        if self.inherited:
            return bool(self.inherited.get("has_caller")) and self.inherited["until"] == self.request["id"]
        return self._has_caller

    def ended_by(self, signature: Record) -> Record | None:
        """Returns the inherited work if the signature leads to its end. A retried member inherits its own work."""
        return self.inherited if self.inherited and _leads_to(self.inherited["until"], signature) else None

    def of_message(self, task: str, task_id: str, canvas: Record) -> Record | None:
        """Returns the property of a message that the task sends, or None if that message is other work."""
        own_id = self.request["id"]
        is_polling = self.request["task"] == UNLOCK  # each of its retries is an item

        work = self.inherited or {"run": run.id, "until": task_id if self.is_sender else own_id, "decides": True}
        is_last = task_id == work["until"]
        if is_polling and not self.inherited or not (is_last or _leads_to(work["until"], canvas)):
            return None

        decides = is_last or task != UNLOCK and not is_in_chord(canvas)
        succeeds = work["decides"] or task_id == own_id and not is_polling
        handed = {"run": work["run"], "until": work["until"], "decides": decides, "succeeds": succeeds}
        if work.get("has_caller", self._has_caller):
            handed["has_caller"] = True
        return handed


def _inherited_by(request: Mapping[str, Any]) -> Record | None:
    work = request["properties"].get(WORK)
    return {**work, "until": work["until"] or request["id"]} if work else None


_current: ContextVar[Work | None] = ContextVar("work", default=None)


@contextmanager
def running(request: Record, has_caller: bool) -> Iterator[Work]:
    work = Work(request, has_caller)
    token = _current.set(work)
    try:
        yield work
    finally:
        _current.reset(token)


def current() -> Work | None:
    return _current.get()


def hand_on_any() -> None:
    """Says that the running task only sends the message that does its work."""
    work = _current.get()
    if work:
        work.is_sender = True


def speak_for(task: str, run_id: str | None) -> None:
    """Says that the running task reports the end of another."""
    work = _current.get()
    if work:
        work.origin = {"task": task, "run": run_id}


def end_for(request: Mapping[str, Any]) -> None:
    """Says that the running task ends the chord of an aborted one. The failure of that chord then ends its work."""
    work = _current.get()
    if work:
        work.inherited = _inherited_by(request)


def mark(message: Record, body: Any) -> None:
    """Takes a message of kombu, and its body before serialization."""
    work = _current.get()
    if work is None or body is None:
        return

    headers = message["headers"]
    args, _, canvas = body
    work.has_served_chord |= is_in_chord(canvas)
    if headers["task"] == UNLOCK:
        canvas = {"chord": args[1:]}

    handed = work.of_message(headers["task"], headers["id"], canvas)
    if handed:
        message["properties"][WORK] = handed


def mark_redelivery(properties: Record, crashed_run: str) -> None:
    """Takes the properties of the crashed message. Its sender only reports the crash, so it has no work to hand on."""
    work = properties.get(WORK) or {"run": crashed_run, "until": None, "decides": True}
    properties[WORK] = {**work, "succeeds": False}


def is_in_chord(canvas: Mapping[str, Any]) -> bool:
    """Whether a chord waits for a task, or for the end of its chain."""
    return bool(canvas.get("chord")) or any("chord" in link["options"] for link in canvas.get("chain") or ())


def _leads_to(task_id: str, canvas: Any) -> bool:
    if isinstance(canvas, (list, tuple)):
        return any(_leads_to(task_id, part) for part in canvas)
    if not isinstance(canvas, Mapping):
        return False
    if "task" not in canvas:
        return _leads_to(task_id, [canvas.get("chord"), canvas.get("chain")])

    options = canvas.get("options") or {}
    if canvas.get("subtask_type") not in ("chain", "group", "chord"):
        return options.get("task_id") == task_id or _leads_to(task_id, options.get("chord"))

    parts = canvas.get("kwargs") or {}
    last = list(parts["tasks"])[-1:] if canvas["subtask_type"] == "chain" else parts.get("body")
    return _leads_to(task_id, [last, options.get("chord")])
