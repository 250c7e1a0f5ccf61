"""Keeps a step from finishing before its writes are committed. After a rollback, no replay would write them again.

It imports no library. It follows one from the first step at which the code has imported it.
"""

from __future__ import annotations

import re
import sys
import threading
from contextvars import ContextVar
from functools import cache, wraps
from typing import Any, Callable, NamedTuple

from valstorm import _host
from valstorm._replay.attempt import within
from valstorm._retry import Fail

ENCLOSED = (
    "the step writes inside a transaction that encloses it, and would not run again after a rollback: "
    "open the transaction inside the step"
)

_AT_RISK = "the step leaves its writes uncommitted, and would not run again after a rollback: "
UNCOMMITTED = _AT_RISK + "commit inside the step, or before the next step, wait or return"
UNCOMMITTED_IN_PARALLEL = _AT_RISK + "the run has concurrent steps, so commit inside the step"

_ORIGIN = "_valstorm_origin"  # an attribute of a library's connection

_following = threading.Lock()  # the steps of two threads may begin together
_flushes_for_others: ContextVar[bool] = ContextVar("valstorm.flush", default=False)

_NO_CODE = re.compile(r"'[^']*'|--[^\n]*|/\*.*?\*/", re.DOTALL)
_WRITE = re.compile(
    r"\s*(insert|update|delete|merge|replace|truncate)\b"
    r"|\s*with\b.*\b((insert|merge)\s+into|delete\s+from|update\s+\S+(\s+as)?(\s+\S+)?\s+set)\b",
    re.IGNORECASE | re.DOTALL,
)


class _Origin(NamedTuple):
    """Where a transaction has begun."""

    steps: Any = None  # in a test, each attempt has its own
    work: Any = None  # the step


def follow() -> None:
    """A test calls it before each attempt too, so that its own transactions do not count."""
    connection = getattr(sys.modules.get("sqlalchemy.engine"), "Connection", None)
    has_sqlalchemy = hasattr(connection, "_is_autocommit_isolation")  # from the last releases of 1.4 on

    with _following:
        if hasattr(sys.modules.get("django.db.transaction"), "Atomic"):
            _follow_django()
        if has_sqlalchemy:
            _follow_engines()
        if has_sqlalchemy and hasattr(sys.modules.get("sqlalchemy.orm"), "Session"):
            _follow_sessions()


def check_end(work: Any) -> None:
    """Call it when the function of a step has returned. That may have caught the refusal of a write."""
    if work.is_refused:
        raise Fail(ENCLOSED)

    transactions = _open_transactions(work)
    if transactions and (work.fields["thread"] or work.attempt.order.parallel):  # other steps may end meanwhile
        raise Fail(UNCOMMITTED_IN_PARALLEL)
    work.transactions = transactions


def _here() -> _Origin:
    return _Origin(_host.current.steps, within.get())


def _is_of_test(origin: _Origin, work: Any) -> bool:
    """A TestCase, a fixture, or the view that has enqueued a job in `inline` may have a transaction around the run."""
    return bool(work.attempt.spec.get("in_test") and origin.steps is not work.steps)


def _is_write(sql: object) -> bool:
    return isinstance(sql, str) and bool(_WRITE.match(_NO_CODE.sub(" ", sql)))


def _step_in_progress() -> Any:
    """A thread or a task may outlive the step that has started it. A run from 0.7.0 ends as it would have."""
    work = within.get()
    is_checked = work and work in work.attempt.working and "began_earlier" not in work.attempt.spec
    return work if is_checked else None


def _after(owner: Any, name: str, then: Callable[..., object]) -> None:
    """Calls a function with the positional arguments of each call of a method."""
    method = getattr(owner, name)

    @wraps(method)
    def followed(*args: Any, **kwargs: Any) -> Any:
        result = method(*args, **kwargs)
        then(*args)
        return result

    setattr(owner, name, followed)


# No code can commit within a block of Django, so the write itself fails.

@cache
def _follow_django() -> None:
    """A wrapper of one connection would miss the thread in which an async step sends its queries."""
    from django.db import transaction
    from django.db.backends.utils import CursorWrapper

    execute = CursorWrapper._execute_with_wrappers

    @wraps(execute)
    def check(cursor: Any, sql: Any, *args: Any, **kwargs: Any) -> Any:
        work = _step_in_progress()
        if work and _is_enclosed(cursor.db, work) and _is_write(sql):
            work.is_refused = True
            raise Fail(ENCLOSED)
        return execute(cursor, sql, *args, **kwargs)

    def note_block(block: Any) -> None:
        database = transaction.get_connection(block.using)
        vars(database).setdefault(_ORIGIN, {})[_depth(database)] = _here()

    _after(transaction.Atomic, "__enter__", note_block)
    CursorWrapper._execute_with_wrappers = check


