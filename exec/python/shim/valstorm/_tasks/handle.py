"""The handle of an enqueued task."""

from __future__ import annotations

from datetime import timedelta
from functools import cached_property
from math import inf
from time import monotonic
from typing import Generic, Literal, TypeVar, cast

from valstorm._progress import Progress
from valstorm._schedule import Scheduled
from valstorm._tasks import clients
from valstorm._tasks.definition import Definition
from valstorm._tasks.item import task_names
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.client._request import Record, Request
from valstorm.client._session import ENDED, Session
from valstorm.client._settings import seconds

T = TypeVar("T", covariant=True)

Status = Literal["Pending", "Queued", "Processing", "Completed", "Failed", "Canceled"]

# Between two looks for an item that is still in the outbox, in seconds. It doubles.
_PAUSE_FIRST = 0.05
_PAUSE_MAX = 1.0

_PENDING = "%s has not arrived from the outbox: commit its transaction, and check that an application executor runs"


class TaskFailed(Exception):
    """Raised by `TaskHandle.result` when the run has failed or was canceled.

    - `id`: the id of the item.
    - `status`: "Failed" or "Canceled".
    - `type`, `message` and `traceback`: those of the run's last error. After a cancel, `message` is its reason.
    """

    def __init__(self, id: str, status: str, type: str, message: str, traceback: str = "") -> None:
        super().__init__(id, status, type, message, traceback)
        self.id = id
        self.status = status
        self.type = type
        self.message = message
        self.traceback = traceback

    def __str__(self) -> str:
        return ": ".join(filter(None, (self.id, self.type, self.message)))


class TaskHandle(Generic[T]):
    """An enqueued task. `id` is the id of its item, from which `Task.handle` makes a handle again.

    Each method asks Belfry, and raises `BelfryError` if that fails. The methods that begin with `a` are for `await`.
    """

    def __init__(self, id: str, definition: Definition, client: clients.AnyClient | None, pending: bool) -> None:
        self.id = id
        self._definition = definition
        self._client = client
        self._pending = pending  # Belfry may not have the item yet

    def __repr__(self) -> str:
        return "TaskHandle(%r, task=%r)" % (self.id, self._definition.name)

    def status(self) -> Status:
        """Returns the status of the item, or "Pending" while it has not arrived from the outbox."""
        return cast(Status, _finish(self._item(clients.blocking(self._client)))["status"])

    def progress(self) -> Progress | None:
        """Returns `done`, `total` and `note` of the run's last `valstorm.progress`, or `None`."""
        return Progress.of(_finish(self._item(clients.blocking(self._client))))

    def result(self, timeout: str | float | timedelta | None = None) -> T:
        """Waits for the end of the run, and returns its result as the annotated type, or raises `TaskFailed`.

        After `timeout`, it raises a `BelfryError` with the code "timeout", and the run continues. A result with a
        secret is only for the user who has enqueued the task: others get the code "forbidden".
        """
        return _finish(self._result(clients.blocking(self._client), timeout))

    def cancel(self, reason: str | None = None) -> bool:
        """Cancels the item, and stops its code. Returns `False` if the run has completed or failed before."""
        return _finish(self._cancel(clients.blocking(self._client), reason))

    async def astatus(self) -> Status:
        """Like `status`."""
        return cast(Status, (await self._item(clients.awaitable(self._client)))["status"])

    async def aprogress(self) -> Progress | None:
        """Like `progress`."""
        return Progress.of(await self._item(clients.awaitable(self._client)))

    async def aresult(self, timeout: str | float | timedelta | None = None) -> T:
        """Like `result`."""
        return await self._result(clients.awaitable(self._client), timeout)

    async def acancel(self, reason: str | None = None) -> bool:
        """Like `cancel`."""
        return await self._cancel(clients.awaitable(self._client), reason)

    async def _item(self, session: Session, end: float = inf) -> Record:
        """An id may come from a URL, so the handle of one task must not read or cancel the item of another."""
        try:
            item = await session._send(Request("item.get", {"id": self.id}), end)
        except BelfryError as error:
            if error.code == "not_found" and self._pending:
                return {"status": "Pending"}
            raise

        self._pending = False  # from now on, not_found means pruned
        if self._definition.name not in task_names(item):
            message = "%s is not an item of %s: use the handle of its own task, and give each task its own keys"
            raise BelfryError("not_found", message % (self.id, self._definition.name), "id")
        return item

    async def _result(self, session: Session, timeout: str | float | timedelta | None) -> T:
        end = inf if timeout is None else monotonic() + seconds("timeout", timeout)
        item = await self._arrival(session, end)
        if item["status"] not in ENDED:
            item = await session.wait(item, round(max(end - monotonic(), 0), 3))

        if item["status"] == "Canceled":
            raise TaskFailed(self.id, "Canceled", "Canceled", item.get("cancel_reason", ""))
        if item["status"] == "Failed":
            error = item.get("error", {})
            raise TaskFailed(self.id, "Failed", *(error.get(name, "") for name in ("type", "message", "traceback")))
        if "result" in item.get("hidden", ()):
            raise BelfryError("forbidden", "your role may not see the result of %s: use another token" % self.id)
        if "result" in item.get("masked", ()):
            item = await session.ask("item.get", {"id": self.id, "decrypt": True})
        return cast(T, self._definition.contract.decode_result(item.get("result")))

    async def _arrival(self, session: Session, end: float) -> Record:
        pause = _PAUSE_FIRST
        while True:
            item = await self._item(session, end)
            if item["status"] != "Pending":
                return item
            if monotonic() >= end:
                raise BelfryError("timeout", _PENDING % self.id)

            await session.network.sleep(min(pause, max(end - monotonic(), 0)))
            pause = min(2 * pause, _PAUSE_MAX)

    async def _cancel(self, session: Session, reason: str | None) -> bool:
        item = await self._item(session)
        if item["status"] == "Pending":
            raise BelfryError("not_found", _PENDING % self.id, "id")

        while item["status"] not in ENDED:
            operation = "run.cancel" if item.get("run") else "item.cancel"
            try:
                record = await session.ask(operation, {"id": item.get("run") or item["id"], "reason": reason or ""})
                return bool(record["status"] not in ("Completed", "Failed"))
            except BelfryError:
                status = item["status"]
                item = await self._item(session)
                if item["status"] == status:  # else it has started or ended meanwhile
                    raise
        return bool(item["status"] == "Canceled")


class ScheduledHandle(TaskHandle[T]):
    """The handle of `Task.schedule` within a batch. The leader chooses the id, so reading it waits for the item."""

    def __init__(self, scheduled: Scheduled, definition: Definition) -> None:
        self._scheduled = scheduled
        self._definition = definition
        self._client = None
        self._pending = False

    @cached_property
    def id(self) -> str:  # type: ignore[override]
        return self._scheduled.id
