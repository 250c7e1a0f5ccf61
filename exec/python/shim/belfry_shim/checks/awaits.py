"""Finds calls of valstorm.aio whose missing await would let a run complete without their work.

Belfry refuses such code, so a name counts only if it has one meaning in its module."""

from __future__ import annotations

import ast

from belfry_shim.checks.modules import Module, once, reached
from belfry_shim.checks.names import call_names


def check_awaits(code: str, files: dict[str, str] | None = None) -> dict[str, object] | None:
    """Is `check` for valid code and the files that it imports."""
    if not any("valstorm" in text for text in (code, *(files or {}).values())):
        return None

    for module in reached(code, files or {}):
        for line, column, message in missing_awaits(module):
            flaw: dict[str, object] = {"message": message, "line": line, "column": column}
            return {**flaw, "file": module.path} if module.path else flaw
    return None


@once
def missing_awaits(module: Module) -> list[tuple[int, int, str]]:
    """Returns the line, the column and the message of each."""
    found = []
    for node in module.nodes:
        if isinstance(node, ast.Expr):
            call = node.value
            effect = "does nothing"
        elif isinstance(node, (ast.If, ast.IfExp, ast.While)):
            call = _without_not(node.test)
            effect = "is always true"
        else:
            continue

        name = _async_name(call, module) if isinstance(call, ast.Call) else ""
        if name:
            message = "%s() %s without await: write await before it" % (name, effect)
            found.append((call.lineno, call.col_offset + 1, message))
    return sorted(found)


def _without_not(node: ast.expr) -> ast.expr:
    return node.operand if isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not) else node


def _async_name(call: ast.Call, module: Module) -> str:
    """Returns how a message names a call of valstorm.aio, or of a task's async step; "" for other calls."""
    name = call_names(module)[call]
    if not name.startswith("valstorm.aio."):
        return ""

    root = call.func
    while isinstance(root, (ast.Attribute, ast.Call)):
        root = root.value if isinstance(root, ast.Attribute) else root.func
    if not isinstance(root, ast.Name):
        return ""

    names = {root.id, "*"} if root is call.func else {root.id}  # import * may bring another sleep
    if len(_meanings(names, module)) > 1:
        return ""
    return getattr(call.func, "attr") if call in module.task_steps else name


def _meanings(names: set[str], module: Module) -> set[object]:
    """Returns what binds the names in any scope. Equal imports count once."""
    meanings: set[object] = set()
    for node in module.nodes:
        if isinstance(node, ast.Import):
            for alias in node.names:
                package = alias.name.partition(".")[0]
                if (alias.asname or package) in names:
                    meanings.add(alias.name if alias.asname else package)
        elif isinstance(node, ast.ImportFrom):
            meanings.update((node.module, alias.name) for alias in node.names if (alias.asname or alias.name) in names)
        elif _bound_name(node) in names:
            meanings.add(node)
    return meanings


def _bound_name(node: ast.AST) -> object:
    if isinstance(node, ast.Name):
        return node.id if isinstance(node.ctx, ast.Store) else None
    if isinstance(node, ast.arg):
        return node.arg
    return None if isinstance(node, ast.alias) else getattr(node, "name", None)  # def, class, except and case
