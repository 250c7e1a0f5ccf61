"""One measurement of one scenario on one system."""

from __future__ import annotations

import math
import time
from dataclasses import dataclass, field

from . import waiting
from .application import Application
from .mock import Mock, Phase
from .processes import Processes
from .scenarios import PLANNED_FAILURE, Scenario
from .systems import Job, System

EVENT_SECONDS_MAX = 5  # Sentry's client gives up 2 s after its process begins to exit
QUIET_SECONDS = 0.2


class Incomplete(Exception):
    """Jobs have failed, or were not done in time."""


@dataclass
class Turn:
    scenario: Scenario
    system: System
    processes: Processes
    mock: Mock
    timeout: float  # seconds, for each phase
    figures: dict[str, float] = field(default_factory=dict)

    def measure(self) -> None:
        """Fills self.figures. After Incomplete, it has those of the earlier phases."""
        if self.scenario.long_jobs:
            self._measure_schedule()
            return

        if self.scenario.cold_jobs:
            self._measure_cold()
        self._measure_warm()
        if isinstance(self.system, Application):
            self._measure_delay(sorted(self.system.delay_seconds))
        if self.scenario.sentry_jobs:
            self._measure_sentry()

    def _measure_cold(self) -> None:
        # Without `together`, early workers would serve several jobs, and the warm phase would have to start the rest.
        phase = Phase(together=self.scenario.slots)
        due = self._run("cold", phase, self.scenario.cold_jobs)
        self.figures["cold: last start, s"] = phase.requested[-1] - due

    def _measure_warm(self) -> None:
        if self.scenario.warm_up_jobs:
            self._run("warm-up", Phase(), self.scenario.warm_up_jobs)

        phase = Phase(wait=self.scenario.wait)
        before = self.processes.processor_seconds()
        due = self._run("warm", phase, self.scenario.warm_jobs)
        time.sleep(QUIET_SECONDS)  # the system stores the last results
        used = self.processes.processor_seconds() - before

        self._check_errors()
        self.figures["warm: runs/s"] = self.scenario.warm_jobs / (phase.responded[-1] - due)
        self.figures["peak PSS, MiB"] = self.processes.peak_pss_mib
        self.figures["processor time per run, ms"] = 1000 * used / self.scenario.warm_jobs
        if self.scenario.slots:
            self.figures["most requests at once"] = phase.open_max

    def _measure_delay(self, seconds: list[float]) -> None:
        for percentile in (50, 99):
            self.figures[f"`.delay()` p{percentile}, ms"] = 1000 * seconds[len(seconds) * percentile // 100]

    def _measure_sentry(self) -> None:
        # Sentry's client drops events when its queue is full. A system that drops more has less work.
        waiting.until_quiet(self.mock.sentry_bodies, QUIET_SECONDS)
        warm = [event for event in self.mock.take_sentry_events() if event.startswith("warm ")]
        self.figures[f"events of {self.scenario.warm_jobs} warm runs"] = len(warm)

        half = self.scenario.sentry_jobs // 2
        missing: set[str] = set()
        for name in ("succeeding", "failing"):
            self._run(name, Phase(), half)
            missing.update(f"{name} {number}" for number in range(half))

        def all_arrived() -> bool:
            missing.difference_update(self.mock.take_sentry_events())
            return not missing

        waiting.until(all_arrived, EVENT_SECONDS_MAX)
        self.figures[f"events of {2 * half} runs, of which {half} fail"] = 2 * half - len(missing)

    def _measure_schedule(self) -> None:
        long = Phase()
        ticks = Phase()
        self.mock.phases.update(long=long, tick=ticks)

        self.system.release([Job("job0", "user0", {"phase": "long", "number": 0})] * self.scenario.long_jobs)
        self._wait_for("long", 1)
        waiting.until_quiet(long.responded, QUIET_SECONDS)

        self.system.each_second(Job("job1", "user0", {"phase": "tick", "number": 0}))
        first = math.ceil(time.time())
        seconds = set(range(first, first + self.scenario.ticks))

        def served() -> set[int]:
            return seconds & {math.floor(at) for at in ticks.requested}

        waiting.until(lambda: served() == seconds, first + len(seconds) - time.time())
        self._check_errors()
        self.figures[f"seconds with a run, of {len(seconds)}"] = len(served())

    def _run(self, name: str, phase: Phase, count: int) -> float:
        """Runs jobs of all functions and users in turn. Returns when they were due."""
        self.mock.phases[name] = phase
        due = self.system.release([
            Job(f"job{n % self.scenario.functions}", f"user{n % self.scenario.users}", {"phase": name, "number": n})
            for n in range(count)
        ])

        self._wait_for(name, count)
        self.processes.sample_memory()
        return due

    def _wait_for(self, name: str, count: int) -> None:
        phase = self.mock.phases[name]

        def done() -> bool:
            self.processes.sample_memory_if_due()
            return len(phase.responded) >= count

        if not waiting.until(done, self.timeout):
            self._check_errors()
            raise Incomplete(f"{len(phase.requested)} of {count} {name} jobs started within {self.timeout:g} s")

    def _check_errors(self) -> None:
        errors = self.system.errors()
        unplanned = [error for error in errors if PLANNED_FAILURE not in error]
        if unplanned:
            raise Incomplete(f"a job failed: {unplanned[0][:500]}")
        if self.scenario.planned_failures and not errors:
            raise Incomplete("no job has failed, although some should")
