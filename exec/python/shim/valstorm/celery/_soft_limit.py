"""Soft time limits. Tasks use SIGALRM and the worker uses SIGUSR1, so a thread sends another signal."""

from __future__ import annotations

import signal
import threading
from types import FrameType

from celery.exceptions import SoftTimeLimitExceeded

_SIGNAL = signal.SIGURG  # exists on all systems, and is ignored by default
_REPEAT_SECONDS = 0.005

# The task may catch the exception and continue, so it must not cut a message to or from the executor in two.
_UNINTERRUPTED = ("belfry_shim.channel", __name__)


class SoftLimit:
    """Raises SoftTimeLimitExceeded once in a with block of the main thread, also during a system call."""

    def __init__(self, seconds: float) -> None:
        self._timer = threading.Thread(target=self._wait, args=(seconds, threading.get_ident()), daemon=True)
        self._left = threading.Event()
        self._is_active = True
        self._is_expired = False

    def __enter__(self) -> None:
        signal.signal(_SIGNAL, self._interrupt)
        self._timer.start()

    def __exit__(self, *_: object) -> None:
        self._is_active = False
        self._left.set()
        self._timer.join()

    def _wait(self, seconds: float, thread: int) -> None:
        while not self._left.wait(seconds) and self._is_active:
            self._is_expired = True
            signal.pthread_kill(thread, _SIGNAL)
            seconds = _REPEAT_SECONDS

    def _interrupt(self, number: int, frame: FrameType | None) -> None:
        if frame and frame.f_globals.get("__name__") in _UNINTERRUPTED:
            return

        if self._is_active and self._is_expired:
            self._is_active = False
            raise SoftTimeLimitExceeded()
