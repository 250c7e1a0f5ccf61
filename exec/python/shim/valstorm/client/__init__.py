"""Clients for Belfry's HTTP API. See `belfry docs python-client.md`.

    belfry = Client("https://belfry.example.com:8420", token=token)
    belfry.enqueue("send_mail", to="ann@example.com")
    run = belfry.wait(belfry.function.run("Report", data={"week": 12}))
    for failed in belfry.each("run.list", status="Failed"):
        print(failed["id"])

A response is a dict. For annotations, `valstorm.client.types` has a `TypedDict` for each, such as `Run` and `Item`.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, Callable, TypeVar, cast, overload

from valstorm.client import _batched
from valstorm.client._download import Reference, Target, download
from valstorm.client._entities import AsyncEntities, Entities
from valstorm.client._entity import Entity, Verb, _finish  # noqa: F401
from valstorm.client._error import BelfryError
from valstorm.client._executor import in_run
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
    """Both clients run the same coroutines of _session. Those of Client never suspend, as its network blocks."""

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
        enqueue_timeout: str | float | timedelta | None = None,
    ) -> None:
        """The client connects at its first request.

        Inside a run, a client without an address, a token and a user creates items through the run's executor, as the
        run's user.

        - `address`: the URL of a node's HTTP port, or several as a list or separated by commas. Defaults to
          `BELFRY_HTTP`, else `BELFRY_SERVER`, else `http://127.0.0.1:8420`. If only `BELFRY_NATS` is set, you must give
          an address, because that variable may name another Belfry.
        - `token`: defaults to `BELFRY_TOKEN`. The client does not read the file of `belfry login`.
        - `user`: the caller while authentication is off. Defaults to `BELFRY_USER`.
        - `fingerprint`: accept only Belfry's own certificate with this fingerprint. Defaults to `BELFRY_FINGERPRINT`.
        - `ca_file`: the certificates to trust instead of the system's, such as a node's `certificate.pem`.
        - `allow_unencrypted`: send the token to another machine without TLS. Defaults to `BELFRY_ALLOW_UNENCRYPTED`.
        - `timeout`: the seconds that one try may take, in addition to the request's `wait`.
        - `retry_for`: for how many seconds a request is retried, in addition to its `wait`. At most 540.
        - `enqueue_timeout`: the seconds after which `enqueue` and `schedule` give up, including all retries. Defaults
          to 5 with one address, to 15 with several, and to nine minutes through an executor.
        """
        timeout, retry_for = seconds("timeout", timeout), seconds("retry_for", retry_for)
        settings = Settings(
            address, token, user, fingerprint, ca_file, allow_unencrypted, timeout, retry_for,
            None if enqueue_timeout is None else seconds("enqueue_timeout", enqueue_timeout),
        )
        self._session = Session(settings, type(self)._network())

    def __repr__(self) -> str:
        if self._session.settings.are_default and in_run():
            return "%s(<the executor of this run>)" % type(self).__name__
        return "%s(%r)" % (type(self).__name__, ",".join(node.url for node in self._session.settings.nodes))

    def close(self) -> None:
        """Closes the idle connections, as the end of a `with` block does. A later request opens a new one."""
        self._session.close()


class Client(_Client, Entities):
    """A client for Belfry's API. Threads and forked processes may share one client.

    Each operation is a method, and its fields are keywords: `client.item.create(name=…)` sends `item.create` and
    returns the response. The first positional argument is the `id`. Write `try_` and `from_` for the fields `try` and
    `from`. `None` is sent as `null`, which resets a field in an update. A due time without a time zone raises,
    unless the process is in UTC or the request has a `time_zone`.

    Each request has an id, so Belfry applies it once. After a lost connection, `timeout` or `unavailable`, the client
    retries at the next address. It retries `resolving` for up to six minutes. Every failure raises `BelfryError`. The
    client follows no redirects, uses no proxy from the environment, and never shows the token in an error.
    """

    _network = BlockingNetwork

    def __enter__(self: _Self) -> _Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def enqueue(self, function: str, /, **data: Any) -> Item:
        """Stores an item that is due now, and returns it. Every keyword is an argument of the function.

        It gives up after `enqueue_timeout`. `may_be_stored` of the `BelfryError` then says whether the function may
        still run.
        """
        return self.schedule(function, data)

    def schedule(
        self, function: str, data: _Object | None = None, *, after: str | float | timedelta | None = None,
        at: datetime | str | None = None, key: str | None = None, again: str | None = None, user: str | None = None,
        priority: int | None = None, request_id: str | None = None,
    ) -> Item:
        """Like `enqueue`, with options. `data` contains the arguments of the function.

        - `after`: a delay, as seconds, a timedelta or a duration such as "3d".
        - `at`: a time. A string without an offset is in UTC, and a datetime needs a `tzinfo` unless the process is in
          UTC. Without `after` and `at`, the item is due now.
        - `key`: an idempotency key for the item.
        - `again`: "refuse", "keep" or "replace", if an unfinished item has that key. "follow" replaces it too, but runs
          after it if it has begun.
        - `user`: the id of the user as whom the function runs.
        - `priority`: among the items that are due, higher numbers run first.
        - `request_id`: the id from an error with `may_be_stored`, so that your retry stores no second item.

        Within `valstorm.batch`, the item has only `id`, `name` and the `status` "Pending".
        """
        request = item_request(
            function, data, after=after, at=at, key=key, again=again, user=user, priority=priority,
            request_id=request_id,
        )
        return cast(Item, _finish(_batched.enqueue(self._session, request)))

    def ask(self, verb: str, /, **fields: Any) -> Record:
        """Sends an operation such as "item.create", and returns the response.

        Type checkers do not check its fields, so you can use it with a node that is newer than this package. The
        keyword `request_id` gives the request an id of your own.
        """
        return _finish(self._session.ask(verb, fields))

    @overload
    def wait(self, run: Run, timeout: str | float | timedelta | None = None) -> Run: ...

    @overload
    def wait(self, run: Item, timeout: str | float | timedelta | None = None) -> Item: ...

    @overload
    def wait(self, run: ItemResult | Record | str, timeout: str | float | timedelta | None = None) -> Any: ...

    def wait(self, run: Any, timeout: str | float | timedelta | None = None) -> Any:
        """Waits until a run or an item has ended, and returns its record. `run` is a record or an id.

        A failed run raises no error, so check its `status`. After `timeout`, in seconds or as a duration, `wait` raises
        a `BelfryError` with the code "timeout".
        """
        return _finish(self._session.wait(run, timeout))

    def download(self, file: Reference, to: Target, *, overwrite: bool = False) -> None:
        """Downloads a file of a run in parts, and checks its SHA-256.

        - `file`: a reference from `valstorm.attach`, an entry of `run.files`, or the id of a file.
        - `to`: a path, or a binary file such as `io.BytesIO()`. A path appears only when the download is complete.
        - `overwrite`: replace an existing path, instead of raising `FileExistsError`.

        An expired file raises a `BelfryError` with the code "not_found".
        """
        _finish(download(self._session, file, to, overwrite))


class AsyncClient(_Client, AsyncEntities):
    """Like `Client`, with the same arguments and methods, for `await`. Use `async for` with `each`.

    Tasks may share one client. It sends up to 64 requests at a time. Requests with `wait` do not count, so they delay
    no others.
    """

    _network = AsyncNetwork

    async def __aenter__(self: _Self) -> _Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()

    async def enqueue(self, function: str, /, **data: Any) -> Item:
        """Like `Client.enqueue`."""
        return await self.schedule(function, data)

    async def schedule(
        self, function: str, data: _Object | None = None, *, after: str | float | timedelta | None = None,
        at: datetime | str | None = None, key: str | None = None, again: str | None = None, user: str | None = None,
        priority: int | None = None, request_id: str | None = None,
    ) -> Item:
        """Like `Client.schedule`."""
        request = item_request(
            function, data, after=after, at=at, key=key, again=again, user=user, priority=priority,
            request_id=request_id,
        )
        return cast(Item, await _batched.enqueue(self._session, request))

    async def ask(self, verb: str, /, **fields: Any) -> Record:
        """Like `Client.ask`."""
        return await self._session.ask(verb, fields)

    @overload
    async def wait(self, run: Run, timeout: str | float | timedelta | None = None) -> Run: ...

    @overload
    async def wait(self, run: Item, timeout: str | float | timedelta | None = None) -> Item: ...

    @overload
    async def wait(self, run: ItemResult | Record | str, timeout: str | float | timedelta | None = None) -> Any: ...

    async def wait(self, run: Any, timeout: str | float | timedelta | None = None) -> Any:
        """Like `Client.wait`."""
        return await self._session.wait(run, timeout)

    async def download(self, file: Reference, to: Target, *, overwrite: bool = False) -> None:
        """Like `Client.download`."""
        await download(self._session, file, to, overwrite)
