"""A copy of an application's parent, which forks the workers in its place.

Celery forks its pool before worker_ready, so tasks do not inherit the connections and locks of that code. Belfry forks
workers at any time. So it keeps the process as it was, while the original continues with the application's threads.
"""

from __future__ import annotations

import os
import signal
import socket
import traceback
from contextlib import suppress
from typing import Callable, NoReturn

from belfry_shim.isolation import sandbox


class Copy:
    """Calls `serve` in a fork, with its own descriptor of the runtime's socket."""

    def __init__(self, sock: socket.socket, serve: Callable[[socket.socket], None]) -> None:
        with sock.dup() as duplicate:  # each fork closes the original
            self._pid = os.fork()
            if self._pid == 0:
                _run(duplicate, serve)

    def wait(self) -> bool:
        """Returns False if the copy has crashed."""
        status = 0
        with suppress(ChildProcessError):  # the application may reap all children
            _, status = os.waitpid(self._pid, 0)
        return status == 0

    def kill(self) -> None:
        with suppress(ProcessLookupError):
            os.kill(self._pid, signal.SIGKILL)
        self.wait()


def _run(sock: socket.socket, serve: Callable[[socket.socket], None]) -> NoReturn:
    try:
        sandbox.die_with_parent()
        os.register_at_fork(after_in_child=sock.close)
        serve(sock)
        os._exit(0)
    except BaseException:
        traceback.print_exc()
    finally:
        os._exit(70)
