"""Turns the call of a method into a request."""

from __future__ import annotations

from collections.abc import Coroutine
from typing import Any, Callable, Generic, Protocol, TypeVar

T = TypeVar("T")
Answer = TypeVar("Answer", covariant=True)


class Verb(Protocol[Answer]):
    def __call__(self, id: str | None = None, **fields: Any) -> Answer:
        """Sends the request. The keywords are its fields."""


class Entity(Generic[T]):
    """Has each verb of an entity as a method. Belfry knows the verbs, so those of later releases work, too."""

    __slots__ = ("_name", "_ask", "__dict__", "__weakref__")  # __dict__ has only what callers assign

    def __init__(self, name: str, ask: Callable[..., T]) -> None:
        if name.startswith("_"):  # copy and pickle look for such names
            raise AttributeError(name)
        self._name, self._ask = name, ask

    def __getattr__(self, verb: str) -> Verb[T]:
        if verb.startswith("_"):
            raise AttributeError(verb)

        def ask(id: str | None = None, *more: object, **fields: Any) -> T:
            if more or isinstance(id, dict):
                advice = "write data={…} for the data of a run, or **fields for a dict of fields"
                raise TypeError("%s.%s takes an id, and its other fields as keywords: %s" % (self._name, verb, advice))
            return self._ask(self._name + "." + verb, **fields, **({} if id is None else {"id": id}))

        return ask


def _finish(coroutine: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine that never suspends."""
    try:
        coroutine.send(None)
    except StopIteration as end:
        value: T = end.value
        return value
    raise AssertionError("a blocking request has suspended")
