"""Gives an imported application the warnings of stored code. Its modules also have ordinary tasks and views, so only
functions that reach a step count, with the functions that these call."""

from __future__ import annotations

import ast
import linecache
import os
import re
import sys
from collections.abc import Iterator
from types import ModuleType
from typing import Any

from belfry_shim.checks import unrepeatable
from belfry_shim.checks.awaits import missing_awaits
from belfry_shim.checks.modules import Module
from belfry_shim.checks.names import full_name, imported_names
from belfry_shim.checks.transactions import Transactions
from valstorm._own_code import is_own_file

WARNINGS_MAX = 20  # more would hide the plan

_SHARED_WORKER = "%s has a durable step, which runs_per_worker rules out: remove one of them"
_METHODS = {
    "step": "valstorm.step", "call": "valstorm.call", "call_each": "valstorm.call_each",
    "astep": "valstorm.aio.step", "acall": "valstorm.aio.call", "acall_each": "valstorm.aio.call_each",
}
_MAY_HAVE_STEPS = re.compile(r"valstorm|\.(%s)\(" % "|".join(_METHODS))


def findings_of(tasks: list[dict[str, Any]]) -> tuple[list[str], list[str]]:
    """Takes the descriptions of the tasks. Returns faults and warnings, each with its file and line."""
    files = dict(_modules({task.get("module", "") for task in tasks}))
    transactions = Transactions(list(files))

    found = unrepeatable.in_application(transactions)
    found.update(_steps_in_shared_workers(tasks, transactions))

    shown = {module.path: file.removeprefix(os.getcwd() + os.sep) for module, file in files.items()}
    warnings = ["%s:%d: %s" % (shown[path], line, text) for path, line, text in sorted(found)]
    if len(warnings) > WARNINGS_MAX:
        warnings[WARNINGS_MAX:] = ["and %d more about steps" % (len(warnings) - WARNINGS_MAX)]

    faults = [
        "%s:%d: %s" % (shown[module.path], line, text) for module in files for line, _, text in missing_awaits(module)
    ]
    return faults, warnings


def _steps_in_shared_workers(tasks: list[dict[str, Any]], transactions: Transactions) -> Iterator[tuple[str, int, str]]:
    names = {task["name"] for task in tasks if task["settings"].get("runs_per_worker")} & transactions.stepping
    for module in transactions.modules:
        for node in module.tree.body:
            if isinstance(node, ast.AsyncFunctionDef) and "%s.%s" % (module.name, node.name) in names:
                yield module.path, node.lineno, _SHARED_WORKER % node.name


def _modules(of_tasks: set[str]) -> Iterator[tuple[Module, str]]:
    """Yields the modules that have tasks or may have steps, with their files. Parsing all others would be slow."""
    for name, loaded in list(sys.modules.items()):
        namespace = _namespace_of(loaded)
        file = namespace.get("__file__")
        if not isinstance(file, str) or namespace.get("__name__") != name or not is_own_file(file):
            continue

        text = "".join(linecache.getlines(file, namespace)) if file.endswith(".py") else ""
        if name not in of_tasks and not _MAY_HAVE_STEPS.search(text):
            continue

        try:
            module = Module(name.replace(".", "/") + ("/__init__.py" if "__path__" in namespace else ".py"), text)
        except (SyntaxError, ValueError, RecursionError):  # an import hook may have translated it
            continue

        module.task_steps = _task_steps(module)
        yield module, file


def _task_steps(module: Module) -> dict[ast.Call, str]:
    """Finds calls such as bill.step() and bill.using(name="first").call()."""
    steps = {}
    for node in module.nodes:
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr in _METHODS:
            if _is_task(node.func.value, module):
                steps[node] = _METHODS[node.func.attr]
    return steps


def _is_task(node: ast.expr, module: Module) -> bool:
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Attribute) and node.func.attr == "using":
        return _is_task(node.func.value, module)

    path = full_name(node, imported_names(module)) or "%s.%s" % (module.name, getattr(node, "id", ""))
    owner, _, name = path.rpartition(".")
    value = _namespace_of(sys.modules.get(owner)).get(name)
    return type(value).__module__ == "valstorm._tasks.task"


def _namespace_of(module: object) -> dict[str, Any]:
    """Any attribute of a lazy module would import it."""
    return vars(module) if type(module) is ModuleType else {}
