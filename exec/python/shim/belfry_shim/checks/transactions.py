"""Finds database transactions around steps and waits. A failed step or a wait ends the attempt, so the database rolls
back what finished steps have written, and the replay skips those steps.

It leaves out Django and SQLAlchemy, for which valstorm/_replay/transactions.py fails such a step."""

from __future__ import annotations

import ast

from belfry_shim.checks.modules import Module, once
from belfry_shim.checks.names import STEPS, call_names, imported_names

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Iterable, Iterator

WARNING = (
    "a step or a wait inside this transaction can roll back the writes of finished steps, which do not run again: "
    "open the transaction inside one step"
)

# The context managers and decorators of peewee, psycopg, asyncpg, Tortoise and Pony.
TRANSACTIONS = {"atomic", "transaction", "in_transaction", "db_session"}
# These begin a transaction with their first statement.
CONNECTIONS = {
    "psycopg.connect", "psycopg.Connection.connect", "psycopg.AsyncConnection.connect", "psycopg2.connect",
    "pymysql.connect", "sqlite3.connect",
}
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


class Transactions:
    def __init__(self, modules: list[Module]) -> None:
        self.modules = modules
        self.stepping = set(STEPS)  # with the functions that call them, directly or not

        added = STEPS
        while added:
            found = [callers[name] for callers in map(_callers, modules) for name in callers.keys() & added]
            added = {name for names in found for name in names} - self.stepping
            self.stepping |= added

    def reaches_step(self, module: Module, body: list[ast.stmt]) -> bool:
        return not self.stepping.isdisjoint(_called(module, body))

    def around_steps(self, module: Module) -> Iterator[int]:
        """Yields the lines at which a module opens such a transaction."""
        imported = imported_names(module)
        for openers, body, called in _blocks(module):
            if self.stepping.isdisjoint(called):
                continue

            for opener in openers:
                if imported.get(_first_name(opener), "").partition(".")[0] == "django":
                    continue

                name = _last_name(opener)
                explicit = not TRANSACTIONS.isdisjoint((name, imported.get(name, "").rpartition(".")[2]))
                if explicit or _is_connection(opener, module) and not self._commits_outside(body):
                    yield opener.lineno

    def _commits_outside(self, body: list[ast.stmt]) -> bool:
        """Whether other code commits. That may be the function of each step, which is sound."""
        inside = set(_calls(body))
        return any(_commits(module) - inside for module in self.modules)


@once
def _callers(module: Module) -> dict[str, list[str]]:
    """The full names of its functions, by the names that they call."""
    callers: dict[str, list[str]] = {}
    for node in module.nodes:
        if isinstance(node, FUNCTIONS):
            for called in _called(module, node.body):
                callers.setdefault(called, []).append("%s.%s" % (module.name, node.name))
    return callers


@once
def _blocks(module: Module) -> list[tuple[list[ast.expr], list[ast.stmt], set[str]]]:
    """Its decorated functions and with statements: what opens each, its body, and the names that the body calls."""
    blocks = []
    for node in module.nodes:
        if isinstance(node, FUNCTIONS) and node.decorator_list:
            blocks.append((node.decorator_list, node.body))
        elif isinstance(node, (ast.With, ast.AsyncWith)):
            blocks.append(([item.context_expr for item in node.items], node.body))
    return [(openers, body, set(_called(module, body))) for openers, body in blocks]


@once
def _commits(module: Module) -> set[ast.Call]:
    return {call for call in call_names(module) if _last_name(call) in ("commit", *TRANSACTIONS)}


@once
def _connections(module: Module) -> set[str]:
    """The variables that get a connection without autocommit."""
    assignments = [node for node in module.nodes if isinstance(node, ast.Assign) and _connects(node.value, module)]
    return {_last_name(target) for node in assignments for target in node.targets}


def _called(module: Module, body: list[ast.stmt]) -> Iterator[str]:
    names = call_names(module)
    for call in _calls(body):
        is_own = isinstance(call.func, ast.Name) or _last_name(getattr(call.func, "value", call)) == "self"
        if names[call] or is_own:
            yield names[call] or "%s.%s" % (module.name, _last_name(call))


def _is_connection(opener: ast.expr, module: Module) -> bool:
    """Whether an expression opens a connection without autocommit, or is a variable with one."""
    return _connects(opener, module) or _last_name(opener) in _connections(module)


def _connects(value: ast.expr, module: Module) -> bool:
    return any(call_names(module)[call] in CONNECTIONS and not _autocommits(call) for call in _calls([value]))


def _autocommits(call: ast.Call) -> bool:
    options = [given.value for given in call.keywords if given.arg in ("autocommit", "isolation_level")]
    return any(getattr(option, "value", True) is not False for option in options)


def _first_name(node: ast.expr) -> str:
    """Gives "transaction" for transaction.atomic()."""
    while isinstance(node, (ast.Call, ast.Attribute)):
        node = node.func if isinstance(node, ast.Call) else node.value
    return getattr(node, "id", "")


def _last_name(node: ast.expr) -> str:
    """Gives "atomic" for atomic, transaction.atomic and transaction.atomic()."""
    node = node.func if isinstance(node, ast.Call) else node
    return getattr(node, "attr", getattr(node, "id", ""))


def _calls(body: Iterable[ast.AST]) -> Iterator[ast.Call]:
    """Yields the calls that statements make themselves, also in lines of output."""
    waiting = list(body)
    while waiting:
        node = waiting.pop()
        if isinstance(node, ast.Call):
            yield node
        if not isinstance(node, (*FUNCTIONS, ast.Lambda)):
            waiting.extend(ast.iter_child_nodes(node))
