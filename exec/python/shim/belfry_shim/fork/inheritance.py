"""The parent searches its heap once, and each fork drops what it has found."""

from __future__ import annotations

import traceback
from typing import Any, Callable, Protocol

from belfry_shim.fork.django_connections import DjangoConnections
from belfry_shim.fork.engines import Engines
from belfry_shim.fork.objects import Objects
from belfry_shim.fork.seeds import Seeds
from belfry_shim.fork.sockets import Sockets


class Pools(Protocol):
    connections: list[Any]  # of the drivers; a fork does not use them
    warnings: list[str]

    def drop(self) -> None:
        """Sends nothing on a connection, and closes none."""


_LIBRARIES: list[Callable[[Objects], Pools]] = [Engines, DjangoConnections]


class Inheritance:
    """Make it before the import. A fork must keep it: a driver that frees a connection may end it for the parent."""

    def __init__(self) -> None:
        self.sockets = Sockets()
        self._seeds = Seeds()
        self._pools: list[Pools] = []

    def search(self) -> list[str]:
        """Call it before the first fork. A later search replaces it. Returns warnings about what workers miss."""
        objects = Objects()
        self._seeds.search(objects)

        self._pools = []
        for library in _LIBRARIES:
            try:
                self._pools.append(library(objects))
            except Exception:  # of an unknown version, whose sockets each fork ends
                traceback.print_exc()

        dropped = [connection for pools in self._pools for connection in pools.connections]
        self.sockets.search(objects, dropped)
        return [text for pools in self._pools for text in pools.warnings]

    def settle(self) -> None:
        """Call it after the last search."""
        self._seeds.stop()

    def drop(self, is_alone: bool) -> None:
        """Call it in each fork, before the application's code. One that `is_alone` may use the import's sockets."""
        self._seeds.renew()
        if not is_alone:
            self.sockets.end()

        for pools in self._pools:
            pools.drop()
