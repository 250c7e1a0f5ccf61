"""Clients that record what a view enqueues, and send nothing."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any

from valstorm.client import AsyncClient, BelfryError, Client
from valstorm.client._request import Record, Request
from valstorm.client._session import Session
from valstorm.testing._files import upload_part, with_large_values
from valstorm.testing._leader import _length, _moment, _text
from valstorm.testing._played import PlayFailed


@dataclass(frozen=True)
class Enqueued:
    """One call of `enqueue` or `schedule` on a fake client. `data` is what the function would get."""

    function: str
    data: dict[str, Any]
    after: timedelta | None = None
    at: datetime | None = None
    key: str | None = None
    again: str | None = None
    user: str | None = None
    priority: int | None = None


class _Fake:
    def __init__(self, *, error: BelfryError | None = None) -> None:
        """With `error`, each `enqueue` and `schedule` raises that error, which simulates an outage."""
        self.enqueued: list[Enqueued] = []
        self.error = error
        self._session: Session = _Recorder(self)

    def __repr__(self) -> str:
        return "%s(enqueued=%r)" % (type(self).__name__, self.enqueued)


class FakeClient(_Fake, Client):
    """Replaces a `Client` in a test. `enqueue` and `schedule` append an `Enqueued` to the list `enqueued`.

    No function runs. The fake refuses the same data as a real client, but accepts any function, user and key. Other
    requests raise `NotImplementedError`: replace one with `patch.object(belfry.item, "cancel")`.
    """


class FakeAsyncClient(_Fake, AsyncClient):
    """Like `FakeClient`, for an `AsyncClient`."""


class _Recorder(Session):
    """A session without settings and without a network."""

    def __init__(self, fake: _Fake) -> None:
        self.fake = fake

    def close(self) -> None:
        pass

    async def enqueue(self, request: Request) -> Record:
        if request.verb == "item.upload":
            return upload_part(request.fields)

        sent = json.loads(request.body)
        try:
            after = _length(sent.get("after", "0s"))
            at = _moment(sent["run_date_time"], sent.get("time_zone")) if "run_date_time" in sent else None
        except PlayFailed as error:
            if "after" in sent:
                raise BelfryError("invalid", str(error), "after") from None
            raise BelfryError("invalid_time", str(error), "run_date_time") from None

        if self.fake.error:
            raise self.fake.error

        item = Enqueued(
            sent["function"], with_large_values(sent.get("data", {})), after=after or None, at=at, key=sent.get("key"),
            again=sent.get("again"), user=sent.get("running_user"), priority=sent.get("priority"),
        )
        self.fake.enqueued.append(item)

        record = {name: sent[name] for name in ("name", "data", "key", "priority") if name in sent}
        due = at or datetime.now(timezone.utc) + after
        return {**record, "id": "sci_%026d" % len(self.fake.enqueued), "status": "Queued", "run_date_time": _text(due)}

    async def _send(self, request: Request, end: float = 0) -> Record:
        raise NotImplementedError("a fake client has only enqueue and schedule: use a Mock for %s" % request.verb)
