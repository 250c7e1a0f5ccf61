"""A checksum of what a step is given. It tells whether another order of the earlier steps has changed that."""

from __future__ import annotations

import os
from contextlib import suppress
from functools import partial
from itertools import islice
from types import FunctionType
from zlib import crc32

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterator

UNSURE = 1  # set in a stored fingerprint if the order was unsure when its step began

# These bound the time for one step to a few milliseconds.
VALUES_MAX = 1000
TEXT_MAX = 10_000  # characters


def fingerprint(given: Any) -> int:
    """An even number of 32 bits, never 0. The order of a list counts, and that of a dict does not."""
    temporary = ("/tmp/", os.path.join(os.environ.get("TMPDIR") or "/tmp", ""))
    total = 0

    values = [(0, given)]  # with the checksums of their paths; breadth first, so a long list hides no other argument
    for path, value in values:
        total += _checksum("=", value, path, temporary)
        with suppress(RuntimeError):  # another thread changes a dict
            parts = islice(_parts(value), VALUES_MAX - len(values))
            values.extend((_checksum("/", key, path, temporary), part) for key, part in parts)

    return (total % 0x7FFFFFFF + 1) * 2


def _checksum(separator: str, value: Any, path: int, ignored: tuple[str, ...]) -> int:
    text = _text(value)
    if text.startswith(ignored):
        text = ""
    return crc32((separator + text).encode(errors="replace"), path)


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
    elif _is(value, dict) and dict.__len__(value) <= VALUES_MAX:
        yield from sorted(dict.items(value), key=lambda item: _text(item[0]))
    elif _is(value, (set, frozenset)) and len(value) <= VALUES_MAX:
        yield from enumerate(sorted(map(_text, value)))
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
