"""The texts argsrepr and kwargsrepr of a message."""

from __future__ import annotations

from typing import Any

from celery.utils.saferepr import saferepr

_CONTAINERS = frozenset((tuple, list, dict))
_SCALARS = frozenset((str, int, float, bool, type(None)))


def repr_of(arguments: Any, size: int | None) -> str:
    """Equals Celery's slow saferepr, which differs from repr only in nesting, escapes and length."""
    if size and type(arguments) in _CONTAINERS and len(arguments) < size:
        values = [*arguments, *arguments.values()] if isinstance(arguments, dict) else arguments
        if all(type(value) in _SCALARS and (type(value) is not str or len(value) < size) for value in values):
            text = repr(arguments)
            if len(text) < size and "\\" not in text and '"' not in text:
                return text

    return str(saferepr(arguments, size))
