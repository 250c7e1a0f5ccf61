"""Stands in for projection/work/doubt.go, since tests have no node. A test there compares both."""

from __future__ import annotations

_DOUBTFUL = frozenset((
    "InvalidResult", "ResultNotJSON", "ResultTooLarge", "StepRefused", "SecretInData",
    "Timeout", "ExecutorLost", "WorkerCrashed", "MemoryLimitExceeded", "CPULimitExceeded", "SoftTimeLimitExceeded",
    "RemoteDisconnected", "ServerDisconnectedError", "RemoteProtocolError", "ConnectionResetError", "IncompleteRead",
))


def is_doubtful(error: BaseException | None) -> bool:
    """Whether code that has failed with an error may have had its effect."""
    seen = set()
    was_connecting = False

    while error is not None and id(error) not in seen:
        seen.add(id(error))
        name = type(error).__name__
        is_of_socket = was_connecting and name in ("TimeoutError", "timeout")

        if name.startswith("ConnectTimeout") or name == "ConnectionTimeoutError":
            was_connecting = True
        elif name in _DOUBTFUL or "timeout" in name.lower() and not is_of_socket:
            return True

        error = error.__cause__ if error.__suppress_context__ else error.__context__
    return False
