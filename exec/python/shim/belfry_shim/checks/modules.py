"""Parses the code and the files of a function, and finds the files that the code imports. It executes nothing.

The functions of a project share their files, so a worker parses and analyses each text once."""

from __future__ import annotations

import ast
import warnings
from functools import cached_property, wraps

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, TypeVar

    Fact = TypeVar("Fact")

MAIN = ""  # the name and the path of the function's own code
CACHED_MAX = 1 << 20  # characters of paths and texts; their trees take about 35 times as many bytes


class Module:
    """Code that compiles. Relative imports are absolute in its tree."""

    def __init__(self, path: str, text: str) -> None:
        """Raises the errors of Python's compiler."""
        text = text.removeprefix("\ufeff")  # a byte order mark
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")
            self.tree = ast.parse(text, path)
            compile(text, path, "exec", dont_inherit=True)

        self.path = path
        self.name = path.removesuffix(".py").removesuffix("/__init__").replace("/", ".")
        self.nodes = list(ast.walk(self.tree))
        self.facts: dict[object, Any] = {}  # see once
        self.task_steps: dict[ast.Call, str] = {}  # bill.step() counts as valstorm.step; set before any analysis

        for node in self.nodes:
            if isinstance(node, ast.ImportFrom) and 0 < node.level <= path.count("/"):
                package = path.split("/")[:-node.level]
                node.module = ".".join(package + [node.module] if node.module else package)
                node.level = 0

    @cached_property
    def imports(self) -> set[str]:
        """The names of all modules that it may import."""
        names = set()
        for node in self.nodes:
            if isinstance(node, ast.Import):
                names.update([alias.name for alias in node.names])
            elif isinstance(node, ast.ImportFrom) and node.level == 0:
                names.update(["%s.%s" % (node.module, alias.name) for alias in node.names])
        return {part for name in names for part in _with_packages(name)}


class Cache:
    """Modules by path and text. A full cache starts again empty."""

    def __init__(self) -> None:
        self._modules: dict[tuple[str, str], Module] = {}
        self._size = 0

    def parse(self, path: str, text: str) -> Module:
        if (path, text) in self._modules:
            return self._modules[path, text]

        size = len(path) + len(text)
        if self._size + size > CACHED_MAX:
            self._modules.clear()
            self._size = 0

        module = Module(path, text)
        self._modules[path, text] = module
        self._size += size
        return module


parse = Cache().parse


def once(analyse: Callable[[Module], Fact]) -> Callable[[Module], Fact]:
    """Keeps the result of a function with its module. It must depend on nothing else, and never be changed."""

    @wraps(analyse)
    def cached(module: Module) -> Fact:
        if analyse not in module.facts:
            module.facts[analyse] = analyse(module)
        fact: Fact = module.facts[analyse]
        return fact

    return cached


def reached(code: str, files: dict[str, str]) -> list[Module]:
    """Returns valid code, and then the files that it imports, directly or not. Other files may serve other functions,
    and get no notes."""
    found = {MAIN: parse(MAIN, code)}
    waiting = list(found[MAIN].imports)
    while waiting:
        stem = waiting.pop().replace(".", "/")
        path = stem + "/__init__.py" if stem + "/__init__.py" in files else stem + ".py"
        if path in files and path not in found:
            found[path] = parse(path, files[path])
            waiting += found[path].imports
    return list(found.values())


def _with_packages(name: str) -> list[str]:
    parts = name.split(".")
    return [".".join(parts[:n + 1]) for n in range(len(parts))]
