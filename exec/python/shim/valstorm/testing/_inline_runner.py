"""Plays the jobs of an inline block, one at a time."""

from __future__ import annotations

import asyncio
import threading
from contextvars import ContextVar
from functools import partial
from typing import Any, Awaitable, NamedTuple

from valstorm._progress import recorded
from valstorm._tasks.definition import Definition, registered
from valstorm.client._error import BelfryError
from valstorm.models import User
from valstorm.testing._code import Code
from valstorm.testing._failure import failure_of
from valstorm.testing._inline_django import sharing
from valstorm.testing._inline_queue import Job, Queue
from valstorm.testing._leader import Leader, Message
from valstorm.testing._played import Played
from valstorm.testing._worker import Worker

_in_job: ContextVar[bool] = ContextVar("valstorm.testing.in_job", default=False)


class Caller(NamedTuple):
    """An event loop that awaits the runner. The pools of the code under test belong to it."""

    loop: asyncio.AbstractEventLoop
    thread: threading.Thread


class Runner:
    def __init__(self, queue: Queue) -> None:
        self._queue = queue
        self._busy = threading.Lock()

    def is_calling(self) -> bool:
        """Whether the caller is the code of a job."""
        return _in_job.get()

    def run_due(self, caller: Caller | None, databases: list[Any]) -> None:
        """Returns at once while a job runs: the caller that runs that job also takes the others."""
        while self._queue.due:
            is_ours = self._busy.acquire(blocking=False)
            if not is_ours:
                return

            before = _in_job.set(True)
            try:
                with sharing(databases):
                    while self._queue.due:
                        self._run(self._queue.due.popleft(), caller)
            finally:
                _in_job.reset(before)
                self._busy.release()

    def _run(self, job: Job, caller: Caller | None) -> None:
        definition = _definitions().get(job.task)
        if job.status != "Queued" or definition is None:  # other functions are only recorded
            return

        job.status = "Processing"
        try:
            with recorded() as job._progress:
                played = self._play(definition, job, job._fields, caller)
        except BaseException as error:
            job.error = error
            raise
        else:
            job.error = played.error
            job.result = played._result
        finally:
            job.status = "Failed" if job.error else "Completed"

    def _play(self, definition: Definition, job: Job, fields: Message, caller: Caller | None) -> Played:
        """`fields` are those of the job's item, or of a call that the job makes."""

        def call(called: Definition, /, **data: Any) -> Any:
            with recorded():
                return self._play(called, job, {"data": data}, caller).result

        user = User(id=job._fields.get("running_user", "admin"))
        retry = fields.get("retry") or definition.settings.get("retry") or {}
        results = {name: partial(call, called) for name, called in _definitions().items()}
        leader = _Leader(self._queue, job.at, user.id, [], results, retry.get("max_attempts", 1))
        leader.handles = fields.get("handles")

        arguments = Code(definition), fields.get("data") or {}, user, fields.get("key"), leader
        worker = _WorkerOnLoop(caller, *arguments) if caller and definition.is_async else Worker(*arguments)
        played = worker.play()

        handler = definition.settings.get("on_failure")
        if handler and played.error is not None and not leader.handles:
            self._queue.add({
                "function": handler, "data": fields.get("data"), "after": "0s", "running_user": user.id,
                "handles": failure_of(played.error, definition.name, fields.get("key"), leader),
            })
        return played


class _Leader(Leader):
    """Turns the items that a run schedules into jobs."""

    def __init__(self, queue: Queue, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._queue = queue

    def new_item(self, function: str, item: Message, data: Message | None) -> str:
        due = {"run_date_time": item["at"]} if "at" in item else {"after": item["after"]}
        if item.get("time_zone"):
            due["time_zone"] = item["time_zone"]

        body = {"function": function, "data": data, "key": item["key"] or None, "again": item.get("again"), **due}
        return self._queue.add({**body, "running_user": self.user, "scheduled_by": self.run}).id

    def schedule(self, item: Message, data: Message | None) -> Message:
        try:
            return super().schedule(item, data)
        except BelfryError as error:
            return {"error": {"code": error.code, "message": error.message, "field": error.field}}


class _WorkerOnLoop(Worker):
    def __init__(self, caller: Caller, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._caller = caller

    def finish(self, value: Awaitable[Any]) -> Any:
        self.steps.thread = self._caller.thread
        return asyncio.run_coroutine_threadsafe(self.steps.execute(value), self._caller.loop).result()


def _definitions() -> dict[str, Definition]:
    """Of the tasks that tests define under one name, the newest counts."""
    return {definition.name: definition for definition in registered}
