"""Formats the rounds of a load as Markdown, and compares them with its bounds."""

from __future__ import annotations

import math
from dataclasses import dataclass
from statistics import median

from ..real_jobs.table import number, summary
from .system import PEER, SERVER_MEMORY, START, Figures, Variant

Rounds = dict[Variant, list[Figures]]


@dataclass(frozen=True)
class Bound:
    """Limits the median of a figure, or of its ratio to Celery, for the first build."""

    figure: str
    kinds: tuple[str, ...]
    setups: tuple[str, ...]
    least: float = -math.inf
    most: float = math.inf
    ratio_max: float = math.inf

    def misses(self, rounds: Rounds) -> list[str]:
        found = []
        for variant, turns in rounds.items():
            if variant.build or variant.kind not in self.kinds or variant.setup not in self.setups:
                continue

            value = median(turn[self.figure] for turn in turns)
            ratio = median(ratios(rounds, variant, self.figure))
            if value < self.least:
                found.append(f"{variant}: {self.figure} is {number(value)}, below {self.least:g}")
            if value > self.most:
                found.append(f"{variant}: {self.figure} is {number(value)}, above {self.most:g}")
            if ratio > self.ratio_max:
                found.append(f"{variant}: {self.figure} is {number(ratio)} times Celery's, above {self.ratio_max:g}")

        return found


def ratios(rounds: Rounds, variant: Variant, figure: str) -> list[float]:
    """Compares each round with Celery's same round, because the machine's speed drifts."""
    return [ours[figure] / theirs[figure] for ours, theirs in zip(rounds[variant], rounds[PEER])]


def markdown(title: str, rounds: Rounds, compared: str) -> str:
    """Has a row of medians for each system. The main figures also show their ranges."""
    figures = list(rounds[PEER][0])
    head = [title, "to Celery", *figures]
    lines = [head, ["---"] * len(head)]

    for variant, turns in rounds.items():
        cells = [str(variant), summary(ratios(rounds, variant, compared))]
        for figure in figures:
            values = [turn[figure] for turn in turns]
            cells.append(summary(values) if figure in (compared, START, SERVER_MEMORY) else number(median(values)))
        lines.append(cells)

    return "\n".join("| " + " | ".join(line) + " |" for line in lines)
