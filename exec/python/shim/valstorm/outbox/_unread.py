"""Warns a caller who enqueues in a database that no relay reads.

An undeclared address may lead to a declared database, and the executors may declare other addresses than the caller.
So the warning needs two of three signs:

- No declared database has its name.
- No row has ever left its outbox.
- Rows have waited since the last check, and none has left.
"""

from __future__ import annotations

import inspect
import json
import os
import re
import warnings
from time import monotonic
from typing import NamedTuple

from valstorm.outbox._address import Address, of_declared
from valstorm.outbox._databases import declared

CHECK_EVERY = 60.0  # seconds, for each address

# Statistics need no privilege. An error would fail the caller's transaction.
QUERY = """
select json_build_array(current_database(), pg_stat_get_live_tuples(outbox), pg_stat_get_tuples_deleted(outbox))::text
from to_regclass('belfry_outbox') outbox
"""

_TEST_NAME = re.compile(r"(?<![a-z])(py|unit)?test(s|ing|db)?(?![a-z])", re.IGNORECASE)

_WARNING = (
    "no executor seems to relay the outbox of the database %r at %s, so its jobs stay there: "
    "call valstorm.outbox.declare for it beside the tasks, and run an executor that has this address"
)


class _Check(NamedTuple):
    time: float
    waiting: int
    deleted: int


_last: dict[Address, _Check] = {}


def needs_check(address: Address) -> bool:
    if not address.name or _TEST_NAME.search(address.name) or "PYTEST_CURRENT_TEST" in os.environ:
        return False
    return address not in _last or monotonic() >= _last[address].time + CHECK_EVERY


def check(address: Address, result: str) -> None:
    """Takes the result of QUERY."""
    name, waiting, deleted = json.loads(result)

    now = monotonic()
    last = _last.get(address)
    if last and now < last.time + CHECK_EVERY:  # a concurrent enqueue has checked it
        return

    names = {of_declared(database).name for database in list(declared.values())}
    has_other_name = names.isdisjoint({name, address.name, ""})
    is_stalled = last is not None and last.waiting > 0 and last.deleted == deleted

    if sum([has_other_name, deleted == 0, is_stalled]) >= 2:
        warnings.warn(_WARNING % (name, address.server), stacklevel=_level_of_caller())
    _last[address] = _Check(now, waiting, deleted)  # last, so that a warning that raises does so each time


def _level_of_caller() -> int:
    level = 0
    frame = inspect.currentframe()
    while frame and frame.f_globals.get("__name__", "").startswith("valstorm."):
        level += 1
        frame = frame.f_back
    return level
