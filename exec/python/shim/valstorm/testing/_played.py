"""What a test gives to a play, and what it gets back."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any


class PlayFailed(AssertionError):
    """The code goes another way when it is replayed, or the run cannot end with what the test has given."""


@dataclass(frozen=True)
class Send:
    """A signal that the run is sent, `after` that long from the start. Without `user`, it comes from the user of the
    run, or from the first user of a wait's `by` that lacks that one."""

    name: str
    data: Any = None
    user: str | None = None
    after: str | float | timedelta = 0


@dataclass(frozen=True)
class Step:
    """A step that has ended. `kind` is "step", "sleep", "wait_for", "call" or "call_each"."""

    kind: str
    result: Any
    error: BaseException | None
    finished: datetime


@dataclass(frozen=True)
class Item:
    """What the code has given to valstorm.schedule. `at` is when it is due."""

    function: str
    name: str
    at: datetime
    data: dict[str, Any] | None
    key: str | None


@dataclass
class Played:
    """What a run has done. All times are fake."""

    error: BaseException | None = None  # with which the run has failed
    steps: dict[str, Step] = field(default_factory=dict)  # by name, in their order; with waits and calls
    sleeps: list[timedelta] = field(default_factory=list)
    calls: list[tuple[str, dict[str, Any]]] = field(default_factory=list)  # function and data of each called run
    scheduled: list[Item] = field(default_factory=list)
    signals_left: list[Send] = field(default_factory=list)  # no wait_for has taken them
    elapsed: timedelta = timedelta()
    _result: Any = field(default=None, repr=False)

    @property
    def result(self) -> Any:
        """What execute has returned, as JSON gives it back. If the run has failed, this raises its error."""
        __tracebackhide__ = True
        if self.error is not None:
            raise self.error
        return self._result
