"""Clients of Belfry's API over HTTP. exec/sdk.md is the manual, and node/api/README.md has the verbs.

    belfry = Client("https://belfry.example.com:8420", token=token)
    belfry.enqueue("send_mail", to="ann@example.com")
    run = belfry.wait(belfry.function.run("Report", data={"week": 12}))
    for failed in belfry.each("run.list", status="Failed"):
        print(failed["id"])

Both clients run the same coroutines of _session. Those of Client never suspend, as its network blocks.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, Callable, TypeVar, cast, overload

from valstorm.client._entities import AsyncEntities, Entities
from valstorm.client._entity import Entity, Verb, _finish  # noqa: F401
from valstorm.client._error import BelfryError
from valstorm.client._item import item_request
from valstorm.client._network import AsyncNetwork, BlockingNetwork, Network
from valstorm.client._request import Record
from valstorm.client._session import Session
from valstorm.client._settings import Settings, seconds
from valstorm.client.types import Item, ItemResult, Run

if TYPE_CHECKING:
    from valstorm.client._values import _Object

__all__ = ["AsyncClient", "BelfryError", "Client"]

_Self = TypeVar("_Self")  # typing.Self needs Python 3.11


class _Client:
    _network: Callable[[], Network]

    def __init__(
        self,
        address: str | Sequence[str] | None = None,
        *,
        token: str | None = None,
        user: str | None = None,
        fingerprint: str | None = None,
        ca_file: str | None = None,
        allow_unencrypted: bool | None = None,
        timeout: str | float | timedelta = 15,
        retry_for: str | float | timedelta = 60,
        enqueue_timeout: str | float | timedelta = 5,
    ) -> None:
        """Connects at the first request.

        address: the URL of a node's HTTP port, or several. Defaults to BELFRY_HTTP, else http://127.0.0.1:8420.
        token, user, fingerprint, allow_unencrypted: default to BELFRY_TOKEN and so on, as on the command line.
        ca_file: the certificates to trust, in place of those of the system.
        timeout: the seconds that one try may take, besides the request's `wait`.
        retry_for: for how many seconds a request is repeated, besides its `wait`. At most 540.
        enqueue_timeout: the seconds after which enqueue and schedule give up, with all their tries.
        """
        timeout, retry_for = seconds("timeout", timeout), seconds("retry_for", retry_for)
        settings = Settings(
            address, token, user, fingerprint, ca_file, allow_unencrypted, timeout, retry_for,
            seconds("enqueue_timeout", enqueue_timeout),
        )
        self._session = Session(settings, type(self)._network())

    def __repr__(self) -> str:
        return "%s(%r)" % (type(self).__name__, ",".join(node.url for node in self._session.settings.nodes))

    def close(self) -> None:
        """Closes the idle connections. A later request opens a new one."""
        self._session.close()


class Client(_Client, Entities):
    """`client.item.create(name=…)` sends item.create, and returns the answer. Threads may share a client."""

    _network = BlockingNetwork

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def enqueue(self, function: str, /, **data: Any) -> Item:
        """Stores an item that is due now, and returns it. Every keyword is an argument of the function.

        Gives up after 5 s by default. The BelfryError then says in `may_be_stored` whether the function may run."""
        return self.schedule(function, data)

    def schedule(
        self, function: str, data: _Object | None = None, *, after: str | float | timedelta | None = None,
        at: datetime | str | None = None, key: str | None = None, again: str | None = None, user: str | None = None,
        priority: int | None = None, request_id: str | None = None,
    ) -> Item:
        """As enqueue, with options.

        after: a delay, as seconds, a timedelta or a duration such as "3d". at: a time, in UTC unless it has a zone.
        key: your own name for the item. again: "refuse", "keep" or "replace", if an open item has that key.
        user: the id of the user as whom the function runs. priority: higher numbers run first.
        request_id: that of an error with `may_be_stored`, so that this retry stores no second item.
        """
        request = item_request(
            function, data, after=after, at=at, key=key, again=again, user=user, priority=priority,
            request_id=request_id,
        )
        return cast(Item, _finish(self._session.enqueue(request)))

    def ask(self, verb: str, /, **fields: Any) -> Record:
        """Sends a request such as "item.create", and repeats it with the same id until Belfry does or refuses it.
        `request_id` gives it an id of your own. Raises BelfryError."""
        return _finish(self._session.ask(verb, fields))

    @overload
    def wait(self, run: Run, timeout: str | float | timedelta | None = None) -> Run: ...

    @overload
    def wait(self, run: Item, timeout: str | float | timedelta | None = None) -> Item: ...

    @overload
    def wait(self, run: ItemResult | Record | str, timeout: str | float | timedelta | None = None) -> Any: ...

    def wait(self, run: Any, timeout: str | float | timedelta | None = None) -> Any:
        """Returns a run or an item when it has ended, also if it has failed. Takes its record or its id. After
        `timeout` seconds it raises a BelfryError with the code "timeout"."""
        return _finish(self._session.wait(run, timeout))


class AsyncClient(_Client, AsyncEntities):
    """As Client, for await. Tasks may share a client, and none waits behind another one's `wait`."""

    _network = AsyncNetwork

    async def __aenter__(self: _Self) -> _Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()

    async def enqueue(self, function: str, /, **data: Any) -> Item:
        """As Client.enqueue."""
        return await self.schedule(function, data)

    async def schedule(
        self, function: str, data: _Object | None = None, *, after: str | float | timedelta | None = None,
        at: datetime | str | None = None, key: str | None = None, again: str | None = None, user: str | None = None,
        priority: int | None = None, request_id: str | None = None,
    ) -> Item:
        """As Client.schedule."""
        request = item_request(
            function, data, after=after, at=at, key=key, again=again, user=user, priority=priority,
            request_id=request_id,
        )
        return cast(Item, await self._session.enqueue(request))

    async def ask(self, verb: str, /, **fields: Any) -> Record:
        """As Client.ask."""
        return await self._session.ask(verb, fields)

    @overload
    async def wait(self, run: Run, timeout: str | float | timedelta | None = None) -> Run: ...

    @overload
    async def wait(self, run: Item, timeout: str | float | timedelta | None = None) -> Item: ...

    @overload
    async def wait(self, run: ItemResult | Record | str, timeout: str | float | timedelta | None = None) -> Any: ...

    async def wait(self, run: Any, timeout: str | float | timedelta | None = None) -> Any:
        """As Client.wait."""
        return await self._session.wait(run, timeout)
