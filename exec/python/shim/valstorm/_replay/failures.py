"""The failures that end a run whose replay differs from its journal."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    Message = dict[str, Any]

CHANGED_VALUES = (
    'a replay cannot repeat the timing of these threads or tasks, and step "%s" now gets other values: '
    "sort the results, or put locks, timeouts and values that change into steps"
)
OTHER_STEP = (
    'a replay cannot repeat the timing of these threads or tasks, and has run step "%s" in place of "%s": '
    "put locks and timeouts into steps"
)
CHANGED_NAME = 'step "%s" has run again as "%s": name a step after its job, not after its thread'


def final_failure(kind: str, message: str) -> Message:
    return {"error": {"type": kind, "message": message}, "final": True}


def mismatch(stored: Message, now: str) -> str:
    advice = "put clocks, random numbers and what it reads into steps, and change no steps that a rerun keeps"
    return 'the run had %s "%s" here, and now the code %s: %s' % (stored["kind"], stored["name"], now, advice)
