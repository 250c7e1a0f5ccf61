"""An item.create within a batch."""

from __future__ import annotations

import json
from collections.abc import Hashable
from typing import Callable

from valstorm import _batch
from valstorm._batch import Entry
from valstorm._replay.enqueues import Enqueue
from valstorm.client import _executor
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.client._ids import new_item_id
from valstorm.client._request import Record, Request
from valstorm.client._session import Session

Send = Callable[[Request], Record]

_ADDED_BYTES_MAX = 1000  # an id, a trace and separators

# They make two enqueues the same. Times may differ in a replay.
_IDENTIFYING = ("function", "data", "key", "id", "running_user")


class ItemEntry(Entry):
    """Its item has an id from the start. So a single request after a lost response stores no second item."""

    def __init__(self, route: Hashable, send: Send, request: Request) -> None:
        super().__init__((route, _executor.takes(request)), len(request.body) + _ADDED_BYTES_MAX)
        self._send = send
        self._trace = request.trace

        self.fields: Record = json.loads(request.body)  # a copy, since a loop may change its data
        self.fields.setdefault("id", new_item_id())

    def send_many(self, entries: list[ItemEntry]) -> list[Record] | None:
        items = [{**entry.fields, "trace": entry._trace} if entry._trace else entry.fields for entry in entries]
        request = Request("item.create_many", {"items": items, "stop_at_error": True})
        request.trace = {}

        try:
            results: list[Record] = self._send(request)["results"]
        except BelfryError as error:
            if error.code in ("timeout", "unavailable", "unauthorized"):
                raise
            return None  # each item then goes alone, and gets its own error

        return results if "id" in results[-1] else results[:-1]

    def send_alone(self) -> Record:
        return self._send(Request("item.create", self.fields))


def content_of(fields: Record) -> bytes:
    """Takes the body of item.create, as plain JSON. See Enqueue."""
    return json.dumps([fields.get(name) for name in _IDENTIFYING], sort_keys=True).encode()


async def enqueue(session: Session, request: Request) -> Record:
    """Like `create`, for an item_request, except that a replay gets the item of an earlier attempt."""
    with Enqueue(lambda: content_of(request.fields)) as once:
        if once.first is None:
            item = await create(session, request)
            if "id" in item:
                once.remember([item["id"], item.get("run_date_time")])
            return item

    id, due = once.first
    fields = request.fields
    item = {name: fields[name] for name in ("name", "data", "key", "priority") if name in fields}
    return {**item, "id": id, "function": {"name": fields["function"]}, "status": "Pending", "run_date_time": due}


async def create(session: Session, request: Request, explain: Callable[[BelfryError], None] | None = None) -> Record:
    """Sends an item.create, or adds it to the caller's batch. `explain` may change its error."""

    async def send(through: Session, sent: Request) -> Record:
        try:
            return await through.enqueue(sent)
        except BelfryError as error:
            if explain:
                explain(error)
            raise

    batch = _batch.current()
    if batch is None or type(session) is not Session:  # the doubles of valstorm.testing take each item at once
        return await send(session, request)

    if request.has_own_id:  # only a request of its own can have that id
        await session.flush_batch()
        return await send(session, request)

    entry = ItemEntry(session.settings, lambda sent: _finish(send(session.blocking(), sent)), request)
    if session.is_async():
        await _batch.aadd(batch, entry)
    else:
        _batch.add(batch, entry)
    return {"id": entry.fields["id"], "name": entry.fields["name"], "status": "Pending"}
