"""What a worker needs of its code. stored.py and application.py have the two kinds."""

from __future__ import annotations

import marshal
from functools import partial
from typing import Any, Callable, Protocol

from valstorm.models import User

Message = dict[str, Any]


class Declined(Exception):
    """Leaves a run to another version of its task, before any hook. `unfit` has the versions that cannot take it."""

    def __init__(self, cause: str, unfit: list[str]) -> None:
        error = {"type": cause, "message": "this version of the task cannot take the run"}
        self.outcome = {"error": error, "final": True, "unfit_versions": unfit}


class Job(Protocol):
    """A stored function or a task."""

    name: str
    module: str  # the name of a stored function's module, or ""
    is_loaded: bool
    is_script: bool  # only its top level does work, so each run needs a new worker
    seed: Any  # the state of `random` with which each run begins, or None
    reports_aborts: bool  # see Application

    @property
    def is_async(self) -> bool:
        """Needs a loaded job."""

    def bind(self, spec: Message) -> Callable[[], Any]:
        """Returns the call for a run, or raises Declined. It takes the data out of the spec."""

    def check_exit(self, error: SystemExit) -> None:
        """Raises if sys.exit counts as a crash."""

    def excepthook(self, error: BaseException) -> None:
        """Gets each exception that the code has not caught."""

    def renew_connections(self, before: bool, /) -> None:
        """Closes Django's stale connections, before or after an attempt."""


class Code(Protocol):
    """All jobs of a worker."""

    exit_status: int  # of a worker whose last run was not cut short

    def select(self, spec: Message) -> Job:
        """Returns the job of a RunSpec of exec/wire."""

    def set_up(self, spec: Message) -> None:
        """Called once, before the first `load`."""

    def load(self, job: Any) -> None:
        """Runs the top level of a job that is not loaded."""

    def is_current(self) -> bool:
        """False if further runs need a new worker."""

    def sandbox_is_current(self) -> bool:
        """The part of is_current that also counts between the runs of a series."""

    def end_run(self, began: int) -> str:
        """Returns why the worker must end, as a ColdReason of exec/wire, or "". `began` is from imported.now."""

    def describe(self, error: BaseException) -> Message:
        """Returns the fields of an Outcome of exec/wire that describe an exception."""

    def close(self) -> None:
        """Called when the worker ends."""


def take_user(spec: Message) -> None:
    """Replaces the record of the user with a function that makes a copy, since a run may change its user."""
    spec["new_user"] = partial(_new_user, marshal.dumps(spec.pop("user") or {}))


def _new_user(record: bytes) -> User:
    return getattr(User, "_of")(marshal.loads(record))
