"""A checksum of what a step is given. It tells whether another order of the earlier steps has changed that."""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from itertools import islice
from types import FunctionType
from zlib import crc32

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterator

# These bound the time for one step to about a millisecond.
VALUES_MAX = 1000
TEXT_MAX = 200  # characters
DEPTH_MAX = 8


def fingerprint(given: Any) -> int:
    """Never 0. The order of a list counts, and that of a dict does not."""
    total = 0
    with suppress(RuntimeError):  # another thread changes a dict
        for text in islice(_describe(given, "", DEPTH_MAX), VALUES_MAX):
            total += crc32(text.encode(errors="replace"))
    return total % 0xFFFFFFFF + 1


def _describe(value: Any, path: str, depth: int) -> Iterator[str]:
    yield path + "=" + _text(value)
    if depth:
        for key, part in _parts(value):
            yield from _describe(part, path + "/" + _text(key), depth - 1)


def _text(value: Any) -> str:
    """Results of steps are JSON. Other objects, such as a connection, differ in each process."""
    if _is(value, str):
        return str(value[:TEXT_MAX])
    if _is(value, int):
        return hex(value)
    return repr(value) if _is(value, float) else ""


def _parts(value: Any) -> Iterator[tuple[Any, Any]]:
    if _is(value, (list, tuple)):
        yield from enumerate(value)
    elif _is(value, dict):
        yield from dict.items(value)
    elif _is(value, partial):
        yield from enumerate((value.args, value.keywords, value.func))
    elif hasattr(type(value), "__dataclass_fields__"):
        yield from getattr(value, "__dict__", {}).items()
    elif _is(value, FunctionType):
        yield "defaults", value.__defaults__
        for name, cell in zip(value.__code__.co_freevars, value.__closure__ or ()):
            with suppress(ValueError):  # it has no value yet
                yield name, cell.cell_contents


def _is(value: Any, kind: Any) -> bool:
    """isinstance would evaluate a lazy proxy, such as Django's."""
    return issubclass(type(value), kind)
