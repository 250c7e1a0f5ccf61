"""The steps that have failed in an attempt. The leader gives all that an ending names the same further tries."""

from __future__ import annotations

from typing import Any, Callable

Message = dict[str, Any]

CANCELED = {"type": "StepCanceled", "message": "the code has canceled it"}  # the node knows this type
NAMED_MAX = 8  # of the steps that an ending names, the leader stores this many


def final_failure(kind: str, message: str) -> Message:
    return {"error": {"type": kind, "message": message}, "final": True}


def mismatch(stored: Message, now: str) -> str:
    advice = "put clocks, random numbers and what it reads into steps, and change no steps that a rerun keeps"
    return 'the run had %s "%s" here, and now the code %s: %s' % (stored["kind"], stored["name"], now, advice)


class Failures:
    def __init__(self, spec: Message) -> None:
        self._tries: int = spec.get("step_tries", 0)
        self.can_store = self._tries > 0  # a leader of 0.5.0 would store a failed step as a success
        self.were_replayed = False  # the code has got the failure of a step in a thread or a task
        self._is_last_try: bool = spec.get("attempt", 1) >= spec.get("max_attempts", 0)
        self._failed: list[tuple[Message, Message]] = []  # each step, and the outcome for its exception

    def add(self, step: Message, outcome: Message) -> None:
        self._failed.append((step, outcome))

    def note_stored_step(self) -> None:
        """The leader then counts the tries from the start."""
        self._is_last_try = self._tries == 1

    def conclude(self, store: Callable[[Message, Message], object]) -> Message | None:
        """Returns the ending, if a step has failed. Stores the steps that must not run again, unless it names them."""
        failed, self._failed = self._failed, []
        snoozed = [pair for pair in failed if pair[1]["snooze"]]
        failed = [pair for pair in failed if not pair[1]["snooze"]]

        is_last_try = self.can_store and self._is_last_try
        final = [pair for pair in failed if is_last_try or pair[1]["final"]]
        retried = [pair for pair in failed if not is_last_try and not pair[1]["final"]]

        # A failure goes before the snooze of another step, or else it would use none of its tries.
        named = retried or final[:NAMED_MAX] or snoozed
        if not named:
            return None

        others = final if retried else final[NAMED_MAX:]
        if self.can_store:
            for step, outcome in others:
                store(step, outcome["error"])
        elif retried and final:
            named = final

        steps = [{**step, "error": {**outcome["error"], "traceback": ""}} for step, outcome in named]
        ending: Message = {**named[0][1], "steps": steps}
        if others and not retried:
            ending["final"] = True  # storing the others has reset the count of tries
        return ending
