"""Notices files that a run has left open."""

import os
import select
import stat

# How many connections runs may leave open. With more, the worker ends.
_OPEN_MAX = 32
# All descriptors are checked after each _CHECK_EVERY runs. After other runs, only the first free one is.
_CHECK_EVERY = 64


class Descriptors:
    """The open files of the process, as the module of the function has left them."""

    def __init__(self) -> None:
        self._runs = 0
        self._open = _open()
        self._watch(_first_free())

    def few_are_open(self) -> bool:
        """Whether the run has left no files open, and only a few connections. An open file may be locked,
        and each open descriptor counts towards the limit of the next run. A copy of the output's descriptors may
        belong to a file object with text in its buffer."""
        self._runs += 1
        if self._runs % _CHECK_EVERY and self._free.poll(0) == self._still_free:
            return True
        self._watch(_first_free())
        found = _open()
        left = found - self._open
        if len(left) > _OPEN_MAX or not found >= {0, 1, 2}:
            return False
        return not any(_is_file(fd) or _is_output(fd) for fd in left)

    def _watch(self, fd: int) -> None:
        """Prepares `_free.poll`, which tells in one system call whether a descriptor is still unused, and the
        standard ones are still open."""
        self._free = select.poll()
        for standard in (0, 1, 2):
            self._free.register(standard, 0)
        self._free.register(fd, 0)
        self._still_free = [(fd, select.POLLNVAL)]


def _first_free() -> int:
    """Returns the lowest unused descriptor, which the next open file gets."""
    fd = os.dup(1)
    os.close(fd)
    return fd


def _open() -> set[int]:
    """The descriptors of all open files."""
    return {fd for fd in map(int, os.listdir("/proc/self/fd")) if _mode(fd)}


def _mode(fd: int) -> int:
    try:
        return os.fstat(fd).st_mode
    except OSError:
        return 0  # os.listdir had opened it to list the directory


def _is_file(fd: int) -> bool:
    mode = _mode(fd)
    return stat.S_ISREG(mode) or stat.S_ISDIR(mode)


def _is_output(fd: int) -> bool:
    return any(os.path.sameopenfile(fd, own) for own in (1, 2))
