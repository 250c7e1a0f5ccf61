"""The loads, their bounds, and their rounds."""

from __future__ import annotations

import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from .programs import TASKS
from .report import Bound, Rounds
from .setups import SETUPS
from .system import IDLE, MEMORY, RATE, SERVER_MEMORY, START, TOTAL, Figures, System

WARM_UP_JOBS = 300
FILL_RATE = 500  # no load is faster, so the warm-up starts all senders
SETTLE_SECONDS = 3  # a node still saves its state after the last job


@dataclass(frozen=True)
class Load:
    about: str
    rate: int  # jobs a second; 0 measures the idle cost
    seconds: float  # of a turn
    busy_seconds: float = 0  # the processor time of a job
    memory_after: int = 0  # measures memory instead of time, after so many jobs
    together: bool = False  # all systems run at once, so that they meet the same noise of the machine
    kinds: tuple[str, ...] = tuple(TASKS)  # unless --kinds names others
    compared: str = TOTAL
    bounds: tuple[Bound, ...] = ()

    def measure(self, systems: list[System], rounds: int, length: float) -> Rounds:
        self._prepare(systems)

        def turn(system: System) -> Figures:
            return self._turn(system, self.seconds * length)

        found = [self._each(turn, systems) for _ in range(rounds)]
        return {system.variant: [turns[n] for turns in found] for n, system in enumerate(systems)}

    def _prepare(self, systems: list[System]) -> None:
        for system in systems:
            missing = max(self.memory_after, WARM_UP_JOBS) - system.jobs
            if missing > 0:
                system.measure(FILL_RATE, missing)

        if self.together:
            time.sleep(SETTLE_SECONDS)

    def _each(self, turn: Callable[[System], Figures], systems: list[System]) -> list[Figures]:
        if not self.together:
            return [turn(system) for system in systems]

        with ThreadPoolExecutor(len(systems)) as pool:
            return list(pool.map(turn, systems))

    def _turn(self, system: System, seconds: float) -> Figures:
        if not self.rate:
            return system.measure_idle(seconds)

        figures = system.measure(self.rate, max(1, round(self.rate * seconds)), self.busy_seconds)
        return system.measure_memory() if self.memory_after else figures


LOADS = {
    "20": Load(
        "20 empty jobs a second", rate=20, seconds=5, together=True,
        bounds=(
            Bound(TOTAL, ("celery",), ("up",), ratio_max=1.35),
            Bound(TOTAL, ("celery",), ("exec",), ratio_max=1.15),
            Bound(TOTAL, ("typed", "stored"), ("up",), ratio_max=1.0),
            Bound(TOTAL, ("typed", "stored"), ("exec",), ratio_max=0.9),
        ),
    ),
    "200": Load(
        "200 jobs of 2 ms a second", rate=200, seconds=1.5, busy_seconds=0.002,
        bounds=(Bound(TOTAL, ("typed",), SETUPS, ratio_max=0.8),),
    ),
    "500": Load(
        "500 empty jobs a second", rate=500, seconds=2, kinds=("celery",),
        bounds=(
            Bound(START, ("celery",), SETUPS, most=20),
            Bound(RATE, ("celery",), SETUPS, least=475),  # slow senders would hide a backlog
        ),
    ),
    "memory": Load(
        "PSS after 20,000 jobs", rate=200, seconds=1, memory_after=20_000, kinds=("celery",), compared=MEMORY,
        bounds=(Bound(SERVER_MEMORY, tuple(TASKS), SETUPS, most=120),),
    ),
    "idle": Load("No jobs", rate=0, seconds=2, together=True, compared=IDLE),
}