def _depth(database: Any) -> int:
    """Counts the open blocks, which Django lists only from 4.1 on. Each has a savepoint, or else commits at its end."""
    return len(database.savepoint_ids) + int(database.commit_on_exit) if database.in_atomic_block else 0


def _is_enclosed(database: Any, work: Any) -> bool:
    known = vars(database).get(_ORIGIN, {})
    origins = (known.get(depth, _Origin()) for depth in range(1, _depth(database) + 1))
    return any(origin.work is not work and not _is_of_test(origin, work) for origin in origins)


# SQLAlchemy begins a transaction at the first read, and a step may commit that. So only the step's end tells.
# The code may still commit after it: the step is stored then, and fails if anything else follows.

@cache
def _follow_engines() -> None:
    from sqlalchemy import event
    from sqlalchemy.engine import Engine, RootTransaction

    def note_begin(connection: Any) -> None:
        setattr(connection, _ORIGIN, _here())

    def note_statement(connection: Any, cursor: Any, sql: str, *_: Any) -> None:
        work = _step_in_progress()
        if work is None or _flushes_for_others.get() or not _is_write(sql):
            return
        if not _is_of_test(getattr(connection, _ORIGIN, _Origin()), work):
            _note_write(work, connection)

    event.listen(Engine, "begin", note_begin)
    event.listen(Engine, "after_cursor_execute", note_statement)
    _after(RootTransaction, "commit", _note_commit)


def _open_transactions(work: Any) -> set[Any]:
    """It forgets the committed writes, of which a long step may have millions."""
    transactions = set()
    for key, find_transaction in list(work.writes.items()):
        if transaction := find_transaction():
            transactions.add(transaction)
        else:
            work.writes.pop(key, None)
    return transactions


def _note_commit(transaction: Any, *_: Any) -> None:
    attempt = getattr(_host.current.steps, "attempt", None)
    work = attempt and attempt.uncommitted
    if work and transaction in work.transactions:
        work.transactions.remove(transaction)
        if not work.transactions:
            work.steps.store_committed(work)


def _note_write(work: Any, connection: Any) -> None:
    transaction = connection.get_transaction()
    if transaction and id(transaction) not in work.writes and not _autocommits(connection):
        _open_transactions(work)
        work.writes[id(transaction)] = lambda: transaction.is_active and transaction


def _autocommits(connection: Any) -> bool:
    driver = connection.connection.dbapi_connection
    is_of_driver = getattr(driver, "autocommit", None) is True or getattr(driver, "in_transaction", None) is False
    return is_of_driver or bool(connection._is_autocommit_isolation())


@cache
def _follow_sessions() -> None:
    """A session sends no statement for a new, changed or deleted object until its next flush."""
    from sqlalchemy import event, inspect
    from sqlalchemy.orm import Session, SessionTransaction
    from sqlalchemy.orm.state import InstanceState

    def note_change(state: Any, *_: Any) -> None:
        work = _step_in_progress()
        if work and state.session_id:
            work.writes[id(state)] = lambda: _is_unflushed(state) and state.session.get_transaction()

    def note_rows(_: Any, *rows: Any) -> None:
        for row in rows:
            note_change(inspect(row))

    flush = Session.flush

    @wraps(flush)
    def follow_flush(*args: Any, **kwargs: Any) -> Any:
        """A query of a step flushes the changes of the code around it too. A replay makes those again."""
        work = _step_in_progress()
        token = _flushes_for_others.set(bool(work) and not _open_transactions(work))
        try:
            return flush(*args, **kwargs)
        finally:
            _flushes_for_others.reset(token)

    setattr(Session, "flush", follow_flush)
    event.listen(Session, "after_attach", note_rows)
    _after(SessionTransaction, "commit", _note_commit)
    _after(Session, "delete", note_rows)
    _after(InstanceState, "_modified_event", note_change)


def _is_unflushed(state: Any) -> bool:
    session = state.session
    row = state.obj()
    if session is None or row is None or not session.in_transaction():
        return False
    return bool(state.pending or state in session._deleted or state.modified and session.is_modified(row))
