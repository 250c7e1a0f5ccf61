"""Finds the full names of what a module imports and calls."""

from __future__ import annotations

import ast

from belfry_shim.checks.modules import Module, once

CALLS = ("step", "sleep", "wait_for", "call", "call_each")
STEPS = {module + name for module in ("valstorm.", "valstorm.aio.") for name in CALLS}


@once
def call_names(module: Module) -> dict[ast.Call, str]:
    """The full name of each call of something imported; "" for other calls."""
    imported = imported_names(module)
    names = {node: full_name(node.func, imported) for node in module.nodes if isinstance(node, ast.Call)}
    return {**names, **module.task_steps}


@once
def called_names(module: Module) -> set[str]:
    return set(call_names(module).values())


@once
def imported_names(module: Module) -> dict[str, str]:
    """The full names of what the code imports, by the names that it gives them."""
    names = {}
    for node in module.nodes:
        if isinstance(node, ast.Import):
            for alias in node.names:
                package = alias.name.partition(".")[0]
                names[alias.asname or package] = alias.name if alias.asname else package
        elif isinstance(node, ast.ImportFrom):
            for alias in node.names:
                names[alias.asname or alias.name] = "%s.%s" % (node.module, alias.name)
                if node.module in ("valstorm", "valstorm.aio") and alias.name == "*":
                    names.update({name: "%s.%s" % (node.module, name) for name in CALLS})
    return names


def full_name(node: ast.expr, imported: dict[str, str]) -> str:
    """The full name of something imported, such as datetime.datetime.now; "" for all else."""
    path = ""
    while isinstance(node, ast.Attribute):
        path = "." + node.attr + path
        node = node.value
    return imported[node.id] + path if isinstance(node, ast.Name) and node.id in imported else ""
