"""Notices when the globals of a function or of its files change. Such a global may remember a setup, as in
`if not ready: ...` or with functools.cache.

It looks into small containers, functions, and the code's own classes and objects. Most objects of libraries cache
something in each run. So only their plain attributes count, such as `session.cert`, and only if a global names the
object. It calls none of the code's methods, and keeps no object alive.
"""

from __future__ import annotations

import functools
import gc
import logging
import sys
from collections import deque
from threading import local
from types import CellType, FunctionType, GetSetDescriptorType, ModuleType, SimpleNamespace
from typing import Any, Iterable

from valstorm._hooks import FUNCTION_MODULE

DEPTH_MAX = 4  # a class, its static method, that method's cache, and a cached value
ITEMS_MAX = 64  # of a container; a larger one is compared by its length

_CONTAINERS: tuple[Any, ...] = (dict, list, set, deque, tuple)
_LOGGING_SETTINGS = ("level", "disabled", "propagate", "formatter")  # settings.py compares them
_CACHE = type(functools.cache(int))
_WRAPPERS = (CellType, SimpleNamespace, _CACHE, staticmethod, classmethod)
_PLAIN = frozenset((str, bytes, int, float, bool, type(None)))


class OwnGlobals:
    def __init__(self) -> None:
        self._known: dict[str, list[int]] = {}  # a fingerprint for each module, by name
        self._has_new_files = False  # since a function has loaded

    def add_file(self, module: str, remember: bool) -> None:
        """Call it after an import. Without `remember`, its globals count as changed until the next call of keep."""
        self._has_new_files = True
        self._known[module] = []  # its classes now count as own
        if remember:
            self._known[module] = self._fingerprint(module)

    def keep_files(self) -> None:
        """Remembers the globals of the files, to tell what a further function's top level changes."""
        for module in self.files():
            self._known[module] = self._fingerprint(module)

    def keep(self, function: str) -> None:
        """Remembers the globals after a function has loaded. In a shared worker, hundreds of functions may import the
        same files. Each of them then looks again only at those that it names."""
        files = set(self.files())
        if not self._has_new_files:
            files &= set(map(_home_of, _values(vars(sys.modules[function]))))
        self._has_new_files = False

        self._known[function] = []
        for module in (function, *files):
            self._known[module] = self._fingerprint(module)

    def files(self) -> list[str]:
        """The names of the modules that are files of the functions."""
        return [module for module in self._known if not module.startswith(FUNCTION_MODULE)]

    def changed(self, modules: Iterable[str]) -> bool:
        return any(self._fingerprint(module) != self._known.get(module) for module in modules)

    def _fingerprint(self, module: str) -> list[int]:
        level = _globals_of(module)
        found = list(map(id, level))
        for value in level:
            found += map(id, _plain_attributes(value))

        for _ in range(DEPTH_MAX):
            unique = {id(value): value for value in level if type(value) not in _PLAIN}
            level = [part for value in unique.values() for part in self._parts(value, module, found)]
            found += map(id, level)
        return found

    def _parts(self, value: Any, module: str, found: list[int]) -> list[Any]:
        kind = type(value)  # isinstance would evaluate lazy objects, such as Django's
        if kind is FunctionType:
            return [value.__closure__, value.__defaults__, value.__kwdefaults__, *_values(vars(value))]
        if issubclass(kind, type):
            return _values(vars(value)) if _module_of(value) == module else []
        if issubclass(kind, local):
            return list(_attributes(value).values())

        is_own = _module_of(kind) in self._known
        if is_own:
            _attributes(value)  # creates the object's dict now, as a later vars() or deepcopy would

        for container in _CONTAINERS:
            if issubclass(kind, container):
                length = container.__len__(value)
                found.append(length)
                if length > ITEMS_MAX:
                    return []
                return gc.get_referents(value) if is_own or kind is container else _items(container, value)

        return gc.get_referents(value) if is_own or kind in _WRAPPERS else []


def _globals_of(module: str) -> list[Any]:
    """An import adds a module to the globals of its package, and leaves the setup to that module."""
    values = _values(getattr(sys.modules.get(module), "__dict__", {}))
    inside = module + "."
    return [value for value in values if type(value) is not ModuleType or not str(_home_of(value)).startswith(inside)]


def _items(container: Any, value: Any) -> list[Any]:
    """The contents of a library's container, without the attributes in which it caches."""
    return [*dict.keys(value), *dict.values(value)] if container is dict else list(container.__iter__(value))


def _attributes(value: Any) -> dict[Any, Any]:
    """Like vars, but it bypasses the methods of proxies and of lazy objects."""
    if issubclass(type(value), local):
        return dict(local.__getattribute__(value, "__dict__"))

    for kind in type(value).__mro__:
        descriptor = vars(kind).get("__dict__")
        if type(descriptor) is GetSetDescriptorType:
            is_proxy = "__getattribute__" in vars(kind)  # if it is written in C, its descriptor asks the target
            return {} if is_proxy else dict(descriptor.__get__(value))
    return {}


def _plain_attributes(value: Any) -> list[Any]:
    """The strings, numbers, flags and paths of an object."""
    kind = type(value)
    if kind in _PLAIN or issubclass(kind, (type, FunctionType, ModuleType)):
        return []

    ignored = _LOGGING_SETTINGS if issubclass(kind, logging.Filterer) else ()
    return [part for name, part in _attributes(value).items() if name not in ignored and _is_plain(part)]


def _is_plain(value: Any) -> bool:
    """A tuple counts for `session.cert = (certificate, key)`."""
    kind = type(value)
    if kind is tuple:
        return bool(value) and all(map(_is_plain, value))
    return kind in _PLAIN or kind.__name__ == "PosixPath"


def _values(namespace: Any) -> list[Any]:
    """Python itself adds names such as __warningregistry__, and caches the combinations of an enum.Flag."""
    items = namespace.copy().items()
    return [value for name, value in items if not (name[:2] == name[-2:] == "__" or name == "_value2member_map_")]


def _home_of(value: Any) -> object:
    """The name of the module that a value is, or that defines it or its class."""
    kind = type(value)
    if kind is ModuleType:
        return vars(value).get("__name__")
    if kind is FunctionType:
        return value.__module__
    return _module_of(value if issubclass(kind, type) else kind)


def _module_of(kind: type) -> object:
    module = vars(kind).get("__module__")
    return module if type(module) is str else None
