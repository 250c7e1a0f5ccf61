"""Reads what processes have used, in finer steps than the ticks of /proc."""

from __future__ import annotations

import os
import time
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Usage:
    seconds: float  # of processor time, without the kernel's own threads
    wake_ups: int

    def __sub__(self, earlier: Usage) -> Usage:
        return Usage(self.seconds - earlier.seconds, self.wake_ups - earlier.wake_ups)


def usage_of(pids: list[int]) -> Usage:
    seconds = 0.0
    wake_ups = 0
    for pid in pids:
        with suppress(OSError):  # the process has ended
            seconds += time.clock_gettime(_processor_clock(pid)) + _seconds_of_ended_children(pid)
            for status in Path(f"/proc/{pid}/task").glob("*/status"):
                wake_ups += int(status.read_text().partition("\nvoluntary_ctxt_switches:")[2].split()[0])
    return Usage(seconds, wake_ups)


def _processor_clock(pid: int) -> int:
    """Is clock_getcpuclockid of Linux, which Python does not offer."""
    return ~pid << 3 | 2


def _seconds_of_ended_children(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[13:15])) / os.sysconf("SC_CLK_TCK")  # cutime, cstime
