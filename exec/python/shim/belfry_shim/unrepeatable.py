"""Finds clocks and random numbers outside of steps, steps inside transactions, and a wrong or missing
await. It executes nothing of the code, and in doubt it says nothing."""

from __future__ import annotations

import ast

from belfry_shim.modules import MAIN, reached
from belfry_shim.transactions import WARNING, Transactions

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Iterable, Iterator

WARNINGS_MAX = 5  # they become one note
LONG_SLEEP = 60  # seconds

CALLS = ("step", "sleep", "wait_for", "call", "call_each")
STEPS = {module + name for module in ("valstorm.", "valstorm.aio.") for name in CALLS}
NOT_AWAITED = {"valstorm." + name for name in (*CALLS, "now", "schedule")}
CLOCKS = {
    "time.time", "time.time_ns", "datetime.date.today",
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
    names: dict[ast.Call, str] = {}
    paths: dict[ast.Call, str] = {}
    found: set[tuple[str, int, str]] = set()
    for path, tree in modules.values():
        imported = _imported(tree)
        for node in ast.walk(tree):
            if isinstance(node, ast.Call):
                names[node], paths[node] = _name(node.func, imported), path
        found.update((path, *warning) for warning in _awaits(tree, names))
    if STEPS.isdisjoint(names.values()):
        return _lines(found)

    trees = {name: tree for name, (_, tree) in modules.items()}
    transactions = Transactions(trees, names, STEPS)
    for module, (path, tree) in modules.items():
        found.update((path, line, WARNING) for line in transactions.around_steps(module, _imported(tree)))

    seeded = "random.seed" in names.values()
    for call in _outside_of_steps(trees, names):
        name, advice = names[call], ""
        if name in CLOCKS or name in CLOCKS_WITHOUT_ARGUMENTS and not call.args:
            advice = "use valstorm.now()"
        elif name in RANDOM or name.startswith("secrets.") or name.startswith("random.") and not seeded:
            advice = "" if name in NOT_RANDOM else "put it into valstorm.step"
        if advice:
            short = ".".join(name.split(".")[-2:])
            found.add((paths[call], call.lineno,
                       "%s() gives another value each time the run goes on: %s" % (short, advice)))
    for call, name in names.items():
        if name == "time.sleep" and call.args and _number(call.args[0]) >= LONG_SLEEP:
            found.add((paths[call], call.lineno,
                       "time.sleep() keeps a process, and counts for the timeout: "
                       "use valstorm.sleep() outside of steps"))
    return _lines(found)


def _awaits(tree: ast.Module, names: dict[ast.Call, str]) -> Iterator[tuple[int, str]]:
    for node in ast.walk(tree):
        if isinstance(node, (ast.Await, ast.Expr)) and isinstance(node.value, ast.Call):
            name = names[node.value]
            if isinstance(node, ast.Await) and name in NOT_AWAITED:
                yield node.lineno, "%s() cannot be awaited: write await %s()" % (name, name.replace(".", ".aio."))
            elif isinstance(node, ast.Expr) and name.startswith("valstorm.aio."):
                yield node.lineno, "%s() does nothing without await: write await before it" % name


def _lines(found: set[tuple[str, int, str]]) -> list[str]:
    warnings = ["%sline %d: %s" % (path and path + ", ", line, text) for path, line, text in sorted(found)]
    if len(warnings) > WARNINGS_MAX:
        warnings[WARNINGS_MAX:] = ["and %d more" % (len(warnings) - WARNINGS_MAX)]
    return warnings


def _imported(tree: ast.Module) -> dict[str, str]:
    """The full names of what the code imports, by the names that it gives them."""
    names = {}
    for node in ast.walk(tree):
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


def _name(node: ast.expr, imported: dict[str, str]) -> str:
    """The full name of something imported, such as datetime.datetime.now; "" for all else."""
    path = ""
    while isinstance(node, ast.Attribute):
        path = "." + node.attr + path
        node = node.value
    return imported[node.id] + path if isinstance(node, ast.Name) and node.id in imported else ""


def _outside_of_steps(trees: dict[str, ast.Module], names: dict[ast.Call, str]) -> Iterator[ast.Call]:
    """Yields the calls of the modules, of execute, of functions that have steps, and of all that these call by name.
    A function that is only passed on, as to valstorm.step, is not among them."""
    defined: dict[str, list[tuple[str, list[ast.stmt]]]] = {}  # by full name: the module and the body
    waiting = [(module, tree.body) for module, tree in trees.items()]
    executes = (MAIN + ".execute", _imported(trees[MAIN]).get("execute"))
    for module, tree in trees.items():
        for node in ast.walk(tree):
            if isinstance(node, FUNCTIONS):
                name = "%s.%s" % (module, node.name)
                defined.setdefault(name, []).append((module, node.body))
                if name in executes or any(names[call] in STEPS for call in _calls(node.body)):
                    waiting.append((module, node.body))
    while waiting:
        module, body = waiting.pop()
        for call in _calls(body):
            yield call
            bodies = defined.pop("%s.%s" % (module, getattr(call.func, "id", "")), []) or defined.pop(names[call], [])
            if len(bodies) == 1:
                waiting += bodies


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
