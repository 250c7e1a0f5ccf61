"""Says what makes an argument the same in a replay. It imports no library, and sends no query."""

from __future__ import annotations

import os
from contextlib import suppress
from enum import Enum
from inspect import getattr_static
from types import GetSetDescriptorType, MemberDescriptorType
from typing import Any

from valstorm._forms import is_of
from valstorm._replay.inputs import VALUE_MODULES

UNKNOWN = object()

_PLAIN = (str, bytes, int, float, list, tuple, set, frozenset, dict, type(None))


def identity_of(value: Any) -> Any:
    """Returns plain data, or UNKNOWN. A row counts by its primary key, since its step may change the other fields."""
    kind = type(value)
    if kind is not str and kind in _PLAIN:  # most values; is_of is slow
        return value

    if issubclass(kind, Enum):
        return value._name_
    if kind is str or is_of(value, "pathlib", "PurePath"):
        return _lasting_part(str(value))
    if issubclass(kind, _PLAIN) or kind.__module__ in VALUE_MODULES:
        return value

    if is_of(value, "django", "Model"):
        return _django_key(value)
    if hasattr(kind, "_sa_class_manager"):
        return getattr(vars(value).get("_sa_instance_state"), "identity", None) or UNKNOWN
    if is_of(value, "sqlalchemy", "Row") or is_of(value, "sqlite3", "Row"):
        return tuple(value)

    if is_of(value, "pydantic", "BaseModel"):
        return vars(value)
    return value if hasattr(kind, "__dataclass_fields__") else id_of(value)


def id_of(record: Any) -> Any:
    """Returns the field `id` of a dict or an object, or UNKNOWN."""
    id = dict.get(record, "id") if issubclass(type(record), dict) else attributes_of(record).get("id")
    return id if type(id) in (str, int) or type(id).__module__ == "uuid" else UNKNOWN


def attributes_of(value: Any) -> dict[str, Any]:
    """Unlike vars, it runs no code of a lazy object."""
    if type(value) in _PLAIN:  # most elements of loops; getattr_static is slow
        return {}

    descriptor = getattr_static(value, "__dict__", None)
    if issubclass(type(value), type) or type(descriptor) not in (GetSetDescriptorType, MemberDescriptorType):
        return {}

    attributes: dict[str, Any] = descriptor.__get__(value)
    return attributes


def _lasting_part(text: str) -> str:
    """Each attempt may have another working or temporary directory, so a file in those counts by its name."""
    if not text.startswith(os.sep):
        return text

    from tempfile import gettempdir

    with suppress(OSError):
        if text.startswith((gettempdir() + os.sep, os.getcwd() + os.sep)):
            return os.path.basename(text)
    return text


def _django_key(row: Any) -> Any:
    """A new row may have a random key, and a replay skips the step that saves it."""
    fields = vars(row)
    if getattr(fields.get("_state"), "adding", True):
        return UNKNOWN

    meta = type(row)._meta
    return [fields.get(field.attname) for field in getattr(meta, "pk_fields", [meta.pk])]
