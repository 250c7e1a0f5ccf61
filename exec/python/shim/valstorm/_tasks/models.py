"""The codecs of pydantic's types. Only an annotation that comes from pydantic makes this module import it."""

from __future__ import annotations

import inspect
import json
import typing
from collections.abc import Iterator, Mapping
from contextlib import suppress
from importlib.util import find_spec
from typing import Any

from valstorm._forms import SecretRefused, is_of, json_form, model_form, refuse_hidden_secrets
from valstorm._tasks.codec import Codec, Mismatch, at, name_of, parts_of, require, require_same, step_to
from valstorm._tasks.containers import Untyped
from valstorm._tasks.conversion import warn
from valstorm._tasks.secrets import revealed


def model_for(annotation: Any, omits_unset: bool, reveals: bool) -> Codec | None:
    # pydantic needs an alias itself to resolve the names within it, as in JsonValue.
    meaning = annotation.__value__ if type(annotation).__name__ == "TypeAliasType" else annotation
    if typing.get_origin(meaning) is typing.Annotated:
        has_rules = any(map(_is_rule, typing.get_args(meaning)[1:]))
        return Model(annotation, omits_unset, reveals) if has_rules and find_spec("pydantic_core") else None

    kind = typing.get_origin(annotation) or annotation
    if name_of(kind) == "BaseModel" and kind.__module__.startswith("pydantic."):
        return Untyped()  # it does not say which model reads the form
    if hasattr(kind, "__get_pydantic_core_schema__") or hasattr(kind, "__pydantic_validator__"):
        return Model(annotation, omits_unset, reveals)
    if hasattr(kind, "__fields_set__") and hasattr(kind, "parse_obj"):
        return Version1Model(kind, reveals)
    return None


def _is_rule(metadata: object) -> bool:
    """Whether pydantic would act on a part of Annotated, such as Field(gt=0)."""
    package = type(metadata).__module__.partition(".")[0]
    return package in ("pydantic", "annotated_types") or hasattr(metadata, "__get_pydantic_core_schema__")


class _Validated(Codec):
    """Reading a form runs the user's validators, which may refuse or change what the task has returned."""

    def decode_result(self, form: Any) -> Any:
        try:
            value = self.decode(form)
        except Mismatch:
            raise
        except Exception as error:
            raise Mismatch("has a validator that raises %s for it" % name_of(type(error))) from None

        if self._changes_again(value, form):
            raise Mismatch("has a validator that changes it each time it is read: make that validator idempotent")
        return value

    def _write(self, value: Any, **options: Any) -> Any:
        """Returns the form, and checks nothing."""
        raise NotImplementedError

    def _changes_again(self, value: Any, form: Any) -> bool:
        with suppress(Exception):
            if self._write(value) == form:
                return False

        changes = []
        for by_alias in (True, False):
            with suppress(Exception):
                again = self.decode(self._write(value, by_alias=by_alias))
                changes.append(again != value and self._write(again) != self._write(value))
        return bool(changes) and all(changes)

    def _from_dict(self, fields: dict[Any, Any]) -> Any:
        """Refuses keys that the model would drop."""
        model = self.decode(Untyped().encode_result(fields))
        if _drops_keys(fields, model):
            raise Mismatch("has keys that %s would drop: remove them" % name_of(self.kind))
        return model

    def _first_readable(self, value: Any, forms: list[Any]) -> Any:
        """Prefers a form that gives the same values back. Raises the error of the first form if none is readable."""
        errors = []
        changed = []
        for form in forms:
            try:
                path = _changed_part(value, self.decode(form))
            except Exception as error:
                errors.append(error)
                continue

            if path is None:
                return form
            changed.append((form, path))

        if not changed:
            raise errors[0]

        form, path = changed[0]
        warn("callers cannot read result%s as it was returned: check its validators and serializers" % path)
        return form

    def _unreadable(self, form: Any) -> Any:
        warn("%s refuses its own JSON, so callers cannot read the result: check its validators" % name_of(self.kind))
        return form


