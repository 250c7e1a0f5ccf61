"""Moves the bytes of a file to and from the leader, one chunk at a time."""

from __future__ import annotations

import errno
import io
import os
import stat
from binascii import a2b_base64
from collections.abc import Mapping
from hashlib import sha256

from valstorm._file_error import FileError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    # Sends a FileRequest of exec/wire with its chunk, and returns the CallbackResult.
    Ask = Callable[[dict[str, Any], bytes], dict[str, Any]]

CHUNK = 512 * 1024  # bytes; FileChunkBytes of exec/wire
NAME_MAX = 255  # bytes; the node has the same limit
FIELDS = {"belfry_file": str, "size": int, "sha256": str}  # those of a reference that a download needs


def upload(ask: Ask, name: str, content: Any) -> dict[str, Any]:
    _check_name(name)

    if isinstance(content, (str, os.PathLike)):
        _check_path(os.fsdecode(content))
        with open(content, "rb") as file:
            return _upload_file(ask, name, file)

    if isinstance(content, (bytes, bytearray, memoryview)):
        view = memoryview(content)
        _check_size(ask, name, lambda size: view.nbytes > size)
        flat = view.cast("B") if view.c_contiguous and view.nbytes else memoryview(view.tobytes())
        return _upload(ask, name, len(flat), lambda start: bytes(flat[start:start + CHUNK]))

    if isinstance(content, io.IOBase) and not content.readable():
        raise ValueError("the file is open only for writing: close it, and pass its path")
    if isinstance(content, io.IOBase) and not content.seekable():
        raise ValueError("the content is a stream that cannot seek: pass content.read(), or save it and pass the path")
    if not hasattr(content, "seek") or not isinstance(content.read(0), bytes):
        raise TypeError("content must be a path, bytes or a binary file, not %s" % type(content).__name__)
    return _upload_file(ask, name, content)


def _check_name(name: object) -> None:
    if not isinstance(name, str):
        raise TypeError("name must be a string, not %s" % type(name).__name__)

    forbidden = any(c in "/\\" or c < " " or "\x7f" <= c <= "\x9f" or "\ud800" <= c <= "\udfff" for c in name)
    if forbidden or name in ("", ".", "..") or len(name.encode()) > NAME_MAX:
        advice = "use 1 to %d bytes, without slashes or control characters" % NAME_MAX
        raise ValueError("%.100r is not the name of a file: %s" % (name, advice))


def _check_path(path: str) -> None:
    try:
        mode = os.stat(path).st_mode
    except OSError as error:
        if error.errno not in (errno.ENOENT, errno.ENAMETOOLONG):
            raise
        message = "there is no file %.100r: a string is a path, so pass text as text.encode()" % path
        raise FileNotFoundError(errno.ENOENT, message) from None

    if not stat.S_ISREG(mode):
        raise ValueError("%r is not a regular file: write its contents to one, such as a zip file" % path)


def _check_size(ask: Ask, name: str, exceeds: Callable[[int], bool]) -> None:
    """Refuses content above the leader's limit before it is hashed. The leader checks each upload, too."""
    if not exceeds(CHUNK):  # hashing it costs less than asking
        return

    limit = ask({"chunk": 0}, b"").get("file", {}).get("size_max")  # after an error, the upload reports it
    if limit and exceeds(limit):
        advice = "compress it, or start the nodes with a larger --max-file-size"
        raise FileError('the file "%s" has more than %d bytes: %s' % (name, limit, advice), "too_large")


def _exceeds(file: Any, size: int) -> bool:
    """Does not seek the end, for which a stream such as that of gzip.open would read all its content."""
    try:
        file.seek(size)
    except ValueError:  # mmap cannot seek past its end
        return False
    except OSError as error:
        if error.errno != errno.EINVAL:  # nor can a file seek past the limit of its file system
            raise
        return False

    return bool(file.read(1))


def _upload_file(ask: Ask, name: str, file: Any) -> dict[str, Any]:
    position = file.tell()

    def read(start: int) -> bytes:
        file.seek(start)
        return bytes(file.read(min(CHUNK, size - start)))  # a log may grow meanwhile

    try:
        _check_size(ask, name, lambda limit: _exceeds(file, limit))
        file.seek(0, os.SEEK_END)
        size = file.tell()
        return _upload(ask, name, size, read)
    finally:
        file.seek(position)


def _upload(ask: Ask, name: str, size: int, read: Callable[[int], bytes]) -> dict[str, Any]:
    """Sends the chunks that the leader asks for. The hash comes first, so the leader knows a file that it has."""
    digest = sha256()
    for start in range(0, size, CHUNK):
        digest.update(read(start))

    file = {"name": name, "size": size, "sha256": digest.hexdigest()}
    result: dict[str, Any] = {"next": 0}
    while "id" not in result:
        index = result["next"]
        result = _result(ask({**file, "chunk": index}, read(index * CHUNK)))
    return {"belfry_file": result["id"], **file}


def _result(answer: dict[str, Any]) -> dict[str, Any]:
    if "error" in answer:
        raise FileError(answer["error"]["message"], answer["error"]["code"])
    return dict(answer["file"])


class Download(io.RawIOBase):
    """Reads a file with one chunk in memory.

    Chunks are first fetched in their order, also those that a seek skips, so the last one comes only if the hash of the
    file is right. A chunk that is fetched again must be the same as before.
    """

    mode = "rb"

    def __init__(self, ask: Ask, reference: Any) -> None:
        is_valid = isinstance(reference, Mapping) and all(type(reference.get(f)) is kind for f, kind in FIELDS.items())
        if not is_valid or not reference["belfry_file"]:
            raise TypeError("%.100r is not a reference: pass the dict that valstorm.attach has returned" % (reference,))

        self.name = reference.get("name", "")
        self._ask = ask
        self._id: str = reference["belfry_file"]
        self._size: int = reference["size"]
        self._sha256: str = reference["sha256"]
        self._position = 0
        self._digests: list[bytes] = []  # of each chunk so far
        self._whole = sha256()  # of those chunks together

        self._index = 0
        self._chunk = self._fetch(0)

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        position = offset + (0, self._position, self._size)[whence]
        if position < 0:
            raise OSError(errno.EINVAL, "the position is before the beginning of the file")

        self._position = position
        return position

    def readinto(self, buffer: Any) -> int:
        if self._position >= self._size:
            return 0

        index, start = divmod(self._position, CHUNK)
        if index != self._index:
            for skipped in range(len(self._digests), index):
                self._fetch(skipped)
            self._chunk = self._fetch(index)
            self._index = index

        part = self._chunk[start:start + len(buffer)]
        buffer[:len(part)] = part
        self._position += len(part)
        return len(part)

    def _fetch(self, index: int) -> bytes:
        chunk = a2b_base64(_result(self._ask({"id": self._id, "chunk": index}, b""))["data"])
        digest = sha256(chunk).digest()
        if index < len(self._digests):
            self._require(digest == self._digests[index])
            return chunk

        whole = self._whole.copy()
        whole.update(chunk)
        left = self._size - index * CHUNK
        self._require(len(chunk) == min(left, CHUNK) and (left > CHUNK or whole.hexdigest() == self._sha256))

        self._whole = whole
        self._digests.append(digest)
        return chunk

    def _require(self, matches: bool) -> None:
        if not matches:
            advice = "pass the reference unchanged, or attach the file again"
            raise FileError("the file %r does not match the size and hash of its reference: %s" % (self.name, advice))
