"""The points at which timing, and not the journal, may have decided what the code saw."""

from __future__ import annotations

import math

# A race cannot change the arguments of a job that was submitted before it. So it reaches only code that began at a
# time or later, by time.monotonic.
ALL_CODE = -math.inf
COLLECTORS = math.inf  # the main thread, and jobs that have started others


class Races:
    """The races of one attempt. A race alone is harmless, since most code ignores the order of its results."""

    def __init__(self) -> None:
        self._races: list[tuple[int, float]] = []

    def add(self, number: int, reach: float) -> None:
        """Notes a race that may affect the step with a number, and all later ones."""
        if not self.affect(number, reach):
            self._races.append((number, reach))

    def affect(self, number: float, began: float) -> bool:
        """Whether a race may affect a step whose code began at a time."""
        return any(first <= number and reach <= began for first, reach in self._races)
