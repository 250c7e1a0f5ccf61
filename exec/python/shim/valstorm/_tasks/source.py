"""The hash of a task's source. It reads text, since bytecode and syntax trees differ between Pythons."""

from __future__ import annotations

import ast
import hashlib
import inspect
import linecache
import warnings
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from types import CodeType, FunctionType, ModuleType
from typing import Any

_HASH_LENGTH = 12
_WRAPPERS_MAX = 100  # a proxy may answer each __wrapped__ with another proxy

# By path: the lines of a file, and the hashes of its functions by their first lines.
_files: dict[str, tuple[list[str], dict[int, str]]] = {}


def hash_of(task: object, signature: str) -> str:
    """If the source is not installed, only the signature counts."""
    return digest("\n".join([signature, *map(_hash_of_source, _functions_of(task))]))


def named_in(task: object) -> list[object]:
    """Returns the globals that the source of a task names, also through modules as in billing.quote."""
    found: list[object] = []
    for function in _functions_of(task):
        codes = [function.__code__]
        for code in codes:  # it grows meanwhile
            codes += [inner for inner in code.co_consts if isinstance(inner, CodeType)]
        names = {name for code in codes for name in code.co_names}

        modules: list[object] = []
        namespaces = [function.__globals__]
        for namespace in namespaces:  # likewise
            for value in [namespace[name] for name in names if name in namespace]:
                found.append(value)
                if type(value) is ModuleType and value not in modules:  # isinstance would evaluate a lazy object
                    modules.append(value)
                    namespaces.append(vars(value))
    return found


def digest(text: str) -> str:
    return hashlib.sha256(text.encode(errors="backslashreplace")).hexdigest()[:_HASH_LENGTH]


def _functions_of(task: object) -> list[FunctionType]:
    """Returns the function inside all decorators. A wrapper without functools.wraps comes with those it encloses."""
    found: list[FunctionType] = []
    waiting = [task]
    while waiting:
        function = _unwrapped(waiting.pop())
        if function is None or function in found:
            continue

        found.append(function)
        for cell in function.__closure__ or ():
            with suppress(ValueError):  # the cell is empty
                if type(cell.cell_contents) is FunctionType:  # isinstance would evaluate a lazy object
                    waiting.append(cell.cell_contents)
    return found


def _first_line(node: ast.FunctionDef | ast.AsyncFunctionDef) -> int:
    """Returns the co_firstlineno of a function."""
    return node.decorator_list[0].lineno if node.decorator_list else node.lineno


def _unwrapped(task: Any) -> FunctionType | None:
    for _ in range(_WRAPPERS_MAX):
        if hasattr(task, "__wrapped__"):
            task = task.__wrapped__
        elif inspect.ismethod(task):
            task = task.__func__
        elif isinstance(task, partial):
            task = task.func
        elif isinstance(task, FunctionType):
            return task
        else:
            task = type(task).__call__
    return None


def _hash_of_source(function: FunctionType) -> str:
    path = function.__code__.co_filename
    linecache.checkcache(path)
    lines = linecache.getlines(path, function.__globals__)

    if path not in _files or _files[path][0] is not lines:
        _files[path] = (lines, _hashes_in(lines))

    line = function.__code__.co_firstlineno
    return _files[path][1].get(line) or "".join(lines[line - 1:line]).strip()  # the latter of a lambda


def _hashes_in(lines: list[str]) -> dict[int, str]:
    try:
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # the import has shown them
            tree = ast.parse("".join(lines))
    except (SyntaxError, ValueError, RecursionError):  # the file has changed since the import
        return {}

    hashes = {}
    for node in _functions_in(tree):
        # The arguments of a decorator are mostly settings, which the plan shows by themselves.
        decorators = [ast.unparse(getattr(decorator, "func", decorator)) for decorator in node.decorator_list]
        body = [line.rstrip() for line in lines[node.lineno - 1:node.end_lineno]]
        hashes[_first_line(node)] = digest("\n".join(decorators + body))
    return hashes


def _functions_in(tree: ast.AST) -> Iterator[ast.FunctionDef | ast.AsyncFunctionDef]:
    """Skips expressions, which are most of a tree."""
    waiting = [tree]
    while waiting:
        node = waiting.pop()
        if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)):
            yield node
        for block in ("body", "orelse", "finalbody", "handlers", "cases"):
            waiting.extend(getattr(node, block, ()))
