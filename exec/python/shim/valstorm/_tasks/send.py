"""Stores the item of a task: in Belfry, or in the outbox of the caller's transaction."""

from __future__ import annotations

from valstorm._tasks import clients
from valstorm.client import _batched
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.client._request import Record, Request
from valstorm.client._session import Session


def send(body: Record, client: clients.AnyClient | None = None, transaction: object = None) -> str:
    """Takes the body of item.create, and returns the id of the item."""
    if transaction is None:
        return _finish(_create(clients.blocking(client), body))
    if clients.stand_in:
        return clients.stand_in.outbox(body)

    from valstorm.outbox._writer import add

    return add(body, transaction)


async def asend(body: Record, client: clients.AnyClient | None = None, transaction: object = None) -> str:
    if transaction is None:
        return await _create(clients.awaitable(client), body)
    if clients.stand_in:
        return clients.stand_in.outbox(body)

    from valstorm.outbox._writer import aadd

    return await aadd(body, transaction)


async def _create(session: Session, body: Record) -> str:
    def explain(error: BelfryError) -> None:
        if error.code == "not_found" and error.field == "function":
            error.message = "Belfry has no task %r: run belfry apply --app MODULE in its project" % body["function"]

    item = await _batched.enqueue(session, Request("item.create", body), explain)
    return str(item["id"])
