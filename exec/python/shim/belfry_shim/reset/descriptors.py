"""Notices files and connections that a run has left open."""

from __future__ import annotations

import _socket
import fcntl
import os
import select
import stat
from itertools import count, islice

# How many descriptors runs may leave open. With more, the worker ends.
_OPEN_MAX = 32
# All descriptors are checked after each _CHECK_EVERY runs. After other runs, only the lowest _WATCHED free ones are.
_CHECK_EVERY = 64
_WATCHED = 4
# Web servers close idle connections themselves, and accept many.
_WEB_PORTS = (80, 443)


class Descriptors:
    """The open files of the process, as the module of the function has left them."""

    def __init__(self) -> None:
        self.connected = False  # to a server, such as a database; set by look
        self.count = 0  # the same
        self._runs = 0
        self._open = _open()
        self._watch(self._open)

    def few_are_open(self) -> bool:
        """Whether the run has left only a few descriptors, and no file that is locked or open for writing.
        Each open descriptor counts towards the limit of the next run. A copy of the output's descriptors may
        belong to a file object with text in its buffer."""
        found = self.look()
        if found is None:
            return True

        left = found - self._open
        if len(left) > _OPEN_MAX or not found >= {0, 1, 2}:
            return False
        return not any(map(_affects_next_run, left))

    def look(self) -> set[int] | None:
        """Updates `connected` and `count` after a run. Returns the open descriptors, or None if they seem unchanged."""
        self._runs += 1
        if self._runs % _CHECK_EVERY != 1 and self._poll.poll(0) == self._still_free:
            return None

        found = _open()
        self._watch(found)
        return found

    def _watch(self, found: set[int]) -> None:
        """Prepares `_poll`, which tells in one system call whether the next descriptors are still unused, and the
        standard ones and the connections are still open."""
        connections = list(filter(_is_connection, found))
        free = list(islice((fd for fd in count() if fd not in found), _WATCHED))

        self.connected = bool(connections)
        self.count = len(found)
        self._still_free = [(fd, select.POLLNVAL) for fd in free]
        self._poll = select.poll()
        for fd in (0, 1, 2, *connections, *free):
            self._poll.register(fd, 0)


def _open() -> set[int]:
    """The descriptors of all open files."""
    return {fd for fd in map(int, os.listdir("/proc/self/fd")) if _mode(fd)}


def _mode(fd: int) -> int:
    try:
        return os.fstat(fd).st_mode
    except OSError:
        return 0  # os.listdir had opened it to list the directory


def _affects_next_run(fd: int) -> bool:
    try:
        info = os.fstat(fd)
        if not stat.S_ISREG(info.st_mode) and not stat.S_ISDIR(info.st_mode):
            return any(os.path.sameopenfile(fd, own) for own in (1, 2))
        if not info.st_nlink or fcntl.fcntl(fd, fcntl.F_GETFL) & os.O_ACCMODE != os.O_RDONLY:
            return True

        # Libraries keep files open for reading, as matplotlib does with its fonts.
        with open("/proc/self/fdinfo/%d" % fd, "rb") as details:
            return b"lock:" in details.read()
    except OSError:
        return bool(_mode(fd))  # a background thread may have closed it


def _is_connection(fd: int) -> bool:
    if not stat.S_ISSOCK(_mode(fd)):
        return False

    try:
        # With this flag, Python does not switch the descriptor to non-blocking mode for a default timeout.
        view = _socket.socket(type=_socket.SOCK_STREAM | _socket.SOCK_NONBLOCK, fileno=fd)
    except OSError:
        return False

    try:
        kind = view.getsockopt(_socket.SOL_SOCKET, _socket.SO_TYPE)
        peer = view.getpeername()  # empty for a socket pair, such as that of an event loop
    except OSError:
        return False
    finally:
        view.detach()

    return kind == _socket.SOCK_STREAM and bool(peer) and not (isinstance(peer, tuple) and peer[1] in _WEB_PORTS)
