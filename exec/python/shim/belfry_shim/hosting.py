"""How the worker of an application lives. It is like keeping.py, but has no limits and leaves asyncio.run alone."""

from __future__ import annotations

import asyncio
from typing import Any, Awaitable

from valstorm._replay.loops import Loops

from belfry_shim.capture import Capture
from belfry_shim.channel import Channel
from belfry_shim.keeping import SameContext
from belfry_shim.kept_threads import KeptThreads


class PlainLoop:
    """Serves async hooks and steps. Their tasks stay."""

    def __init__(self) -> None:
        self.loops = Loops(make=asyncio.new_event_loop, end=lambda loop: None)


class Hosting:
    def __init__(self, channel: Channel, capture: Capture) -> None:
        self.threads = KeptThreads()
        self.capture = capture
        self.loop = PlainLoop()
        self._context = SameContext()

        capture.attach(channel, self.threads.in_background)

    def connected(self) -> bool:
        return False

    def new_context(self) -> SameContext:
        return self._context

    def begin_run(self, function: object) -> None:
        self.threads.begin_run()

    def finish(self, value: Awaitable[Any]) -> Any:
        return self.loop.loops.finish(value)

    def disarm(self) -> None:
        pass

    def may_leave(self) -> bool:
        return False  # the framework would see the exception

    def end_code(self) -> None:
        pass
