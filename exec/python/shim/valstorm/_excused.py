"""Keeps a check from failing a replay for what an earlier attempt has done, as under an earlier release."""

from __future__ import annotations

from valstorm import _host
from valstorm._run import run


def is_excused(check: str) -> bool:
    """Call it when a check has failed. If a stored step is still ahead, an earlier attempt has passed this place.

    The rest of the attempt is then excused too, so a loop that has waited across an upgrade continues."""
    spec = run._spec
    if spec.get("steps") and _is_replaying():
        spec["excused " + check] = True
    return "excused " + check in spec


def _is_replaying() -> bool:
    steps = _host.current.steps
    attempt = steps and steps.replayed_attempt()
    if not attempt:
        return False

    with steps.lock:
        return attempt.next_stored() is not None
