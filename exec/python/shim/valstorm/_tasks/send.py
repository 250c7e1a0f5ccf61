"""Stores the item of a task: in Belfry, or in the outbox of the caller's transaction."""

from __future__ import annotations

from typing import NamedTuple

from valstorm._replay.enqueues import Enqueue
from valstorm._tasks import clients
from valstorm.client import _batched
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.client._own_key import refuse_own_key
from valstorm.client._request import Record, Request
from valstorm.client._session import Session


class Sent(NamedTuple):
    id: str  # of the item
    is_new: bool  # False in a replay, if an earlier attempt has sent it


def send(request: Request, client: clients.AnyClient | None = None, transaction: object = None) -> Sent:
    """Takes an item_request. A replay writes a row of the outbox again, since its transaction may have rolled
    back. The row has the first id, so Belfry ignores a duplicate."""
    with Enqueue(lambda: _batched.content_of(request.fields)) as enqueue:
        id = enqueue.first
        if transaction is not None:
            id = _add(_row_of(request, id), transaction)
        elif id is None:
            id = _finish(_create(clients.blocking(client), request))
        return _sent(enqueue, id)


async def asend(request: Request, client: clients.AnyClient | None = None, transaction: object = None) -> Sent:
    with Enqueue(lambda: _batched.content_of(request.fields)) as enqueue:
        id = enqueue.first
        if transaction is not None:
            id = await _aadd(_row_of(request, id), transaction)
        elif id is None:
            id = await _create(clients.awaitable(client), request)
        return _sent(enqueue, id)


def _sent(enqueue: Enqueue, id: str) -> Sent:
    is_new = enqueue.first is None
    if is_new:
        enqueue.remember(id)
    return Sent(id, is_new)


def _row_of(request: Request, id: str | None) -> Record:
    row = dict(request.fields)
    if request.has_own_id:
        row["request_id"] = request.id
    if id:
        row["id"] = id
    return row


def _add(body: Record, transaction: object) -> str:
    if clients.stand_in:
        return clients.stand_in.outbox(body)

    from valstorm.outbox._writer import add

    return add(body, transaction)


async def _aadd(body: Record, transaction: object) -> str:
    if clients.stand_in:
        return clients.stand_in.outbox(body)

    from valstorm.outbox._writer import aadd

    return await aadd(body, transaction)


async def _create(session: Session, request: Request) -> str:
    task = request.fields["function"]
    if "key" in request.fields:
        refuse_own_key(request.verb, request.fields)  # a key such as a UUID is a string only now

    def explain(error: BelfryError) -> None:
        if error.code == "not_found" and error.field == "function":
            error.message = "Belfry has no task %r: run belfry apply --app MODULE in its project" % task

    item = await _batched.create(session, request, explain)
    return str(item["id"])
