"""Keeps a directory that the sandbox hides from looking empty: glob and os.walk swallow its PermissionError."""

from __future__ import annotations

import os
import sys
from types import FrameType
from typing import Any, Callable

from valstorm._frames import locals_of, stack
from valstorm._own_code import is_library_file, is_standard_file

from belfry_shim.isolation.hints import Hints
from belfry_shim.isolation.paths import within

_SWALLOWERS = ("glob", "os", "pathlib")
_KERNEL = ("/proc", "/sys", "/dev")  # code asks these what it can use, so "nothing" is a true answer

# These classes keep os.scandir from the time of their import, in Python 3.13 and up to 3.10.
_KEEPERS = (("glob", "_StringGlobber"), ("pathlib", "_NormalAccessor"))


class DirectoryHidden(Exception):
    """It is no OSError, because they would swallow that too."""


class _Scandir:
    """Replaces os.scandir. A function would become a method in _KEEPERS."""

    def __init__(self, scandir: Callable[..., Any], hints: Hints) -> None:
        self._scandir = scandir
        self._hints = hints

    def __call__(self, path: Any = None) -> Any:
        try:
            return self._scandir(path)
        except PermissionError:
            if isinstance(path, int) or not _would_look_empty(sys._getframe(1)):
                raise

            directory = os.path.realpath(os.fsdecode(path or "."))
            advice = "" if within(directory, _KERNEL) else self._hints.of_directory(directory)
            if not advice:
                raise
            raise DirectoryHidden("the sandbox hides %s: %s" % (directory, advice)) from None

    def __getattr__(self, name: str) -> Any:
        return getattr(vars(self).get("_scandir"), name)

    def __eq__(self, other: object) -> bool:  # for `os.scandir in os.supports_fd`
        return other is self or other == self._scandir

    def __hash__(self) -> int:
        return hash(self._scandir)


def install(hints: Hints) -> None:
    original = os.scandir
    scandir = _Scandir(original, hints)
    setattr(os, "scandir", scandir)

    for module, name in _KEEPERS:
        keeper = getattr(sys.modules.get(module), name, None)
        if getattr(keeper, "scandir", None) is original:
            setattr(keeper, "scandir", scandir)


def _would_look_empty(caller: FrameType) -> bool:
    """False for a library, which may only look for optional files, such as fonts."""
    if str(caller.f_globals.get("__name__")).partition(".")[0] not in _SWALLOWERS:
        return False

    for frame in stack(caller):
        path = frame.f_code.co_filename
        if not is_standard_file(path):
            return not is_library_file(path)
        if _passes_errors_on(frame):
            return False
    return True  # as in asyncio.to_thread(glob.glob, pattern)


def _passes_errors_on(frame: FrameType) -> bool:
    name = frame.f_code.co_name
    if name in ("walk", "_walk"):
        return any(locals_of(frame).get(parameter) is not None for parameter in ("onerror", "on_error"))
    return name == "iterdir"
