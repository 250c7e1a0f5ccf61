"""The receivers that an application has connected to a signal."""

from __future__ import annotations

import weakref
from typing import Any


def receivers_of(signal: Any) -> list[str]:
    """Returns their names, without those of Celery and our own."""
    names = []
    for _, reference in signal.receivers:
        receiver = reference() if isinstance(reference, weakref.ref) else reference
        named = receiver if hasattr(receiver, "__qualname__") else type(receiver)
        name = f"{named.__module__}.{named.__qualname__}"

        if receiver is not None and not name.startswith(("celery.", "valstorm.")):
            names.append(name)
    return sorted(names)
