"""What all codecs share. A codec converts between the values of one annotation and their JSON forms."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any, Callable

from valstorm._forms import is_of


class Mismatch(Exception):
    """A value or a form does not fit its annotation. The text names types, since values may be secret."""

    def __init__(self, problem: str, path: str = "") -> None:
        super().__init__(problem)
        self.problem = problem
        self.path = path

    def __str__(self) -> str:
        return ("%s %s" % (self.path.lstrip("."), self.problem)).strip()


class Codec:
    """Invariant: decode(encode(value)) equals the value, and has the annotated type. Both raise Mismatch."""

    kind: Any = object  # the class of decoded values

    def encode(self, value: Any) -> Any:
        raise NotImplementedError

    def decode(self, form: Any) -> Any:
        raise NotImplementedError

    def encode_result(self, value: Any) -> Any:
        """Also takes what a type checker accepts, and what converts without loss. The invariant does not apply."""
        return self.encode(value)

    def decode_result(self, form: Any) -> Any:
        """Reads the forms of both encode and encode_result."""
        return self.decode(form)


def evaluated(value: Any) -> Any:
    """Gives the text of Django's lazy string."""
    return str(value) if is_of(value, "django", "Promise") else value


def at(place: object, convert: Callable[..., Any], *values: Any) -> Any:
    """Converts a part of a value, and adds its name or index to the path of a mismatch."""
    try:
        return convert(*values)
    except Mismatch as mismatch:
        mismatch.path = step_to(place) + mismatch.path
        raise


def step_to(place: object) -> str:
    return ".%.100s" % place if isinstance(place, str) and place.isidentifier() else "[%.100r]" % (place,)


def name_of(kind: Any) -> str:
    return "None" if kind is type(None) else str(getattr(kind, "__name__", kind))  # noqa: E721


def require(value: object, kind: Any) -> None:
    if not isinstance(value, kind) or kind is int and isinstance(value, bool):
        raise Mismatch("must be %s, not %s" % (name_of(kind), name_of(type(value))))


def require_same(value: Any, back: Any) -> None:
    """Compares a value with what its form gives back. It needs no __eq__ of records, and names the differing part."""
    if hasattr(type(value), "get_secret_value") and value != back:
        raise Mismatch("is a secret, which Belfry would store as plain text: annotate it as SecretStr")

    if not _has_same_type(value, back) and not _has_same_type(evaluated(value), back):
        names = name_of(type(value)), name_of(type(back))
        raise Mismatch("is %s, and would arrive as %s: convert it, or annotate its exact type" % names)

    parts = parts_of(value)
    parts_back = parts_of(back)
    if parts is not None and parts_back is not None and parts.keys() == parts_back.keys():
        for place, part in parts.items():
            at(place, require_same, part, parts_back[place])
    elif parts is not None or not _is_equal(value, back):
        raise Mismatch("would arrive with another value: pass it in a type that JSON keeps")


def parts_of(value: Any) -> Mapping[Any, Any] | None:
    """Returns the fields, members or elements of a value, if it has any."""
    if isinstance(value, Mapping):
        return value
    if isinstance(value, (list, tuple)):
        return dict(enumerate(value))
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name, None) for field in dataclasses.fields(value)}

    if hasattr(value, "__pydantic_fields_set__"):
        fields = {name: getattr(value, name, None) for name in type(value).model_fields}
        return {**fields, **(value.__pydantic_extra__ or {}), **(value.__pydantic_private__ or {})}
    return vars(value) if hasattr(value, "__fields_set__") else None  # pydantic 1


def _has_same_type(value: object, back: object) -> bool:
    """A subclass of a simple type counts as that type, such as the UUID of asyncpg. That of a record does not."""
    if parts_of(value) is None or isinstance(value, (Mapping, list, tuple)):
        return isinstance(value, type(back)) or (type(value), type(back)) == (int, float)
    return _record_type(value) is _record_type(back)


def _record_type(record: object) -> object:
    """Gives Page for pydantic's Page[int]."""
    return getattr(record, "__pydantic_generic_metadata__", {}).get("origin") or type(record)


def _is_equal(value: Any, back: Any) -> bool:
    if hasattr(back, "isoformat"):  # in the hour that clocks repeat, times of two zones are never equal
        return bool(value == back or value.isoformat() == back.isoformat())
    if hasattr(back, "is_nan") and back.is_nan():
        return str(value) == str(back)
    return bool(value == back)
