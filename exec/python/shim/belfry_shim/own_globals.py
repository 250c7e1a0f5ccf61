"""Notices when the globals of a function or of its files change. Such a global may remember a setup, as in
`if not ready: ...` or with functools.cache.

It looks into small containers, functions, and the code's own classes and objects. Objects of libraries count as
unchanged, because most of them cache something in each run. It calls none of the code's methods, and keeps no
object alive.
"""

from __future__ import annotations

import functools
import gc
import sys
from collections import deque
from types import CellType, FunctionType, ModuleType, SimpleNamespace
from typing import Any, Iterable

from valstorm._hooks import FUNCTION_MODULE

DEPTH_MAX = 4  # a class, its static method, that method's cache, and a cached value
ITEMS_MAX = 64  # of a container; a larger one is compared by its length

_CONTAINERS: tuple[Any, ...] = (dict, list, set, deque, tuple)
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
        level = _values(getattr(sys.modules.get(module), "__dict__", {}))
        found = list(map(id, level))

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

        for container in _CONTAINERS:
            if issubclass(kind, container):
                length = container.__len__(value)
                found.append(length)
                return gc.get_referents(value) if length <= ITEMS_MAX else []

        if kind in _WRAPPERS or _module_of(kind) in self._known:
            return gc.get_referents(value)
        return []


def _values(namespace: Any) -> list[Any]:
    """Python itself adds names such as __warningregistry__."""
    return [value for name, value in namespace.copy().items() if not (name[:2] == name[-2:] == "__")]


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
