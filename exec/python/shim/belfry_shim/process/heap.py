"""Finds objects through the garbage collector.

Each search is a single call into C, so no other thread runs meanwhile. A thread that is building a tuple would get a
SystemError if it continued while the list of all objects refers to that tuple.
"""

from __future__ import annotations

import _thread
import gc
import io
from itertools import chain, compress
from typing import Any, Iterator


def types(generation: int | None = None) -> list[type]:
    """The type of each object."""
    return list(map(type, _objects(generation) if _thread._count() else gc.get_objects(generation)))


def instances(kinds: set[type], generation: int | None = None) -> list[Any]:
    """The objects that have exactly one of these types. isinstance would evaluate lazy objects, such as Django's."""
    if not kinds:
        return []

    # These lazy steps run within one call. The list contains itself, so only clearing it frees the objects.
    objects: list[Any] = []
    fill: Iterator[Any] = filter(None, map(objects.extend, [_objects(generation)]))
    select = compress(objects, map(kinds.__contains__, map(type, objects)))
    clear: Iterator[Any] = iter(objects.clear, None)
    return list(chain(fill, select, clear))


def file_types(kinds: set[type]) -> set[type]:
    return {kind for kind in kinds if io.IOBase.__base__ in kind.__mro__}


def file_objects() -> list[Any]:
    return instances(file_types(set(types())))


def _objects(generation: int | None) -> Iterator[Any]:
    return chain.from_iterable(map(gc.get_objects, (generation,)))
