"""Python drops an exception that leaves `__del__` or the callback of a weak reference, which each import has."""

from __future__ import annotations

import sys
import weakref
from typing import Any, Callable


def watched(error: BaseException, when_dropped: Callable[[], None]) -> BaseException:
    """Returns the error. If Python drops it, `when_dropped` is called, and nothing is printed."""
    previous = sys.unraisablehook
    find_error = weakref.ref(error)  # its traceback must not keep the code's files open

    def hook(unraisable: Any) -> None:
        if unraisable.exc_value is find_error():
            when_dropped()
        else:
            previous(unraisable)

    sys.unraisablehook = hook
    return error