class Model(_Validated):
    """With `omits_unset`, model_fields_set survives, for partial updates. With `reveals`, forms have secrets."""

    def __init__(self, annotation: Any, omits_unset: bool, reveals: bool) -> None:
        from pydantic import TypeAdapter

        self.kind = annotation
        self._omits_unset = omits_unset
        self._reveals = reveals
        self._adapter = TypeAdapter(annotation)

        reads_names = "by_name" in inspect.signature(self._adapter.validate_json).parameters  # from 2.11 on
        self._options: dict[str, Any] = {"by_name": True} if reads_names else {}
        self._fallback: dict[str, Any] = {"fallback": json_form} if reads_names else {}  # of the same release

    def encode(self, value: Any) -> Any:
        if hasattr(self.kind, "__pydantic_validator__") and not hasattr(value, "__pydantic_validator__"):
            raise Mismatch("must be %s, not %s" % (name_of(self.kind), name_of(type(value))))

        try:
            return self._encode(value, by_alias=True)
        except Mismatch:  # a model may write other aliases than it reads
            return self._encode(value, by_alias=False)

    def _encode(self, value: Any, by_alias: bool) -> Any:
        unset = _unset_in(value) if self._omits_unset else {}
        options: dict[str, Any] = {
            "by_alias": by_alias, "exclude": unset or None, "round_trip": True, "warnings": False,
        }
        try:
            text = self._adapter.dump_json(value, **options)
        except ValueError as error:
            raise Mismatch("cannot be written as JSON: %s" % error) from None

        form = json.loads(text)
        if self._reveals:
            form = revealed(form, self._adapter.dump_python(value, **options))

        require_same(value, self.decode(form))
        return form

    def decode(self, form: Any) -> Any:
        try:
            return self._adapter.validate_json(json.dumps(form), **self._options)
        except ValueError as error:
            raise _mismatch(error) from None

    def encode_result(self, value: Any) -> Any:
        with suppress(Exception):
            return self.encode(value)

        _refuse_iterators(value)
        model = self._model_class()
        if model and isinstance(value, dict):
            value = self._from_dict(value)
        if model:
            require(value, model)

        self._refuse_secrets(value)
        forms = self._forms_of(value)
        try:
            return self._first_readable(value, forms)
        except Exception:
            if not model or not self._has_annotated_types(value):
                raise
        return self._unreadable(forms[0])

    def _refuse_secrets(self, value: Any) -> None:
        try:
            refuse_hidden_secrets(self._write(value), lambda: self._adapter.dump_python(value, warnings=False))
        except SecretRefused as error:
            raise Mismatch("cannot be stored: %s" % error) from None

    def _model_class(self) -> Any:
        """Gives Page for Page[int], and None for a type such as PositiveInt."""
        if not isinstance(self.kind, type) or not hasattr(self.kind, "__pydantic_validator__"):
            return None
        return getattr(self.kind, "__pydantic_generic_metadata__", {}).get("origin") or self.kind

    def _forms_of(self, value: Any) -> list[Any]:
        forms = [
            self._write(value),
            self._write(value, by_alias=False),
            self._write(value, exclude=_unset_in(value) or None),  # pydantic does not validate defaults
        ]
        with suppress(Exception):
            converted = self.decode(forms[0])
            if converted == value:
                forms.insert(0, self.encode(converted))  # a Decimal is a string, even if the task has given 0

        if self._model_class() and type(value) is not self.kind:
            forms.insert(0, Untyped().encode_result(value))  # with the fields of a subclass
        return forms

    def _has_annotated_types(self, value: Any) -> bool:
        try:
            self._write(value, warnings="error")
        except (Mismatch, TypeError):  # the latter of a pydantic that cannot tell
            return False
        return True

    def _write(self, value: Any, **options: Any) -> Any:
        options = {"by_alias": True, "round_trip": True, "warnings": False, **self._fallback, **options}
        try:
            return json.loads(self._adapter.dump_json(value, **options))
        except ValueError as error:
            raise Mismatch("cannot be written as JSON: %s" % error) from None


class Version1Model(_Validated):
    def __init__(self, kind: type, reveals: bool) -> None:
        self.kind = kind
        self._reveals = reveals

    def encode(self, value: Any) -> Any:
        require(value, self.kind)
        form = model_form(value)
        if self._reveals:
            form = revealed(form, value.dict(by_alias=True))

        require_same(value, self.decode(form))
        return form

    def decode(self, form: Any) -> Any:
        try:
            return self.kind.parse_obj(form)
        except ValueError as error:
            raise _mismatch(error) from None

    def encode_result(self, value: Any) -> Any:
        _refuse_iterators(value)
        if isinstance(value, dict):
            value = self._from_dict(value)
        require(value, self.kind)

        form = Untyped().encode_result(value)
        with suppress(Exception):
            return self._first_readable(value, [form])
        return self._unreadable(form)

    def _write(self, value: Any, **options: Any) -> Any:
        return json_form(value)


def _refuse_iterators(value: Any) -> None:
    """The first attempt to write a model has used them up."""
    if isinstance(value, Iterator):
        raise Mismatch("is an iterator, which pydantic can read only once: give it a list")

    for place, part in (parts_of(value) or {}).items():
        at(place, _refuse_iterators, part)


def _drops_keys(given: Any, read: Any) -> bool:
    if getattr(read, "__pydantic_root_model__", False):
        read = read.root

    used = getattr(read, "model_fields_set" if hasattr(read, "model_fields_set") else "__fields_set__", parts_of(read))
    if isinstance(given, Mapping) and used is not None and len(used) < len(given):
        return True

    parts = parts_of(read) or {}
    return any(_drops_keys(part, parts.get(place)) for place, part in (parts_of(given) or {}).items())


def _changed_part(value: Any, back: Any) -> str | None:
    """Returns the path of a part that comes back as neither an equal value nor its JSON form."""
    value = json_form(value) if is_of(value, "numpy", "ndarray") else value
    parts = parts_of(value)
    parts_back = parts_of(back)
    if parts is None or parts_back is None:
        form = json_form(value)
        is_utc = isinstance(form, str) and form.replace("+00:00", "Z") == back  # as pydantic writes it
        return None if is_utc or value == back or form == json_form(back) else ""

    for place, part in parts.items():
        path = _changed_part(part, parts_back[place]) if place in parts_back else None
        if path is not None:
            return step_to(place) + path
    return None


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
