"""The task id of a run without a message: the id of the run, or the same 128 bits as a UUID."""

from __future__ import annotations

from uuid import UUID

_PREFIX = "run_"
_DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"  # of a ULID
_LENGTH = 26


def uuid_of(run_id: str) -> str:
    """An id that a caller has chosen may be no ULID. It stays as it is."""
    ulid = run_id[len(_PREFIX):]
    if len(ulid) != _LENGTH or ulid[0] > "7" or not set(ulid) <= set(_DIGITS):
        return run_id

    number = 0
    for digit in ulid:
        number = number * len(_DIGITS) + _DIGITS.index(digit)
    return str(UUID(int=number))


def run_of(task_id: str) -> str | None:
    """Returns the id of the run that would have this task id without a message. node/query/task_id.go does the same."""
    if task_id.startswith(_PREFIX):
        return task_id

    try:
        number = UUID(task_id).int
    except ValueError:
        return None
    return _PREFIX + "".join(_DIGITS[number >> 5 * place & 31] for place in reversed(range(_LENGTH)))
