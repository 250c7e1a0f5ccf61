"""All that differs between the two clients: blocking sockets, or the streams of asyncio."""

from __future__ import annotations

import asyncio
import os
import socket
import ssl
import threading
import time
from collections.abc import AsyncIterator
from concurrent import futures
from contextlib import asynccontextmanager, suppress
from math import inf
from typing import Any, AsyncContextManager, Awaitable, Callable, Protocol, TypeVar

T = TypeVar("T")

READ_BYTES = 1 << 16
TURNS_MAX = 64  # requests of an AsyncClient at a time, besides waits: a large gather must not use up all files


class Stream(Protocol):
    """A connection. A deadline is a time.monotonic(). All failures are an OSError."""

    async def send(self, data: bytes, deadline: float) -> None: ...

    async def receive(self, deadline: float) -> bytes:
        """Returns some bytes, or b"" at the end."""

    def is_open(self) -> bool:
        """Whether the peer has kept an idle connection. A request on a closed one would have an unknown outcome."""

    def certificate(self) -> bytes: ...

    def close(self) -> None: ...


class Network(Protocol):
    async def connect(self, host: str, port: int, tls: ssl.SSLContext | None, deadline: float) -> Stream: ...

    async def connect_by(self, host: str, port: int, tls: ssl.SSLContext | None, deadline: float) -> Stream:
        """As connect, but the deadline covers the DNS lookup, all addresses and the handshake together."""

    async def sleep(self, seconds: float) -> None: ...

    async def blocking(self, work: Callable[[], T]) -> T:
        """Calls a function that blocks."""

    def turn(self, deadline: float) -> AsyncContextManager[Any]:
        """Is held during a request that does not wait. Raises TimeoutError at the deadline."""

    def owner(self) -> object:
        """A stream may be used again only while this stays the same."""


class BlockingNetwork:
    async def connect(self, host: str, port: int, tls: ssl.SSLContext | None, deadline: float) -> Stream:
        return _open(host, port, tls, _left(deadline))

    async def connect_by(self, host: str, port: int, tls: ssl.SSLContext | None, deadline: float) -> Stream:
        opened: futures.Future[Stream] = futures.Future()

        def connect() -> None:
            try:
                opened.set_result(_open(host, port, tls, _left(deadline) / 2))  # leaves time for a second address
            except Exception as error:
                opened.set_exception(error)

        def discard(late: futures.Future[Stream]) -> None:
            if not late.exception():
                late.result().close()

        try:
            threading.Thread(target=connect, daemon=True).start()  # getaddrinfo has no timeout
        except RuntimeError:  # Python is exiting, or the process may have no more threads
            connect()

        try:
            return opened.result(_left(deadline))
        except futures.TimeoutError:
            opened.add_done_callback(discard)
            raise TimeoutError("timed out") from None

    async def sleep(self, seconds: float) -> None:
        time.sleep(seconds)

    async def blocking(self, work: Callable[[], T]) -> T:
        return work()

    def turn(self, deadline: float) -> AsyncContextManager[Any]:
        return _FreeTurn()  # each request has a thread, so their number is bounded already

    def owner(self) -> object:
        return os.getpid()  # a forked process would read its parent's answers


class _FreeTurn:
    """contextlib.nullcontext is async only from Python 3.10 on."""

    async def __aenter__(self) -> None:
        pass

    async def __aexit__(self, *_: object) -> None:
        pass


def _open(host: str, port: int, tls: ssl.SSLContext | None, timeout: float) -> Stream:
    plain = socket.create_connection((host, port), timeout)
    plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return BlockingStream(tls.wrap_socket(plain, server_hostname=host) if tls else plain)


class BlockingStream:
    def __init__(self, connected: Any) -> None:
        self.socket = connected

    async def send(self, data: bytes, deadline: float) -> None:
        self.socket.settimeout(_left(deadline))
        self.socket.sendall(data)

    async def receive(self, deadline: float) -> bytes:
        self.socket.settimeout(_left(deadline))
        return bytes(self.socket.recv(READ_BYTES))

    def is_open(self) -> bool:
        try:
            self.socket.settimeout(0)
            self.socket.recv(1)
        except OSError as error:
            return isinstance(error, (BlockingIOError, ssl.SSLWantReadError))
        return False

    def certificate(self) -> bytes:
        return bytes(self.socket.getpeercert(True))

    def close(self) -> None:
        self.socket.close()


class AsyncNetwork:
    def __init__(self) -> None:
        self.turns: tuple[object, asyncio.Semaphore] | None = None  # a semaphore belongs to one loop

    async def connect(self, host: str, port: int, tls: ssl.SSLContext | None, deadline: float) -> Stream:
        return AsyncStream(*await _until(deadline, asyncio.open_connection(host, port, ssl=tls)))

    async def connect_by(self, host: str, port: int, tls: ssl.SSLContext | None, deadline: float) -> Stream:
        return await self.connect(host, port, tls, deadline)

    async def sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def blocking(self, work: Callable[[], T]) -> T:
        return await asyncio.to_thread(work)

    @asynccontextmanager
    async def turn(self, deadline: float) -> AsyncIterator[None]:
        turns = self.turns
        if turns is None or turns[0] != self.owner():
            turns = self.turns = self.owner(), asyncio.Semaphore(TURNS_MAX)

        semaphore = turns[1]
        if deadline == inf:
            await semaphore.acquire()
        else:
            await _until(deadline, semaphore.acquire())

        try:
            yield
        finally:
            semaphore.release()

    def owner(self) -> object:
        return asyncio.get_running_loop()


class AsyncStream:
    def __init__(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.reader, self.writer = reader, writer
        self.loop = asyncio.get_running_loop()

    async def send(self, data: bytes, deadline: float) -> None:
        self.writer.write(data)  # the loop sends the rest while receive waits

    async def receive(self, deadline: float) -> bytes:
        return await _until(deadline, self.reader.read(READ_BYTES))

    def is_open(self) -> bool:
        return not self.reader.at_eof() and not self.writer.is_closing()

    def certificate(self) -> bytes:
        return bytes(self.writer.get_extra_info("ssl_object").getpeercert(True))

    def close(self) -> None:
        with suppress(RuntimeError):  # its loop is closed
            if self.loop.is_running() and self.loop is not asyncio._get_running_loop():  # in another thread
                self.loop.call_soon_threadsafe(self.writer.transport.abort)
            else:
                self.writer.transport.abort()


async def _until(deadline: float, work: Awaitable[T]) -> T:
    try:
        return await asyncio.wait_for(work, _left(deadline))
    except asyncio.TimeoutError:  # before Python 3.11, that is no OSError
        raise TimeoutError("timed out") from None


def _left(deadline: float) -> float:
    return max(deadline - time.monotonic(), 0.001)  # 0 would turn a socket non-blocking
