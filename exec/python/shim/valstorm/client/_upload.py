"""Moves the large values of data into files, before its item is sent. valstorm/_large.py has the format."""

from __future__ import annotations

import re
from base64 import b64encode
from collections.abc import Awaitable, Mapping, Sequence
from hashlib import sha256
from typing import Callable, NamedTuple, NoReturn

from valstorm import _large
from valstorm._file_transfer import CHUNK
from valstorm._json import DATA, compact
from valstorm.client._error import BelfryError
from valstorm.client._request import Record, Request

Send = Callable[[Request], Awaitable[Record]]

# In bytes:
MESSAGE_MAX = 64 << 20
LARGE = 64 << 10  # such a value always moves, so a retry with other headers has the same references
SMALL = 1 << 10  # its reference would save little
REFERENCE_MAX = 640  # without the files to which its value refers

_PREVIEW_LENGTH = 48


class Field(NamedTuple):
    """A value that may move, in the data or in an object within it."""

    parent: Record
    name: str
    is_last_resort: bool = False


def check_size(function: str, size: int) -> None:
    if size > MESSAGE_MAX:
        message = "the message for %s has %d bytes, more than 64 MiB: store large values elsewhere, and pass their ids"
        raise BelfryError("too_large", message % (function, size), "data")


def choose(data: Record, fields: Sequence[Field]) -> list[tuple[Field, bytes]] | None:
    """Returns the fields that must move, each with its JSON. Returns None if the rest would still be too large."""
    texts = [(field, compact(field.parent[field.name]).encode()) for field in fields]
    texts.sort(key=lambda each: (each[0].is_last_resort, -len(each[1])))

    chosen = []
    size = len(compact(data).encode())
    for field, text in texts:
        is_large = len(text) >= LARGE and not field.is_last_resort
        if is_large or size > DATA.bytes_max and len(text) > SMALL:
            chosen.append((field, text))
            size += REFERENCE_MAX + len(compact(_files_in(text))) - len(text)

    return chosen if size <= DATA.bytes_max else None


async def confidential_names(send: Send, function: str) -> Mapping[str, list[str]]:
    """Returns the confidential arguments of all tasks. They must not move, since Belfry does not encrypt files."""
    try:
        response = await _send_part(send, function, _described(b""), b"", 0)
    except BelfryError as error:
        if error.code != "too_large":  # a node of 0.7.0 refuses the question, and has no such arguments
            raise
        return {}
    return dict(response.get("confidential", {}))


def refuse_confidential(function: str) -> NoReturn:
    message = "the message for %s has more than %d bytes, and Belfry cannot store confidential arguments as files: %s"
    raise BelfryError("too_large", message % (function, DATA.bytes_max, "pass ids in place of large values"), "data")


async def move(send: Send, function: str, chosen: list[tuple[Field, bytes]] | None) -> None:
    """Uploads the values from `choose`, and puts references in their place. Returns when the files are durable."""
    if chosen is None:
        message = "the message for %s has too many arguments, headers or references to files for %d bytes: send fewer"
        raise BelfryError("too_large", message % (function, DATA.bytes_max), "data")

    for field, text in chosen:
        reference: Record = {_large.FIELD: _preview(text), **await _upload(send, function, text)}
        if files := _files_in(text):  # so the item keeps them
            reference["refers_to"] = files
        field.parent[field.name] = reference


def _files_in(text: bytes) -> list[Record]:
    ids = re.findall(rb'"belfry_file":"(fil_[\w-]+)"', text)
    return [{"belfry_file": id.decode()} for id in sorted(set(ids))]


def _preview(text: bytes) -> str:
    size = "%.1f MB" % (len(text) / 1e6) if len(text) >= 1e6 else "%d kB" % (len(text) / 1e3)
    return "%s: %s…" % (size, text[:_PREVIEW_LENGTH].decode(errors="ignore"))


async def _upload(send: Send, function: str, text: bytes) -> Record:
    """Sends the parts that the leader asks for. It asks for none after the first if it has the file."""
    file = _described(text)

    response: Record = {"next": 0}
    while "belfry_file" not in response:
        response = await _send_part(send, function, file, text, response["next"])
    return {"belfry_file": response["belfry_file"], "name": _large.FILE_NAME, **file}


async def is_scoped(send: Send, function: str) -> bool:
    """Whether the sender's token is only for some functions. An upload is the one request that each sender may make."""
    try:
        response = await _send_part(send, function, _described(b"0"), b"0", 0)
    except BelfryError as error:
        if error.code not in ("too_large", "forbidden"):  # the item itself may be allowed
            raise
        return False
    return bool(response.get("scoped"))


def _described(text: bytes) -> Record:
    return {"size": len(text), "sha256": sha256(text).hexdigest()}


async def _send_part(send: Send, function: str, file: Record, text: bytes, offset: int) -> Record:
    part = {"function": function, **file, "offset": offset, "data": b64encode(text[offset:offset + CHUNK]).decode()}
    try:
        return await send(Request("item.upload", part))
    except BelfryError as error:
        raise _of_item(error, function) from None


def _of_item(error: BelfryError, function: str) -> BelfryError:
    """The caller has sent an item, and not an upload. No item is stored, whatever has become of the part."""
    if error.code in ("unavailable", "timeout"):
        return BelfryError("unavailable", "a large value for %s is not stored: %s" % (function, error.message))

    if error.code in ("unauthorized", "forbidden"):
        return error

    message = "the message for %s has more than %d bytes, and Belfry has refused to store its values as files: %s"
    return BelfryError("too_large", message % (function, DATA.bytes_max, error.message), "data")
