"""The signature of a task as text, which is the same after each import and has no secrets."""

from __future__ import annotations

import inspect
import types
import typing
from typing import Any

from valstorm._parameters import read_signature

_BYTES_MAX = 16 << 10  # Belfry refuses a longer signature


class _Source(str):
    """Text that a signature shows without quotes."""

    def __repr__(self) -> str:
        return str(self)


def signature_of(function: Any) -> str:
    """Returns the parameters without brackets."""
    try:
        parameters = read_signature(function).parameters.values()
    except (TypeError, ValueError):  # a function in C
        return "*args, **kwargs"

    text = str(inspect.Signature([_printable(p) for p in parameters]))[1:-1]
    return text if len(text.encode()) <= _BYTES_MAX else "*args, **kwargs"


def _printable(parameter: inspect.Parameter) -> inspect.Parameter:
    # Any other default may come from a secret or from the clock.
    if not any(parameter.default is constant for constant in (parameter.empty, None, True, False)):
        parameter = parameter.replace(default=_Source("..."))

    if parameter.annotation is not parameter.empty:
        parameter = parameter.replace(annotation=_Source(_type_name(parameter.annotation)))
    return parameter


def _type_name(annotation: Any) -> str:
    """Avoids repr, which differs between Pythons, and may show addresses and values."""
    origin = typing.get_origin(annotation)
    arguments = typing.get_args(annotation)

    if isinstance(annotation, str):
        return " ".join(annotation.split())
    if annotation in (None, type(None)):
        return "None"
    if annotation is ...:
        return "..."
    if origin is None:
        return annotation.__name__ if isinstance(annotation, type) else "Any"
    if origin is typing.Annotated:
        return _type_name(arguments[0])
    if origin is typing.Literal:
        choices = [repr(value) for value in arguments if type(value) in (str, int, bool)]
        return f"Literal[{', '.join(choices)}]" if len(choices) == len(arguments) else "Any"

    names = [_type_name(argument) for argument in arguments]
    if origin in (typing.Union, getattr(types, "UnionType", None)):
        return " | ".join(names)
    return f"{_type_name(origin)}[{', '.join(names)}]" if names else _type_name(origin)
