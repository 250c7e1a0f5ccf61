"""Gives each run its own Sentry scope, as Sentry does for each task of Celery. It never imports Sentry.

Otherwise an event would carry the user, the tags and the breadcrumbs of earlier runs.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from valstorm._retry import Retry


def open_scope() -> ExitStack | None:
    """Returns None without Sentry. Leave the scope of a failed run open, so that sys.excepthook sees it."""
    sentry = sys.modules.get("sentry_sdk")
    if sentry is None:
        return None

    if hasattr(sentry, "isolation_scope"):
        scope = sentry.isolation_scope()
    elif hasattr(sentry, "Hub") and sentry.Hub.current.client is not None:  # version 1 ties a later init to the scope
        scope = sentry.push_scope()
    else:
        return None

    opened = ExitStack()
    opened.enter_context(scope).clear_breadcrumbs()
    return opened


@contextmanager
def reporting() -> Iterator[None]:
    """Encloses the run of a task, whose exception never reaches sys.excepthook."""
    with open_scope() or ExitStack():
        try:
            yield
        except Exception as error:
            if "sentry_sdk" in sys.modules and not isinstance(error, Retry):
                sys.modules["sentry_sdk"].capture_exception(error)
            raise


def flush() -> None:
    """Sends the queued events of a worker that runs none of its parent's exit handlers."""
    if "sentry_sdk" in sys.modules:
        sys.modules["sentry_sdk"].flush()
