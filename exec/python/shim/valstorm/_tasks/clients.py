"""The sessions through which tasks reach Belfry. A task is a global, so any process, thread and loop may use it."""

from __future__ import annotations

import asyncio
import os
from collections.abc import AsyncIterator, Iterator
from functools import lru_cache
from typing import Callable, NamedTuple, Union
from weakref import WeakKeyDictionary

from valstorm.client import AsyncClient, Client
from valstorm.client._entity import _finish
from valstorm.client._network import AsyncNetwork, BlockingNetwork
from valstorm.client._request import Record
from valstorm.client._session import Session
from valstorm.client._settings import Settings

AnyClient = Union[Client, AsyncClient]

_SETTINGS = ("HTTP", "SERVER", "NATS", "TOKEN", "USER", "FINGERPRINT", "ALLOW_UNENCRYPTED")
_VARIABLES = ["BELFRY_" + name for name in _SETTINGS]
_STORED_VARIABLES = [os.fsencode(name) if os.supports_bytes_environ else name for name in _VARIABLES]


class StandIn(NamedTuple):
    """Replaces Belfry within valstorm.testing.inline."""

    blocking: Session
    awaitable: Session
    outbox: Callable[[Record], str]


stand_in: StandIn | None = None  # for all threads, since test clients run a web server in their own


class _Sessions:
    """One session blocks. Each event loop gets its own, since loops would close each other's connections."""

    def __init__(self, settings: Settings) -> None:
        self.blocking = Session(settings, BlockingNetwork())

        # By process, too. If a fork closed a connection, it would remove it from the epoll set of its parent.
        self._of_loops: dict[tuple[int, asyncio.AbstractEventLoop], tuple[Session, AsyncIterator[Session]]] = {}

    def of_running_loop(self) -> Session:
        key = os.getpid(), asyncio.get_running_loop()
        if key not in self._of_loops:
            self._forget_closed_loops()
            keeper = _closing_with_loop(Session(self.blocking.settings, AsyncNetwork()))
            self._of_loops[key] = _finish(_first(keeper)), keeper
        return self._of_loops[key][0]

    def _forget_closed_loops(self) -> None:
        for pid, loop in list(self._of_loops):
            if loop.is_closed():
                self._of_loops.pop((pid, loop), None)


async def _closing_with_loop(session: Session) -> AsyncIterator[Session]:
    """A loop has no hook for its end, but asyncio.run closes its async generators."""
    try:
        yield session
    finally:
        session.close()


async def _first(sessions: AsyncIterator[Session]) -> Session:
    return await sessions.__anext__()


_of_clients: WeakKeyDictionary[AnyClient, _Sessions] = WeakKeyDictionary()


def blocking(client: AnyClient | None = None) -> Session:
    """Returns a session whose coroutines never suspend."""
    if stand_in:
        return stand_in.blocking
    if client is not None and (isinstance(client, Client) or _is_fake(client)):
        return client._session
    return _sessions(client).blocking


def awaitable(client: AnyClient | None = None) -> Session:
    """Returns a session for the running event loop."""
    if stand_in:
        return stand_in.awaitable
    if client is not None and _is_fake(client):
        return client._session
    return _sessions(client).of_running_loop()


def _is_fake(client: AnyClient) -> bool:
    return type(client._session) is not Session


def _sessions(client: AnyClient | None) -> _Sessions:
    if client is None:
        return _of_environment(*_variables())

    if client not in _of_clients:
        _of_clients[client] = _Sessions(client._session.settings)
    return _of_clients[client]


def _variables() -> Iterator[object]:
    """os.environ.get raises and catches two exceptions for each missing name, which took a tenth of an enqueue."""
    stored = getattr(os.environ, "_data", None)  # a test may replace os.environ with a dict
    return map(stored.get, _STORED_VARIABLES) if type(stored) is dict else map(os.environ.get, _VARIABLES)


@lru_cache(maxsize=8)
def _of_environment(*values: object) -> _Sessions:
    """The values are only the key of the cache: a test may change them."""
    settings = Client()._session.settings
    settings.are_default = True  # a run enqueues through its executor, although it shares the web server's variables
    return _Sessions(settings)
