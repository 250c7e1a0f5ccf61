"""What a test gives to a play, and what it gets back."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

from valstorm._progress import Progress


class PlayFailed(AssertionError):
    """Raised by `play` if the code is not deterministic, or if the run cannot end with what the test has given.

    A replay must reach the same steps, with the same arguments, and return the same result. A run cannot end if it
    would wait or snooze forever, has more than 1,000 steps, or calls a function that is missing from `results`.
    """


@dataclass(frozen=True)
class Send:
    """A signal that `play` sends to the run. `after` is the time from the start of the run.

    Without `user`, the signal comes from the run's user. If the `by` of the wait does not name that user, it comes from
    the first user in `by`.
    """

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
    """An item that the code has created with `valstorm.schedule` or a `Client()`. `at` is its due time."""

    function: str
    name: str
    at: datetime
    data: dict[str, Any] | None
    key: str | None


@dataclass
class Played:
    """What a run has done, as `play` returns it. All times are those of the simulated clock.

    - `error`: the exception with which the run has failed, or `None`.
    - `steps`: each `Step` by its name, in order, including waits and calls.
    - `sleeps`: the duration of each sleep.
    - `calls`: the function and the data of each called run.
    - `scheduled`: each `Item` that the run has created.
    - `signals_left`: the signals that no `wait_for` has taken.
    - `elapsed`: the duration of the whole run.
    - `files`: the bytes of each file that the run has attached, by name. The last file of a name counts.
    - `progress`: `(done, total, note)` for each call of `valstorm.progress`, without those of replays.
    """

    error: BaseException | None = None  # with which the run has failed
    steps: dict[str, Step] = field(default_factory=dict)  # by name, in their order; with waits and calls
    sleeps: list[timedelta] = field(default_factory=list)
    calls: list[tuple[str, dict[str, Any]]] = field(default_factory=list)  # function and data of each called run
    scheduled: list[Item] = field(default_factory=list)
    signals_left: list[Send] = field(default_factory=list)  # no wait_for has taken them
    elapsed: timedelta = timedelta()
    _result: Any = field(default=None, repr=False)
    files: dict[str, bytes] = field(default_factory=dict, repr=False)
    progress: list[Progress] = field(default_factory=list, repr=False)

    @property
    def result(self) -> Any:
        """What `execute` has returned, in its JSON form. If the run has failed, reading it raises the run's error."""
        __tracebackhide__ = True
        if self.error is not None:
            raise self.error
        return self._result
