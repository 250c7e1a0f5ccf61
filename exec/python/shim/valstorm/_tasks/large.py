"""Builds the item of a task whose arguments may be too large for it."""

from __future__ import annotations

import asyncio
import functools
from typing import Any

from valstorm import _confidential
from valstorm._json import DATA, compact
from valstorm._run import current
from valstorm._schedule import ScheduleRefused
from valstorm._tasks import clients
from valstorm.client import _upload
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.client._item import item_request
from valstorm.client._request import Record, Request
from valstorm.client._session import Session

# Each sender gives only the options that it has.
_request = functools.partial(
    item_request, after=None, at=None, key=None, again=None, user=None, priority=None, request_id=None
)


def request_of(
    function: str, data: Record, client: clients.AnyClient | None = None, transaction: object = None, **options: Any
) -> Request:
    """Like `item_request`. Large values become files, except for an outbox: that must work without Belfry."""
    if request := _request_if_small(function, data, transaction, options):
        return request
    return _request(function, _finish(_with_references(clients.blocking(client), function, data)), **options)


async def arequest_of(
    function: str, data: Record, client: clients.AnyClient | None = None, transaction: object = None, **options: Any
) -> Request:
    if request := _request_if_small(function, data, transaction, options):
        return request
    return _request(function, await _with_references(clients.awaitable(client), function, data), **options)


def scheduled_data(function: str, data: Record) -> Record:
    """Returns the data for valstorm.schedule, and raises as that does."""
    if _fits(data):
        return data

    try:
        return _finish(_with_references(clients.blocking(), function, data))
    except BelfryError as error:
        if error.code == "too_large":
            raise ValueError(error.message) from None
        if error.code == "forbidden":
            raise ScheduleRefused(error.code, error.message, error.field) from None
        raise


async def ascheduled_data(function: str, data: Record) -> Record:
    """Like aio.schedule, it takes a thread only if other runs need the loop."""
    if current.get() is None or _fits(data):
        return scheduled_data(function, data)
    return await asyncio.to_thread(scheduled_data, function, data)


def _fits(data: Record) -> bool:
    return len(compact(data).encode()) <= DATA.bytes_max


def _request_if_small(function: str, data: Record, transaction: object, options: Record) -> Request | None:
    try:
        return _request(function, data, **options)
    except BelfryError as error:
        if error.code != "too_large" or transaction is not None:
            raise
    return None


async def _with_references(session: Session, function: str, data: Record) -> Record:
    _upload.check_size(function, len(compact(data).encode()))

    declared = await _upload.confidential_names(session.enqueue, function)
    staying = {*data.get(_confidential.FIELD, ()), *declared.get(function, ())}

    data = dict(data)
    chosen = _upload.choose(data, [_upload.Field(data, name) for name in data if name not in staying])
    if chosen is None and not staying.isdisjoint(data):
        _upload.refuse_confidential(function)

    await _upload.move(session.enqueue, function, chosen)
    return data
