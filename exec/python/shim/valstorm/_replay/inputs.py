"""Describes what a step is given. A rehearsal compares the texts of two plays, and a replay their fingerprints."""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from inspect import getattr_static, isdatadescriptor, ismemberdescriptor
from itertools import islice
from types import CodeType, FunctionType, ModuleType
from typing import Any, Callable
from zlib import crc32

from valstorm._confidential import without_values
from valstorm._own_code import is_own_file

Form = Callable[[Any], Any]  # replaces each part of a value

# All inputs of a step fit one message.
INPUTS_MAX = 50
TEXT_MAX = 2000  # characters
DEPTH_MAX = 10
PARTS_MAX = 200  # of each argument in a fingerprint; a loop may give the same long list to each step
SAMPLE = 8  # the first parts of a longer collection

PRIME = 65521
FINGERPRINT = 1 << 32  # marks them; 0.5.0 ignores these, and its own are larger

VALUE_MODULES = {"datetime", "decimal", "fractions", "uuid"}  # their objects have their whole value in their repr


def inputs(function: Callable[..., Any], args: tuple[Any, ...], kwargs: dict[str, Any]) -> dict[str, str]:
    """The arguments of a step and the variables that its function uses, such as {"argument 1": "'ann'"}."""
    found = _arguments(args, kwargs)
    waiting, seen = [function], set()
    while waiting:
        used = waiting.pop()
        if not isinstance(used, FunctionType) or used in seen:
            continue
        if not _of_helper(used.__globals__) and used.__globals__.get("execute") is None:
            continue  # what libraries keep is their own matter
        seen.add(used)
        for name, value in _variables(used).items():
            found.setdefault(name, value)
            waiting.append(value)
    texts = {name[:TEXT_MAX]: _short(value, 1 << 62, _itself) for name, value in found.items() if not callable(value)}
    return dict(list(texts.items())[:INPUTS_MAX])


def given(function: Callable[..., Any], args: Any, kwargs: Any, variables: bool) -> dict[str, Any]:
    """The arguments of a step. With `variables`, those of a closure count too, as in `lambda: pay(total)`.
    Threads often share the lists in their closures."""
    if isinstance(function, partial):
        return given(function.func, (*function.args, *args), {**function.keywords, **kwargs}, variables)

    found = _arguments(args, kwargs)
    if variables and isinstance(function, FunctionType) and is_own_file(function.__code__.co_filename):
        found.update(_closure(function, "variable "))
    return found


def fingerprint(values: dict[str, Any]) -> int:
    """Has the sum of the values' checksums, and that sum weighted by their places. 0 if there are no values."""
    total = 0
    weighted = 0
    for place, value in enumerate(values.values(), 1):
        one = checksum(value, _itself)
        total += one
        weighted += place * one
    return FINGERPRINT | total % PRIME << 16 | weighted % PRIME if values else 0


def changed(values: dict[str, Any], now: int, stored: int) -> str:
    """Names what differs from a stored fingerprint, or "". The changes of its sums tell the place of one value."""
    if now == stored or stored >> 32 != 1 or not values:
        return ""

    total = (now >> 16) - (stored >> 16)
    weighted = now % (1 << 16) - stored % (1 << 16)
    names = (name for place, name in enumerate(values, 1) if (place * total - weighted) % PRIME == 0)
    return next(names, "two or more of " + ", ".join(values))


def checksum(value: Any, form: Form) -> int:
    return crc32(_short(value, PARTS_MAX, form).encode())


def _itself(value: Any) -> Any:
    return value


def _arguments(args: Any, kwargs: Any) -> dict[str, Any]:
    return {"argument %s" % name: value for name, value in [*enumerate(args, 1), *sorted(kwargs.items())]}


def _of_helper(names: dict[str, Any]) -> bool:
    """Whether these are the globals of one of the function's files."""
    return hasattr(names.get("__loader__"), "loads_helpers")


def _closure(function: FunctionType, prefix: str) -> dict[str, Any]:
    found = {}
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
        with suppress(ValueError):  # it has no value yet
            found[prefix + name] = cell.cell_contents
    return found


def _variables(function: FunctionType) -> dict[str, Any]:
    own = function.__globals__
    # A closure of a helper counts as global: it may be the cache of a decorator.
    helper = "global %s." % own.get("__name__") if _of_helper(own) else ""
    found = _closure(function, helper or "variable ")
    codes = [function.__code__]
    for code in codes:
        codes += [inner for inner in code.co_consts if isinstance(inner, CodeType)]
    names = [name for code in codes for name in code.co_names]
    found.update(((helper or "global ") + name, own[name]) for name in names if name in own)
    modules = [value for value in found.values() if isinstance(value, ModuleType)]
    for module in modules:  # as in shop.state.TOKEN
        held = vars(module)
        for name in filter(held.__contains__, names):
            if isinstance(held[name], ModuleType):
                modules += [] if held[name] in modules else [held[name]]
            elif _of_helper(held):
                found["global %s.%s" % (module.__name__, name)] = held[name]
    return found


def _short(value: Any, parts: int, form: Form) -> str:
    try:
        text = _text(value, (), parts, form).encode(errors="replace")
    except Exception:  # such as a dict that another thread changes
        return "<%s>" % type(value).__name__
    if len(text) <= TEXT_MAX:
        return text.decode()
    return "%s… (checksum %08x)" % (text[:TEXT_MAX].decode(errors="ignore"), crc32(text))


def _text(value: Any, within: tuple[int, ...], parts: int, form: Form) -> str:
    """Shows about `parts` parts of data. Of other objects, such as a connection, it shows only the type: each process
    has its own. isinstance would load a lazy object."""
    value = form(value)
    kind = type(value)
    if issubclass(kind, (str, bytes)):
        return repr((without_values(value) if kind is str else value)[:max(parts, 10) * 10])
    if value is None or issubclass(kind, (int, float)) or kind.__module__ in VALUE_MODULES:
        return without_values(repr(value))

    if len(within) == DEPTH_MAX or id(value) in within:
        return "<%s>" % kind.__name__
    within += (id(value),)
    if hasattr(kind, "__dataclass_fields__") and not any(_is_lazy(kind, name) for name in kind.__dataclass_fields__):
        return _text({name: getattr(value, name) for name in value.__dataclass_fields__}, within, parts, form)
    if not issubclass(kind, (list, tuple, set, frozenset, dict)):
        return "<%s>" % kind.__name__

    shown = len(value) if len(value) <= parts // 2 else min(SAMPLE, parts, len(value))
    show = partial(_text, within=within, parts=parts // (shown or 1), form=form)
    rest = ", … %d in all" % len(value) if len(value) > shown else ""
    if issubclass(kind, dict):
        return "{%s%s}" % (", ".join(sorted(show(k) + ": " + show(v) for k, v in islice(value.items(), shown))), rest)
    if issubclass(kind, (list, tuple)):
        return "[%s%s]" % (", ".join(map(show, islice(value, shown))), rest)
    return "{%s}" % (rest or ", ".join(sorted(map(show, value))))


def _is_lazy(kind: type, field: str) -> bool:
    """Reading the field of a database row may send a query."""
    attribute = getattr_static(kind, field, None)
    return isdatadescriptor(attribute) and not ismemberdescriptor(attribute)
