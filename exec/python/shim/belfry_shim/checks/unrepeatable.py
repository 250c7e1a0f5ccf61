"""Finds clocks and random numbers outside of steps, steps inside transactions, and a wrong
await. It executes nothing of the code, and in doubt it says nothing."""

from __future__ import annotations

import ast

from belfry_shim.checks.modules import MAIN, Module, once, reached
from belfry_shim.checks.names import CALLS, STEPS, call_names, called_names, imported_names
from belfry_shim.checks.transactions import WARNING, Transactions

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Iterable, Iterator

    Body = tuple[Module, list[ast.Call]]  # the calls of a function, or of the top level

WARNINGS_MAX = 5  # they become one note
LONG_SLEEP = 60  # seconds
SLEEP_WARNING = "time.sleep() keeps a process, and counts for the timeout: use valstorm.sleep() outside of steps"

NOT_AWAITED = {"valstorm." + name for name in (*CALLS, "now", "patched", "schedule")}
CLOCKS = {
    "time.time", "time.time_ns", "datetime.date.today", "django.utils.timezone.now",
    "datetime.datetime.now", "datetime.datetime.utcnow", "datetime.datetime.today",
}
CLOCKS_WITHOUT_ARGUMENTS = {"time.gmtime", "time.localtime", "time.ctime"}
RANDOM = {"uuid.uuid1", "uuid.uuid4", "uuid.uuid7", "os.urandom"}
NOT_RANDOM = {"random.Random", "secrets.compare_digest"}
OUTPUT = {"print", "debug", "info", "warning", "error", "exception", "critical"}  # a time in a log line does no harm
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


def unrepeatable(code: str, files: dict[str, str] | None = None) -> list[str]:
    """Returns warnings about valid code and the files that it imports, in the order of their lines. Code without
    steps may read clocks."""
    if not any("valstorm" in text for text in (code, *(files or {}).values())):
        return []
    modules = reached(code, files or {})
    found = {(module.path, *warning) for module in modules for warning in _awaits(module)}
    if all(STEPS.isdisjoint(called_names(module)) for module in modules):
        return _lines(found)

    transactions = Transactions(modules)
    for module in modules:
        found.update((module.path, line, WARNING) for line in transactions.around_steps(module))
        found.update((module.path, line, SLEEP_WARNING) for line in _long_sleeps(module))

    found.update(_changing_values(modules, _outside_of_steps(modules, _stored_entry_points(modules))))
    return _lines(found)


def in_application(transactions: Transactions) -> set[tuple[str, int, str]]:
    """Returns the path, line and text of each warning. Only functions that reach a step are entry points."""
    modules = transactions.modules
    found = {(module.path, *warning) for module in modules for warning in _awaits(module)}

    entry_points: list[Body] = []
    for module in modules:
        found.update((module.path, line, WARNING) for line in transactions.around_steps(module))
        bodies = [node.body for node in module.nodes if isinstance(node, FUNCTIONS)]
        entry_points += [(module, list(_calls(body))) for body in bodies if transactions.reaches_step(module, body)]

    calls = list(_outside_of_steps(modules, entry_points))
    for module, call in calls:
        if call.lineno in _long_sleeps(module):
            found.add((module.path, call.lineno, SLEEP_WARNING))
    return found.union(_changing_values(modules, calls))


def _changing_values(modules: list[Module], calls: Iterable[tuple[Module, ast.Call]]) -> Iterator[tuple[str, int, str]]:
    seeded = any("random.seed" in called_names(module) for module in modules)
    for module, call in calls:
        name = call_names(module)[call]
        advice = ""
        if name in CLOCKS or name in CLOCKS_WITHOUT_ARGUMENTS and not call.args:
            advice = "use valstorm.now()"
        elif name in RANDOM or name.startswith("secrets.") or name.startswith("random.") and not seeded:
            advice = "" if name in NOT_RANDOM else "put it into valstorm.step"
        if advice:
            short = ".".join(name.split(".")[-2:])
            yield module.path, call.lineno, "%s() gives another value each time the run resumes: %s" % (short, advice)


