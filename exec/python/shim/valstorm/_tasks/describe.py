"""Describes the function of a task, for belfry apply and for executors."""

from __future__ import annotations

import inspect
from collections.abc import Mapping
from typing import Any, Callable

from valstorm._tasks.model_fields import declared_by
from valstorm._tasks.shape import annotations_of, types_hash_of
from valstorm._tasks.signature import signature_of
from valstorm._tasks.source import hash_of

_DESCRIPTION_LENGTH_MAX = 1000


def describe_task(name: str, function: Callable[..., Any], settings: Mapping[str, Any]) -> dict[str, Any]:
    """`settings` are fields of function.create."""
    signature = signature_of(function)
    return {
        "name": name,
        "module": function.__module__,
        "signature": signature,
        "hash": hash_of(function, signature),
        "description": summary_of(function),
        "settings": dict(settings),
        "is_async": inspect.iscoroutinefunction(function),
    }


def describe_types(function: Callable[..., Any]) -> dict[str, str]:
    """Returns the further keys of a task whose arguments are converted by their annotations."""
    return {"types_hash": types_hash_of(function), "model_fields": declared_by(annotations_of(function))}


def summary_of(function: object) -> str:
    """Returns the first paragraph of a docstring, as one line."""
    summary = inspect.cleandoc(function.__doc__ or "").partition("\n\n")[0]
    return " ".join(summary.split())[:_DESCRIPTION_LENGTH_MAX]
