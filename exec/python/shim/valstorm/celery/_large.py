"""Keeps the large arguments, canvas or body of a message in files. valstorm/_large.py has the format."""

from __future__ import annotations

import base64
import zlib
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from typing import Callable

from kombu import compression
from kombu.exceptions import OperationalError

from valstorm import _large
from valstorm._json import DATA, compact
from valstorm._large import ENVELOPE
from valstorm.celery._broker import Broker
from valstorm.client import _executor, _upload
from valstorm.client._entity import _finish
from valstorm.client._error import BelfryError
from valstorm.client._request import Record, Request

_MOVABLE = ("args", "kwargs", "canvas", "body")  # of the envelope; the leader reads its other fields

# In bytes:
_PORTION = 64 << 10
_INFLATED_MAX = 4 << 20  # the leader inflates no more to check a token's functions


def with_references(broker: Broker, task: str, forms: Iterable[Record]) -> Record:
    """Uploads the large values of the first form whose rest fits an item, and returns that form."""
    with _as_on_other_brokers():
        confidential = _finish(_upload.confidential_names(partial(_send, broker), task))

    chosen = None
    has_confidential = False
    for data in forms:
        envelope = data[ENVELOPE]
        fields = [_upload.Field(data, name) for name in data if name != ENVELOPE]

        # The leader must see the canvas of a token for some functions.
        fields += [_upload.Field(envelope, name, name == "canvas") for name in _MOVABLE if name in envelope]

        movable = [field for field in fields if not _may_be_confidential(field, envelope, task, confidential)]
        has_confidential = has_confidential or len(movable) < len(fields)

        chosen = _upload.choose(data, movable)
        if chosen is not None:
            break

    if chosen is None and has_confidential:
        _upload.refuse_confidential(task)

    with _as_on_other_brokers():
        _finish(_upload.move(partial(_send, broker), task, chosen))
    return data


def _may_be_confidential(field: _upload.Field, envelope: Record, task: str, names: Mapping[str, list[str]]) -> bool:
    """A value may also have the arguments of another task, in a signature."""
    if not names:
        return False

    value = field.parent[field.name]
    if field.parent is not envelope:
        is_own = field.name in names.get(task, ())
    else:
        is_own = task in names and field.name != "canvas"

    if field.parent is envelope and field.name == "body":
        body = base64.b64decode(value)
        if method := envelope.get("headers", {}).get("compression"):
            body = compression.decompress(body, method)
        return is_own or any(other.encode() in body for other in names)

    text = compact(value)
    return is_own or any('"task":' + compact(other) in text for other in names)


def may_send_compressed(broker: Broker, task: str, size: int) -> bool:
    """Takes the size of the plain body. A compressed one needs no upload, so it is the first choice."""
    if size <= _INFLATED_MAX:
        return True

    with _as_on_other_brokers():
        return not _finish(_upload.is_scoped(partial(_send, broker), task))


@contextmanager
def _as_on_other_brokers() -> Iterator[None]:
    try:
        yield
    except BelfryError as error:
        if error.code == "unavailable":
            raise OperationalError(str(error)) from error
        raise


async def _send(broker: Broker, request: Request) -> Record:
    """Takes the way of the item."""
    if broker.nodes == Broker.own_nodes and _executor.in_run():
        return _executor.send(request)
    return await broker.client._session.enqueue(request)


def restored(data: Record, read: Callable[[Record], bytes] = _large.read_in_run) -> Record:
    """Returns a message with its values in place of their references."""
    named = dict(data)
    envelope = named.pop(ENVELOPE)
    movable = {name: envelope[name] for name in _MOVABLE if name in envelope}
    return {**_large.restored(named, read), ENVELOPE: {**envelope, **_large.restored(movable, read)}}


def is_moved(name: str, value: object) -> bool:
    """Takes a field of the envelope."""
    return name in _MOVABLE and _large.is_reference(value)


def has_other_files(data: Record, than: Record) -> bool:
    """Whether data has large values that other data does not keep."""
    return not _files_of(data) <= _files_of(than)


def _files_of(data: Record) -> set[str]:
    values = [*data.values(), *data.get(ENVELOPE, {}).values()]
    return {value["belfry_file"] for value in values if _large.is_reference(value)}


def may_fit_compressed(body: bytes) -> bool:
    """Gives up early, as compressing the largest body would take seconds."""
    compressor = zlib.compressobj()
    size = 0
    for start in range(0, len(body), _PORTION):
        if size > DATA.bytes_max:
            return False
        size += len(compressor.compress(body[start:start + _PORTION]))
    return True
