"""Decides which futures a wait reports as done: those of the stored choice, or else those that are done."""

from __future__ import annotations

import math
import sys
import time
from collections import deque
from concurrent.futures import ALL_COMPLETED, FIRST_COMPLETED, FIRST_EXCEPTION
from contextlib import closing
from itertools import islice
from typing import Any, Callable, Generator, Iterable
from weakref import WeakKeyDictionary, ref

from valstorm import _steps
from valstorm._own_code import is_own_file
from valstorm._replay.attempt import OLD_TIMEOUT, Attempt
from valstorm._replay.choices import Questions
from valstorm._replay.expiries import Expiry
from valstorm._replay.jobs import Job, is_of_step
from valstorm._replay.pause import POLL, SLOW_POLL, Pause, Pauses

# A future has one callback for all waits, since the future of a pool cannot remove one.
_listeners: WeakKeyDictionary[Any, set[Callable[[Any], None]]] = WeakKeyDictionary()


class Watch:
    """The futures of one call of the code. Each is in `left` until it is reported, and then in `taken`."""

    def __init__(self, attempt: Attempt, futures: Iterable[Any], timeout: float | None, pause: Pause) -> None:
        self._attempt = attempt
        self.pause = pause
        self._deadline = None if timeout is None else time.monotonic() + timeout
        self._cutoff = math.inf  # after a timeout that 0.5.0 has stored, only steps up to this number count
        self.taken: deque[Any] = deque()
        self.expiry: Expiry | None = None  # of a recorded question that has timed out

        self._asker = attempt.jobs.current()
        self._has_timeout = bool(timeout)  # a mere look has none
        jobs = [(future, attempt.jobs.of(future)) for future in futures]
        self.left = dict(sorted(jobs, key=lambda pair: pair[1].number))
        self._futures = {job: future for future, job in jobs}
        self._by_origin = {job.origin: job for job in self._futures}

        self._ended: deque[Any] = deque()  # other threads append to it
        self._done: dict[Any, Job] = {}  # the part of `left` that is done

        for future in self.left:
            self._listen(future)
        self._take(future for future, job in self.left.items() if self._asker in job.reported_to)

    def close(self) -> None:
        for future in self.left:
            _listeners[future].discard(self._tell)

    def _collect(self) -> dict[Any, Job]:
        while self._ended:
            future = self._ended.popleft()
            if future in self.left:
                self._done[future] = self.left[future]
        return self._done

    def _take(self, futures: Iterable[Any]) -> None:
        """Reports futures, in the order of their last steps."""
        for future in sorted(futures, key=lambda future: (self.left[future].last, self.left[future].number)):
            job = self.left.pop(future)
            job.reported_to.add(self._asker)

            _listeners[future].discard(self._tell)
            self._done.pop(future, None)
            self._futures.pop(job, None)
            self.taken.append(future)

    def _is_over(self, until: str) -> bool:
        """Whether the futures that are taken end the wait."""
        if until == FIRST_EXCEPTION and any(map(_has_raised, self.taken)):
            return True
        return not self.left or until == FIRST_COMPLETED and bool(self.taken)

    def choose(self, until: str, record: bool, follow_journal: bool = True) -> Pauses:
        """Takes the futures that end a wait, or fewer after its timeout."""
        if not self.left:
            return

        questions = None
        if record and (until != ALL_COMPLETED or self._deadline is not None):
            questions = self._attempt.questions.get(self._asker) or Questions(self._attempt.choices, self._asker)
            self._attempt.questions[self._asker] = questions

        repeated = questions and (yield from self._repeat(questions, until))
        if not repeated:
            yield from self._answer(questions, until, record, follow_journal)

        if questions and self._has_timeout and not self._is_over(until):
            revocation = questions.revocation()
            self.expiry = self._attempt.expiries.note_expiry(self._asker, questions.expiry_topic, revocation)

    def _answer(self, questions: Questions | None, until: str, record: bool, follow_journal: bool) -> Pauses:
        """Takes the futures for a question that has no stored answer."""
        known = len(self.taken)
        if not record or follow_journal and self._has_stored_steps():
            yield from self._follow_journal(until)
        else:
            yield from self._wait(lambda: self._may_end(until))
            done = self._collect()
            first = min((job.last for job in done.values() if job.last), default=0)  # of several winners
            self._take([future for future, job in done.items() if until != FIRST_COMPLETED or job.last <= first])

        if questions:
            questions.note([self._attempt.jobs.of(future) for future in islice(self.taken, known, None)])
        if questions and self._has_timeout and not self._is_over(until):  # only the last one before a step stays
            expiry = {**self._attempt.expiry(), "number": questions.number}
            self._attempt.choices.note(self._asker, questions.expiry_topic, expiry)

    def _wait(self, may_end: Callable[[], bool]) -> Pauses:
        """Waits for a condition, or until the timeout."""
        has_paused = False  # a mere look must not block
        while not may_end():
            seconds = None if self._deadline is None else self._deadline - time.monotonic()
            if seconds is None or seconds > 0:
                has_paused = True
                yield seconds
            elif has_paused and self._attempt.order.awaits_thread():  # these steps have ended in time
                yield SLOW_POLL
            else:
                return

    def _may_end(self, until: str) -> bool:
        done = self._collect()
        if until == FIRST_EXCEPTION and any(map(_has_raised, list(done))):
            return True
        return self._is_over(until) or len(done) == len(self.left) or until == FIRST_COMPLETED and bool(done)

    def _repeat(self, questions: Questions, until: str) -> Generator[float | None, None, bool]:
        """Takes the futures of the stored answer. Returns False if there is none, or if it names other futures."""
        blocks = self._deadline is None and not self._is_over(until)
        keys = questions.ask(blocks, about_upcoming=any(map(self._future_of, questions.upcoming())))
        if keys is None and (blocks or not questions.gave_up):
            return False

        for key in keys or ():
            ended = yield from self._attempt.order.until(lambda: self._has_ended(key))
            if not ended:
                _steps._running().give_up(self._attempt)

        if self._attempt.stored_timeout(questions.expiry_topic).get("number") == questions.number:
            yield from self._attempt.order.turn(self._attempt.turns["\t" + questions.expiry_topic], self.pause)

        found = [future for future in map(self._future_of, keys or ()) if future]
        self._take(set(found))

        if not found:  # a replay that asks more or less often than before may have passed a future's answer
            later = questions.number + 1
            self._take([f for f, job in self._collect().items() if questions.reported.get(job.key, later) < later])
        if keys is None and self._deadline is not None and not self._is_over(until):
            while time.monotonic() < self._deadline:
                yield self._deadline - time.monotonic()

        return self._is_over(until) or not blocks and len(found) == len(keys or ())

    def _has_stored_steps(self) -> bool:
        stored = self._attempt.order.stored
        were_replayed = (0 < job.last <= stored for job in self.left.values())
        return bool(self._attempt.stored or self._attempt.old_timeouts or stored and any(were_replayed))

    def _follow_journal(self, until: str) -> Pauses:
        """Takes one future after the other, in the order of their last steps. No choice is stored for a library, by
        releases up to 0.5.0, or by an attempt that has failed before its next step."""
        attempt = self._attempt
        while not self._is_over(until) or self._collect():
            if self._deadline is not None and self._cutoff == math.inf and self._asker is attempt.jobs.main:
                attempt.timed_waits += 1
                name = "%s%d.%d" % (OLD_TIMEOUT, attempt.main_steps + 1, attempt.timed_waits)
                self._cutoff = attempt.old_timeouts.pop(name, math.inf)
            if self._cutoff == math.inf:
                yield from self._wait(lambda: bool(self._collect()))

            since = time.monotonic()
            while self._has_earlier_job() and not attempt.choices.patience.is_over(since):
                yield POLL

            first = min((job.last for job in self._collect().values()), default=math.inf)
            if first == math.inf or first > self._cutoff:
                return
            self._take([future for future, job in self._collect().items() if job.last == first])
            if self._is_over(until):
                return

    def _has_earlier_job(self) -> bool:
        """Whether a job may still end with an earlier step than the futures that are done."""
        done = self._collect()
        number = min([self._cutoff + 1, *(job.last for job in done.values())])
        is_missing = self._attempt.order.misses_step_before(number)
        pending = (job for future, job in self.left.items() if future not in done and not job.new_steps)
        return 0 < number < math.inf and any(job.last < number and (job.last or is_missing) for job in pending)

    def _future_of(self, key: str) -> Any:
        """The future in `left` that a key names, or None."""
        job = (self._attempt.jobs.by_step if is_of_step(key) else self._by_origin).get(key)
        future = self._futures.get(job) if job else None
        return future if future in self.left else None

    def _has_ended(self, key: str) -> bool:
        """Whether the future of a key is done, or is not among these."""
        if is_of_step(key) and key not in self._attempt.jobs.by_step:
            return len(self._collect()) == len(self.left)

        future = self._future_of(key)
        return future is None or future in self._collect()

    def _listen(self, future: Any) -> None:
        if future not in _listeners:
            _listeners[future] = set()
            future.add_done_callback(_tell_listeners)

        _listeners[future].add(self._tell)
        if type(future).done(future):
            self._ended.append(future)

    def _tell(self, future: Any) -> None:
        self._ended.append(future)
        self.pause.wake()


def follow_done(task: Any, replayed_attempt: Callable[[], Attempt | None]) -> None:
    """The class of tasks is built in, so each task gets its own `done`. It cannot wait for a task of its loop."""
    def done() -> bool:
        attempt = is_own_file(sys._getframe(1).f_code.co_filename) and replayed_attempt()
        if not attempt:
            return bool(kind.done(weak()))

        with closing(Watch(attempt, [weak()], 0, Pause())) as watch:
            next(watch.choose(ALL_COMPLETED, record=True, follow_journal=False), None)
        return bool(watch.taken)

    kind = type(task)
    weak = ref(task)
    task.done = done


def _tell_listeners(future: Any) -> None:
    for listener in list(_listeners[future]):
        listener(future)


def _has_raised(future: Any) -> bool:
    return not future.cancelled() and future.exception() is not None
