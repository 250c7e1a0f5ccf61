"""A checksum of what a step is given. It tells whether another order of the earlier steps has changed that."""

from __future__ import annotations

import sys
from contextlib import suppress
from functools import partial
from itertools import islice
from types import FunctionType, MethodType, SimpleNamespace
from typing import NamedTuple
from zlib import crc32

from valstorm._replay.activity import is_own_file

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterator

    from valstorm._replay.known import Known

    Parts = Iterator[tuple[Any, Any]]  # keys and values
    Placed = list[tuple[int, Any]]  # values, each after the checksum of its path

# These bound the time for one step to a few milliseconds.
VALUES_MAX = 1000
TEXT_MAX = 10_000  # characters


class Fingerprint(NamedTuple):
    """What a step stores for its replays."""

    checksum: int  # 31 bits, never 0
    known: int  # Known.steps; 10 bits
    raced: bool  # a race came before the step; often only its first attempt sees that

    def pack(self) -> int:
        return self.checksum << 11 | self.known << 1 | self.raced

    @staticmethod
    def of(step: dict[str, Any] | None) -> Fingerprint | None:
        bits = (step or {}).get("fingerprint")
        return Fingerprint(bits >> 11, bits >> 1 & 0x3FF, bool(bits & 1)) if bits else None


def checksum(given: Any, known: Known) -> int:
    """The order of a list counts, and that of a dict does not. Globals and attributes also hold caches and counters,
    so only their known words count."""
    arguments = _walk([(0, given)], _contents, known)
    holders = [(path, value) for path, value in arguments if _holds_state(value)]
    state = _walk(holders, _state, known)

    total = sum(_crc("=" + known.stable_part(_text(value)), path) for path, value in arguments)
    for path, value in state:
        words = known.known_part(_text(value))
        if words:
            total += _crc("~" + words, path)

    return total % 0x7FFFFFFF + 1


def _walk(values: Placed, parts_of: Callable[[Any], Parts], known: Known) -> Placed:
    """Adds the parts of the values, breadth first, so that a long list hides no other argument."""
    for path, value in values:
        with suppress(RuntimeError):  # another thread changes a dict
            parts = islice(parts_of(value), VALUES_MAX - len(values))
            values.extend((_crc("/" + known.stable_part(_text(key)), path), part) for key, part in parts)
    return values


def _crc(text: str, path: int) -> int:
    return crc32(text.encode(errors="replace"), path)


def _text(value: Any) -> str:
    """Results of steps are JSON. Other objects, such as a connection, differ in each process."""
    if _is(value, str):
        return str(value[:TEXT_MAX])
    if _is(value, int):
        return str(int(value)) if value.bit_length() <= 256 else ""
    return repr(float(value)) if _is(value, float) else ""


def _contents(value: Any) -> Parts:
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


def _holds_state(value: Any) -> bool:
    """True for the code's own functions and objects. A model of an ORM is left out: it changes with its row."""
    if _is(value, FunctionType):
        return _is_own_module(value.__globals__.get("__name__"))
    if _is(value, (MethodType, SimpleNamespace)):
        return True

    classes = type(value).__mro__[:-1]
    return bool(type(value).__dictoffset__) and all(_is_own_module(cls.__module__) for cls in classes)


def _is_own_module(name: Any) -> bool:
    if not _is(name, str) or name in sys.builtin_module_names or name.partition(".")[0] in ("valstorm", "belfry_shim"):
        return False
    return is_own_file(getattr(sys.modules.get(name), "__file__", None) or "")


def _state(value: Any) -> Parts:
    if not _holds_state(value):
        yield from _contents(value)
    elif _is(value, MethodType):
        yield "self", value.__self__
    elif _is(value, FunctionType):
        yield from _globals(value)
    else:
        yield from vars(value).items()


def _globals(function: FunctionType) -> Parts:
    """A function that adds to a collection finds it longer in a warm worker."""
    names = function.__code__.co_names
    adds = not {"append", "add", "extend"}.isdisjoint(names)

    for name in names:
        value = function.__globals__.get(name)
        if not (adds and _is(value, (list, set, dict))):
            yield name, value


def _is(value: Any, kind: Any) -> bool:
    """isinstance would evaluate a lazy proxy, such as Django's."""
    return issubclass(type(value), kind)
