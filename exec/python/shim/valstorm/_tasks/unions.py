"""The codec of unions."""

from __future__ import annotations

from contextlib import suppress
from typing import Any

from valstorm import _json
from valstorm._tasks.codec import Codec, Mismatch, name_of, parts_of, require_same
from valstorm._tasks.conversion import warn
from valstorm._tasks.scalars import PLAIN


class OneOf(Codec):
    """A union. A form has no tag, so a value is refused if another alternative would claim its form."""

    def __init__(self, alternatives: list[Codec]) -> None:
        # Plain types first. Then `UUID | str` refuses each UUID at once, and not a rare string in production.
        self._alternatives = sorted(alternatives, key=lambda codec: codec.kind not in PLAIN)

    def encode(self, value: Any) -> Any:
        mismatches = {}
        for codec in sorted(self._alternatives, key=lambda codec: codec.kind is not type(value)):
            try:
                form = codec.encode(value)
            except Mismatch as mismatch:
                mismatches[codec] = mismatch
            else:
                self._check_unambiguous(codec, value, form)
                return form
        raise _summary(mismatches)

    def decode(self, form: Any) -> Any:
        return self._choose(form)[1]

    def encode_result(self, value: Any) -> Any:
        with suppress(Exception):
            return self.encode(value)

        mismatches = {}
        for codec in sorted(self._alternatives, key=lambda codec: _distance(value, codec.kind)):
            try:
                form = codec.encode_result(value)
            except Mismatch as mismatch:
                mismatches[codec] = mismatch
            else:
                self._warn_if_ambiguous(codec, form)
                return form
        raise _summary(mismatches)

    def decode_result(self, form: Any) -> Any:
        return self._choose_for_result(form)[1]

    def _warn_if_ambiguous(self, codec: Codec, form: Any) -> None:
        with suppress(Exception):  # the codec has warned of a form that it cannot read
            chosen, back = self._choose_for_result(form)
            if chosen is not codec:
                names = name_of(codec.kind), name_of(type(back))
                warn("callers read the %s in the result as %s, which has the same JSON: annotate only one" % names)

    def _choose_for_result(self, form: Any) -> tuple[Codec, Any]:
        readers = {}
        mismatches = {}
        for codec in self._alternatives:
            try:
                readers[codec] = codec.decode_result(form)
            except Mismatch as mismatch:
                mismatches[codec] = mismatch

        if not readers:
            raise _summary(mismatches)

        if len(readers) > 1:
            with suppress(Exception):
                exact, _ = self._choose(form)
                return exact, readers[exact]
        return max(readers.items(), key=lambda reader: len(parts_of(reader[1]) or ()))  # it drops the fewest fields

    def _check_unambiguous(self, codec: Codec, value: Any, form: Any) -> None:
        chosen, back = self._choose(form)
        if chosen is codec:
            return

        if type(back) is not type(value):
            names = name_of(type(value)), name_of(type(back))
            advice = "annotate only one of them, or give each class a Literal field"
            raise Mismatch("is %s, and would arrive as %s, which has the same JSON: %s" % (*names, advice))
        require_same(value, back)

    def _choose(self, form: Any) -> tuple[Codec, Any]:
        """Of several alternatives that can read a form, it prefers one that writes the same form."""
        readers = []
        mismatches = {}
        for codec in self._alternatives:
            try:
                readers.append((codec, codec.decode(form)))
            except Mismatch as mismatch:
                mismatches[codec] = mismatch

        if not readers:
            raise _summary(mismatches)

        for codec, value in readers if len(readers) > 1 else ():
            with suppress(Mismatch):
                if _json.compact(codec.encode(value)) == _json.compact(form):
                    return codec, value
        return readers[0]


def _distance(value: object, kind: Any) -> int:
    """Is least for the value's own class, and greatest for one to which it must be converted."""
    bases = type(value).__mro__
    return bases.index(kind) if kind in bases else len(bases)


def _summary(mismatches: dict[Codec, Mismatch]) -> Mismatch:
    reasons = [mismatch for codec, mismatch in mismatches.items() if codec.kind is not type(None)]  # noqa: E721
    if len(reasons) == 1:
        return reasons[0]
    return Mismatch("fits no type of its union (%.1000s)" % "; ".join(map(str, reasons)))
