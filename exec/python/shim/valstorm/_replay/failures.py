"""The steps that have failed in an attempt, and those that the code has canceled."""

from __future__ import annotations

import sys
from opcode import opmap
from typing import Any, Callable, Iterator

from valstorm._groups import members
from valstorm._own_code import is_own_file
from valstorm._replay.choices import Choices
from valstorm._replay.jobs import Job, key_of
from valstorm._steps import StepFailed

Message = dict[str, Any]

# The node knows this type and these topics of choices.
CANCELED = {"type": "StepCanceled", "message": "the code has canceled it"}
TRIES = "tries"
UNCAUGHT = "uncaught"

NAMED_MAX = 8  # of the steps that an ending names, the leader stores this many


def final_failure(kind: str, message: str) -> Message:
    return {"error": {"type": kind, "message": message}, "final": True}


def outdated(kind: str, name: str) -> str:
    return (
        'the %s "%s" has finished after a timeout, and the retry now asks it for other work, which is not done: do '
        "that by hand; in the code, put the timeout inside its step, and the element of a loop into each step's name"
    ) % (kind, name)


class Failures:
    def __init__(self, tries: int, choices: Choices, main: Job) -> None:
        self.replayed: set[str] = set()  # the steps of threads and tasks whose failures the code has got
        self.failed: list[tuple[Message, Message]] = []  # each step, and the outcome for its exception
        self.canceled: list[tuple[Job, Message]] = []  # each step with its job, until the code continues without it

        self._tries = tries
        self._choices = choices
        self._main = main
        self._caught: set[str] = set()  # the main thread has come to a step while it handled their failures

    def take_canceled(self, job: Job | None) -> list[Message]:
        """Returns the canceled steps on which a step of a job may depend, or all. If the cancellation ends the attempt
        instead, it is never stored, so a retry or a rerun runs the step again."""
        taken = [pair for pair in self.canceled if not job or pair[0] in job.lineage() or job in pair[0].lineage()]
        for pair in taken:
            self.canceled.remove(pair)
        return [{**step, "error": CANCELED} for _, step in taken]

    def note_main_step(self) -> None:
        if handled := sys.exc_info()[1]:
            self._caught.update(failure.step for failure in _step_failures(handled))

    def note_exception(self, error: BaseException) -> None:
        """Call it if execute has raised. It tells a rerun that a failure was never caught, even if the main thread has
        stored steps for other futures after it."""
        self.canceled = []
        for failure in _step_failures(error):
            if failure.step in self.replayed - self._caught and not _is_raised_again(failure):
                self._choices.note(self._main, UNCAUGHT, {failure.step: True})

    def conclude(self, parallel: bool, store: Callable[[Message], object]) -> Message | None:
        """Returns the ending, if a step has failed. The leader gives the steps that it names the same further tries,
        so this stores the others that must not run again."""
        snoozed = [pair for pair in self.failed if pair[1]["snooze"]]
        failed = [pair for pair in self.failed if not pair[1]["snooze"]]
        self.failed = []
        if parallel:
            for step, outcome in failed:
                self.count_try(key_of("step", step["name"]), outcome)

        final = [pair for pair in failed if pair[1]["final"]]
        retried = [pair for pair in failed if not pair[1]["final"]]
        named = retried or snoozed or final[:NAMED_MAX]  # a failure would use none of its tries behind a snooze
        for step, outcome in final if retried or snoozed else final[NAMED_MAX:]:
            store({**step, "error": outcome["error"]})
        if not named:
            return None

        steps = [{**step, "error": {**outcome["error"], "traceback": ""}} for step, outcome in named]
        _, first = max(named, key=lambda pair: pair[1]["retry_after_ms"]) if named is snoozed else named[0]
        delay = max(outcome["retry_after_ms"] for _, outcome in named + snoozed)
        tries = max(outcome.get("tries", 0) for _, outcome in named)
        return {**first, "steps": steps, "retry_after_ms": delay, "tries": tries}

    def count_try(self, key: str, outcome: Message) -> None:
        """The leader counts for the whole run, and starts again with each step that is stored meanwhile."""
        tries = self._choices.stored.get(TRIES, {}).get(key, 0) + 1
        outcome["final"] = outcome["final"] or tries >= self._tries
        if not outcome["final"]:
            outcome["tries"] = tries
            self._choices.note(self._main, TRIES, {key: tries})


def _step_failures(error: BaseException | None) -> Iterator[StepFailed]:
    """An exception, and those that the code was handling when it raised that."""
    while error:
        yield from (member for member in members(error) if isinstance(member, StepFailed))
        error = error.__context__


def _is_raised_again(error: BaseException) -> bool:
    """Whether the code has kept an exception in a variable, and raised it later."""
    trace = error.__traceback__
    while trace:
        code = trace.tb_frame.f_code
        if is_own_file(code.co_filename) and code.co_code[trace.tb_lasti] == opmap["RAISE_VARARGS"]:
            return True
        trace = trace.tb_next
    return False
