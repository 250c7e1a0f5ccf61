"""What a web framework does around a request, for a run: it closes stale connections, and reports errors to Sentry."""

from __future__ import annotations

from typing import Any, Awaitable, Callable

from valstorm._django_support import aclose_stale_connections, close_stale_connections
from valstorm._sentry_support import reporting

_in_progress: set[object] = set()  # one element for each async run


def run_in_scope(call: Callable[[], Any], is_async: bool) -> Any:
    """Returns the result of `call()`. With `is_async`, it returns a coroutine that awaits it."""
    if is_async:
        return _await_in_scope(call)

    with reporting():
        close_stale_connections(ping=True)
        try:
            return call()
        finally:
            close_stale_connections(ping=False)


async def _await_in_scope(call: Callable[[], Awaitable[Any]]) -> Any:
    with reporting():
        await aclose_stale_connections(ping=True, in_use=bool(_in_progress))

        run = object()
        _in_progress.add(run)
        try:
            return await call()
        finally:
            _in_progress.remove(run)
            await aclose_stale_connections(ping=False, in_use=bool(_in_progress))
