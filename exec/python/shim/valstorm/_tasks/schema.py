"""A JSON Schema of the data of a typed task, with which node/web/sheet converts the cells of a sheet.

It may allow more than the codecs do, but never less. So it leaves out the rules and validators of pydantic.
"""

from __future__ import annotations

import json
import typing
from collections import abc
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum, Flag
from fractions import Fraction
from inspect import Parameter
from ipaddress import IPv4Address, IPv6Address
from typing import Any, Callable
from uuid import UUID

from valstorm import _json
from valstorm._parameters import read_signature
from valstorm._tasks.annotations import UNIONS, qualifier_of
from valstorm._tasks.shape import annotations_of, fields_of

Schema = dict[str, Any]

_BYTES_MAX = 16 << 10  # Belfry refuses a longer schema
_DEPTH_MAX = 4  # of records within records, which may contain themselves
_CHOICES_MAX = 500

_TYPES = {type(None): "null", bool: "boolean", int: "integer", float: "number", str: "string"}
_FORMATS = {
    Decimal: "decimal", Fraction: "fraction", date: "date", datetime: "date-time", time: "time", timedelta: "duration",
    UUID: "uuid", IPv4Address: "ipv4", IPv6Address: "ipv6", bytes: "base64",
}
_PYDANTIC_FORMATS = {
    "PastDate": "date", "FutureDate": "date", "PastDatetime": "date-time", "FutureDatetime": "date-time",
    "NaiveDatetime": "date-time", "AwareDatetime": "offset-date-time",
}
# These get the form before pydantic does, so they may read any text.
_EARLY_VALIDATORS = ("BeforeValidator", "PlainValidator", "WrapValidator", "Json")


def schema_of(function: Callable[..., Any]) -> str:
    """Leaves out the inside of records, and then the values of enums, while the text is too long."""
    for depth in range(_DEPTH_MAX, -2, -1):
        text = json.dumps(_of_parameters(function, depth), separators=(",", ":"), sort_keys=True)
        if len(text) <= _BYTES_MAX:
            return text
    return ""


def _of_parameters(function: Callable[..., Any], depth: int) -> Schema:
    annotations = annotations_of(function)
    schema: Schema = {"type": "object", "properties": {}, "required": []}

    for name, parameter in read_signature(function).parameters.items():
        annotation = typing.Optional[annotations[name]] if parameter.default is None else annotations[name]

        if parameter.kind is Parameter.VAR_KEYWORD:
            schema["additionalProperties"] = _of(annotation, depth)
        elif parameter.kind is Parameter.VAR_POSITIONAL:
            schema["properties"][name] = {"type": "array", "items": _of(annotation, depth)}
        else:
            schema["properties"][name] = _of(annotation, depth)
            if parameter.default is parameter.empty:
                schema["required"].append(name)
    return schema


def _of(annotation: Any, depth: int) -> Schema:
    kind = typing.get_origin(annotation) or annotation
    arguments = typing.get_args(annotation)

    if kind is typing.Annotated:
        reads_any = any(type(rule).__name__ in _EARLY_VALIDATORS for rule in arguments[1:])
        return {} if reads_any else _of(arguments[0], depth)
    if qualifier_of(annotation) in ("Final", "Required", "NotRequired", "ReadOnly"):
        return _of(arguments[0], depth)
    if qualifier_of(annotation) == "Literal":
        return _one_of(arguments, depth)
    if kind in UNIONS:
        return {"anyOf": [_of(argument, depth) for argument in arguments]}
    if hasattr(annotation, "__supertype__"):  # NewType
        return _of(annotation.__supertype__, depth)
    if type(kind).__name__ == "TypeAliasType" and depth >= 0:
        return _of(kind.__value__, depth - 1)
    return _of_class(kind, arguments, depth) if isinstance(kind, type) else {}


def _of_class(kind: Any, arguments: tuple[Any, ...], depth: int) -> Schema:
    if kind in _TYPES:
        return {"type": _TYPES[kind]}
    if kind in _FORMATS:
        return {"type": "string", "format": _FORMATS[kind]}
    if issubclass(kind, Flag):
        return {"type": "integer"}
    if issubclass(kind, Enum):
        return _one_of(tuple(kind), depth)

    if hasattr(kind, "__pydantic_validator__") or hasattr(kind, "__fields_set__"):
        return {} if _has_own_form(kind) else {"type": "object"}
    if kind.__module__.startswith("pydantic.") and kind.__name__ in _PYDANTIC_FORMATS:
        return {"type": "string", "format": _PYDANTIC_FORMATS[kind.__name__]}
    if hasattr(kind, "__get_pydantic_core_schema__"):
        return {}
    if fields_of(kind) is not None:
        return _of_record(kind, depth)

    if issubclass(kind, abc.Mapping):
        return {"type": "object", "additionalProperties": _of(arguments[1], depth) if arguments else {}}
    if kind is tuple and arguments and arguments[-1] is not ...:
        return {"type": "array", "prefixItems": [_of(argument, depth) for argument in arguments]}
    if kind in (list, tuple, set, frozenset) or kind.__module__ == abc.__name__:
        return {"type": "array", "items": _of(arguments[0], depth) if arguments else {}}
    return {}


def _has_own_form(model: Any) -> bool:
    """A root model, or one with a validator for all of it, may take something other than an object."""
    validators = getattr(getattr(model, "__pydantic_decorators__", None), "model_validators", {})
    is_early = any(validator.info.mode != "after" for validator in validators.values())
    return is_early or getattr(model, "__pydantic_root_model__", False) or getattr(model, "__custom_root_type__", False)


def _of_record(kind: Any, depth: int) -> Schema:
    if depth <= 0:
        return {"type": "object"}

    fields = fields_of(kind) or {}
    required = [name for name, (_, is_required) in fields.items() if is_required == str(True)]
    return {
        "type": "object",
        "properties": {name: _of(annotation, depth - 1) for name, (annotation, _) in fields.items()},
        "required": [name for name in required if qualifier_of(fields[name][0]) != "NotRequired"],
    }


def _one_of(choices: tuple[Any, ...], depth: int) -> Schema:
    forms = [_json.decode(_json.encode(choice, _json.DATA).decode()) for choice in choices]
    if depth >= 0 and len(forms) <= _CHOICES_MAX:
        return {"enum": forms}
    return {"type": "integer"} if all(type(form) is int for form in forms) else {}
