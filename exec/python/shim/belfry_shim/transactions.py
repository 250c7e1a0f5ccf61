"""Finds database transactions around steps and waits. A failed step or a wait ends the attempt, so the database rolls
back what finished steps have written, and the replay skips those steps."""

from __future__ import annotations

import ast

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Iterable, Iterator

WARNING = (
    "a step or a wait inside this transaction can roll back the writes of finished steps, which do not run again: "
    "open the transaction inside one step"
)

# The context managers and decorators of Django, peewee, SQLAlchemy, psycopg, asyncpg, Tortoise and Pony.
TRANSACTIONS = {"atomic", "begin", "begin_nested", "transaction", "in_transaction", "db_session"}
# These begin a transaction with their first statement.
CONNECTIONS = {
    "psycopg.connect", "psycopg.Connection.connect", "psycopg.AsyncConnection.connect", "psycopg2.connect",
    "pymysql.connect", "sqlite3.connect", "sqlalchemy.orm.Session", "sqlalchemy.ext.asyncio.AsyncSession",
}
FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)


class Transactions:
    def __init__(self, trees: dict[str, ast.Module], names: dict[ast.Call, str], steps: set[str]) -> None:
        """names has the full name of each call of something imported. steps are the full names of steps and waits."""
        self.trees = trees
        self.names = names
        self.stepping = set(steps)  # with the functions that call them, directly or not

        callers: dict[str, list[str]] = {}
        for module, tree in trees.items():
            for node in ast.walk(tree):
                if isinstance(node, FUNCTIONS):
                    for called in self._called(module, node.body):
                        callers.setdefault(called, []).append("%s.%s" % (module, node.name))

        waiting = list(steps)
        while waiting:
            found = callers.pop(waiting.pop(), [])
            self.stepping.update(found)
            waiting += found

    def around_steps(self, module: str, imported: dict[str, str]) -> Iterator[int]:
        """Yields the lines at which a module opens such a transaction."""
        tree = self.trees[module]
        for node in ast.walk(tree):
            if isinstance(node, FUNCTIONS):
                openers = node.decorator_list
            elif isinstance(node, (ast.With, ast.AsyncWith)):
                openers = [item.context_expr for item in node.items]
            else:
                continue
            if self.stepping.isdisjoint(self._called(module, node.body)):
                continue

            for opener in openers:
                name = _last_name(opener)
                explicit = not TRANSACTIONS.isdisjoint((name, imported.get(name, "").rpartition(".")[2]))
                if explicit or self._is_connection(opener, tree) and not self._commits_outside(node.body):
                    yield opener.lineno

    def _called(self, module: str, body: list[ast.stmt]) -> Iterator[str]:
        for call in _calls(body):
            is_own = isinstance(call.func, ast.Name) or _last_name(getattr(call.func, "value", call)) == "self"
            if self.names[call] or is_own:
                yield self.names[call] or "%s.%s" % (module, _last_name(call))

    def _is_connection(self, opener: ast.expr, tree: ast.Module) -> bool:
        """Whether an expression opens a connection without autocommit, or is a variable with one."""
        values = [opener]
        for node in ast.walk(tree):
            if isinstance(node, ast.Assign) and _last_name(opener) in map(_last_name, node.targets):
                values.append(node.value)

        return any(self.names[call] in CONNECTIONS and not _autocommits(call) for call in _calls(values))

    def _commits_outside(self, body: list[ast.stmt]) -> bool:
        """Whether other code commits. That may be the function of each step, which is sound."""
        others = self.names.keys() - set(_calls(body))
        return any(_last_name(call) in ("commit", *TRANSACTIONS) for call in others)


def _autocommits(call: ast.Call) -> bool:
    options = [given.value for given in call.keywords if given.arg in ("autocommit", "isolation_level")]
    return any(getattr(option, "value", True) is not False for option in options)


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
