"""The JSON of results, and of other values that code passes to Belfry."""

from __future__ import annotations

import json
import types
from math import isfinite

import valstorm._host as _host
from valstorm._forms import SecretRefused, is_missing, json_form

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

DEPTH_MAX = 500

_SCALARS = frozenset((str, int, bool, type(None)))
_ALLOWED = "use strings, numbers, booleans, None, lists and objects with string keys"

# Kept here, as the code may replace functions of json.
decode = json.JSONDecoder().decode
_scan = json.JSONDecoder().raw_decode


def decode_own(text: str) -> Any:
    """Reads JSON that Belfry has written, which needs no search for spaces around it or for further text."""
    return _scan(text)[0]


def _encoder() -> Callable[[Any], str]:
    """Returns a function that turns a value into compact JSON text. json.JSONEncoder makes a new C
    encoder for each value; this function keeps one, which is faster. It does not notice values that
    contain themselves."""
    slow = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))
    module: Any = json.encoder  # its published types lack these names
    try:
        parts = module.c_make_encoder(None, slow.default, module.encode_basestring, None, ":", ",", False, False, False)
    except TypeError:  # another Python than CPython, or a later one
        return slow.encode
    return lambda value: "".join(parts(value, 0))


compact = _encoder()


class OwnError(Exception):
    """An error that Belfry raises, not the code. It is shown without a traceback."""


class ResultNotJSON(OwnError):
    """The return value cannot be written as JSON."""


class ResultTooLarge(OwnError):
    """The JSON of the return value is too large."""


class Unstorable:
    """Stands for the wrong result of a task. `encode` raises its error, so the attempt ends like that of stored code
    with such a result: after its hooks, and without a retry."""

    def __init__(self, error: BaseException) -> None:
        self.error = error


class Value:
    """A kind of value that code passes to Belfry as JSON: its name and size limit, and which errors are
    raised for it."""

    def __init__(
        self, name: str, bytes_max: int, not_json: type[Exception], too_large: type[Exception], less: str
    ) -> None:
        self.name = name
        self.bytes_max = bytes_max
        self.not_json = not_json
        self.too_large = too_large
        self.less = less
        # If it is set, NaN, infinity, NA and keys that are not strings are converted, and it gets a warning.
        self.warn: Callable[[str], None] | None = None


RESULT = Value("result", 256 << 10, ResultNotJSON, ResultTooLarge, "return less")
RESULT.warn = lambda text: _host.current.warn(text)
ITEM = Value("name", 16 << 10, TypeError, ValueError, "shorten it")
DATA = Value("data", 256 << 10, TypeError, ValueError, "store it elsewhere and pass a reference")


def encode(value: object, of: Value = RESULT) -> bytes:
    """Returns a value as JSON, in bytes. Parts such as a UUID get the forms of valstorm._forms.

    NaN, infinity, NA and keys that are not strings are converted in a result, whose work is done.
    Other values reject them. Unlike json.dumps, it always rejects text that is not
    Unicode, and keys that would become the same.
    """
    if type(value) is Unstorable:
        raise value.error

    changed = None
    try:
        try:
            value = _plain(value)
        except _Convertible as flaw:
            if of.warn is None:
                raise
            changed = flaw.text(of)
            value = _plain(_converted(_with_forms(value, 0)))
        data = compact(value).encode()
    except _Flaw as flaw:
        raise of.not_json("%s; %s" % (flaw.text(of), _ALLOWED)) from None
    except UnicodeEncodeError:
        raise of.not_json("the %s contains a string with a lone surrogate, which is not Unicode" % of.name) from None
    except RecursionError:
        raise of.not_json("the %s is nested too deeply" % of.name) from None
    except SecretRefused as err:
        raise of.not_json("the %s cannot be stored: %s" % (of.name, err)) from None
    except (TypeError, ValueError) as err:
        raise of.not_json("%s; %s" % (err, _ALLOWED)) from None
    except Exception as err:
        if of is not RESULT or isinstance(err, MemoryError):
            raise
        raise ResultNotJSON(conversion_failure(err)) from None

    if len(data) > of.bytes_max:
        size = "%d bytes of JSON; %d are allowed" % (len(data), of.bytes_max)
        raise of.too_large("the %s is %s: %s" % (of.name, size, of.less))

    if changed and of.warn:
        of.warn("%s; Belfry stores NaN, infinity and missing values as null, and keys as strings" % changed)
    return data


