"""Stands in for the stream of files. All plays of a process share it, so that one can open the file of another."""

from __future__ import annotations

import os
from binascii import a2b_base64, b2a_base64
from hashlib import sha256
from typing import Any

from valstorm import _large
from valstorm._file_transfer import CHUNK, upload

_stored: dict[str, bytes] = {}  # by id
_parts: dict[str, dict[int, bytes]] = {}  # of unfinished uploads, by id and offset


def file(name: str, content: str | os.PathLike[str] | bytes) -> dict[str, Any]:
    """Returns a reference that `valstorm.open` reads in any play. The arguments are those of `valstorm.attach`.

        play("import_leads.py", {"sheet": file("leads.csv", b"ann@example.com")})
    """
    return upload(Files({}).ask, name, content)


def upload_part(request: dict[str, Any]) -> dict[str, Any]:
    """Responds to item.upload."""
    id = "fil_upload_test_" + request["sha256"][:32]
    if id not in _stored:
        _parts.setdefault(id, {})[request["offset"]] = a2b_base64(request["data"])
        if request["offset"] + CHUNK < request["size"]:
            return {"next": request["offset"] + CHUNK}
        _stored[id] = b"".join(_parts.pop(id).values())

    return {"belfry_file": id}


def with_large_values(data: dict[str, Any]) -> dict[str, Any]:
    """Returns data as its function gets it."""
    return _large.restored(data, lambda reference: _stored[reference["belfry_file"]])


class Files:
    """Answers the requests of one run. `attached` gets its files, by name."""

    def __init__(self, attached: dict[str, bytes]) -> None:
        self._attached = attached
        self._uploads: dict[str, dict[int, bytes]] = {}

    def ask(self, request: dict[str, Any], chunk: bytes) -> dict[str, Any]:
        index = request["chunk"]
        if "id" in request:
            return _read(request["id"], index * CHUNK)
        if "sha256" not in request:
            return {"file": {}}  # a play has no size limit

        id = "fil_test_" + sha256((request["name"] + "\0" + request["sha256"]).encode()).hexdigest()[:32]
        if id not in _stored:
            self._uploads.setdefault(id, {})[index] = chunk
            if (index + 1) * CHUNK < request["size"]:
                return {"file": {"next": index + 1}}
            _stored[id] = b"".join(self._uploads.pop(id).values())

        self._attached[request["name"]] = _stored[id]
        return {"file": {"id": id}}


def _read(id: str, start: int) -> dict[str, Any]:
    if id not in _stored:
        message = "no play has attached %s: make a reference with valstorm.testing.file" % id
        return {"error": {"code": "not_found", "message": message}}
    return {"file": {"data": b2a_base64(_stored[id][start:start + CHUNK])}}
