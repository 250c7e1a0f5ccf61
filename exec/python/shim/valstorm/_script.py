"""Recognizes a pasted script: code that works at its top level, beside an execute that only satisfies Belfry."""

from __future__ import annotations

import ast
from typing import Callable

GUARD_NEVER_RUNS = (
    'execute is empty, and Belfry never runs the code under `if __name__ == "__main__"`: move that code into execute'
)

_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
_DEFINITIONS = (*_FUNCTIONS, ast.ClassDef)


def is_script(module: ast.Module, is_own_module: Callable[[str], bool] = lambda _: False) -> bool:
    """Whether execute is empty, and the top level may do work."""
    return _has_empty_execute(module) and any(_works(statement, is_own_module) for statement in module.body)


def idle_guard(module: ast.Module) -> ast.If | None:
    """Returns the __main__ guard beside an empty execute. One that calls execute only serves a test by hand."""
    if not _has_empty_execute(module):
        return None

    guards = [node for node in module.body if isinstance(node, ast.If) and _tests_for_main(node.test)]
    return next((guard for guard in guards if not _names_execute(guard)), None)


def _has_empty_execute(module: ast.Module) -> bool:
    for statement in reversed(module.body):
        if isinstance(statement, _FUNCTIONS) and statement.name == "execute":
            return not statement.decorator_list and all(map(_is_empty, statement.body))
        if not isinstance(statement, _DEFINITIONS) and any(map(_binds_execute, ast.walk(statement))):
            return False
    return False


def _is_empty(statement: ast.stmt) -> bool:
    if isinstance(statement, ast.Return):
        return statement.value is None or isinstance(statement.value, ast.Constant) and statement.value.value is None
    if isinstance(statement, ast.Expr):
        return isinstance(statement.value, ast.Constant)
    return isinstance(statement, ast.Pass)


def _binds_execute(node: ast.AST) -> bool:
    if isinstance(node, ast.alias):
        return (node.asname or node.name) in ("execute", "*")
    if isinstance(node, ast.Name):
        return node.id == "execute" and isinstance(node.ctx, ast.Store)
    return isinstance(node, _DEFINITIONS) and node.name == "execute"


def _names_execute(statement: ast.stmt) -> bool:
    return any(isinstance(node, ast.Name) and node.id == "execute" for node in ast.walk(statement))


def _tests_for_main(test: ast.expr) -> bool:
    return ast.unparse(test) in ("__name__ == '__main__'", "'__main__' == __name__")


def _works(statement: ast.stmt, is_own_module: Callable[[str], bool]) -> bool:
    if isinstance(statement, ast.Import):
        return any(is_own_module(alias.name) for alias in statement.names)
    if isinstance(statement, ast.ImportFrom):
        return is_own_module(statement.module or "")
    if isinstance(statement, (ast.Assign, ast.AnnAssign)):
        return any(isinstance(node, ast.Call) for node in ast.walk(statement))
    return not isinstance(statement, _DEFINITIONS) and not _is_empty(statement)
