"""Says what makes an argument the same in a replay. It imports no library, and sends no query."""

from __future__ import annotations

from enum import Enum
from typing import Any

from valstorm._forms import is_of
from valstorm._replay.inputs import VALUE_MODULES

UNKNOWN = object()

_PLAIN = (str, bytes, int, float, list, tuple, set, frozenset, dict, type(None))


def identity_of(value: Any) -> Any:
    """Returns plain data, or UNKNOWN. A row counts by its primary key, since its step may change the other fields."""
    kind = type(value)
    if issubclass(kind, Enum):
        return value._name_
    if issubclass(kind, _PLAIN) or kind.__module__ in VALUE_MODULES:
        return value

    if is_of(value, "django", "Model"):
        return _django_key(value)
    if hasattr(kind, "_sa_class_manager"):
        return getattr(vars(value).get("_sa_instance_state"), "identity", None) or UNKNOWN
    if is_of(value, "sqlalchemy", "Row") or is_of(value, "sqlite3", "Row"):
        return tuple(value)

    if is_of(value, "pathlib", "PurePath"):
        return value.name  # each attempt may have another temporary directory
    if is_of(value, "pydantic", "BaseModel"):
        return vars(value)
    return value if hasattr(kind, "__dataclass_fields__") else UNKNOWN


def _django_key(row: Any) -> Any:
    """A new row may have a random key, and a replay skips the step that saves it."""
    fields = vars(row)
    if getattr(fields.get("_state"), "adding", True):
        return UNKNOWN

    meta = type(row)._meta
    return [fields.get(field.attname) for field in getattr(meta, "pk_fields", [meta.pk])]
