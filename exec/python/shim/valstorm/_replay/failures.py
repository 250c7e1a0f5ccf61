"""The failures that end a run whose replay differs from its journal."""

from __future__ import annotations

from valstorm._replay.fingerprint import UNSURE

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from valstorm._replay.order import Order

    Message = dict[str, Any]


def final_failure(kind: str, message: str) -> Message:
    return {"error": {"type": kind, "message": message}, "final": True}


def changed_values(order: Order, changed: dict[int, str]) -> Message | None:
    """The failure if the timing of threads may have changed what a finished step is given."""
    if not (changed and order.unsure):
        return None

    last = max(changed.copy())
    if last < min(order.unsure.copy()):
        return None

    fault = 'a replay cannot repeat the timing of these threads or tasks, and step "%s" now gets other values'
    advice = ": sort the results, or put locks, timeouts and values that change into steps"
    return final_failure("ReplayDiffers", fault % changed[last] + advice)


def changed_name(order: Order, missing: dict[str, Message], added: dict[int, str]) -> Message | None:
    """The failure if a new step got the arguments of a finished step that the code has not come to."""
    for name, step in missing.copy().items():
        again = added.get(step.get("fingerprint", 0) & ~UNSURE)
        if again and order.numbers[name] in order.skipped:
            fault = 'step "%s" has run again as "%s": name a step after its job, not after its thread'
            return final_failure("ReplayDiffers", fault % (name, again))

    return None


def mismatch(stored: Message, now: str) -> str:
    advice = "put clocks, random numbers and what it reads into steps, and change no steps that a rerun keeps"
    return 'the run had %s "%s" here, and now the code %s: %s' % (stored["kind"], stored["name"], now, advice)
