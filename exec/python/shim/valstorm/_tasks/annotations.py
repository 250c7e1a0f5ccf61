"""Finds the codec of an annotation."""

from __future__ import annotations

import dataclasses
import types
import typing
from collections import abc
from typing import Any

from valstorm._tasks.codec import Codec, Mismatch, at, name_of
from valstorm._tasks.containers import Elements, FixedTuple, Members, Recursive, Untyped
from valstorm._tasks.models import model_for
from valstorm._tasks.records import Fields, Instance
from valstorm._tasks.scalars import Choice, scalar_for
from valstorm._tasks.secrets import secret_for
from valstorm._tasks.unions import OneOf

# What an annotated collection arrives as.
_COLLECTIONS: dict[Any, type] = {
    list: list, abc.Sequence: list, abc.MutableSequence: list, abc.Collection: list, abc.Iterable: list,
    set: set, abc.Set: set, abc.MutableSet: set, frozenset: frozenset, tuple: tuple,
}
_MAPPINGS = (dict, abc.Mapping, abc.MutableMapping)
UNIONS = (typing.Union, getattr(types, "UnionType", typing.Union))

# By name, since typing_extensions has its own.
_QUALIFIERS = ("Final", "Required", "NotRequired", "ReadOnly", "Unpack")
_NO_VALUE = ("NoReturn", "Never")


class Annotations:
    """Reads the annotations of a function with these globals. It raises Mismatch for one that has no JSON form."""

    def __init__(self, namespace: dict[str, Any], omits_unset: bool, reveals: bool = False) -> None:
        self._namespace = namespace
        self._omits_unset = omits_unset  # see Model
        self._reveals = reveals  # the forms have the true values of secrets, so they must be confidential
        self._named: dict[Any, Codec] = {}  # of the types that may contain themselves

    def resolve(self, annotation: Any) -> Any:
        """Evaluates strings."""
        holder = types.SimpleNamespace(__annotations__={"value": annotation})
        return _hints(holder, self._namespace)["value"]

    def codec(self, annotation: Any) -> Codec:
        origin = typing.get_origin(annotation)
        arguments = typing.get_args(annotation)

        if annotation is Any or annotation is object:
            return Untyped()
        if annotation is None or getattr(annotation, "_name", "") in _NO_VALUE:
            return self.codec(type(None))
        if isinstance(annotation, typing.TypeVar):
            return self.codec(annotation.__bound__ or Any)
        if secret := secret_for(annotation, self._reveals):
            return secret
        if model := model_for(annotation, self._omits_unset, self._reveals):
            return model

        if origin is typing.Annotated or qualifier_of(annotation) in _QUALIFIERS:
            return self.codec(arguments[0])
        if hasattr(annotation, "__supertype__"):  # NewType
            return self.codec(annotation.__supertype__)
        if origin in UNIONS:
            return OneOf([self.codec(argument) for argument in arguments])
        if qualifier_of(annotation) == "Literal":
            return Choice(object, arguments)
        return self._container(origin or annotation, arguments) or self._once(annotation)

    def _container(self, kind: Any, arguments: tuple[Any, ...]) -> Codec | None:
        if kind is tuple and arguments and arguments[-1] is not ...:
            return FixedTuple([self.codec(argument) for argument in arguments])
        if kind in _MAPPINGS:
            key, member = arguments or (Any, Any)
            return Members(kind, self.codec(key), self.codec(member))
        if kind in _COLLECTIONS:
            return Elements(kind, _COLLECTIONS[kind], self.codec(arguments[0] if arguments else Any))
        return None

    def _once(self, annotation: Any) -> Codec:
        if annotation not in self._named:
            inner = Recursive()
            self._named[annotation] = inner
            inner.target = self._of_name(annotation)
            self._named[annotation] = inner.target
        return self._named[annotation]

    def _of_name(self, annotation: Any) -> Codec:
        kind = typing.get_origin(annotation) or annotation
        variables = dict(zip(getattr(kind, "__parameters__", ()), typing.get_args(annotation)))

        if isinstance(kind, (str, typing.ForwardRef)):
            return self.codec(self.resolve(kind))
        if type(kind).__name__ == "TypeAliasType":
            return self.codec(_substitute(kind.__value__, variables))

        codec = (scalar_for(kind) or self._record(kind, variables)) if isinstance(kind, type) else None
        if codec is None:
            advice = "use an id, a dataclass or a pydantic model"
            raise Mismatch("has the type %s, which Belfry cannot store: %s" % (name_of(kind), advice))
        return codec

    def _record(self, kind: Any, variables: dict[Any, Any]) -> Codec | None:
        """The constructor of an Instance reports missing fields."""
        if dataclasses.is_dataclass(kind) and isinstance(kind, type):
            names = [field.name for field in dataclasses.fields(kind) if field.init]
            return Instance(kind, Fields(self._fields(kind, names, variables), ()), self._derived(kind, variables))
        if issubclass(kind, tuple) and hasattr(kind, "_fields"):
            return Instance(kind, Fields(self._fields(kind, kind._fields, variables), ()), {})
        if hasattr(kind, "__required_keys__"):
            return Fields(self._fields(kind, _hints(kind), variables), _required_keys(kind))
        return None

    def _derived(self, kind: Any, variables: dict[Any, Any]) -> dict[str, Codec]:
        """Only some results store the fields with init=False, so these may have any annotation."""
        codecs = {}
        for name in [field.name for field in dataclasses.fields(kind) if not field.init]:
            named = dict(self._named)
            try:
                codecs.update(self._fields(kind, [name], variables))
            except Exception:
                self._named = named  # without unfinished codecs
        return codecs

    def _fields(self, kind: type, names: abc.Iterable[str], variables: dict[Any, Any]) -> dict[str, Codec]:
        hints = _hints(kind)
        return {name: at(name, self.codec, _substitute(hints.get(name, Any), variables)) for name in names}


def qualifier_of(annotation: Any) -> str:
    """Returns "Final" for Final[int]."""
    return str(getattr(typing.get_origin(annotation), "_name", ""))


def unreadable(error: Exception) -> Mismatch:
    advice = "write it so that this Python can evaluate it"
    if isinstance(error, NameError):
        advice = "define or import that name at the top of its module, outside of TYPE_CHECKING"
    return Mismatch("has an annotation that Belfry cannot read (%s): %s" % (error, advice))


def _hints(owner: Any, namespace: dict[str, Any] | None = None) -> dict[str, Any]:
    try:
        # With locals of its own, typing does not reuse what List["Order"] meant in another module.
        return typing.get_type_hints(owner, namespace, None if namespace is None else {}, include_extras=True)
    except (NameError, TypeError, AttributeError, SyntaxError) as error:
        raise unreadable(error) from None


def _required_keys(kind: Any) -> list[str]:
    """__required_keys__ misses the qualifiers within strings."""
    return [
        name for name, hint in _hints(kind).items()
        if qualifier_of(hint) == "Required" or name in kind.__required_keys__ and qualifier_of(hint) != "NotRequired"
    ]


def _substitute(annotation: Any, variables: dict[Any, Any]) -> Any:
    if isinstance(annotation, typing.TypeVar):
        return variables.get(annotation, annotation)
    if variables and typing.get_origin(annotation) and getattr(annotation, "__parameters__", ()):
        return annotation[tuple(variables.get(variable, variable) for variable in annotation.__parameters__)]
    return annotation
