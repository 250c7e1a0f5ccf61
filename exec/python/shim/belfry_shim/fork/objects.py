"""Finds the objects of libraries, without importing them."""

from __future__ import annotations

import sys
from typing import Any

from belfry_shim.process import heap


class Objects:
    def __init__(self) -> None:
        self._kinds = set(heap.types())

    def of(self, module: str, name: str) -> list[Any]:
        """Returns the instances of a class and its subclasses. If there are any, that reads the whole heap."""
        base = getattr(sys.modules.get(module), name, None)
        return heap.instances({kind for kind in self._kinds if base in kind.__mro__})
