"""The C library, for system calls that Python has no function for. Without ctypes, or outside of Linux, it
lacks what the sandboxes need, and `libc` may be None."""

import os
import sys

try:
    import ctypes

    libc = ctypes.CDLL(None, use_errno=True)
    if sys.platform == "linux":
        libc.prctl.argtypes = (ctypes.c_int,) + (ctypes.c_ulong,) * 4
        libc.capset.argtypes = (ctypes.c_char_p,) * 2
        libc.mount.argtypes = (ctypes.c_char_p,) * 3 + (ctypes.c_ulong, ctypes.c_char_p)
except (ImportError, OSError, AttributeError):
    ctypes = libc = None  # type: ignore[assignment]


def reason() -> str:
    """Returns why the last call has failed."""
    return os.strerror(ctypes.get_errno())
