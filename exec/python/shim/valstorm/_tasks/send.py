"""Stores the item of a task: in Belfry, or in the outbox of the caller's transaction."""

from __future__ import annotations

from typing import NamedTuple

from valstorm._replay.enqueues import Enqueue
from valstorm._tasks import clients
from valstorm.client import _batched
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.client._request import Record, Request
from valstorm.client._session import Session


class Sent(NamedTuple):
    id: str  # of the item
    is_new: bool  # False in a replay, if an earlier attempt has sent it


def send(body: Record, client: clients.AnyClient | None = None, transaction: object = None) -> Sent:
    """Takes the body of item.create. A replay writes a row of the outbox again, since its transaction may have rolled
    back. The row has the first id, so Belfry ignores a duplicate."""
    with Enqueue(lambda: _batched.content_of(body)) as enqueue:
        id = enqueue.first
        if transaction is not None:
            id = _add({**body, "id": id} if id else body, transaction)
        elif id is None:
            id = _finish(_create(clients.blocking(client), body))
        return _sent(enqueue, id)


async def asend(body: Record, client: clients.AnyClient | None = None, transaction: object = None) -> Sent:
    with Enqueue(lambda: _batched.content_of(body)) as enqueue:
        id = enqueue.first
        if transaction is not None:
            id = await _aadd({**body, "id": id} if id else body, transaction)
        elif id is None:
            id = await _create(clients.awaitable(client), body)
        return _sent(enqueue, id)


def _sent(enqueue: Enqueue, id: str) -> Sent:
    is_new = enqueue.first is None
    if is_new:
        enqueue.remember(id)
    return Sent(id, is_new)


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


async def _create(session: Session, body: Record) -> str:
    def explain(error: BelfryError) -> None:
        if error.code == "not_found" and error.field == "function":
            error.message = "Belfry has no task %r: run belfry apply --app MODULE in its project" % body["function"]

    item = await _batched.create(session, Request("item.create", body), explain)
    return str(item["id"])
