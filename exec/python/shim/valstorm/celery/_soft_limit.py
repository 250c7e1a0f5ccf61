"""Soft time limits. Tasks use SIGALRM and the worker uses SIGUSR1, so a timer thread sends another signal."""

from __future__ import annotations

import signal
import threading

from celery.exceptions import SoftTimeLimitExceeded

_SIGNAL = signal.SIGURG  # exists on all systems, and is ignored by default


class SoftLimit:
    """Raises SoftTimeLimitExceeded once in a with block of the main thread, also during a system call."""

    def __init__(self, seconds: float) -> None:
        self._timer = threading.Timer(seconds, self._expire, [threading.get_ident()])
        self._timer.daemon = True
        self._is_active = False
        self._is_expired = False

    def __enter__(self) -> None:
        signal.signal(_SIGNAL, self._interrupt)
        self._is_active = True
        self._timer.start()

    def __exit__(self, *_: object) -> None:
        self._is_active = False
        self._timer.cancel()
        self._timer.join()

    def _expire(self, thread: int) -> None:
        self._is_expired = True
        signal.pthread_kill(thread, _SIGNAL)

    def _interrupt(self, *_: object) -> None:
        if self._is_active and self._is_expired:
            self._is_active = False
            raise SoftTimeLimitExceeded()
