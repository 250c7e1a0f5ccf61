"""Tells from their stacks whether other threads still work. A delay alone could not tell that on a busy machine."""

from __future__ import annotations

import asyncio
import dis
import os
import threading
import time
from concurrent.futures import thread as pools
from functools import lru_cache
from types import CodeType, FrameType
from typing import Any, Iterable

from valstorm._frames import caller_of, current_frames, locals_of, stack
from valstorm._own_code import is_own_file
from valstorm._replay.pause import Pause

STILL_WITHOUT_PROC = 0.02  # seconds for which threads must stand still if the system does not tell their states


class Stillness:
    """Compares successive looks at some threads."""

    def __init__(self) -> None:
        self._places: object = None
        self._since: float | None = None  # from then on, no look has found a runnable thread

    def look(self, threads: Iterable[threading.Thread]) -> bool:
        """Whether the threads have not moved since the last look, and not for lack of a processor or of the GIL."""
        threads = list(threads)
        runnable = _places(threads) != self._places or _any_runnable()  # which is slow
        places = _places(threads)

        if runnable or places != self._places:
            self._places = places
            self._since = None
            return False

        if self._since is None:
            self._since = time.monotonic()
            return False

        return runnable is not None or time.monotonic() - self._since > STILL_WITHOUT_PROC


def rests(thread: threading.Thread) -> bool:
    """Whether a thread has ended, or waits for another thread or for events."""
    frame = _top(thread)
    if frame is None:
        return True

    loop = _selecting(frame)
    return not has_ready(loop) if loop else _waits(frame, timed=True)


def blocks(thread: threading.Thread) -> bool:
    """Whether a thread waits for another one, so that its event loop stands still."""
    frame = _top(thread)
    return frame is None or _waits(frame, timed=True)


def has_ready(loop: asyncio.AbstractEventLoop | None) -> bool:
    return bool(getattr(loop, "_ready", None))


def deadlocked(still: Stillness, main: threading.Thread | None, timeouts: bool) -> bool:
    """Whether no code can continue before the caller does. With `timeouts`, the main thread continues after its own.
    Without `main`, each thread counts as that one, also those of libraries."""
    loop = asyncio._get_running_loop()
    if loop and not _loop_is_stuck(loop, timeouts):
        return False

    others = [t for t in threading.enumerate() if t is not threading.current_thread() and (not main or _runs_code(t))]
    if not all(_is_stuck(thread, main in (None, thread), timeouts) for thread in others):
        return False

    return not others or still.look(others)


def _places(threads: Iterable[threading.Thread]) -> set[tuple[int, int]]:
    frames = current_frames()
    frames.pop(threading.get_ident(), None)  # a cycle, which would keep all frames
    return {(id(f), f.f_lasti) for thread in threads if (f := frames.get(thread.ident or 0))}


def _top(thread: threading.Thread) -> FrameType | None:
    return current_frames().get(thread.ident or 0)


def _runs_code(thread: threading.Thread) -> bool:
    """False for the background threads of libraries, which may never block."""
    if not thread.daemon:
        return True

    frame = _top(thread)
    if frame is not None and _waits(frame, timed=False):  # it may be an idle worker that has just got a job
        return True

    return any(is_own_file(f.f_code.co_filename) for f in stack(frame))


def _is_stuck(thread: threading.Thread, is_main: bool, timeouts: bool) -> bool:
    frame = _top(thread)
    if frame is None:  # it is starting
        return False

    loop = _selecting(frame)
    if loop:
        return _loop_is_stuck(loop, timeouts or not is_main)

    expires = timeouts if is_main else _expects_timeout(frame)
    return _waits(frame, timed=not expires) or _takes_lock(frame.f_code, frame.f_lasti)


def _expects_timeout(frame: FrameType) -> bool:
    """A wait for an event or a future may serve as a timer. That for a semaphore or a connection must not expire."""
    caller = caller_of(frame)
    return caller is not None and caller.f_code.co_name in ("wait", "result", "exception")


@lru_cache(maxsize=1024)
def _takes_lock(code: CodeType, at: int) -> bool:
    """A lock has no frame of its own, so "with lock:" and lock.acquire() block at an instruction of the caller."""
    previous, current = (dis.opname[code.co_code[offset]] for offset in (at - 2, at))
    if current in ("SETUP_WITH", "BEFORE_WITH") or previous == "LOAD_SPECIAL":
        return True
    if "acquire" not in code.co_names or code.co_filename == threading.Condition.wait.__code__.co_filename:
        return False

    line = max((start for start, _ in dis.findlinestarts(code) if start <= at), default=0)
    return any(line <= op.offset < at and op.argval == "acquire" for op in dis.get_instructions(code))


def _waits(frame: FrameType, timed: bool) -> bool:
    """Futures, events, semaphores and queues all wait in a Condition. Only with `timed` do waits with timeout count."""
    name = frame.f_code.co_name
    if frame.f_globals is vars(pools):
        return name == "_worker"
    if frame.f_globals is not vars(threading):
        return False
    if frame.f_code is not threading.Condition.wait.__code__:
        return name in ("join", "_wait_for_tstate_lock")

    wait = caller_of(frame)
    caller = wait and caller_of(wait)
    if caller and caller.f_globals is vars(threading) and caller.f_code.co_name == "start":
        return False

    values = locals_of(frame)
    condition = values.get("self")
    notified = values.get("waiter") not in getattr(condition, "_waiters", ())
    return not notified and (timed or values.get("timeout") is None or isinstance(condition, Pause))


def _selecting(frame: FrameType) -> Any:
    """Returns the event loop that waits for events in a frame, or None."""
    caller = caller_of(frame)
    if frame.f_code.co_name == "select" and caller and caller.f_code.co_name == "_run_once":
        return locals_of(caller).get("self")
    return None


def _loop_is_stuck(loop: Any, timeouts: bool) -> bool:
    selector = getattr(loop, "_selector", None)
    if selector is None or has_ready(loop) or len(selector.get_map() or ()) > 1:  # one socket is the loop's own
        return False

    timers = {getattr(timer._callback, "__name__", "") for timer in list(loop._scheduled) if not timer.cancelled()}
    if timeouts:
        return timers <= {Pause._end_pause.__name__}
    return "_set_result_unless_cancelled" not in timers  # of asyncio.sleep


def _any_runnable() -> bool | None:
    """Whether another thread of the process runs, or waits for a processor. None if the system does not tell."""
    try:
        tasks = set(os.listdir("/proc/self/task")) - {os.path.basename(os.readlink("/proc/thread-self"))}
        for task in tasks:
            try:
                with open("/proc/self/task/%s/stat" % task, "rb", buffering=0) as stat:
                    if stat.read(128).rpartition(b") ")[2][:1] in (b"R", b"D"):
                        return True
            except (FileNotFoundError, ProcessLookupError):  # it has just ended
                return True
    except OSError:
        return None
    return False
