"""Finds the elements at which the for loops of a frame are."""

from __future__ import annotations

import dis
from functools import lru_cache
from itertools import islice
from types import CodeType, FrameType
from typing import Any, Iterator, NamedTuple

from valstorm._frames import locals_of
from valstorm._replay.identity import attributes_of

PARTS_MAX = 100  # of one element


class _Loop(NamedTuple):
    body: range  # the offsets of its instructions
    variables: list[str]


def elements_of(frame: FrameType) -> dict[str, Any]:
    """Returns the variables of the loops in progress."""
    names = [name for loop in _loops(frame.f_code) if frame.f_lasti in loop.body for name in loop.variables]
    variables = locals_of(frame) if names else {}
    return {name: variables[name] for name in names if name in variables}


def with_parts(elements: dict[str, Any]) -> dict[str, Any]:
    """Adds the direct parts of each, by names such as "row.id"."""
    found = {}
    for name, element in elements.items():
        found[name] = element
        found.update((name + path, part) for path, part in _parts(element))
    return found


def _parts(element: Any) -> list[tuple[str, Any]]:
    """Runs no code of the element, which might send a query."""
    kind = type(element)
    if issubclass(kind, tuple):
        return [("[%d]" % index, part) for index, part in enumerate(islice(element, PARTS_MAX))]
    if issubclass(kind, dict):
        return [("[%r]" % key, part) for key, part in list(islice(dict.items(element), PARTS_MAX)) if type(key) is str]
    return [(".%s" % name, part) for name, part in list(islice(attributes_of(element).items(), PARTS_MAX))]


@lru_cache(maxsize=256)
def _loops(code: CodeType) -> list[_Loop]:
    instructions = [one for one in dis.get_instructions(code) if one.opname not in ("EXTENDED_ARG", "NOP", "NOT_TAKEN")]
    return [
        _Loop(range(one.offset, one.argval), list(_variables(instructions[index + 1:])))
        for index, one in enumerate(instructions) if one.opname == "FOR_ITER"
    ]


def _variables(body: list[dis.Instruction]) -> Iterator[str]:
    """A body begins by storing the element, or the parts that it unpacks. Python 3.13 joins some instructions."""
    for instruction in body:
        if instruction.opname in ("STORE_FAST", "STORE_DEREF"):
            yield instruction.argval
        elif instruction.opname == "STORE_FAST_STORE_FAST":
            yield from instruction.argval
        elif instruction.opname == "STORE_FAST_LOAD_FAST":
            yield instruction.argval[0]
            return
        elif not instruction.opname.startswith("UNPACK_"):
            return
