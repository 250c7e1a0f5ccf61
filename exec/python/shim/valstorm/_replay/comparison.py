"""Compares what the steps of a replay are given with what they got when they ran."""

from __future__ import annotations

import math

from valstorm._replay.failures import CHANGED_NAME, CHANGED_VALUES, OTHER_STEP, final_failure
from valstorm._replay.fingerprint import Fingerprint, fingerprint, snapshot
from valstorm._replay.known import Index
from valstorm._replay.races import Race

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterable

    from valstorm._replay.order import Order

    Message = dict[str, Any]


class Comparison:
    """A race alone is harmless, and so is a changed value alone. With both, a run may mix the results of two orders."""

    def __init__(self, data: object, stored: Iterable[Message], order: Order) -> None:
        self.index = Index(data)
        self._order = order
        self._inputs_changed = False  # by a step of this attempt; a replay does not repeat that
        self._changed: dict[Race, tuple[int, str]] = {}  # the last changed step that a race would make a fault
        self._added: dict[int, str] = {}  # new steps amid the stored steps, by the checksum of their values

        for step in stored:
            self.index.add(step["name"], step.get("result"), bool(step.get("thread")))

    def new_step(self, step: Message, given: Any, amid_stored: bool) -> int:
        """Returns the fingerprint to store with a step."""
        main = not step.get("thread")
        if main and any(job.seen_pending for job in self._order.jobs.copy()):
            self._order.races.add(self._order.latest, Race.CERTAIN)

        race = self._order.races.before(math.inf)
        now = fingerprint(given, main, self.index.known(), race, shallow=main and self._inputs_changed)
        if amid_stored:
            self._added[now.values] = step["name"]
        return now.pack()

    def watch_inputs(self, given: Any, main: bool) -> Callable[[], None]:
        """Call it before a step runs, and the function that it returns afterwards."""
        if self._inputs_changed or not self._order.parallel:
            return lambda: None

        known = self.index.known()
        before = snapshot(given, main, known)

        def check() -> None:
            if snapshot(given, main, known) != before:
                self._inputs_changed = True

        return check

    def stored_step(self, step: Message, given: Any) -> None:
        before = Fingerprint.of(step)
        if before is None:
            return

        number = self._order.numbers[step["name"]]
        self._order.races.add(number, before.race)

        now = fingerprint(given, not step.get("thread"), self.index.known(before.known), before.race, before.shallow)
        if now != before:
            race = Race.CERTAIN if now.results == before.results else Race.POSSIBLE
            self._changed[race] = max(self._changed.get(race, (0, "")), (number, step["name"]))

    def changed_values(self) -> Message | None:
        """The failure if the timing of threads may have changed what a finished step is given."""
        for race, (number, name) in self._changed.copy().items():
            if self._order.races.before(number) >= race:
                return final_failure("ReplayDiffers", CHANGED_VALUES % name)

        return None

    def changed_name(self, missing: dict[str, Message]) -> Message | None:
        """The failure if a new step has taken the place of a finished step that the code has not come to."""
        added = self._added.copy()
        for name, step in missing.copy().items():
            before = Fingerprint.of(step)
            if not (before and added and self._order.numbers[name] in self._order.skipped):
                continue

            if before.values in added:
                return final_failure("ReplayDiffers", CHANGED_NAME % (name, added[before.values]))
            if Race.CERTAIN in (before.race, self._order.races.before(math.inf)):
                return final_failure("ReplayDiffers", OTHER_STEP % (min(added.values()), name))

        return None
