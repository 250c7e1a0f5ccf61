"""The codecs of collections."""

from __future__ import annotations

import sys
from collections.abc import Iterator, Mapping, Sequence, Set, ValuesView
from contextlib import suppress
from typing import Any, Callable

from valstorm import _json
from valstorm._forms import is_of, json_form
from valstorm._tasks.codec import Codec, Mismatch, at, name_of, require, require_same
from valstorm._tasks.conversion import elements_of, warn
from valstorm._tasks.scalars import PLAIN, Float

_PART = _json.Value("value", sys.maxsize, ValueError, ValueError, "")  # the worker checks the size of the whole result
_PART.warn = lambda text: warn("in the result, " + text)


class Untyped(Codec):
    """Without an annotation, only plain JSON comes back the same."""

    def encode(self, value: Any) -> Any:
        if isinstance(value, list):
            return Elements(list, list, self).encode(value)
        if isinstance(value, dict):
            return Members(dict, self, self).encode(value)
        if isinstance(value, float):
            return Float().encode(value)
        if type(value) in PLAIN:
            return value

        if not is_of(value, "django", "Promise"):
            raise Mismatch("is %s, which JSON does not keep: annotate its type, or convert it" % name_of(type(value)))
        return str(value)

    def decode(self, form: Any) -> Any:
        return form

    def encode_result(self, value: Any) -> Any:
        """Gives the form that the result of stored code gets."""
        try:
            return _json.decode(_json.encode(value, _PART).decode())
        except ValueError as error:
            raise Mismatch("has no JSON form (%s)" % error) from None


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

        forms = [at(index, self._element.encode, element) for index, element in enumerate(elements_of(value))]
        if isinstance(value, Set):
            forms.sort(key=_json.compact)  # keys and replays compare data, and each process has its own order
        return forms

    def decode(self, form: Any) -> Any:
        require(form, list)
        return construct(self.kind, [at(index, self._element.decode, part) for index, part in enumerate(form)])

    def encode_result(self, value: Any) -> Any:
        if not _is_like_list(value):
            require(value, self._accepted)

        forms = [at(index, self._element.encode_result, part) for index, part in enumerate(elements_of(value))]
        is_set = issubclass(self.kind, Set)
        if is_set and not isinstance(value, Set) and len(set(map(_json.compact, forms))) < len(forms):
            raise Mismatch("has duplicates, which a set would lose: return a set, or annotate a list")

        if is_set or isinstance(value, Set):
            forms.sort(key=_json.compact)
        return value if isinstance(value, str) else forms

    def decode_result(self, form: Any) -> Any:
        if isinstance(form, str) and isinstance(form, self._accepted):  # a Sequence[str]
            return form

        require(form, list)
        parts = [at(index, self._element.decode_result, part) for index, part in enumerate(form)]
        return construct(self.kind, map(_hashable, parts) if issubclass(self.kind, Set) else parts)


def _is_like_list(value: object) -> bool:
    """Not each iterable is: a dict or a DataFrame would give only its keys."""
    if isinstance(value, (Sequence, Set, ValuesView, Iterator)):
        return not isinstance(value, (str, bytes, bytearray))
    return is_of(value, "numpy", "ndarray") or is_of(value, "django", "QuerySet")


def _hashable(element: Any) -> Any:
    """A tuple without an annotation is stored as an array."""
    return tuple(map(_hashable, element)) if isinstance(element, list) else element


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

    def encode_result(self, value: Any) -> list[Any]:
        if _is_like_list(value) and not isinstance(value, Set):
            value = tuple(elements_of(value))

        self._check(value, tuple)
        return [at(index, codec.encode_result, value[index]) for index, codec in enumerate(self._elements)]

    def decode_result(self, form: Any) -> tuple[Any, ...]:
        self._check(form, list)
        return tuple(at(index, codec.decode_result, form[index]) for index, codec in enumerate(self._elements))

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

    def encode_result(self, value: Any) -> dict[str, Any]:
        return self._convert(as_dict(value), self._encode_result_key, self._member.encode_result)

    def decode_result(self, form: Any) -> dict[Any, Any]:
        require(form, dict)
        return self._convert(form, self._decode_result_key, self._member.decode_result)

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
        return _read_key(self._key.decode, text)

    def _encode_result_key(self, key: object) -> str:
        if isinstance(self._key, Untyped):
            [text] = self._key.encode_result({key: None})
            return str(text)

        form = self._key.encode_result(key)
        return form if isinstance(form, str) else _json.compact(form)

    def _decode_result_key(self, text: str) -> Any:
        with suppress(Mismatch):
            return self._decode_key(text)
        return _read_key(self._key.decode_result, text)


def _read_key(decode: Callable[[Any], Any], text: str) -> Any:
    try:
        return decode(text)
    except Mismatch:
        with suppress(ValueError):
            return decode(_json.decode(text))
        raise


def as_dict(value: Any) -> dict[Any, Any]:
    """Takes any mapping, a dataclass or a model."""
    members = value if isinstance(value, Mapping) else json_form(value)
    if not isinstance(members, Mapping):
        require(value, dict)
    return dict(members)


class Recursive(Codec):
    """Stands for the codec of a type within that type."""

    target: Codec

    def encode(self, value: Any) -> Any:
        return self.target.encode(value)

    def decode(self, form: Any) -> Any:
        return self.target.decode(form)

    def encode_result(self, value: Any) -> Any:
        return self.target.encode_result(value)

    def decode_result(self, form: Any) -> Any:
        return self.target.decode_result(form)


def construct(kind: type, /, *args: Any, **kwargs: Any) -> Any:
    try:
        return kind(*args, **kwargs)
    except (TypeError, ValueError, AssertionError) as error:
        raise Mismatch("is not a valid %s: %s" % (name_of(kind), error)) from None
