"""The receivers that an application has connected to Celery's signals."""

from __future__ import annotations

import weakref
from typing import Any, NamedTuple

from celery import signals
from celery.utils.dispatch import Signal


class Connected(NamedTuple):
    """One receiver of one signal."""

    signal: Any
    key: tuple[object, int]  # Celery's ids of the receiver and of its sender
    receiver: Any

    @property
    def name(self) -> str:
        named = self.receiver if hasattr(self.receiver, "__qualname__") else type(self.receiver)
        return f"{named.__module__}.{named.__qualname__}"

    def disconnect(self) -> None:
        """Signal.disconnect would need the sender. Tracers keep the list, so it changes in place."""
        with self.signal.lock:
            self.signal.receivers[:] = [entry for entry in self.signal.receivers if entry[0] != self.key]
            self.signal.sender_receivers_cache.clear()


def connected() -> list[Connected]:
    """Returns the receivers of all signals, without those of Celery and our own."""
    return [found for signal in vars(signals).values() if isinstance(signal, Signal) for found in _connected_to(signal)]


def receivers_of(signal: Any) -> list[str]:
    """Returns their names, without those of Celery and our own."""
    return sorted(found.name for found in _connected_to(signal))


def _connected_to(signal: Any) -> list[Connected]:
    receivers = [
        Connected(signal, key, reference() if isinstance(reference, weakref.ref) else reference)
        for key, reference in signal.receivers
    ]
    return [
        found for found in receivers
        if found.receiver is not None and not found.name.startswith(("celery.", "valstorm."))
    ]
