"""Notices when files that the code has imported change, so that the next run uses the new files. The same
goes for the users of the machine: when they change, the worker loses its own (see mounts.py).

It compares the times of files, because inotify misses network file systems and links.
Modules that the parent of workers has imported are not checked: they belong to Python or to Belfry.
"""

import sys
from functools import partial
from os import stat
from os.path import dirname, exists
from time import clock_gettime_ns, monotonic

# The clock with which the kernel dates changes of files. It advances in steps of some milliseconds.
now = partial(clock_gettime_ns, 5)  # CLOCK_REALTIME_COARSE

# The pause after a check is PAUSE times as long as the check took. So a busy worker spends about 1 % of
# its time on checks. The pause is at most PAUSE_MAX seconds for each file.
PAUSE = 100
PAUSE_MAX = 0.0002

USERS = "/etc/passwd"


class Imported:
    def __init__(self, packages):
        self._fixed = (packages + "/",) if packages else ()  # an environment never changes
        self._known = set(sys.modules)
        self._seen = 0  # not their number: the switch to an environment removes modules
        # When each file was last changed, by path.
        self._files = {USERS: stat(USERS).st_ctime_ns} if exists(USERS) else {}
        self._next = 0.0

    def current(self):
        """Whether no file has changed since it was imported."""
        if not self._files:
            return True
        at = monotonic()
        if at < self._next:
            return True
        try:
            for path, changed in self._files.items():
                # Not st_mtime, because tools that copy files can set it.
                if stat(path).st_ctime_ns != changed:
                    return False
        except OSError:
            return False
        done = monotonic()
        self._next = done + min(PAUSE * (done - at), PAUSE_MAX * len(self._files))
        return True

    def keep(self, began, own):
        """Remembers which files a run has imported. `began` is `now()` at the beginning of the run. Returns
        False if a file may have changed since then: the run may have imported its old contents. Files
        below the directory `own` belong to the version of the function: they are new, and do not change."""
        if len(sys.modules) == self._seen:
            return True
        modules = dict(sys.modules)
        self._seen = len(modules)
        for name in modules.keys() - self._known:
            self._known.add(name)
            path, changed = _file(modules[name])
            if path and path.startswith((own + "/", *self._fixed)):
                continue
            if began <= changed <= now():
                return False
            if path:
                self._files[path] = changed
        return True


def _file(module):
    """Returns the file of a module, or the archive that contains it, and when that was last changed. The
    function's own module has no file."""
    path = getattr(module, "__dict__", {}).get("__file__")
    while path and isinstance(path, str):
        try:
            return path, stat(path).st_ctime_ns
        except NotADirectoryError:
            path = dirname(path)
        except (OSError, ValueError):
            break
    return None, 0
