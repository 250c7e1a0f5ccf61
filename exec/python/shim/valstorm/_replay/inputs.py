"""Describes what a step is given. So a rehearsal can compare two plays, and runs the step only in one."""

from __future__ import annotations

from types import CodeType, FunctionType, ModuleType

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

# All inputs of a step fit one message.
INPUTS_MAX = 50
TEXT_MAX = 2000  # characters
DEPTH_MAX = 10

_VALUES = {"datetime", "decimal", "fractions", "uuid"}  # modules whose objects have their whole value in their repr


def inputs(function: Callable[..., Any], args: tuple[Any, ...], kwargs: dict[str, Any]) -> dict[str, str]:
    """The arguments of a step and the variables that its function uses, such as {"argument 1": "'ann'"}."""
    found = {"argument %d" % number: value for number, value in enumerate(args, 1)}
    found.update(("argument " + name, value) for name, value in kwargs.items())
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
    texts = {name[:TEXT_MAX]: _short(value) for name, value in found.items() if not callable(value)}
    return dict(list(texts.items())[:INPUTS_MAX])


def _of_helper(names: dict[str, Any]) -> bool:
    """Whether these are the globals of one of the function's files."""
    return hasattr(names.get("__loader__"), "loads_helpers")


def _variables(function: FunctionType) -> dict[str, Any]:
    own, found = function.__globals__, {}
    # A closure of a helper counts as global: it may be the cache of a decorator.
    helper = "global %s." % own.get("__name__") if _of_helper(own) else ""
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
        try:
            found[(helper or "variable ") + name] = cell.cell_contents
        except ValueError:  # it has no value yet
            pass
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


def _short(value: Any) -> str:
    try:
        text = _text(value, ()).encode(errors="replace")
    except Exception:  # such as a dict that another thread changes
        return "<%s>" % type(value).__name__
    if len(text) <= TEXT_MAX:
        return text.decode()
    from zlib import crc32

    return "%s… (checksum %08x)" % (text[:TEXT_MAX].decode(errors="ignore"), crc32(text))


def _text(value: Any, within: tuple[int, ...]) -> str:
    """Shows data. Of other objects, such as a connection, it shows only the type: each process has its own."""
    if value is None or isinstance(value, (bool, int, float, str, bytes)) or type(value).__module__ in _VALUES:
        return repr(value)
    if len(within) < DEPTH_MAX and id(value) not in within:
        within += (id(value),)
        if isinstance(value, (list, tuple)):
            return "[%s]" % ", ".join(_text(part, within) for part in value)
        if isinstance(value, (set, frozenset)):
            return "{%s}" % ", ".join(sorted(_text(part, within) for part in value))
        if hasattr(type(value), "__dataclass_fields__"):
            value = {name: getattr(value, name) for name in value.__dataclass_fields__}
        if isinstance(value, dict):
            return "{%s}" % ", ".join(sorted("%s: %s" % (_text(k, within), _text(v, within)) for k, v in value.items()))
    return "<%s>" % type(value).__name__
