"""The part of the clients whose types depend on the operation. Type checkers read the generated _entities.pyi."""

from __future__ import annotations

from collections.abc import AsyncIterator, Coroutine, Iterator
from typing import Any, Callable

from valstorm.client._entity import Entity, _finish
from valstorm.client._request import Record
from valstorm.client._session import Session


def _entity_of(client: Entities | AsyncEntities, name: str) -> Entity[Any]:
    """Each `client.item` has the same attributes, so a test can patch an operation. The client does not keep the
    entity itself: that cycle would leave the connections of a dropped client open."""
    entity: Entity[Any] = Entity(name, client.ask)
    entity.__dict__ = vars(client).setdefault("_attributes_of_" + name, {})
    return entity


class Entities:
    _session: Session
    ask: Callable[..., Record]

    def __getattr__(self, entity: str) -> Entity[Record]:
        return _entity_of(self, entity)

    def each(self, verb: str, /, **fields: Any) -> Iterator[Record]:
        """Yields the records of all pages of a list, such as "run.list", "function.versions" or "audit.events".

        It warns if a response is `incomplete`.
        """
        request: Record | None = fields
        while request is not None:
            records, request = _finish(self._session.page(verb, request))
            yield from records


class AsyncEntities:
    _session: Session
    ask: Callable[..., Coroutine[Any, Any, Record]]

    def __getattr__(self, entity: str) -> Entity[Coroutine[Any, Any, Record]]:
        return _entity_of(self, entity)

    async def each(self, verb: str, /, **fields: Any) -> AsyncIterator[Record]:
        """Like `Client.each`."""
        request: Record | None = fields
        while request is not None:
            records, request = await self._session.page(verb, request)
            for record in records:
                yield record
