"""Collects the figures of all turns, and formats them as Markdown."""

from __future__ import annotations

from collections import defaultdict
from statistics import median


class Table:
    """Has a row for each figure and user of a scenario. Ratios compare the first system with each other one."""

    def __init__(self, title: str) -> None:
        self._title = title
        self._systems: list[str] = []
        self._rows: dict[tuple[str, str], dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))

    def add(self, user: str, system: str, figures: dict[str, float]) -> None:
        if system not in self._systems:
            self._systems.append(system)
        for figure, value in figures.items():
            self._rows[user, figure][system].append(value)

    def markdown(self) -> str:
        if not self._systems:
            return f"{self._title}: not measured, because --systems names none of its systems"

        first, *others = self._systems
        head = [self._title, "user", *self._systems, *(f"{first} / {other}" for other in others)]
        lines = [head, ["---"] * len(head)]

        for (user, figure), values in self._rows.items():
            cells = [summary(values[system]) for system in self._systems]
            ratios = [ratio(values[first], values[other]) for other in others]
            lines.append([figure, user, *cells, *ratios])

        return "\n".join("| " + " | ".join(line) + " |" for line in lines)


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def summary(values: list[float]) -> str:
    """Returns the median, and the range if the turns differ."""
    if not values:
        return "incomplete"
    if min(values) == max(values):
        return number(values[0])
    return f"{number(median(values))} ({number(min(values))} to {number(max(values))})"


def ratio(ours: list[float], theirs: list[float]) -> str:
    if not ours or not theirs or median(theirs) == 0:
        return ""
    return f"{median(ours) / median(theirs):.2f}"