def conversion_failure(error: Exception) -> str:
    """Describes the exception of a serializer, a validator or a property."""
    return "converting the result has raised %s: %s" % (type(error).__name__, error)


def _plain(value: object) -> object:
    """Returns a value that has only the types of JSON."""
    try:
        _check(value, 0)
    except _OtherType:  # only then, so that plain values are not copied
        value = _with_forms(value, 0)
        _check(value, 0)
    return value


class _Flaw(Exception):
    def __init__(self, why: str) -> None:
        super().__init__(why)
        self.why = why
        self.path: list[str] = []

    def text(self, of: Value) -> str:
        return "%s%s: %s" % (of.name, "".join(reversed(self.path)), self.why)


class _OtherType(_Flaw):
    """A part has a type that JSON lacks."""


class _Convertible(_Flaw):
    """A number that JSON lacks, or a key that is not a string."""


def _converted(value: object) -> object:
    """Returns a copy with None for NaN, infinity and missing values, and with strings as keys."""
    if isinstance(value, float) and not isfinite(value) or is_missing(value):
        return None
    if isinstance(value, list):
        return [_converted(item) for item in value]
    if not isinstance(value, dict):
        return value

    converted = {}
    for key, item in value.items():
        name = _key_text(key)
        if name in converted:
            raise _Flaw("two keys would both become %.100s" % json.dumps(name))
        converted[name] = _converted(item)
    return converted


def _key_text(key: object) -> str:
    """Writes numbers, booleans and None as json.dumps does, and a key without a plain form as str does."""
    form = _with_forms(key, 0)
    if isinstance(form, str):
        return form
    return json.dumps(form) if form is None or isinstance(form, (int, float)) else str(key)


def _with_forms(value: object, depth: int) -> object:
    """Returns a copy in which each part that has a JSON form is replaced by it."""
    if value is None or isinstance(value, (str, int, float)):
        return value
    if depth > DEPTH_MAX:
        raise RecursionError
    if isinstance(value, dict):
        return {key: _with_forms(item, depth + 1) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_with_forms(item, depth + 1) for item in value]

    form = json_form(value)
    return value if form is value else _with_forms(form, depth + 1)


def _check(value: object, depth: int) -> None:
    kind = type(value)
    if kind in _SCALARS:
        return
    if depth > DEPTH_MAX:
        raise _Flaw("nested deeper than %d levels, or contains itself" % DEPTH_MAX)
    if isinstance(value, dict):
        for key, item in value.items():
            if not isinstance(key, str):
                raise _Convertible("a key is %s, not a string" % _a(key))
            try:
                _check(item, depth + 1)
            except _Flaw as flaw:
                _at(flaw, ".%s" % key if key.isidentifier() else "[%s]" % json.dumps(key))
                raise
    elif isinstance(value, (list, tuple)):
        for index, item in enumerate(value):
            try:
                _check(item, depth + 1)
            except _Flaw as flaw:
                _at(flaw, "[%d]" % index)
                raise
    elif isinstance(value, float):
        if not isfinite(value):
            raise _Convertible("%r is not JSON" % float(value))
    elif isinstance(value, (types.GeneratorType, types.AsyncGeneratorType)):
        raise _Flaw("a generator is not JSON, and its body did not run: return a list of what it would yield")
    elif is_missing(value):
        raise _Convertible("%s is not JSON" % value)
    elif not isinstance(value, (str, int)):
        raise _OtherType("%s is not JSON" % _a(value))


def _at(flaw: _Flaw, step: str) -> None:
    if len(flaw.path) < 20:
        flaw.path.append(step[:100])


def _a(value: object) -> str:
    name = type(value).__name__
    return ("an " if name[:1].lower() in "aeiou" else "a ") + name
