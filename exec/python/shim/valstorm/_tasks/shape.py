"""Hashes of the data that a typed task accepts and returns. They have no default values, and miss validators."""

from __future__ import annotations

import dataclasses
import inspect
import re
import types
import typing
from collections.abc import Iterable
from decimal import Decimal
from enum import EnumMeta
from functools import lru_cache
from typing import Any, Callable

from valstorm._forms import is_secret_type
from valstorm._parameters import read_signature
from valstorm._tasks.annotations import Annotations, qualifier_of
from valstorm._tasks.source import digest

# By name: the annotation of a field, and its other properties as text.
_Fields = dict[str, tuple[Any, str]]

_UNIONS = (typing.Union, getattr(types, "UnionType", typing.Union))
_CONSTRAINTS = (
    "gt", "ge", "lt", "le", "multiple_of", "min_length", "max_length", "pattern", "strict", "max_digits",
    "decimal_places",
)
_CACHED_TYPES_MAX = 4096


def annotations_of(function: Callable[..., Any]) -> dict[str, Any]:
    """Returns those of the parameters. It raises for one that a typed task may not have."""
    annotations = Annotations(getattr(inspect.unwrap(function), "__globals__", {}), omits_unset=True)
    return {
        name: Any if parameter.annotation is parameter.empty else annotations.resolve(parameter.annotation)
        for name, parameter in read_signature(function).parameters.items()
    }


def types_hash_of(function: Callable[..., Any]) -> str:
    annotations = annotations_of(function)

    fields: _Fields = {}
    for name, parameter in read_signature(function).parameters.items():
        annotation = annotations[name]
        if parameter.default is None:
            annotation = typing.Optional[annotation]

        key = {"VAR_POSITIONAL": "*" + name, "VAR_KEYWORD": "**"}.get(parameter.kind.name, name)
        fields[key] = (annotation, str(parameter.default is parameter.empty))
    return _hash_of(fields)


def result_hash_of(function: Callable[..., Any]) -> str:
    """Returns "" for a function without a result type."""
    annotation = read_signature(function).return_annotation
    if annotation is inspect.Signature.empty:
        return ""

    annotations = Annotations(getattr(inspect.unwrap(function), "__globals__", {}), omits_unset=False)
    return _hash_of({"": (annotations.resolve(annotation), "")})


def _hash_of(fields: _Fields) -> str:
    shapes = _Shapes()
    lines = [shapes.of_fields(fields)]
    for record in shapes.records:  # it grows meanwhile
        lines.append(shapes.of_fields(fields_of(record) or {}))
    return digest("\n".join(lines))


class _Shapes:
    """Writes annotations as text. A type with fields is a number, since it may contain itself."""

    def __init__(self) -> None:
        self.records: list[Any] = []

    def of_fields(self, fields: _Fields) -> str:
        return ", ".join("%s: %s %s" % (name, self.of(kind), rest) for name, (kind, rest) in sorted(fields.items()))

    def of(self, annotation: Any) -> str:
        origin = typing.get_origin(annotation)
        arguments = typing.get_args(annotation)

        if origin is None:
            return self._of_name(annotation)
        if origin is typing.Annotated:
            return self.of(arguments[0]) + _constraints_in(arguments[1:])
        if qualifier_of(annotation) == "Literal":
            return _choices(arguments)

        parts = [self.of(argument) for argument in arguments]
        if origin in _UNIONS:
            return "|".join(sorted(parts))
        return "%s[%s]" % (qualifier_of(annotation) or self._of_name(origin), ", ".join(parts))

    def _of_name(self, kind: Any) -> str:
        if hasattr(kind, "__supertype__"):  # NewType
            return self.of(kind.__supertype__)
        if isinstance(kind, typing.TypeVar):
            return self.of(kind.__bound__)
        if not _is_named(kind):
            return "Any"
        if issubclass(type(kind), EnumMeta):
            return _choices(kind.__members__.values())
        if fields_of(kind) is None:
            return str(kind.__name__)

        if kind not in self.records:
            self.records.append(kind)
        return "#%d" % self.records.index(kind)