@once
def _long_sleeps(module: Module) -> list[int]:
    sleeps = [call for call, name in call_names(module).items() if name == "time.sleep"]
    return [call.lineno for call in sleeps if call.args and _number(call.args[0]) >= LONG_SLEEP]


@once
def _awaits(module: Module) -> list[tuple[int, str]]:
    found = []
    for node in module.nodes:
        if isinstance(node, ast.Await) and isinstance(node.value, ast.Call):
            name = call_names(module)[node.value]
            method = getattr(node.value.func, "attr") if node.value in module.task_steps else ""
            if name in NOT_AWAITED:
                awaitable = "a" + method if method else name.replace(".", ".aio.")
                found.append((node.lineno, "%s() cannot be awaited: write await %s()" % (method or name, awaitable)))
    return found


def _lines(found: set[tuple[str, int, str]]) -> list[str]:
    warnings = ["%sline %d: %s" % (path and path + ", ", line, text) for path, line, text in sorted(found)]
    if len(warnings) > WARNINGS_MAX:
        warnings[WARNINGS_MAX:] = ["and %d more" % (len(warnings) - WARNINGS_MAX)]
    return warnings


def _stored_entry_points(modules: list[Module]) -> list[Body]:
    """The top levels, execute, and the functions that have steps."""
    found: list[Body] = []
    for module in modules:
        found += _entry_points(module)
        for name in (MAIN + ".execute", imported_names(modules[0]).get("execute", "")):
            found += _functions(module).get(name, [])
    return found


def _outside_of_steps(modules: list[Module], entry_points: list[Body]) -> Iterator[tuple[Module, ast.Call]]:
    """Yields the calls of the entry points, and of all that these call by name.
    A function that is only passed on, as to valstorm.step, is not among them."""
    defined: dict[str, list[Body]] = {}
    for module in modules:
        defined.update(_functions(module))

    waiting = list(entry_points)
    while waiting:
        module, calls = waiting.pop()
        for call in calls:
            yield module, call
            own = "%s.%s" % (module.name, getattr(call.func, "id", ""))
            bodies = defined.pop(own, []) or defined.pop(call_names(module)[call], [])
            if len(bodies) == 1:
                waiting += bodies


@once
def _functions(module: Module) -> dict[str, list[Body]]:
    """The bodies of its functions, by their full names."""
    defined: dict[str, list[Body]] = {}
    for node in module.nodes:
        if isinstance(node, FUNCTIONS):
            defined.setdefault("%s.%s" % (module.name, node.name), []).append((module, list(_calls(node.body))))
    return defined


@once
def _entry_points(module: Module) -> list[Body]:
    """Its top level, and its functions that have steps."""
    names = call_names(module)
    found = [(module, list(_calls(module.tree.body)))]
    for bodies in _functions(module).values():
        found += [(module, calls) for _, calls in bodies if any(names[call] in STEPS for call in calls)]
    return found


def _calls(body: Iterable[ast.AST]) -> Iterator[ast.Call]:
    """Yields the calls that statements make themselves, except in lines of output."""
    waiting = list(body)
    while waiting:
        node = waiting.pop()
        if isinstance(node, (*FUNCTIONS, ast.Lambda)) or isinstance(node, ast.If) and _is_main(node.test):
            continue
        if isinstance(node, ast.Call):
            if getattr(node.func, "id", getattr(node.func, "attr", "")) in OUTPUT:
                continue
            yield node
        waiting.extend(ast.iter_child_nodes(node))


def _is_main(test: ast.expr) -> bool:
    return isinstance(test, ast.Compare) and isinstance(test.left, ast.Name) and test.left.id == "__name__"


def _number(node: ast.expr) -> float:
    """The value of a number, or of a product such as 24 * 3600; 0 for all else."""
    value, waiting = 1.0, [node]
    while waiting:
        node = waiting.pop()
        if isinstance(node, ast.BinOp) and isinstance(node.op, ast.Mult):
            waiting += [node.left, node.right]
        elif isinstance(node, ast.Constant) and isinstance(node.value, (int, float)):
            value *= min(node.value, 1e9)
        else:
            return 0
    return value
