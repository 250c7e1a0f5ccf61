"""Notices the beginning and the end of each import."""

from __future__ import annotations

import sys
from typing import Any, Callable, ContextManager

_LOCKS = ("_ModuleLockManager", "_HierarchicalLockManager")  # Python 3.15 takes the second one for dotted names


def watch_imports(around: ContextManager[None], imported: Callable[[str], None]) -> None:
    """Enters `around` for each import of a new module, and calls `imported` with its name if it succeeds.

    importlib takes a lock for each import, and this extends that lock. A finder or a wrapper of __import__ would add
    frames, which appear in tracebacks and shift the place that a warning names."""
    bootstrap = sys.modules["_frozen_importlib"]
    for name in _LOCKS:
        if hasattr(bootstrap, name):
            setattr(bootstrap, name, _watched(getattr(bootstrap, name), around, imported))


def _watched(module_lock: Any, around: ContextManager[None], imported: Callable[[str], None]) -> type:
    class WatchedLock:
        def __init__(self, name: str) -> None:
            self._name = name
            self._new = name not in sys.modules
            self._lock = module_lock(name)

        def __enter__(self) -> None:
            self._lock.__enter__()
            if self._new:
                around.__enter__()

        def __exit__(self, *error: Any) -> None:
            self._lock.__exit__(*error)
            if not self._new:
                return

            try:
                if self._name in sys.modules:
                    imported(self._name)
            finally:
                around.__exit__(*error)

    return WatchedLock
