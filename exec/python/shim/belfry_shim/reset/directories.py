"""The working directory and the temporary directory of a worker: finds and removes the files that a run has added."""

from __future__ import annotations

import os
import shutil
import time

# The kernel dates changes of directories by a clock that advances in ticks. Two changes within this many
# nanoseconds may have the same time.
_TICK = 20_000_000


class Directory:
    """A directory in which each run finds the same files."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.files = set(os.listdir(path))
        self._relative = os.fsencode(os.path.relpath(path))  # quicker to look up
        self._real = os.path.realpath(path)
        self._mode = os.stat(path).st_mode
        self._changed: int | None = None

    def added(self, moved: bool) -> list[str] | None:
        """Returns the paths of the new entries, or None if the run has removed or replaced what the next one expects.
        `moved` says that the working directory may be another one now."""
        now = os.stat(self.path if moved else self._relative)
        if now.st_mode != self._mode:
            return None
        if now.st_mtime_ns == self._changed:
            return []

        found = set(os.listdir(self.path))
        if not found >= self.files or os.path.realpath(self.path) != self._real:  # a link may lead to files of others
            return None

        if found == self.files and now.st_mtime_ns < time.time_ns() - _TICK:
            self._changed = now.st_mtime_ns
        return [os.path.join(self.path, name) for name in found - self.files]


def below(*tops: str) -> list[Directory]:
    return [Directory(path) for top in tops for path, _, _ in os.walk(top)]


def remove(path: str) -> None:
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    else:
        os.unlink(path)
