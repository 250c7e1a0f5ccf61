"""Lists the fields of the pydantic models in a task's parameters, since a model drops unknown fields silently.

A field is PARENT.KEY, where PARENT is the parameter or the field that leads to its model. Whole paths could be endless.
"""

from __future__ import annotations

import typing
from collections.abc import Iterator, Mapping
from typing import Any

from valstorm._tasks.shape import fields_of, is_record

ALL = "*"  # stands for a list that is too long, or unknown
_BYTES_MAX = 16 << 10  # Belfry refuses more


def declared_by(annotations: Mapping[str, Any]) -> str:
    """Takes the annotations of the parameters, and returns the fields with spaces between them."""
    declared = set()
    places = [(name, kind) for name, annotation in annotations.items() for kind in _records_in(annotation)]

    for parent, kind in places:  # it grows meanwhile
        for name, (annotation, _) in (fields_of(kind) or {}).items():
            for key in _keys_of(kind, name):
                if key and _is_model(kind):
                    declared.add(_field(parent, key))

                inner = {(key or parent, record) for record in _records_in(annotation)}
                places.extend(inner.difference(places))

    text = " ".join(sorted(declared))
    return text if len(text.encode()) <= _BYTES_MAX else ALL


def used_in(data: Any, parents: tuple[str, ...] = ()) -> Iterator[str]:
    """Yields the fields that some arguments may contain. The key of a dict may stand between a parent and its model."""
    if isinstance(data, dict):
        for key, value in data.items():
            yield from (_field(parent, key) for parent in parents)
            yield from used_in(value, (*parents, key))
    elif isinstance(data, (list, tuple)):
        for value in data:
            yield from used_in(value, parents)


def _field(parent: str, key: str) -> str:
    return "_".join(f"{parent}.{key}".split())


def _records_in(annotation: Any) -> Iterator[Any]:
    kind = typing.get_origin(annotation) or annotation
    if is_record(kind):
        yield kind
    for argument in typing.get_args(annotation):
        yield from _records_in(argument)


def _is_model(kind: Any) -> bool:
    return hasattr(kind, "__pydantic_validator__") or hasattr(kind, "__fields_set__")


def _keys_of(kind: Any, name: str) -> list[str]:
    """Returns the keys under which data may have a field. "" stands for the value itself, as in a root model."""
    if name == "**":
        return []
    if getattr(kind, "__pydantic_root_model__", False):
        return [""]

    field = (getattr(kind, "__pydantic_fields__", None) or getattr(kind, "model_fields", {})).get(name)
    alias = getattr(field, "validation_alias", None)
    return [key for key in (name, *getattr(alias, "choices", [alias])) if isinstance(key, str)]
