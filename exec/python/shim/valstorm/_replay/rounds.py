"""Keeps a round of a loop from getting the result of another round.

Steps with one name are matched by position. So what tells the rounds apart must be the same in a replay. An argument
that all rounds share, such as a token, may change. So may any argument, if a for loop is at the same element.
"""

from __future__ import annotations

from functools import partial
from types import FrameType, FunctionType, MethodType
from typing import Any

from valstorm._replay import inputs
from valstorm._replay.elements import elements_of, with_parts
from valstorm._replay.failures import Message
from valstorm._replay.identity import UNKNOWN, id_of, identity_of
from valstorm._replay.matching import callee_of
from valstorm._replay.uses import own_frames
from valstorm._run import run

Loops = list[tuple[FrameType, Message]]  # the user's frames from the outermost on, with the variables of their loops

CHECKSUMS_MAX = 30  # of one step; further arguments share one
FIELDS_MAX = 8  # of a dict whose fields count as arguments
NAME_MAX = 40  # characters

_OTHERS = "…"  # the name of that shared checksum
_IS = " is "  # joins an argument and the loop's element that it gets, as in "1 is row.id"
_FIELD = "/"  # joins an argument and the number of a field
_LOOP = "for"  # the name of the checksum of the loops' elements; no parameter can have it

_COUNTERS = {"range", "count"}  # their numbers are positions, which stay the same while a list shifts

SHIFTED = (
    'the finished %s "%s" of a loop now gets another value for %s, so it may have done the work of another round: '
    "get the loop's list from a step, make the value inside the step, or put the element into the step's name"
)


class Round:
    """A step of the main thread, as a possible round of a loop. Create it where the code has come to the step."""

    def __init__(self, name: str, function: Any, given: Message, stored: Message | None) -> None:
        frames = own_frames()
        self.site = (name, *[(frame.f_code, frame.f_lineno) for frame in frames])

        self._stored = stored or {}
        self._values = _arguments(function, given)
        self.checksums = _checksums(_with_fields(self._values))
        self._is_unchecked = bool(stored and self.checksums) and "checksums" not in self._stored

        has_rounds = self.checksums and _is_fixed(name, function, frames)
        loops = [(frame, elements_of(frame)) for frame in reversed(frames)] if has_rounds else []
        self._elements = _checksums(_given_elements(name, loops, self._values))
        self._elements.pop(_OTHERS, None)
        self.checksums.update(self._elements)

        self._loop = _checksum_of_elements(loops)
        self._earlier_loops: set[int | None] = set()  # those of the rounds before it
        if self._loop is not None:
            self.checksums[_LOOP] = self._loop

        self._is_changed = bool(stored) and self.checksums != self._stored.get("checksums", {})

    def shifted(self, before: Round | None) -> str:
        """Describes a finished step that belongs to another round, or returns "". `before` has the same site."""
        if "began_earlier" in run._spec:  # a run from 0.7.0 ends as it would have
            return ""
        if before and before._is_unchecked:  # so does a loop of which a rerun keeps such steps
            self._is_unchecked = True
            return ""

        if self._is_changed and not self._has_same_element() and (reason := self._describe(set(self._elements))):
            return reason
        if before is None:
            return ""

        self._earlier_loops = before._earlier_loops
        self._earlier_loops.add(before._loop)
        if not self._is_changed and not before._is_changed:
            return ""

        is_repeated = self._loop in self._earlier_loops  # so another loop, such as a while loop, chooses the work
        varying = {name for name in self.checksums if name != _LOOP and self._differs_from(before, name)}
        suspects = [one for one in (before, self) if is_repeated or not one._has_same_element()]
        return next(filter(None, (one._describe(varying) for one in suspects)), "")

    def _has_same_element(self) -> bool:
        return self._loop is not None and self._loop == self._stored.get("checksums", {}).get(_LOOP)

    def _differs_from(self, other: Round, name: str) -> bool:
        """Rounds may share one object, such as a list that their steps fill."""
        argument = name.partition(_FIELD)[0]
        is_shared = argument in self._values and self._values[argument] is other._values.get(argument)
        return not is_shared and self.checksums[name] != other.checksums.get(name)

    def _describe(self, telling: set[str]) -> str:
        stored = self._stored.get("checksums", {})
        for name, checksum in self.checksums.items():
            if name in telling and stored.get(name, checksum) != checksum:
                shown = name.partition(_IS)[2] or "argument " + name.partition(_FIELD)[0]
                return SHIFTED % (self._stored["kind"], self._stored["name"], shown)
        return ""


