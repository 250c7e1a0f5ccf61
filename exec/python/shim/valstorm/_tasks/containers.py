"""The codecs that consist of other codecs."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Set
from contextlib import suppress
from typing import Any, Callable

from valstorm import _json
from valstorm._tasks.codec import Codec, Mismatch, at, name_of, require, require_same, step_to
from valstorm._tasks.scalars import PLAIN, Float


class Untyped(Codec):
    """Without an annotation, only plain JSON comes back the same."""

    def encode(self, value: Any) -> Any:
        if isinstance(value, list):
            return Elements(list, list, self).encode(value)
        if isinstance(value, dict):
            return Members(dict, self, self).encode(value)
        if isinstance(value, float):
            return Float().encode(value)

        if type(value) not in PLAIN:
            raise Mismatch("is %s, which JSON does not keep: annotate its type, or convert it" % name_of(type(value)))
        return value

    def decode(self, form: Any) -> Any:
        return form


class Elements(Codec):
    """A list, a set, or a tuple of any length. `accepted` may be abstract, such as Sequence."""

    def __init__(self, accepted: type, kind: type, element: Codec) -> None:
        self.kind = kind
        self._accepted = accepted
        self._element = element

    def encode(self, value: Any) -> list[Any]:
        require(value, self._accepted)
        if isinstance(value, (str, bytes, Mapping)):
            require(value, self.kind)

        forms = [at(index, self._element.encode, element) for index, element in enumerate(value)]
        if isinstance(value, Set):
            forms.sort(key=_json.compact)  # keys and replays compare data, and each process has its own order
        return forms

    def decode(self, form: Any) -> Any:
        require(form, list)
        return _construct(self.kind, [at(index, self._element.decode, part) for index, part in enumerate(form)])


class FixedTuple(Codec):
    kind = tuple

    def __init__(self, elements: list[Codec]) -> None:
        self._elements = elements

    def encode(self, value: Any) -> list[Any]:
        self._check(value, tuple)
        return [at(index, codec.encode, value[index]) for index, codec in enumerate(self._elements)]

    def decode(self, form: Any) -> tuple[Any, ...]:
        self._check(form, list)
        return tuple(at(index, codec.decode, form[index]) for index, codec in enumerate(self._elements))

    def _check(self, value: Any, kind: type) -> None:
        require(value, kind)
        if len(value) != len(self._elements):
            raise Mismatch("must have %d elements, not %d" % (len(self._elements), len(value)))


class Members(Codec):
    """A dict. A key whose form is not a string is stored as its JSON text, such as "42"."""

    kind = dict

    def __init__(self, accepted: type, key: Codec, member: Codec) -> None:
        self._accepted = accepted
        self._key = key
        self._member = member

    def encode(self, value: Any) -> dict[str, Any]:
        require(value, self._accepted)
        return self._convert(value, self._encode_key, self._member.encode)

    def decode(self, form: Any) -> dict[Any, Any]:
        require(form, dict)
        return self._convert(form, self._decode_key, self._member.decode)

    def _convert(self, members: Any, of_key: Callable[[Any], Any], of_member: Callable[[Any], Any]) -> dict[Any, Any]:
        try:
            keys = [of_key(key) for key in members]
        except Mismatch as mismatch:
            raise Mismatch("has a key that " + mismatch.problem) from None

        converted = dict(zip(keys, [at(key, of_member, member) for key, member in members.items()]))
        if len(converted) < len(members):
            raise Mismatch("has two keys that mean the same: keep one")
        return converted

    def _encode_key(self, key: object) -> str:
        form = self._key.encode(key)
        if isinstance(form, str):
            return form

        text = _json.compact(form)
        require_same(key, self._decode_key(text))
        return text

    def _decode_key(self, text: str) -> Any:
        try:
            return self._key.decode(text)
        except Mismatch:
            with suppress(ValueError):
                return self._key.decode(_json.decode(text))
            raise


class Fields(Codec):
    """A dict with known names: a TypedDict, or arguments. `others` converts further names."""

    kind = dict

    def __init__(self, codecs: dict[str, Codec], required: Collection[str], others: Codec | None = None) -> None:
        self.codecs = codecs
        self.required = required
        self._others = others

    def encode(self, value: Any) -> dict[str, Any]:
        return {name: at(name, codec.encode, value[name]) for name, codec in self._match(value).items()}

    def decode(self, form: Any) -> dict[str, Any]:
        return {name: at(name, codec.decode, form[name]) for name, codec in self._match(form).items()}

    def _match(self, fields: Any) -> dict[str, Codec]:
        require(fields, dict)

        matched = {}
        for name in fields:
            codec = self.codecs.get(name, self._others)
            if codec is None:
                advice = "use %.500s" % ", ".join(self.codecs) if self.codecs else "leave it out"
                raise Mismatch("is unknown: " + advice, step_to(name))
            matched[name] = codec

        for name in self.required:
            if name not in fields:
                raise Mismatch("is missing: give it", step_to(name))
        return matched


class Instance(Codec):
    """A dataclass or a NamedTuple, as the arguments of its constructor."""

    def __init__(self, kind: type, fields: Fields) -> None:
        self.kind = kind
        self._fields = fields

    def encode(self, value: Any) -> dict[str, Any]:
        require(value, self.kind)
        form = self._fields.encode({name: getattr(value, name) for name in self._fields.codecs})
        require_same(value, self.decode(form))  # __post_init__ runs again, and a subclass has more fields
        return form

    def decode(self, form: Any) -> Any:
        return _construct(self.kind, **self._fields.decode(form))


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


class Recursive(Codec):
    """Stands for the codec of a type within that type."""

    target: Codec

    def encode(self, value: Any) -> Any:
        return self.target.encode(value)

    def decode(self, form: Any) -> Any:
        return self.target.decode(form)


def _summary(mismatches: dict[Codec, Mismatch]) -> Mismatch:
    reasons = [mismatch for codec, mismatch in mismatches.items() if codec.kind is not type(None)]  # noqa: E721
    if len(reasons) == 1:
        return reasons[0]
    return Mismatch("fits no type of its union (%.1000s)" % "; ".join(map(str, reasons)))


def _construct(kind: type, /, *args: Any, **kwargs: Any) -> Any:
    try:
        return kind(*args, **kwargs)
    except (TypeError, ValueError, AssertionError) as error:
        raise Mismatch("is not a valid %s: %s" % (name_of(kind), error)) from None
