"""The codecs of values with named fields."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection
from typing import Any

from valstorm._tasks.codec import Codec, Mismatch, at, require, require_same, step_to
from valstorm._tasks.containers import Untyped, as_dict, construct


class Fields(Codec):
    """A dict with known names: a TypedDict, or arguments. `others` converts further names."""

    kind = dict

    def __init__(self, codecs: dict[str, Codec], required: Collection[str], others: Codec | None = None) -> None:
        self.codecs = codecs
        self.required = required
        self._others = others

    def encode(self, value: Any) -> dict[str, Any]:
        return {name: at(name, codec.encode, value[name]) for name, codec in self._match(value, self._others).items()}

    def decode(self, form: Any) -> dict[str, Any]:
        return {name: at(name, codec.decode, form[name]) for name, codec in self._match(form, self._others).items()}

    def encode_result(self, value: Any) -> dict[str, Any]:
        """A subtype may have further names."""
        value = as_dict(value)
        codecs = self._match(value, Untyped())
        return {name: at(name, codec.encode_result, value[name]) for name, codec in codecs.items()}

    def decode_result(self, form: Any) -> dict[str, Any]:
        codecs = self._match(form, Untyped())
        return {name: at(name, codec.decode_result, form[name]) for name, codec in codecs.items()}

    def takes(self, name: str) -> bool:
        return name in self.codecs or self._others is not None

    def _match(self, fields: Any, others: Codec | None) -> dict[str, Codec]:
        require(fields, dict)

        matched = {}
        for name in fields:
            codec = self.codecs.get(name, others)
            if codec is None:
                advice = "use %.500s" % ", ".join(self.codecs) if self.codecs else "leave it out"
                raise Mismatch("is unknown: " + advice, step_to(name))
            matched[name] = codec

        for name in self.required:
            if name not in fields:
                raise Mismatch("is missing: give it", step_to(name))
        return matched


class Instance(Codec):
    """A dataclass or a NamedTuple, as the arguments of its constructor. `derived` are the fields with init=False."""

    def __init__(self, kind: type, fields: Fields, derived: dict[str, Codec]) -> None:
        self.kind = kind
        self._fields = fields
        self._all = Fields({**fields.codecs, **derived}, ())

    def encode(self, value: Any) -> dict[str, Any]:
        require(value, self.kind)
        form = self._fields.encode({name: getattr(value, name) for name in self._fields.codecs})
        require_same(value, self.decode(form))  # __post_init__ runs again, and a subclass has more fields
        return form

    def decode(self, form: Any) -> Any:
        return construct(self.kind, **self._fields.decode(form))

    def encode_result(self, value: Any) -> dict[str, Any]:
        if type(value) is dict:
            value = construct(self.kind, **value)
        elif type(value) is tuple and issubclass(self.kind, tuple):
            value = construct(self.kind, *value)

        require(value, self.kind)
        names = list(self._all.codecs)
        if dataclasses.is_dataclass(value):
            names += [field.name for field in dataclasses.fields(value) if field.init]  # with those of a subclass
        return self._all.encode_result({name: getattr(value, name) for name in names if hasattr(value, name)})

    def decode_result(self, form: Any) -> Any:
        fields = {name: part for name, part in self._all.decode_result(form).items() if name in self._all.codecs}
        arguments = {name: _copied(part) for name, part in fields.items() if name in self._fields.codecs}
        if issubclass(self.kind, tuple):
            return construct(self.kind, **arguments)

        try:
            record = construct(self.kind, **arguments)
        except Exception:  # the constructor takes something else than the fields, such as an InitVar
            if len(fields) < len(self._all.codecs):
                raise
            record = object.__new__(self.kind)

        for name, part in fields.items():
            if not _is_same(part, getattr(record, name, dataclasses.MISSING)):
                object.__setattr__(record, name, part)  # __post_init__ has had its effect in the task
        return record


def _copied(part: Any) -> Any:
    """__post_init__ may add to a collection."""
    return part.copy() if type(part) in (list, dict, set) else part


def _is_same(stored: Any, constructed: Any) -> bool:
    try:
        if constructed is not stored:
            require_same(constructed, stored)
    except Mismatch:
        return False
    return True
