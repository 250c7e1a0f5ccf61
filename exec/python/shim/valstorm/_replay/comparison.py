"""Compares what the steps of a replay are given with what they got when they ran."""

from __future__ import annotations

import math

from valstorm._replay.failures import CHANGED_NAME, CHANGED_VALUES, final_failure
from valstorm._replay.fingerprint import Fingerprint, checksum
from valstorm._replay.known import Words

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable

    from valstorm._replay.order import Order

    Message = dict[str, Any]


class Comparison:
    """A race alone is harmless, and so is a changed value alone. With both, a run may mix the results of two orders."""

    def __init__(self, data: object, stored: Iterable[Message], order: Order) -> None:
        self.words = Words(data)
        self._order = order
        self._changed: dict[str, float] = {}  # stored steps that get other values, and when their code began
        self._raced: set[str] = set()  # stored steps that followed a race when they ran
        self._added: dict[int, str] = {}  # new steps amid the stored steps, by checksum

        for step in stored:
            self.words.add(step["name"], step.get("result"))

    def new_step(self, name: str, given: Any, began: float, amid_stored: bool) -> int:
        """Returns the fingerprint to store with a step."""
        known = self.words.known(None, name)
        fingerprint = Fingerprint(checksum(given, known), known.steps, self._order.races.affect(math.inf, began))
        if amid_stored:
            self._added[fingerprint.checksum] = name
        return fingerprint.pack()

    def stored_step(self, step: Message, given: Any, began: float) -> None:
        name = step["name"]
        before = Fingerprint.of(step)
        if before is None:
            return

        if before.raced:
            self._raced.add(name)
        if before.checksum != checksum(given, self.words.known(before.known, name)):
            self._changed[name] = began

    def changed_values(self) -> Message | None:
        """The failure if the timing of threads may have changed what a finished step is given."""
        for name, began in self._changed.copy().items():
            if name in self._raced or self._order.races.affect(self._order.numbers[name], began):
                return final_failure("ReplayDiffers", CHANGED_VALUES % name)

        return None

    def changed_name(self, missing: dict[str, Message]) -> Message | None:
        """The failure if a new step got the arguments of a finished step that the code has not come to."""
        for name, step in missing.copy().items():
            before = Fingerprint.of(step)
            again = before and self._added.get(before.checksum)
            if again and self._order.numbers[name] in self._order.skipped:
                return final_failure("ReplayDiffers", CHANGED_NAME % (name, again))

        return None
