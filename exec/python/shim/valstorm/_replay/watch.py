"""Decides which futures a wait reports as done. The decision follows from the journal, so each replay repeats it."""

from __future__ import annotations

import time
from collections import deque
from concurrent.futures import FIRST_COMPLETED, FIRST_EXCEPTION

from valstorm._replay import activity
from valstorm._replay.jobs import job_of
from valstorm._replay.pause import POLL, SLOW_POLL, Pause
from valstorm._replay.races import Race

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable

    from valstorm._replay.pause import Pauses
    from valstorm._replay.steps import Attempt, Steps


class Watch:
    """Takes futures in the order of their last steps. Those without steps come as they end."""

    def __init__(self, steps: Steps, attempt: Attempt, futures: Iterable[Any], timeout: float | None, pause: Pause):
        self.pause = pause
        self.left = {future: job_of(future) for future in futures}
        self.taken: list[Any] = []

        self._steps = steps
        self._attempt = attempt
        self._order = attempt.order
        self._deadline = None if timeout is None else time.monotonic() + timeout
        self._cutoff: int | None = None  # after the timeout, only steps before this number count
        self._plain: deque[Any] = deque()  # done, without steps
        self._with_steps: set[Any] = set()  # done
        self._races = True  # a future without steps has yet to pass the others, and the caller would notice that

        for future, job in self.left.items():
            if job.listeners is None:
                job.listeners = set()
                future.add_done_callback(job.tell)
            job.listeners.add(self._ended)
            if future.done():
                self._note(future)

    def close(self) -> None:
        for job in self.left.values():
            (job.listeners or set()).discard(self._ended)

    def wait(self, until: str) -> Pauses:
        """Takes the futures that wait() returns as done."""
        self._races = until == FIRST_COMPLETED
        known = [future for future, job in self.left.items() if job.reported]
        for future in sorted(known, key=lambda future: self.left[future].last):
            self._take(future)

        over = any(_ends_wait(future, until) for future in known)
        while self.left and (not over or any(future.done() for future in self.left)):
            count = len(self.taken)
            yield from self.take_next()
            if len(self.taken) == count or _ends_wait(self.taken[-1], until):
                break

        while self._take_plain():
            pass

        for future in self.taken:
            job_of(future).reported = True

    def take_next(self) -> Pauses:
        """Takes one future, or none after the timeout."""
        timeout_step = ""
        if self._deadline is not None and self._cutoff is None:
            timeout_step = self._steps.name_timeout(self._attempt)
        if timeout_step in self._order.numbers:
            yield from self._time_out(timeout_step)

        while not self._take_plain():
            if self._first() or self._cutoff:
                yield from self._earlier_jobs()
                if first := self._first():
                    self._take(first)
                return

            left = None if self._deadline is None else self._deadline - time.monotonic()
            if left is None or left > 0:
                yield left
            elif self._order.awaits_thread():  # these steps have ended in time
                yield SLOW_POLL
            else:
                yield from self._time_out(timeout_step)

    def _time_out(self, step: str) -> Pauses:
        if self._steps.store_timeout(self._attempt, step):
            self._cutoff = self._order.numbers[step]
            yield from self._order.turn(self._cutoff, self.pause)
        else:
            self._cutoff = len(self._order.numbers) + 1
            self._race(Race.CERTAIN)

    def _race(self, race: Race) -> None:
        self._races = False
        for job in self.left.values():
            job.race(race)

    def _earlier_jobs(self) -> Pauses:
        """Waits for the jobs that may still end with an earlier step than the first future that is done."""
        order = self._order
        still = activity.Stillness()
        since = time.monotonic()

        while True:
            first = self._first()
            number = self.left[first].last if first else self._cutoff or 0
            missing = {n for n in order.skipped.copy() if n < number}
            earlier = [
                job for future, job in self.left.items()
                if not job.steps and job.last < number and not job.overtaken
                and (job.last or missing and not future.done())
            ]
            if not earlier:
                return

            stuck = not order.waiting and activity.deadlocked(still, order.main, timeouts=False)
            if stuck or self._attempt.patience.is_over(since):
                for job in earlier:
                    job.overtaken = number
                return

            yield SLOW_POLL if order.waiting else POLL

    def _first(self) -> Any:
        """Returns the done future with the earliest last step, or None."""
        done = (future for future in self._with_steps.copy() if future in self.left)
        first = min(done, key=lambda future: self.left[future].last, default=None)
        if first and self._cutoff and self.left[first].last > self._cutoff:
            return None
        return first

    def _note(self, future: Any) -> None:
        job = job_of(future)
        (job.listeners or set()).discard(self._ended)
        if job.last:
            self._with_steps.add(future)
        else:
            self._plain.append(future)

    def _ended(self, future: Any) -> None:
        self._note(future)
        self.pause.wake()

    def _take_plain(self) -> bool:
        while self._plain:
            future = self._plain.popleft()
            if future in self.left:
                self._take(future)
                if self._races:
                    self._race(Race.POSSIBLE)
                return True
        return False

    def _take(self, future: Any) -> None:
        del self.left[future]
        self._with_steps.discard(future)
        self.taken.append(future)


def _ends_wait(future: Any, until: str) -> bool:
    if until == FIRST_EXCEPTION:
        return not future.cancelled() and future.exception() is not None
    return until == FIRST_COMPLETED
