"""The JSON of what a Django task has returned."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any

from django.utils.json import normalize_json

from valstorm import _json


def form_of(value: Any) -> Any:
    """Returns Django's form. Parts that Django refuses get the form of stored code, or the result is an Unstorable."""
    with suppress(Exception):
        return normalize_json(value)

    try:
        return _json.decode(_json.encode(_normalized(value)).decode())
    except _json.OwnError as error:
        return _json.Unstorable(error)
    except Exception as error:
        return _json.Unstorable(_json.ResultNotJSON(_json.conversion_failure(error)))


def _normalized(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {key.decode() if isinstance(key, bytes) else key: _normalized(part) for key, part in value.items()}
    if isinstance(value, (str, bytes)):
        return normalize_json(value)
    return [_normalized(part) for part in value] if isinstance(value, Sequence) else value
