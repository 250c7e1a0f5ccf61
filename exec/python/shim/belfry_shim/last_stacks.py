"""Shows where the code of a run hangs when no exception can reach it, as inside C. See exec/python/stacks.go."""

from __future__ import annotations

import faulthandler
import os
import signal

SIGNAL = signal.SIGVTALRM


def write_at_signal(fd: int) -> None:
    """At the signal, the worker writes the stacks of its threads to the descriptor, and dies. That needs no GIL."""
    faulthandler.register(SIGNAL, fd, all_threads=True, chain=True)
    os.register_at_fork(after_in_child=lambda: faulthandler.unregister(SIGNAL))  # a child closes the descriptor
