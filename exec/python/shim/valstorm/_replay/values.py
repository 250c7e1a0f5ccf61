"""Takes apart what a step is given, without running any code of the objects."""

from __future__ import annotations

import sys
from contextlib import suppress
from decimal import Decimal
from enum import Enum
from functools import partial
from types import FunctionType, MemberDescriptorType, MethodType, SimpleNamespace

from valstorm._replay.activity import is_own_file

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterator

    Parts = Iterator[tuple[Any, Any]]  # keys and values

SORTED_MAX = 1000  # a larger dict or set is left out, since sorting it for each step would be slow
NUMBERS = (int, float, Decimal)


def is_a(value: Any, kind: Any) -> bool:
    """isinstance would evaluate a lazy proxy, such as Django's."""
    return issubclass(type(value), kind)


def text_of(value: Any, most: int = 100) -> str:
    """The first characters of a string or a number. Other objects, such as a connection, differ in each process."""
    if is_a(value, Enum):
        value = value._value_

    if is_a(value, str):
        return str.__getitem__(value, slice(most))
    if is_a(value, bytes):
        return str(bytes.__getitem__(value, slice(most)), errors="replace")
    if is_a(value, bool):
        return str(value)
    if is_a(value, int) and int.bit_length(value) <= 256:  # Python refuses to write the largest
        return int.__repr__(value)
    if is_a(value, float):
        return float.__repr__(value)
    return Decimal.__str__(value) if is_a(value, Decimal) else ""


def contents(value: Any, main: bool) -> Parts:
    """The parts that are input to a step. While the step of a thread runs, others change the function's variables."""
    if is_a(value, FunctionType):
        yield "defaults", value.__defaults__
        for name, variable in _without_logs(value, _closure(value)):
            if is_a(variable, str) or main and not is_a(variable, dict):  # a dict is often a cache
                yield name, variable
    elif _is_record(value):
        yield from _attributes(value)
    else:
        yield from _elements(value)


def immutable_contents(value: Any, main: bool) -> Parts:
    return contents(value, main) if is_a(value, (tuple, partial, FunctionType)) else iter(())


def state(value: Any) -> Parts:
    """As contents, with the code's own globals and objects. Steps change these, and a replay does not."""
    if is_a(value, FunctionType):
        yield from _closure(value)
        if _is_own_module(value.__globals__.get("__name__")):
            yield from ((name, value.__globals__.get(name)) for name in value.__code__.co_names)
    elif is_a(value, MethodType):
        yield from enumerate((value.__self__, value.__func__))
    elif is_a(value, SimpleNamespace) or _is_own_module(type(value).__module__):
        yield from _attributes(value)
    else:
        yield from _elements(value)


def _elements(value: Any) -> Parts:
    """The order of a list counts, and that of a dict does not."""
    if is_a(value, list):
        yield from enumerate(list.__iter__(value))
    elif is_a(value, tuple):
        yield from enumerate(tuple.__iter__(value))
    elif is_a(value, dict) and dict.__len__(value) <= SORTED_MAX:
        yield from sorted(dict.items(value), key=lambda item: text_of(item[0]))
    elif type(value) in (set, frozenset) and len(value) <= SORTED_MAX:
        yield from enumerate(sorted(filter(text_of, value), key=text_of))  # other members have no order
    elif is_a(value, partial):
        yield from enumerate((value.args, value.keywords, value.func))


def _is_record(value: Any) -> bool:
    """True for dataclasses and pydantic's models. One that SQLAlchemy maps changes with its row."""
    def has(name: str) -> bool:
        return any(name in vars(cls) for cls in type(value).__mro__)

    if type(value).__module__ == "builtins":  # the usual case
        return False
    return (has("__dataclass_fields__") or has("__pydantic_core_schema__")) and not has("__table__")


def _attributes(value: Any) -> Parts:
    with suppress(AttributeError, TypeError):
        yield from object.__getattribute__(value, "__dict__").items()

    for name, slot in vars(type(value)).items():
        if is_a(slot, MemberDescriptorType) and not name.startswith("__"):
            with suppress(AttributeError):  # it has no value yet
                yield name, slot.__get__(value)


def _closure(function: FunctionType) -> Parts:
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
        with suppress(ValueError):  # it has no value yet
            yield name, cell.cell_contents


def _without_logs(function: FunctionType, variables: Parts) -> Parts:
    """If a function adds to a collection, a replay finds that shorter, or longer in a warm worker."""
    adds = not {"append", "add", "extend"}.isdisjoint(function.__code__.co_names)
    return ((name, value) for name, value in variables if not (adds and is_a(value, (list, set, dict))))


def _is_own_module(name: Any) -> bool:
    if not is_a(name, str) or name in sys.builtin_module_names or name.partition(".")[0] in ("valstorm", "belfry_shim"):
        return False
    return is_own_file(getattr(sys.modules.get(name), "__file__", None) or "")