def has_secret(annotation: Any) -> bool:
    """Whether a value of this type may have one of pydantic's secrets, at any depth."""
    waiting = [annotation]
    seen = set()
    while waiting:
        part = waiting.pop()
        kind = typing.get_origin(part) or part
        if is_secret_type(kind):
            return True

        waiting += typing.get_args(part)
        waiting += filter(None, (getattr(kind, name, None) for name in ("__supertype__", "__bound__")))
        if is_record(kind) and kind not in seen:
            seen.add(kind)
            waiting += [inner for inner, _ in (fields_of(kind) or {}).values()]
    return False


def is_record(kind: Any) -> bool:
    return _is_named(kind) and fields_of(kind) is not None


def _is_named(kind: Any) -> bool:
    return issubclass(type(kind), type) or type(kind).__name__ == "TypeAliasType"


@lru_cache(maxsize=_CACHED_TYPES_MAX)
def fields_of(kind: Any) -> _Fields | None:
    try:
        return _read_fields(kind)
    except Exception:  # pydantic resolves names that typing cannot find, and a hash must not stop an application
        return None


def _read_fields(kind: Any) -> _Fields | None:
    if not isinstance(kind, type):
        return {"": (getattr(kind, "__value__"), "")}
    if hasattr(kind, "__pydantic_validator__") or hasattr(kind, "__fields_set__"):
        return _model_fields(kind)

    if dataclasses.is_dataclass(kind):
        required = {field.name: _has_no_default(field) for field in dataclasses.fields(kind) if field.init}
    elif hasattr(kind, "_fields") and hasattr(kind, "_field_defaults"):
        required = {name: name not in kind._field_defaults for name in kind._fields}
    elif hasattr(kind, "__required_keys__"):
        required = {name: name in kind.__required_keys__ for name in kind.__annotations__}
    else:
        return None

    hints = typing.get_type_hints(kind, include_extras=True)
    return {name: (hints.get(name, Any), str(is_required)) for name, is_required in required.items()}


def _has_no_default(field: dataclasses.Field[Any]) -> bool:
    return field.default is dataclasses.MISSING and field.default_factory is dataclasses.MISSING


def _model_fields(model: Any) -> _Fields:
    if not hasattr(model, "__pydantic_validator__"):  # pydantic 1
        return {
            field.alias: (field.outer_type_, "%s %s" % (field.required, field.allow_none))
            for field in model.__fields__.values()
        }

    fields: _Fields = {"**": (Any, str(getattr(model, "model_config", {}).get("extra")))}
    hints = {} if model.__pydantic_complete__ else typing.get_type_hints(model)  # it names a later class
    for name, field in (getattr(model, "__pydantic_fields__", None) or model.model_fields).items():
        properties = "%s %s %s" % (field.is_required(), field.validation_alias, _constraints_in(field.metadata))
        fields[name] = (hints.get(name, field.annotation), properties)
    return fields


def _constraints_in(metadata: Iterable[Any]) -> str:
    """Writes Field(gt=0) and its like. A limit of another type, such as a date, may come from the clock."""
    found = []
    for rule in metadata:
        if type(rule).__name__ == "FieldInfo":
            found.append(_constraints_in(getattr(rule, "metadata", ())))

        for name in _CONSTRAINTS:
            limit = getattr(rule, name, None)
            if isinstance(limit, (int, float, str, Decimal, re.Pattern)):
                found.append("(%s=%s)" % (name, getattr(limit, "pattern", limit)))
    return "".join(sorted(found))


def _choices(choices: Iterable[Any]) -> str:
    """Shows only plain values, since the repr of others may have an address."""
    texts = []
    for choice in choices:
        value = getattr(choice, "value", choice)
        texts.append(ascii(value) if type(value) in (str, bytes, int, float, bool) else getattr(choice, "name", "None"))
    return "{%s}" % ", ".join(sorted(texts))
