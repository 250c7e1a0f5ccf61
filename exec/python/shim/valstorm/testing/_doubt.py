"""Stands in for projection/work/doubt.go, since tests have no node. A test there compares both."""

from __future__ import annotations

from valstorm._groups import is_group, members

_DOUBTFUL = frozenset((
    "InvalidResult", "ResultNotJSON", "ResultTooLarge", "StepRefused", "SecretInData",
    "Timeout", "ExecutorLost", "WorkerCrashed", "MemoryLimitExceeded", "CPULimitExceeded", "SoftTimeLimitExceeded",
    "RemoteDisconnected", "ServerDisconnectedError", "RemoteProtocolError", "ConnectionResetError", "IncompleteRead",
))


def is_doubtful(error: BaseException | None) -> bool:
    """Whether code that has failed with an error may have had its effect."""
    return _is_doubtful(error, set())


def _is_doubtful(error: BaseException | None, seen: set[int]) -> bool:
    was_connecting = False

    while error is not None and id(error) not in seen:
        seen.add(id(error))
        name = type(error).__name__
        is_of_socket = was_connecting and name in ("TimeoutError", "timeout")

        if is_group(error) and any(_is_doubtful(member, seen) for member in members(error)):
            return True
        if name.startswith("ConnectTimeout") or name == "ConnectionTimeoutError":
            was_connecting = True
        elif name in _DOUBTFUL or "timeout" in name.lower() and not is_of_socket:
            return True

        error = error.__cause__ if error.__suppress_context__ else error.__context__
    return False
