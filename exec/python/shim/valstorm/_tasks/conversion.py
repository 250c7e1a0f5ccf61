"""What the codecs remember while they convert one result. They may try several ways."""

from __future__ import annotations

from collections.abc import Iterator
from contextvars import ContextVar
from typing import Any


class Conversion:
    def __init__(self) -> None:
        self.warnings: list[str] = []
        self.unfinished: Exception | None = None  # of a generator, whose body is part of the task's work
        self._drained: dict[int, tuple[Iterator[Any], list[Any]]] = {}  # it keeps each iterator, and so its id

    def __enter__(self) -> Conversion:
        self._before = _current.set(self)
        return self

    def __exit__(self, *_: object) -> None:
        _current.reset(self._before)

    def drain(self, iterator: Iterator[Any]) -> list[Any]:
        """Returns the same elements each time."""
        if self.unfinished:
            raise self.unfinished

        if id(iterator) not in self._drained:
            try:
                self._drained[id(iterator)] = iterator, list(iterator)
            except Exception as error:
                self.unfinished = error
                raise
        return self._drained[id(iterator)][1]


_current: ContextVar[Conversion] = ContextVar("valstorm.conversion")


def elements_of(value: Any) -> Any:
    conversion = _current.get(None)
    return conversion.drain(value) if conversion and isinstance(value, Iterator) else value


def warn(text: str) -> None:
    """Says that callers will not read what the task has returned."""
    _current.get().warnings.append(text)
