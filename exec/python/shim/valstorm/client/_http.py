"""HTTP/1.1 over a stream, as far as the API needs it. It follows no redirect, so a token goes nowhere else."""

from __future__ import annotations

import re

from valstorm.client._network import Stream

LINE_BYTES_MAX = 64 << 10
FIELDS_BYTES_MAX = 1 << 20
ANSWER_BYTES_MAX = 64 << 20  # Belfry's answers have a few MB at most

_STATUS_LINE = re.compile(rb"\s*HTTP/1\.[01] (\d\d\d)")
_EMPTY_LINE = re.compile(rb"\n\r?\n")
_FRAMING_FIELD = re.compile(rb"\n(connection|content-length|transfer-encoding):(.*)")


class NotHTTP(Exception):
    """The peer speaks another protocol."""


class Connection:
    """Carries one request at a time."""

    def __init__(self, stream: Stream) -> None:
        self.stream = stream
        self.reusable = False  # the last answer was read whole, and the peer keeps the connection
        self._buffer = bytearray()
        self._deadline = 0.0
        self._received = 0

    async def post(self, path: str, headers: dict[str, str], body: bytes, deadline: float) -> tuple[int, bytes]:
        """Returns the status and the body of the answer. Raises OSError if the answer is not whole."""
        self.reusable, self._deadline, self._received = False, deadline, 0
        lines = ["POST %s HTTP/1.1" % path, "Content-Length: %d" % len(body)]
        lines += ["%s: %s" % (name, value) for name, value in headers.items() if value]
        await self.stream.send("\r\n".join(lines).encode() + b"\r\n\r\n" + body, deadline)
        status, fields = await self._head()
        while status < 200:
            status, fields = await self._head()
        if b"chunked" in fields.get(b"transfer-encoding", b""):
            answer = bytearray()
            while size := _number((await self._line()).partition(b";")[0], 16):
                answer += await self._take(size)
                await self._line()
            while await self._line():  # trailers
                pass
        elif b"content-length" in fields:
            answer = await self._take(_number(fields[b"content-length"], 10))
        else:
            while await self._receive():
                pass
            return status, bytes(self._buffer)
        self.reusable = not self._buffer and b"close" not in fields.get(b"connection", b"")
        return status, bytes(answer)

    async def _head(self) -> tuple[int, dict[bytes, bytes]]:
        """Returns the status, and the fields that frame the body. It reads all at once: each enqueue pays for this."""
        status = _STATUS_LINE.match(self._buffer, 0, await self._line_end())
        if not status:
            raise NotHTTP
        code = int(status[1])

        while not (end := _EMPTY_LINE.search(self._buffer)):
            if len(self._buffer) > FIELDS_BYTES_MAX:
                raise NotHTTP
            await self._more()

        head = bytes(await self._take(end.end()))
        return code, dict(_FRAMING_FIELD.findall(head.lower()))

    async def _line(self) -> bytes:
        return bytes(await self._take(await self._line_end() + 1)).strip()

    async def _line_end(self) -> int:
        while (end := self._buffer.find(b"\n")) < 0:
            if len(self._buffer) > LINE_BYTES_MAX:
                raise NotHTTP
            await self._more()
        return end

    async def _take(self, count: int) -> bytearray:
        while len(self._buffer) < count:
            await self._more()
        taken = self._buffer[:count]
        del self._buffer[:count]
        return taken

    async def _more(self) -> None:
        if not await self._receive():
            raise ConnectionError("the connection was closed")

    async def _receive(self) -> bool:
        data = await self.stream.receive(self._deadline)
        self._buffer += data
        self._received += len(data)
        if self._received > ANSWER_BYTES_MAX:
            raise NotHTTP
        return bool(data)


def _number(text: bytes, base: int) -> int:
    try:
        return int(text, base)
    except ValueError:
        raise NotHTTP from None
