"""Builds the two kinds of workers for stored code."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from belfry_shim.code.stored import StoredCode
from belfry_shim.process.channel import Channel
from belfry_shim.process.last_stacks import LastStacks
from belfry_shim.reporting.capture import Capture
from belfry_shim.serial.keeping import Keeping
from belfry_shim.serial.resetting import Resetting
from belfry_shim.serial.worker import Worker

if TYPE_CHECKING:
    from belfry_shim.loop.worker import LoopWorker


def in_turn(channel: Channel, stacks: LastStacks, code: StoredCode, processes: int, keep_worker: bool) -> Worker:
    life: Any = Keeping(channel, processes) if keep_worker else Resetting(channel, processes, code.sources)

    worker = Worker(channel, stacks, life, code)
    worker.install()
    return worker


def on_loop(channel: Channel, code: StoredCode, processes: int) -> LoopWorker:
    from belfry_shim.loop.channel import RunChannel  # most workers need neither module
    from belfry_shim.loop.worker import LoopWorker

    output = RunChannel(channel)
    capture = Capture(output, output.in_background)
    return LoopWorker(channel, output, capture, code, threads=max(1, processes // 2))
