"""The codecs of pydantic's types. Only an annotation that comes from pydantic makes this module import it."""

from __future__ import annotations

import inspect
import json
import typing
from importlib.util import find_spec
from typing import Any

from valstorm._forms import json_form
from valstorm._tasks.codec import Codec, Mismatch, name_of, parts_of, require, require_same, step_to


def model_for(annotation: Any, omits_unset: bool) -> Codec | None:
    if typing.get_origin(annotation) is typing.Annotated:
        has_rules = any(map(_is_rule, typing.get_args(annotation)[1:]))
        return Model(annotation, omits_unset) if has_rules and find_spec("pydantic_core") else None

    kind = typing.get_origin(annotation) or annotation
    if hasattr(kind, "__get_pydantic_core_schema__") or hasattr(kind, "__pydantic_validator__"):
        return Model(annotation, omits_unset)
    if hasattr(kind, "__fields_set__") and hasattr(kind, "parse_obj"):
        return Version1Model(kind)
    return None


def _is_rule(metadata: object) -> bool:
    """Whether pydantic would act on a part of Annotated, such as Field(gt=0)."""
    package = type(metadata).__module__.partition(".")[0]
    return package in ("pydantic", "annotated_types") or hasattr(metadata, "__get_pydantic_core_schema__")


class Model(Codec):
    """With `omits_unset`, model_fields_set survives, on which a partial update relies."""

    def __init__(self, annotation: Any, omits_unset: bool) -> None:
        from pydantic import TypeAdapter

        self.kind = annotation
        self._omits_unset = omits_unset
        self._adapter = TypeAdapter(annotation)

        reads_names = "by_name" in inspect.signature(self._adapter.validate_json).parameters  # from 2.11 on
        self._options: dict[str, Any] = {"by_name": True} if reads_names else {}

    def encode(self, value: Any) -> Any:
        if hasattr(self.kind, "__pydantic_validator__") and not hasattr(value, "__pydantic_validator__"):
            raise Mismatch("must be %s, not %s" % (name_of(self.kind), name_of(type(value))))

        try:
            return self._encode(value, by_alias=True)
        except Mismatch:  # a model may write other aliases than it reads
            return self._encode(value, by_alias=False)

    def _encode(self, value: Any, by_alias: bool) -> Any:
        unset = _unset_in(value) if self._omits_unset else {}
        try:
            text = self._adapter.dump_json(
                value, by_alias=by_alias, exclude=unset or None, round_trip=True, warnings=False,
            )
        except ValueError as error:
            raise Mismatch("cannot be written as JSON: %s" % error) from None

        form = json.loads(text)
        require_same(value, self.decode(form))
        return form

    def decode(self, form: Any) -> Any:
        try:
            return self._adapter.validate_json(json.dumps(form), **self._options)
        except ValueError as error:
            raise _mismatch(error) from None


class Version1Model(Codec):
    def __init__(self, kind: type) -> None:
        self.kind = kind

    def encode(self, value: Any) -> Any:
        require(value, self.kind)
        form = json_form(value)
        require_same(value, self.decode(form))
        return form

    def decode(self, form: Any) -> Any:
        try:
            return self.kind.parse_obj(form)
        except ValueError as error:
            raise _mismatch(error) from None


def _mismatch(error: Any) -> Mismatch:
    """The text of a ValidationError would show the input."""
    first = error.errors()[0]
    return Mismatch("is invalid: " + first["msg"], "".join(map(step_to, first["loc"])))


def _unset_in(value: Any) -> dict[Any, Any]:
    """Returns pydantic's `exclude`. Its exclude_unset would also drop a generated id, and the tag of a union."""
    if getattr(value, "__pydantic_root_model__", False):
        return _unset_in(value.root)

    unset = {place: _is_unset(value, place) or _unset_in(part) for place, part in (parts_of(value) or {}).items()}
    return {place: inner for place, inner in unset.items() if inner}


def _is_unset(model: Any, name: Any) -> bool:
    field = getattr(type(model), "model_fields", {}).get(name)
    if field is None or name in model.model_fields_set or typing.get_origin(field.annotation) is typing.Literal:
        return False

    is_constant = field.default_factory in (None, list, dict, set)
    return is_constant and bool(getattr(model, name, None) == field.get_default(call_default_factory=True))
