"""Notices code that blocks the event loop of a worker with runs_per_worker."""

from __future__ import annotations

import asyncio
import signal
import threading
from itertools import count
from time import monotonic, sleep
from types import FrameType
from typing import Any

from valstorm._frames import current_frames, locals_of, stack
from valstorm._own_code import is_belfry_file
from valstorm._run import current

from belfry_shim.loop.run import LoopRun, current_run
from belfry_shim.process.channel import Channel
from belfry_shim.process.last_stacks import _awaits, _format
from belfry_shim.process.outcome import TRACEBACK_BYTES_MAX, _cut
from belfry_shim.serial.event_loop import loop_is_busy

LOOK_EVERY = 0.05  # seconds
# Looks count, and not time, so that no run is blamed for a garbage collection or a stalled machine.
LOOKS_UNTIL_BLOCKED = 4
LOOKS_PER_HEARTBEAT = 5

_CALLBACK = asyncio.Handle._run.__code__


class Monitor:
    """A thread looks at the stack of the loop, so runs pay nothing for it."""

    def __init__(self, channel: Channel) -> None:
        self.busy = threading.Event()  # set while the worker has runs
        self._channel = channel
        self._blocking: object = None  # the last callback that was reported

    def start(self) -> None:
        signal.signal(signal.SIGUSR1, self._interrupt)
        threading.Thread(target=self._watch, args=[threading.get_ident()], name="belfry-monitor", daemon=True).start()

    def _watch(self, thread: int) -> None:
        last = None
        since = 0

        for looks in count(1):
            self.busy.wait()
            if looks % LOOKS_PER_HEARTBEAT == 0:
                self._channel.send(alive=True)

            sleep(LOOK_EVERY)
            frame = current_frames().get(thread)
            callback = _callback_in(frame)

            if callback is None or callback is not last:
                last = callback
                since = looks
            elif callback is not self._blocking and looks - since >= LOOKS_UNTIL_BLOCKED:
                self._report(callback, frame)

    def _report(self, callback: Any, frame: FrameType | None) -> None:
        run = callback._context.get(current)
        if text := _stack_of(frame):
            self._blocking = callback
            self._channel.send(of=run.number if run else 0, blocked=text)

    def _interrupt(self, number: int, frame: FrameType | None) -> None:
        """Raises in a blocking run that must end. The runtime repeats the signal, so a bad moment may pass."""
        run = current_run()
        if run is None or run.stop is None or monotonic() < run.interrupt_at or frame is None:
            return
        if _callback_in(frame) is not self._blocking:
            return
        if loop_is_busy(frame) or is_belfry_file(frame.f_code.co_filename):
            return

        run.interrupt_at = monotonic() + run.kill_after
        run.interrupted = asyncio.current_task()
        run.answer.setdefault("hung", _stack_of(frame))
        run.answer["retired"] = "failure"  # libraries expect exceptions only at an await
        raise run.stop(run.stop.__doc__)


def awaits_of(run: LoopRun) -> str:
    """Returns where the tasks of a run wait."""
    others = {_format("Waiting task", _awaits(task.get_coro()), own_only=False) for task in run.tasks - {run.task}}
    parts = [_format("Traceback", _awaits(run.task.get_coro()), own_only=False), *sorted(others)]
    return _bounded("\n".join(filter(None, parts)))


def _stack_of(frame: FrameType | None) -> str:
    return _bounded(_format("Traceback", reversed(list(stack(frame))), own_only=False))


def _bounded(text: str) -> str:
    return str(_cut(text.rstrip("\n"), TRACEBACK_BYTES_MAX // 2))


def _callback_in(top: FrameType | None) -> Any:
    """The asyncio.Handle that the loop executes, or None."""
    return next((locals_of(frame).get("self") for frame in stack(top) if frame.f_code is _CALLBACK), None)
