"""Adds advice to errors that may come from the sandbox of a run. limit_errors.go names its limits."""

import errno
import os
import sys

from belfry_shim.isolation.paths import contains, within
from valstorm import run
from valstorm._retry import Retry, Snooze

# Texts in other errors that mean the same as a PermissionError.
_SQLITE_DENIED = ("unable to open database file", "attempt to write a readonly database")
_DENIED = ("Permission denied", "Operation not permitted", *_SQLITE_DENIED)
_MOVE = (
    "the sandbox may be the reason: move the files of functions out of the data directory and away from Belfry's keys, "
    "or start the executor with --sandbox process"
)
_REPLACED = (
    "the sandbox may be the reason: a file beside or above Belfry's own was added or replaced during this run; "
    "retry the run, or start the executor with --sandbox process"
)
_CHAIN_MAX = 10
_DEPENDENCY_BLOCK = (
    "name its package in a dependency block at the top of the code, with the four lines "
    '`# /// script`, `# dependencies = ["PACKAGE"]`, `# [tool.belfry]` and `# ///`; a module of your own belongs in `include`'
)


class Hints:
    def __init__(self, level="none", directory="/", writable=(), readable=(), packages="", protected=(), landlock=0, is_current=lambda: True):
        self._restricted = level in ("restricted", "isolated")
        self._isolated = level == "isolated"
        self._writable = (directory, *writable)
        self._readable = readable
        self._packages = packages
        self._protected = protected
        self._landlock = landlock  # its version
        self._is_current = is_current  # whether the worker's rules still fit the files

    def hint(self, error):
        """Returns what to do about an error, or ""."""
        if isinstance(error, Snooze):
            return ""
        if isinstance(error, Retry) and run.max_attempts and run.attempt >= run.max_attempts:
            return "this was the last attempt that `retry` allows, raise its max_attempts"
        if self._packages and isinstance(error, ModuleNotFoundError):
            return "add your own module to `include`, or a package to `dependencies`: the function has no others"
        causes = list(_chain(error))
        for cause in causes:
            if isinstance(cause, KeyError) and _of_environ(cause):
                return (
                    "a function gets only the variables that its `env` names: belfry function update NAME --env %s, "
                    "and --env again for each that it has already" % cause.args[0]
                )

        hint = self._of_sandbox(causes) if self._restricted else self._of_protected(causes)
        if not hint and isinstance(error, ModuleNotFoundError):
            return _DEPENDENCY_BLOCK
        return hint

    def of_directory(self, directory: str) -> str:
        """Returns how to open a directory that cannot be listed, or "" if only its mode protects it."""
        if any(contains(allowed, directory) for allowed in (*self._readable, *self._writable)):
            return ""
        return self._advise_flag(directory, "start the executor with --read %s" % directory)

    def _of_protected(self, causes: list[BaseException]) -> str:
        """Explains a denied path among Belfry's own files, at the level process."""
        names = [name for cause in causes if isinstance(cause, PermissionError) for name in (cause.filename, cause.filename2)]
        denied = [os.path.realpath(os.fsdecode(name)) for name in names if isinstance(name, (str, bytes))] if self._protected else []
        if denied and not self._is_current():
            return _REPLACED

        for path in denied:
            if within(path, self._writable):
                continue
            if within(path, self._protected):
                return _MOVE

        if self._protected and any(text in str(cause) for cause in causes for text in _SQLITE_DENIED):  # it names no path
            return _MOVE
        return ""

    def _advise_flag(self, directory: str, advice: str) -> str:
        """Returns advice to open a directory with --read or --write, unless the executor would refuse to start with it."""
        if not self._protected:
            return advice
        if os.path.isabs(directory) and any(contains(directory, path) or contains(path, directory) for path in self._protected):
            return _MOVE
        return advice + "; the directory must be apart from Belfry's data, keys and --env-file"

    def _of_sandbox(self, causes):
        if self._landlock == 1 and any(getattr(cause, "errno", 0) == errno.EXDEV for cause in causes):
            return "before Linux 5.19, the sandbox refuses to rename or link a file into another directory: use shutil.move"
        if self._isolated and any(getattr(c, "errno", 0) == errno.ENETUNREACH or type(c).__name__ == "gaierror" for c in causes):
            return "the function's sandbox, isolated, has no network"
        for cause in causes:
            hidden = _hidden() if isinstance(cause, ModuleNotFoundError) else None
            if hidden:
                advice = "the sandbox may be the reason: it hides %s, which is in sys.path; start the executor with --read %s" % (hidden, hidden)
                return self._advise_flag(hidden, advice)
            if isinstance(cause, PermissionError):
                path = cause.filename2 or cause.filename
                if path is None and cause.errno == errno.EPERM:
                    return "the sandbox may be the reason: a lower one allows more, see --sandbox of the executor"
                return self._denied(path)
        if any(text in "%s %s" % (cause, getattr(cause, "stderr", "")) for cause in causes for text in _DENIED):
            return self._denied(None)
        return ""

    def _denied(self, path):
        """Returns what to do if the sandbox may have denied access to a path, or "" if it allows that path."""
        directory = "DIR"
        if isinstance(path, (str, bytes)):
            path = os.path.abspath(os.fsdecode(path))
            if within(path, self._writable):
                return ""
            directory = path if os.path.isdir(path) else os.path.dirname(path)
            if within(path, self._readable):
                return self._advise_flag(
                    directory,
                    "functions may read %s as far as its mode lets them, see ls -l; to change files there, start the executor with --write %s"
                    % (path, directory)
                )
            if directory == "/":
                directory = "DIR"
        return self._advise_flag(
            directory,
            "the sandbox may be the reason: use the current directory or tempfile.gettempdir(), or start the executor "
            "with --read %s, or --write %s to change files there" % (directory, directory)
        )


def _hidden():
    """Returns a directory of sys.path that cannot be read, or None."""
    for path in sys.path:
        try:
            os.close(os.open(path, os.O_RDONLY))
        except PermissionError:
            return os.path.abspath(path)
        except OSError:
            pass  # it does not exist
    return None


def _of_environ(error):
    """Whether os.environ has raised the error, not another mapping."""
    place = error.__traceback__
    while place is not None and place.tb_next is not None:
        place = place.tb_next
    return place is not None and place.tb_frame.f_code is type(os.environ).__getitem__.__code__


def _chain(error):
    """Yields an error and its causes."""
    for _ in range(_CHAIN_MAX):
        if error is None:
            return
        yield error
        reason = getattr(error, "reason", None)  # urllib keeps the cause there
        if isinstance(reason, BaseException):
            error = reason
        else:
            error = error.__cause__ or (None if error.__suppress_context__ else error.__context__)
