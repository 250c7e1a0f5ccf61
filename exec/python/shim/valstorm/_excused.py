"""Keeps a check from failing a run that has begun under a release without that check."""

from __future__ import annotations

from valstorm import _host
from valstorm._run import run


def is_excused(check: str) -> bool:
    """Call it when a check has failed. The leader knows whether the run has begun earlier, but not for a rerun.

    If a stored step is still ahead, an earlier attempt has passed this place. That excuses the rest of the attempt."""
    spec = run._spec
    if spec.get("steps") and _is_replaying():
        spec["excused " + check] = True
    return "began_earlier" in spec or "excused " + check in spec


def _is_replaying() -> bool:
    steps = _host.current.steps
    attempt = steps and steps.replayed_attempt()
    if not attempt:
        return False

    with steps.lock:
        return attempt.next_stored() is not None
