"""Converts between the calls of a function and their data, and between its results and their JSON."""

from __future__ import annotations

import inspect
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from inspect import Parameter
from typing import Any, Callable, Optional

from valstorm import _confidential, _host
from valstorm._json import OwnError, conversion_failure
from valstorm._parameters import read_signature
from valstorm._retry import Fail
from valstorm._tasks.annotations import Annotations, qualifier_of, unreadable
from valstorm._tasks.codec import Codec, Mismatch, at
from valstorm._tasks.containers import Elements
from valstorm._tasks.conversion import Conversion
from valstorm._tasks.records import Fields
from valstorm._tasks.shape import has_secret

_BY_POSITION = (Parameter.POSITIONAL_ONLY, Parameter.VAR_POSITIONAL)


class InvalidArguments(Fail, OwnError):
    """The data of a run does not fit the parameters of its task."""


class InvalidResult(Fail, OwnError):
    """What a task has returned does not fit its annotation. A retry would do its work again."""


class Contract:
    """Data has each given argument by name. `*args` is a list under its own name, and `**kwargs` are further names."""

    def __init__(self, name: str, function: Callable[..., Any]) -> None:
        self._name = name
        namespace = getattr(inspect.unwrap(function), "__globals__", {})

        with self._raising(TypeError):
            try:
                self._signature = read_signature(function)
                self.secret_names = _secret_names(self._signature, namespace)
                self._fields = _fields_of(self._signature, namespace, self.secret_names)
                self._result = at("result", _result_of, self._signature, Annotations(namespace, omits_unset=False))
            except NameError as error:  # of annotations that Python evaluates lazily
                raise unreadable(error) from None

    def data_of_call(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> dict[str, Any]:
        parameters = self._signature.parameters
        for name in kwargs:
            if name in parameters and parameters[name].kind in _BY_POSITION:
                raise TypeError("%s: %s is a positional parameter: pass it by position" % (self._name, name))

        try:
            bound = self._signature.bind(*args, **kwargs)
        except TypeError as error:
            raise TypeError("%s: %s" % (self._name, error)) from None

        by_name = {}
        for name, value in bound.arguments.items():
            by_name.update(value if parameters[name].kind is Parameter.VAR_KEYWORD else {name: value})
        return self.data_of(by_name)

    def data_of(self, by_name: Mapping[str, Any]) -> dict[str, Any]:
        if not isinstance(by_name, Mapping):
            raise TypeError("%s: give the arguments as a dict by name, not %s" % (self._name, type(by_name).__name__))

        with self._raising(TypeError):
            return self._fields.encode(dict(by_name))

    def check_names(self, confidential: Sequence[str]) -> None:
        """A misspelled name would leave the argument in plain text."""
        for name in confidential:
            if not self._fields.takes(name):
                advice = "use %.500s" % ", ".join(self._fields.codecs) if self._fields.codecs else "leave it out"
                raise TypeError("%s: confidential has %.100r, which is no parameter: %s" % (self._name, name, advice))

    def call_of(self, data: dict[str, Any]) -> tuple[list[Any], dict[str, Any]]:
        """Returns positional and keyword arguments."""
        with self._raising(InvalidArguments):
            kwargs = self._fields.decode(_confidential.without_names(data))

        parameters = list(self._signature.parameters.values())
        while parameters and not (parameters[-1].kind in _BY_POSITION and parameters[-1].name in kwargs):
            parameters.pop()

        args = []
        for parameter in parameters:
            value = kwargs.pop(parameter.name, parameter.default)
            args.extend(value if parameter.kind is Parameter.VAR_POSITIONAL else [value])
        return args, kwargs

    def encode_result(self, value: Any) -> Any:
        """Raises InvalidResult, or the exception of a generator that the task has returned."""
        if self._result is None:
            return value

        with Conversion() as conversion:
            with suppress(Exception):
                return self._result.encode(value)

            try:
                with self._raising(InvalidResult):
                    form = at("result", self._result.encode_result, value)
            except Exception as error:
                raise conversion.unfinished or self._as_invalid_result(error) from None

        if conversion.warnings:
            _host.current.warn("%s: %s" % (self._name, conversion.warnings[0]))
        return form

    def _as_invalid_result(self, error: Exception) -> InvalidResult:
        if isinstance(error, InvalidResult):
            return error
        return InvalidResult("%s: %s" % (self._name, conversion_failure(error)))

    def decode_result(self, form: Any) -> Any:
        with self._raising(TypeError):
            return at("result", self._result.decode_result, form) if self._result else form

    @contextmanager
    def _raising(self, kind: type[Exception]) -> Iterator[None]:
        try:
            yield
        except Mismatch as mismatch:
            raise kind("%s: %s" % (self._name, mismatch)) from None
        except RecursionError:
            raise kind("%s: a value contains itself, or is nested too deeply: flatten it" % self._name) from None


def _secret_names(signature: inspect.Signature, namespace: dict[str, Any]) -> list[str]:
    """Returns the parameters that may have one of pydantic's secrets. The keys of **kwargs are unknown."""
    resolve = Annotations(namespace, omits_unset=True).resolve
    return [
        name for name, parameter in signature.parameters.items()
        if parameter.kind is not Parameter.VAR_KEYWORD and has_secret(at(name, resolve, _or_any(parameter.annotation)))
    ]


def _fields_of(signature: inspect.Signature, namespace: dict[str, Any], secret_names: list[str]) -> Fields:
    if "current_user" in signature.parameters:
        raise Mismatch("is a reserved name, and a task gets only its arguments: rename or remove it", "current_user")

    plain = Annotations(namespace, omits_unset=True)
    revealing = Annotations(namespace, omits_unset=True, reveals=True)

    codecs: dict[str, Codec] = {}
    required: list[str] = []
    others = None
    for name, parameter in signature.parameters.items():
        annotations = revealing if name in secret_names else plain
        annotation = at(name, annotations.resolve, _or_any(parameter.annotation))
        codec = at(name, annotations.codec, Optional[annotation] if parameter.default is None else annotation)
        is_unpacked = qualifier_of(annotation) == "Unpack"

        if parameter.kind is Parameter.VAR_POSITIONAL:
            codecs[name] = codec if is_unpacked else Elements(Sequence, tuple, codec)
        elif parameter.kind is Parameter.VAR_KEYWORD and is_unpacked:
            codecs.update(codec.codecs)
            required.extend(codec.required)
        elif parameter.kind is Parameter.VAR_KEYWORD:
            others = codec
        else:
            codecs[name] = codec
            if parameter.default is Parameter.empty:
                required.append(name)
    return Fields(codecs, required, others)


def _result_of(signature: inspect.Signature, annotations: Annotations) -> Codec | None:
    """Without a codec, a result gets its JSON form, like that of stored code."""
    annotation = annotations.resolve(_or_any(signature.return_annotation))
    return None if annotation is Any else annotations.codec(annotation)


def _or_any(annotation: Any) -> Any:
    return Any if annotation is Parameter.empty else annotation
