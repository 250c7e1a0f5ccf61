"""Sends the progress of runs to the runtime, a few times a second.

The caller sends a value itself if it can, because C code may hold the GIL afterwards. A value that comes too soon, or
finds the pipe full, waits for a timer or for the end of its run. A newer value replaces it.
"""

from __future__ import annotations

# These are the originals: calls.py and gevent replace them later.
from _thread import RLock, allocate_lock, start_new_thread  # type: ignore[attr-defined]
from collections import deque
from time import monotonic, sleep
from typing import Callable

PAUSE = 0.25  # seconds between the messages of a run
BURST = 10  # messages that need no pause, so that most code never starts the timer

NOTE_LENGTH_MAX = 64 << 10  # far more than is shown, because the runtime can mask only whole secrets
SHORT_NOTE_LENGTH_MAX = 600  # its message fits the 4 KiB that a pipe with room takes at once


class Timer:
    """Calls functions after a pause, for all runs of a worker.

    Its thread lives only while a function waits. `threading` does not list it, so it never counts as a run's leftover.
    """

    def __init__(self) -> None:
        self._waiting: deque[Callable[[], None]] = deque()
        self._running = allocate_lock()

    def call_soon(self, function: Callable[[], None]) -> None:
        self._waiting.append(function)
        if not self._running.acquire(blocking=False):
            return

        try:
            start_new_thread(self._serve, ())
        except RuntimeError:  # at the process_limit; the end of the run still sends its value
            self._waiting.remove(function)
            self._running.release()

    def _serve(self) -> None:
        is_needed = True
        while is_needed:
            sleep(PAUSE)
            for _ in range(len(self._waiting)):
                self._waiting.popleft()()

            self._running.release()
            is_needed = bool(self._waiting) and self._running.acquire(blocking=False)


class Reporter:
    """The progress of one attempt. Any thread of the worker may use it, but no forked process."""

    def __init__(self, send: Callable[..., None], has_room: Callable[[], bool], timer: Timer) -> None:
        self._send = send
        self._has_room = has_room
        self._timer = timer

        self._value: tuple[float, float | None, str] | None = None
        self._sent: object = None
        self._sending = RLock()
        self._due = 0.0  # when a caller may send again
        self._waits_for_timer = False
        self._has_ended = False

    def report(self, done: float, total: float | None, note: str) -> None:
        """Never blocks."""
        self._value = (done, total, note)

        now = monotonic()
        if now >= self._due and len(note) <= SHORT_NOTE_LENGTH_MAX:
            self._due = max(self._due, now - BURST * PAUSE) + PAUSE
            self._try_to_flush()

        if not self._waits_for_timer and self._value is not self._sent:
            self._waits_for_timer = True
            self._timer.call_soon(self._flush_late)

    def flush(self) -> None:
        with self._sending:
            value = self._value
            if value is None or value is self._sent or self._has_ended:
                return

            done, total, note = value
            self._send(progress={"done": done, "total": total or 0, "note": note[:NOTE_LENGTH_MAX]})
            self._sent = value

    def end(self) -> None:
        """Sends the last value. Call it before the outcome is sent."""
        with self._sending:
            if self._value is not self._sent:
                self.flush()
            self._has_ended = True

    def _try_to_flush(self) -> None:
        if not self._sending.acquire(blocking=False):
            return

        try:
            if self._has_room():
                self.flush()
        finally:
            self._sending.release()

    def _flush_late(self) -> None:
        self._waits_for_timer = False
        self.flush()
