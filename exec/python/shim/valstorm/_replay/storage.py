"""Sends the steps and the choices of an attempt to the leader, which adds them to the journal."""

from __future__ import annotations

import sys
import threading
from functools import partial
from typing import Any, Callable, NoReturn

from valstorm._json import decode, encode
from valstorm._replay import matching
from valstorm._replay.attempt import Attempt, Worker
from valstorm._replay.failures import TRIES, UNCAUGHT, Message
from valstorm._replay.jobs import Job
from valstorm._replay.matching import DIFFERS, mismatch
from valstorm._replay.work import Work
from valstorm._retry import Fail

HANDED_BACK = {"kind": "handed_back"}  # the end of an attempt whose executor is being stopped
NO_ROOM = "the run has no room to store more races of futures, so a replay may see another order: put them into steps"

Failer = Callable[[Attempt, str, str], NoReturn]  # ends an attempt with the type and the message of an error


class Storage:
    """`lock` is that of Steps."""

    def __init__(self, worker: Worker, lock: threading.Condition, fail: Failer) -> None:
        self._worker = worker
        self._lock = lock
        self._fail = fail

    def store_result(self, work: Work) -> None:
        """Stores a step that has returned, unless its writes still need a commit."""
        attempt = work.attempt
        result = work.result
        if work.transactions:
            attempt.uncommitted = work
            work.stored = {"name": work.name, "result": decode(result.decode())}
            return

        with attempt.storing:
            answer = self._send(work.fields, result)
            if "error" in answer:
                self._fail(attempt, "StepRefused", answer["error"]["message"])

            self._worker.spec["has_new_steps"] = True
            work.stored = answer["step"]
            if "error" not in work.stored:
                work.stored["result"] = decode(result.decode())
            attempt.turns[work.name] = attempt.order.add(main=not work.fields["thread"])
            attempt.note_finished(work.fields)

        if not work.fields["thread"]:
            attempt.now = work.stored["finished"]

    def store_before(self, work: Work) -> None:
        """Stores what timing has decided for the code that has come to a new step."""
        if not work.jobs:
            return

        attempt = work.attempt
        with self._lock:
            if other := matching.replaced_by(attempt, work.name):
                self._fail(attempt, DIFFERS, mismatch(attempt, other, 'comes to "%s"' % work.name))

            attempt.patches.note_new_step(work.name, work.jobs[0], attempt.end_of_journal())
            for step in attempt.failures.take_canceled(work.jobs[0]):
                self._send(step)
                attempt.canceled.add(step["name"])

        if enqueues := attempt.spec.get("enqueues"):
            enqueues.note_choices(attempt, work.jobs[0])
        self._store_choices(attempt, work.jobs[0])

    def store_entry(self, name: str, entry: Any) -> bool:
        """Adds something to the journal that is no step of the code. Returns False if the leader refuses it."""
        result = encode(entry)
        self._worker.question(begin={"name": name, "thread": True})
        answer = self._send({"name": name, "thread": True}, result)
        return "error" not in answer.get("step", answer)

    def store_enqueues(self, attempt: Attempt) -> None:
        """Stores those that no step has followed."""
        enqueues = attempt.spec.get("enqueues")
        if enqueues and (topics := enqueues.note_choices(attempt, attempt.jobs.main)):
            self._store_choices(attempt, attempt.jobs.main, topics)

    def fail_uncommitted(self, attempt: Attempt) -> None:
        """Call it when the code continues past a step. After an exception, the retry runs that step again instead."""
        work = attempt.uncommitted
        if work is None:
            return

        from valstorm._replay.transactions import UNCOMMITTED

        failure = self._worker.failure(Fail(UNCOMMITTED), final=True)
        with self._lock:
            attempt.uncommitted = None
            attempt.failures.failed.append((work.fields, failure))
            attempt.ending = attempt.ending or dict(HANDED_BACK)  # until conclude

    def conclude(self, attempt: Attempt) -> None:
        """Call it when no step is in progress. A failed step goes before a wait: it would else get a further try."""
        if attempt.warnings:
            attempt.unmute()

        if self._worker.stop:  # the runtime stores nothing more
            return

        ending = attempt.ending or {}
        if ending.get("error", {}).get("type") == DIFFERS:  # other code may continue the run, so no answer is stored
            matching.try_other_answer(attempt, ending, partial(self._store_choices, attempt, attempt.jobs.main))
            return

        for step in attempt.failures.take_canceled(None):
            self._send(step)

        failure = attempt.failures.conclude(attempt.order.parallel, self._send)
        topics = (TRIES, UNCAUGHT, *attempt.expiries.amended, *(attempt.patches.topics() if attempt.ending else ()))
        has_room = self._store_choices(attempt, attempt.jobs.main, topics)
        if failure and not has_room:
            failure["tries"] = 0  # so the leader counts them
        if failure and "error" not in (attempt.ending or {}):
            attempt.ending = failure

    def _store_choices(self, attempt: Attempt, job: Job, topics: tuple[str, ...] = ()) -> bool:
        """Stores the choices on which the next step of a job may depend, or else those of some topics."""
        has_room = attempt.choices.store_before(job, self.store_entry, topics)
        if not has_room:
            attempt.warn(NO_ROOM)
        return has_room

    def _send(self, step: Message, result: bytes | None = None) -> Message:
        """Has the leader store a step with its result or its error. That starts the timeout again."""
        flush()
        answer = self._worker.question(step=step, raw=result and (b"result", result))
        self._worker.spec["deadline"] = answer.get("deadline")
        return answer


def flush() -> None:
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except Exception:  # the code has closed or replaced it
            pass
