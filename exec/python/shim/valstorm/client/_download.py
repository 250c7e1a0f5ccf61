"""Downloads a file of a run. Each part is a request, so a download continues on another node."""

from __future__ import annotations

import base64
import errno
import hashlib
import os
import uuid
from collections.abc import Mapping
from contextlib import suppress
from typing import IO, Union

from valstorm.client._error import BelfryError
from valstorm.client._session import Session

Reference = Union[Mapping[str, object], str]
Target = Union[str, "os.PathLike[str]", IO[bytes]]


async def download(session: Session, file: Reference, to: Target, overwrite: bool) -> None:
    id = file.get("belfry_file") if isinstance(file, Mapping) else file
    if not isinstance(id, str) or not id.startswith("fil_"):
        raise BelfryError("invalid", "download takes the reference of a file or its id, not %.100r" % (file,), "file")

    if isinstance(to, (str, os.PathLike)):
        await _save(session, id, os.fspath(to), overwrite)
    else:
        await _copy(session, id, to)


async def _save(session: Session, id: str, path: str, overwrite: bool) -> None:
    _check_target(path, overwrite)

    partial = os.path.join(os.path.dirname(path), ".belfry-partial-" + uuid.uuid4().hex)
    try:
        with open(partial, "xb") as to:
            await _copy(session, id, to)

        _check_target(path, overwrite)  # again, since a download takes time
        os.replace(partial, path)
    finally:
        with suppress(FileNotFoundError):
            os.remove(partial)


def _check_target(path: str, overwrite: bool) -> None:
    if os.path.isdir(path):
        raise IsADirectoryError(errno.EISDIR, "this is a directory: name a file in it", path)
    if os.path.lexists(path) and not overwrite:
        raise FileExistsError(errno.EEXIST, "this file exists: choose another path, or pass overwrite=True", path)


async def _copy(session: Session, id: str, to: IO[bytes]) -> None:
    digest = hashlib.sha256()
    offset = 0

    while True:
        part = await session.ask("run.read_file", {"file": id, "offset": offset})
        data = base64.b64decode(part.get("data") or "")
        to.write(data)
        digest.update(data)
        offset += len(data)
        if not data or not part.get("more"):
            break

    if digest.hexdigest() != part["file"]["sha256"]:
        raise BelfryError("internal", "the content of %s does not match its SHA-256: attach the file again" % id)
