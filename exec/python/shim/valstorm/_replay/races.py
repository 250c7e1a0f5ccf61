"""The points at which timing, and not the journal, may have decided what the code saw."""

from __future__ import annotations

from enum import IntEnum


class Race(IntEnum):
    NONE = 0
    POSSIBLE = 1  # a step returned while other code slept, worked or had a timeout; much harmless code does that
    CERTAIN = 2  # a step came after its turn, or the code stopped waiting for it


class Races:
    """The races of one attempt. A race alone is harmless, since most code ignores the order of its results."""

    def __init__(self) -> None:
        self._races = [(0, Race.NONE)]

    def add(self, number: int, race: Race) -> None:
        """Notes a race that may affect the step with a number, and all later ones."""
        if self.before(number) < race:
            self._races.append((number, race))

    def before(self, number: float) -> Race:
        """The surest race that may affect a step."""
        return max(race for first, race in self._races if first <= number)
