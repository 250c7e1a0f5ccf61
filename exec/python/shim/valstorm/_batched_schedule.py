"""A call of valstorm.schedule within a batch. See OperationScheduleMany in exec/wire."""

from __future__ import annotations

import os
from typing import Callable

import valstorm._host as _host
from valstorm import _json
from valstorm._batch import Entry, Record


class ScheduleEntry(Entry):
    """The leader knows an item by its name, so no retry stores it twice."""

    def __init__(self, item: Record, data: Record | None, ask: Callable[[Record | None], Record]) -> None:
        self._body = _json.encode(item, _json.ITEM)
        self._data = None if data is None else _json.encode(data, _json.DATA)
        if self._data:
            self._body = b'%b,"data":%b}' % (self._body.removesuffix(b"}"), self._data)

        super().__init__("schedule", len(self._body) + len(","))
        self._ask = ask
        self.on_drop: Callable[[], object] = lambda: None

    def send_many(self, entries: list[ScheduleEntry]) -> list[Record] | None:
        body = b'{"items":[%b]}' % b",".join(entry._body for entry in entries)
        answer = _host.current.enqueuer.send("schedule_many", os.urandom(16).hex(), body, 0, {})
        if answer.get("error"):  # each item then goes alone, and gets its own error
            return None

        results: list[Record] = answer["response"]["body"]["results"]
        _host.warn_of(*results)
        return results

    def send_alone(self) -> Record:
        return self._ask(None if self._data is None else _json.decode(self._data.decode()))

    def drop(self) -> None:
        self.on_drop()
