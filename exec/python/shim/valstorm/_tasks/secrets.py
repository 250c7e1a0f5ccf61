"""pydantic's SecretStr and its like. An argument that has one is confidential, so its form has the true value."""

from __future__ import annotations

import typing
from collections.abc import Mapping
from typing import Any

from valstorm._forms import SECRET_IN_RESULT, is_secret, is_secret_type, json_form
from valstorm._tasks.codec import Codec, Mismatch, name_of, require
from valstorm._tasks.scalars import scalar_for


class Secret(Codec):
    """A SecretStr or a SecretBytes has the form of its str or bytes."""

    def __init__(self, kind: type, inner: Codec, reveals: bool) -> None:
        self.kind = kind
        self._inner = inner
        self._reveals = reveals

    def encode(self, value: Any) -> Any:
        require(value, self.kind)
        if not self._reveals:
            raise Mismatch("is a secret, which Belfry would store as plain text: give it a parameter of its own")
        return self._inner.encode(value.get_secret_value())

    def decode(self, form: Any) -> Any:
        return self.kind(self._inner.decode(form))

    def encode_result(self, value: Any) -> Any:
        require(value, self.kind)
        raise Mismatch("is " + SECRET_IN_RESULT % name_of(self.kind))


def secret_for(annotation: Any, reveals: bool) -> Codec | None:
    if typing.get_origin(annotation) or not is_secret_type(annotation):
        return None

    bases = {base.__name__ for base in annotation.__mro__}
    inner = scalar_for(str) if "SecretStr" in bases else scalar_for(bytes) if "SecretBytes" in bases else None
    return Secret(annotation, inner, reveals) if inner else None


def revealed(form: Any, dump: Any) -> Any:
    """Takes the JSON of a model and its dump as Python objects. Puts the true values of secrets into the JSON."""
    if is_secret(dump):
        return _form_within_model(dump.get_secret_value())

    if isinstance(form, dict) and isinstance(dump, Mapping) and len(form) == len(dump):
        return {name: revealed(form[name], part) for name, part in zip(form, dump.values())}
    if isinstance(form, list) and isinstance(dump, (list, tuple, set, frozenset)) and len(form) == len(dump):
        return [revealed(*parts) for parts in zip(form, dump)]
    return form


def _form_within_model(value: Any) -> Any:
    if not isinstance(value, bytes):
        return json_form(value)

    try:
        return value.decode()
    except UnicodeDecodeError:
        raise Mismatch("has SecretBytes that are not UTF-8, as pydantic needs: pass them in a dataclass") from None
