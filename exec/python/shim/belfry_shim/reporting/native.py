"""Flushes the output that C, C++ and Fortran code has written but not flushed."""

from __future__ import annotations

import os
import re
import sys
from functools import partial
from typing import Callable

try:
    import ctypes
except ImportError:  # a Python without it can load no such code either, except for extension modules
    ctypes = None  # type: ignore[assignment]

# The runtime libraries that have buffers of their own, as they are named in /proc/self/maps. Wheels contain copies
# such as libgfortran-040039e1.so.5.0.0.
_RUNTIME = re.compile(r"/(libstdc\+\+|libgfortran)[-.][^/]*$")
# For each, the functions that flush, with the objects that they take.
_FLUSH = {
    "libstdc++": (
        ("_ZNSo5flushEv", "_ZSt4cout"),
        ("_ZNSo5flushEv", "_ZSt4clog"),
        ("_ZNSt13basic_ostreamIwSt11char_traitsIwEE5flushEv", "_ZSt5wcout"),
        ("_ZNSt13basic_ostreamIwSt11char_traitsIwEE5flushEv", "_ZSt5wclog"),
    ),
    "libgfortran": (("_gfortran_flush_i4", None),),  # without an argument: all units
}


class Native:
    def __init__(self) -> None:
        self._calls: list[Callable[[], object]] = []
        self._libraries: set[str] = set()
        self._modules = 0  # how many there were when `_find` looked for libraries
        self._loaded = False  # ctypes has loaded a library since then
        if ctypes is None:
            return
        self._calls = [_function(ctypes.CDLL(None), "fflush", None)]  # without an argument: all streams
        load = getattr(ctypes, "_dlopen")

        def note(*args: object) -> object:
            self._loaded = True
            return load(*args)

        setattr(ctypes, "_dlopen", note)

    def flush(self) -> None:
        if self._loaded or len(sys.modules) != self._modules:
            self._find()
        for call in self._calls:
            call()

    def _find(self) -> None:
        """Looks for runtime libraries that were loaded since the last time."""
        self._modules = len(sys.modules)
        if ctypes is None or not os.path.exists("/proc/self/maps"):
            return
        with open("/proc/self/maps", encoding="utf-8", errors="surrogateescape") as maps:
            paths = {line[line.find("/"):].rstrip("\n") for line in maps if "/lib" in line}
        for path in paths - self._libraries:
            self._libraries.add(path)
            runtime = _RUNTIME.search(path)
            if runtime:
                library = ctypes.CDLL(path, os.RTLD_NOLOAD | os.RTLD_LAZY)
                # First, as C++ may write to the streams of C.
                self._calls[:0] = [_function(library, *names) for names in _FLUSH[runtime[1]]]
        self._loaded = False


def _function(library: ctypes.CDLL, name: str, of: str | None) -> Callable[[], object]:
    function = library[name]
    function.argtypes, function.restype = (ctypes.c_void_p,), None
    if of is None:
        return partial(function, None)

    # Before GCC 13, a stream is all zeros until a library that includes <iostream> constructs it. A flush would crash.
    stream = ctypes.c_void_p.in_dll(library, of)
    return lambda: stream.value and function(ctypes.addressof(stream))
