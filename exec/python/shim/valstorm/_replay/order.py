"""Steps return to the code one at a time, in the order of the journal: when they end, and in each replay."""

from __future__ import annotations

import threading
import time
from itertools import islice

from valstorm._replay import activity
from valstorm._replay.pause import POLL, Pause
from valstorm._replay.races import Race, Races
from valstorm._run import run

TYPE_CHECKING = False
if TYPE_CHECKING:
    from contextvars import ContextVar
    from typing import Any, Iterable

    from valstorm._replay.pause import Pauses

PATIENCE = 5.0  # seconds to wait for code that is busy outside of steps
PATIENCE_AGAIN = 0.01  # after that was in vain, so that an attempt loses it only once
REACTION_CPU = 0.05  # seconds of processor time in which code may act on a result before the next step returns
REACTION_ROUNDS = 50  # likewise, rounds of an event loop


class Patience:
    """Bounds the waits for code that may never come to a step."""

    def __init__(self) -> None:
        self._seconds = PATIENCE

    def is_over(self, since: float) -> bool:
        waited = time.monotonic() - since
        if waited < PATIENCE_AGAIN:
            return False

        deadline = run.deadline
        if waited < self._seconds and (deadline is None or 3 * waited < deadline.timestamp() - time.time()):
            return False

        self._seconds = PATIENCE_AGAIN
        return True


class Order:
    """The turns of the steps of one attempt. A step's number is its place in the journal, from 1."""

    def __init__(self, stored: Iterable[dict[str, Any]], main: threading.Thread, within: ContextVar[Any]) -> None:
        self.main = main
        self.numbers: dict[str, int] = {}  # by name
        self.parallel = False  # the run has steps in threads or tasks
        self.in_step: set[threading.Thread] = set()  # these run the function of a step, so they act on no result
        self.waiting: dict[int, Pause] = {}  # for their turns
        self.skipped: set[int] = set()  # the code did not come to them in their turns, and has not since
        self.latest = 0  # the step that had the last turn
        self.races = Races()
        self.jobs: set[Any] = set()  # each jobs.Job that has come to a step

        self._within = within  # is set within a step
        self._lock = threading.Lock()
        self._left: dict[int, bool] = {}  # the steps that have yet to return, in order; True for those of `main`
        self._last = main  # had the last turn
        self._moved = time.monotonic()  # when a step last came or returned
        self._patience = Patience()
        self._yielding: set[threading.Thread] = set()  # see yield_locks

        for step in stored:
            self.add(step["name"], not step.get("thread"))

    def add(self, name: str, main: bool) -> None:
        """Notes the next step of the journal."""
        with self._lock:
            self.numbers[name] = len(self.numbers) + 1
            self._left[self.numbers[name]] = main
            self.parallel = self.parallel or not main

    def awaits_thread(self) -> bool:
        """Whether steps wait for their turns, and the next turn is not that of the main thread."""
        with self._lock:
            return bool(self.waiting) and not next(iter(self._left.values()), True)

    def turn(self, number: int, pause: Pause) -> Pauses:
        """Waits until the earlier steps have returned, and the code has acted on them."""
        with self._lock:
            self.waiting[number] = pause
            self._moved = time.monotonic()

        try:
            if self.parallel:
                yield from self._earlier_steps(number, pause)
                yield from self._reactions(pause)
                self._note_race(number, pause)
        finally:
            self.returned(number)

    def returned(self, number: int) -> None:
        with self._lock:
            self._last = threading.current_thread()
            self._moved = time.monotonic()
            self.latest = number
            if number in self.skipped:
                self.races.add(number, Race.CERTAIN)
            self.skipped.discard(number)
            self._left.pop(number, None)
            own = self.waiting.pop(number, None)

            turns = sorted(self.waiting)
            of_loop = (n for n in turns if own and self.waiting[n].loop is own.loop)
            firsts = {self.waiting[n] for n in (*turns[:1], *islice(of_loop, 1))}

        for pause in firsts:
            pause.wake()

    def yield_locks(self) -> None:
        """Call it between two jobs of a thread. Python's locks are unfair: the thread could pass those that wait for
        the lock that it has just released. A replay would then come to the steps in another order."""
        thread = threading.current_thread()
        still = activity.Stillness()
        until = time.process_time() + REACTION_CPU

        self._yielding.add(thread)
        try:
            while time.process_time() < until:
                woken = [other for other in activity.at_locks() if not activity.rests(other)]
                if not woken or still.look(woken):
                    break
                time.sleep(POLL / 4)
        finally:
            self._yielding.discard(thread)

    def _earlier_steps(self, number: int, pause: Pause) -> Pauses:
        """The code may never come to an earlier step: it may lie within a finished step, or behind a lock that the
        caller holds. The first of the waiting threads, and of each loop's tasks, watches for that."""
        still = activity.Stillness()
        while True:
            with self._lock:
                first, of_main = next(iter(self._left.items()), (number, False))
                if first >= number:
                    return

                ahead = [other for n, other in self.waiting.items() if n < number]
                moved = self._moved

            if any(other.loop is pause.loop for other in ahead):
                yield None
                continue

            if ahead:
                stuck = all(other.loop and activity.blocks(other.thread) for other in ahead)
            else:
                stuck = activity.deadlocked(still, self.main, timeouts=of_main)

            if stuck or self._patience.is_over(moved):
                self._skip_to(number, moved)
            else:
                yield POLL

    def _skip_to(self, number: int, moved: float) -> None:
        with self._lock:
            if moved != self._moved:  # the missing step may have come meanwhile
                return

            for earlier in [n for n in self._left if n < number]:
                self.skipped.add(earlier)
                del self._left[earlier]

    def _reactions(self, pause: Pause) -> Pauses:
        """Lets the code append the last result to its list, or complete its future, before it gets the next one."""
        still = activity.Stillness()
        until = time.process_time() + REACTION_CPU
        while time.process_time() < until:
            if self._yielding:
                yield POLL / 4
                continue

            threads = {self._last, self.main} - {pause.thread} - self.in_step
            busy = [thread for thread in threads if not activity.rests(thread)]
            if not busy or still.look(busy):
                break
            yield POLL / 4

        for _ in range(REACTION_ROUNDS):
            if not activity.has_ready(pause.loop):
                break
            yield 0

    def _note_race(self, number: int, pause: Pause) -> None:
        """Code that sleeps, works or awaits a timeout continues before a slow step returns, and after a stored one."""
        if self.races.before(number):
            return

        threads = {self._last, self.main} - {pause.thread} - self.in_step
        has_timer = activity.has_timer(pause.loop, self._within)
        if has_timer or any(activity.continues_by_itself(thread, self._within) for thread in threads):
            self.races.add(number, Race.POSSIBLE)
