"""Chooses the hooks of one attempt. Unlike a worker, a test imports many functions, and loads one again and again."""

from __future__ import annotations

import inspect
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Callable

from valstorm._hooks import Registration, registered
from valstorm._parameters import read_signature


class AttemptHooks:
    """Encloses the loading of a function and its attempt."""

    def __enter__(self) -> AttemptHooks:
        self._earlier = list(registered)
        registered.clear()
        return self

    def __exit__(self, *_: object) -> None:
        """Keeps the hooks of modules that stay imported, since those may never register them again."""
        registered[:] = [found for found in self._merged() if found.caller in sys.modules or found in self._earlier]

    @contextmanager
    def of(self, execute: Callable[..., Any]) -> Iterator[None]:
        """Encloses the attempt of a loaded function."""
        loaded = list(registered)
        active = [found for found in self._merged() if not _of_other_function(found, execute)]
        registered[:] = active
        try:
            yield
        finally:
            # The next call of execute registers its own hooks again.
            own = getattr(execute, "__module__", None)
            registered[:] = loaded + [found for found in registered[len(active):] if found.caller != own]

    def _merged(self) -> list[Registration]:
        """A new hook replaces the one that the same code has registered for an earlier attempt."""
        renewed = [_source(found) for found in registered]
        return [found for found in self._earlier if _source(found) not in renewed] + registered


def _source(found: Registration) -> object:
    return found.when, found.caller, getattr(found.hook, "__code__", type(found.hook))


def _of_other_function(found: Registration, execute: Callable[..., Any]) -> bool:
    other = getattr(sys.modules.get(found.caller), "execute", None)
    if other is execute or not inspect.isfunction(other):
        return False
    return "current_user" in read_signature(other).parameters
