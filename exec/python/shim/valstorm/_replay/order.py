"""Steps return to the code one at a time, in the order of the journal: when they end, and in each replay."""

from __future__ import annotations

import threading
import time
from itertools import islice
from typing import Callable, Generator

from valstorm._replay import activity
from valstorm._replay.pause import POLL, Pause, Pauses
from valstorm._run import run

PATIENCE = 5.0  # seconds to wait for code that is busy outside of steps
PATIENCE_AGAIN = 0.01  # after that was in vain, so that an attempt loses it only once
REACTION_CPU = 0.05  # seconds of processor time in which code may act on a result before the next step returns
REACTION_ROUNDS = 50  # likewise, rounds of an event loop
DEADLOCK = 2.0  # seconds for which all threads must be blocked before a replay gives up
DEADLOCK_POLL = 0.05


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
    """The turns of the steps of one attempt. They are numbered from 1, in the order of the journal."""

    def __init__(self, main: threading.Thread) -> None:
        self.main = main
        self.stored = 0  # the number of the last turn that earlier attempts have stored
        self.parallel = False  # the run has steps in threads or tasks
        self.in_step: set[threading.Thread] = set()  # these run the function of a step, so they act on no result
        self.waiting: dict[float, Pause] = {}  # for their turns

        self._lock = threading.Lock()
        self._count = 0
        self._catching_up = 0  # new steps that wait for the stored ones
        self._left: dict[float, bool] = {}  # the steps that have yet to return, in order; True for those of `main`
        self._skipped: set[float] = set()  # the code did not come to them in their turns, and has not since
        self._last = main  # had the last turn
        self._moved = time.monotonic()  # when a step last came or returned
        self._patience = Patience()

    def add(self, main: bool) -> int:
        """Adds a turn after all others, and returns its number."""
        with self._lock:
            self._count += 1
            self._left[self._count] = main
            self.parallel = self.parallel or not main
            return self._count

    def misses_step_before(self, number: float) -> bool:
        with self._lock:
            return min([next(iter(self._left), number), *self._skipped]) < number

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
        finally:
            self.returned(number)

    def catch_up(self, pause: Pause) -> Pauses:
        """Waits until the stored steps have returned. All callers then continue together."""
        with self._lock:
            if next(iter(self._left), self.stored + 1) > self.stored:
                return

            self._catching_up += 1
            number = self.stored + 1 - 0.5 / self._catching_up  # after the stored turns, and before all others
            self.waiting[number] = pause

        try:
            yield from self._earlier_steps(number, pause)
            if self._catching_up:
                yield from self._reactions(pause)
            self._catching_up = 0
        finally:
            self.returned(number)
            for other in [other for n, other in self.waiting.copy().items() if n % 1]:
                other.wake()

    def returned(self, number: float) -> None:
        with self._lock:
            self._last = threading.current_thread()
            self._moved = time.monotonic()
            self._skipped.discard(number)
            self._left.pop(number, None)
            own = self.waiting.pop(number, None)
            if not self.waiting:
                return

            turns = sorted(self.waiting)
            of_loop = (n for n in turns if own and self.waiting[n].loop is own.loop)
            firsts = {self.waiting[n] for n in (*turns[:1], *islice(of_loop, 1))}

        for pause in firsts:
            pause.wake()

    def until(self, is_over: Callable[[], bool]) -> Generator[float | None, None, bool]:
        """Waits for something that an earlier attempt has seen. Returns False if it can never happen."""
        still = activity.Stillness()
        looked = blocked_since = time.monotonic()
        while not is_over():
            yield DEADLOCK_POLL

            now = time.monotonic()
            if now - looked < DEADLOCK_POLL:  # it was woken
                continue

            looked = now
            if self.waiting or not activity.deadlocked(still, None, timeouts=True):
                blocked_since = now
            elif now - blocked_since > DEADLOCK:
                return is_over()
        return True

    def _earlier_steps(self, number: float, pause: Pause) -> Pauses:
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

    def _skip_to(self, number: float, moved: float) -> None:
        with self._lock:
            if moved != self._moved:  # the missing step may have come meanwhile
                return

            for earlier in [n for n in self._left if n < number]:
                self._skipped.add(earlier)
                del self._left[earlier]

    def _reactions(self, pause: Pause) -> Pauses:
        """Lets the code append the last result to its list, or complete its future, before it gets the next one."""
        still = activity.Stillness()
        until = time.process_time() + REACTION_CPU
        while time.process_time() < until:
            threads = {self._last, self.main} - {pause.thread} - self.in_step
            busy = [thread for thread in threads if not activity.rests(thread)]
            if not busy or still.look(busy):
                break
            yield POLL / 4

        for _ in range(REACTION_ROUNDS):
            if not activity.has_ready(pause.loop):
                break
            yield 0
