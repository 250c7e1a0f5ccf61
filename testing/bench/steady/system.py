"""One running system, its senders, and the figures of one turn."""

from __future__ import annotations

import json
import math
import os
import random
import subprocess
import sys
import time
from dataclasses import dataclass
from statistics import median
from typing import Any

from ..real_jobs import waiting
from ..real_jobs.processes import Processes, pss_kib
from . import programs
from .setups import Belfry, Pids, start_celery
from .usage import Usage, usage_of

Figures = dict[str, float]

SENDER_RATE_MAX = 125  # of one process, which waits for an fsync in each call
BACKLOG_SECONDS_MAX = 120
LAST_RESULTS_SECONDS = 0.3  # storing the last results belongs to the turn

TOTAL = "total, µs"
START = "start p50, ms"
RATE = "sent/s"
SERVER_MEMORY = "server, MiB"
MEMORY = "all, MiB"
IDLE = "µs/s"


@dataclass(frozen=True)
class Variant:
    kind: str  # a key of programs.TASKS
    setup: str  # one of SETUPS, or "redis"
    program: str = ""
    build: int = 0  # its position in --belfry

    def __str__(self) -> str:
        if not self.program:
            return "Celery with Redis"
        return f"{self.kind}, {self.setup}" + (f", build {self.build + 1}" if self.build else "")


PEER = Variant("celery", "redis")


class System:
    def __init__(self, variant: Variant, processes: Processes) -> None:
        self.variant = variant
        self.jobs = 0  # since its start
        self._processes = processes
        self._senders: list[subprocess.Popen[bytes]] = []

        # Stored functions run as other users.
        self._starts = processes.dir / "out" / "starts"
        self._starts.parent.mkdir()
        self._starts.parent.chmod(0o777)
        self._starts.touch()
        self._starts.chmod(0o666)

        (processes.dir / "tasks.py").write_text(programs.TASKS[variant.kind])
        self._pids = self._start()

    def measure(self, rate: int, count: int, busy_seconds: float = 0) -> Figures:
        """Sends jobs at even intervals, and returns the cost of one, without the job's own time."""
        os.truncate(self._starts, 0)
        before = self._usage()
        reports = self._send(rate, count, busy_seconds)
        starts = self._wait_for_starts(count)
        used = self._usage_since(before)

        seconds = {"sender": sum(report["used"] for report in reports)}
        seconds.update((part, usage.seconds) for part, usage in used.items())
        seconds["workers"] -= count * busy_seconds
        parts = {part: 1e6 * value / count for part, value in seconds.items()}

        return {
            TOTAL: sum(parts.values()),
            **parts,
            "wake-ups": sum(usage.wake_ups for usage in used.values()) / count,
            "call p50, ms": 1000 * median(call for report in reports for call in report["calls"]),
            START: 1000 * median(starts),
            "start p99, ms": 1000 * starts[count * 99 // 100],
            RATE: count / max(report["seconds"] for report in reports),
        }

    def measure_memory(self) -> Figures:
        mib = {part: pss_kib(pids) / 1024 for part, pids in self._pids.parts().items()}
        return {MEMORY: sum(mib.values()), SERVER_MEMORY: mib.pop("server"), **mib}

    def measure_idle(self, seconds: float) -> Figures:
        before = self._usage()
        time.sleep(seconds)
        used = self._usage_since(before).values()

        return {
            IDLE: 1e6 * sum(usage.seconds for usage in used) / seconds,
            "wake-ups/s": sum(usage.wake_ups for usage in used) / seconds,
        }

    def _start(self) -> Pids:
        if self.variant == PEER:
            return start_celery(self._processes)

        belfry = Belfry(self._processes, self.variant.program, self.variant.kind)
        return belfry.start_up() if self.variant.setup == "up" else belfry.start_for_production()

    def _usage(self) -> dict[str, Usage]:
        return {part: usage_of(pids) for part, pids in self._pids.parts().items()}

    def _usage_since(self, before: dict[str, Usage]) -> dict[str, Usage]:
        return {part: usage - before[part] for part, usage in self._usage().items()}

    def _send(self, rate: int, count: int, busy_seconds: float) -> list[dict[str, Any]]:
        needed = min(count, math.ceil(rate / SENDER_RATE_MAX))
        while len(self._senders) < needed:
            self._senders.append(self._processes.start_with_pipes([sys.executable, "-c", programs.SENDER]))
        senders = self._senders[:needed]

        time.sleep(random.random() / rate)  # else systems that run together would collide at each call
        offsets = [n / rate for n in range(1, count + 1)]
        for n, sender in enumerate(senders):
            assert sender.stdin
            sender.stdin.write(json.dumps([offsets[n::needed], busy_seconds, str(self._starts)]).encode() + b"\n")

        reports = [sender.stdout.readline() for sender in senders if sender.stdout]
        if not all(reports):
            sys.exit(f"{self.variant}: a sender has failed")

        self.jobs += count
        return [json.loads(report) for report in reports]

    def _wait_for_starts(self, count: int) -> list[float]:
        waiting.until(lambda: self._starts.stat().st_size >= count * programs.LINE_BYTES, BACKLOG_SECONDS_MAX)
        time.sleep(LAST_RESULTS_SECONDS)

        starts = sorted(map(float, self._starts.read_text().split()))
        if len(starts) != count:
            sys.exit(f"{self.variant} has run {len(starts)} of {count} jobs")
        return starts