def _arguments(function: Any, given: Message) -> Message:
    """Names the values by their number or their keyword. Each field of a call's data counts as an argument."""
    if isinstance(function, str):
        return _fields([call["data"] or {} for call in given["its data"]])

    while isinstance(function, partial):
        function = function.func

    values = {name.partition(" ")[2]: value for name, value in given.items()}
    if isinstance(function, MethodType):
        values["self"] = function.__self__
    elif isinstance(function, FunctionType) and function.__name__ == "<lambda>":  # as in lambda c=c: bill(c)
        code = function.__code__
        values.update(zip(reversed(code.co_varnames[:code.co_argcount]), reversed(function.__defaults__ or ())))
    return values


def _fields(calls: list[Message]) -> Message:
    if len(calls) == 1:
        return {str(name): value for name, value in calls[0].items()}
    return {str(name): [data.get(name) for data in calls] for data in calls[:1] for name in data}


def _with_fields(values: Message) -> Message:
    """Splits each small dict into its keys and its fields, since a request may have a page beside a fresh token."""
    split = dict(values)
    for name, value in values.items():
        fields = value.copy() if type(value) is dict and len(value) <= FIELDS_MAX else None
        if fields and all(type(key) is str for key in fields):
            split[name] = sorted(fields)
            split.update((name + _FIELD + str(number), fields[key]) for number, key in enumerate(split[name]))
    return split


def _checksums(values: Message) -> dict[str, int]:
    """Leaves out the values that a replay cannot compare, such as a connection."""
    checksums: dict[str, int] = {}
    for name in sorted(values):
        if identity_of(values[name]) is UNKNOWN:
            continue

        key = name[:NAME_MAX].encode(errors="replace").decode() if len(checksums) < CHECKSUMS_MAX else _OTHERS
        value = [checksums[key], values[name]] if key in checksums else values[name]
        checksums[key] = inputs.checksum(value, identity_of)
    return checksums


def _is_fixed(name: str, function: Any, frames: list[FrameType]) -> bool:
    """Whether further rounds would have the same name. A name that the code builds may contain the element."""
    return name == callee_of(function) or any(name in frame.f_code.co_consts for frame in frames)


def _checksum_of_elements(loops: Loops) -> int | None:
    """None unless the elements of the enclosing for loops say which work a round does."""
    identities: list[Any] = []
    for frame, elements in loops:
        found = [identity_of(one) if (key := id_of(one)) is UNKNOWN else key for one in elements.values()]
        is_position = int in map(type, elements.values()) and not _COUNTERS.isdisjoint(frame.f_code.co_names)
        if is_position or any(identity is UNKNOWN for identity in found):
            return None
        identities += found

    return inputs.checksum(identities, identity_of) if identities else None


def _given_elements(name: str, loops: Loops, values: Message) -> Message:
    """The elements of the enclosing for loops, or their parts, that the step gets. They tell the rounds apart even if
    the loop has only one round left, as when a replay finds one of two customers unpaid."""
    elements: Message = {}
    for _, variables in loops:
        elements.update(with_parts(variables))

    if any(element is name for element in elements.values()):
        return {}

    # Small numbers may be identical by chance. So a replay compares only the same argument with the same element.
    paths = {id(element): path for path, element in reversed(elements.items())}
    return {argument + _IS + paths[id(value)]: value for argument, value in values.items() if id(value) in paths}
