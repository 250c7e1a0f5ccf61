"""The steps of a run: hands out those that are stored, stores new ones, and ends the attempt in a wait."""

from __future__ import annotations

import os
import sys
import threading

from valstorm._stop import Canceled

from belfry_shim import channel, outcome
from belfry_shim.enclosed import enclosed
from belfry_shim.function import finish
from belfry_shim.inputs import inputs

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, NoReturn

    from belfry_shim.serve import Worker

    Message = dict[str, Any]

STEPS_MAX = 1000  # the node has the same limits
CALLS = outcome.Value("calls", 480 << 10, TypeError, ValueError, "pass ids, and let the function read the rest")


class Leave(BaseException):
    """Unwinds code that cannot notice it, so that the process stays warm."""


class Attempt:
    """The steps of one attempt. Steps.lock guards it."""

    def __init__(self, spec: Message) -> None:
        stored = spec.get("steps", ())
        self.stored = {step["name"]: step for step in stored}  # not yet handed out, in their order
        self.count = len(stored)  # with those of this attempt
        self.muted = bool(stored)
        self.now: str = spec["scheduled_for"]
        self.names: set[str] = set()
        self.working: set[int] = set()  # the threads that are within a step
        self.ending: Message | None = None

    def next_stored(self) -> Message | None:
        """The step of the main thread that comes next."""
        return next((step for step in self.stored.values() if not step.get("thread")), None)


class Steps:
    """Serves the calls of valstorm._steps, from any thread. A run without steps costs nothing here."""

    def __init__(self, worker: Worker) -> None:
        self.worker = worker
        self.lock = threading.Condition()
        self.attempt: Attempt | None = None  # None until the code uses steps

    def now(self) -> str:
        return self._begin().now

    def work(self, name: str, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Message:
        """Returns the step as it is stored. If it is not stored yet, it does it first."""
        attempt, thread = self._begin(), not _in_main_thread()
        name, stored = self._find(attempt, name, "step")
        if stored:
            return stored
        step: Message = {"name": name, "thread": thread}
        rehearsal = self.worker.spec.get("rehearsal")
        with self.lock:
            attempt.working.add(threading.get_ident())
        try:
            self.worker.channel.send(begin={**step, "inputs": inputs(function, args, kwargs)} if rehearsal else step)
            result = b"null" if rehearsal == "dry" else self._try(attempt, step, lambda: function(*args, **kwargs))
            flush()
            answer = self.worker.question(step=step, raw=(b"result", result))
        finally:
            self._idle(attempt)
        if "error" in answer:
            self._fail(attempt, "StepRefused", answer["error"]["message"])
        ended: Message = answer["step"]
        self.worker.spec["deadline"] = answer.get("deadline")
        if "error" not in ended:
            ended["result"] = channel.decode(result.decode())
        if not thread:
            attempt.now = ended["finished"]
        return ended

    def wait(self, name: str, wait: Message) -> Message:
        """Returns the step as it is stored. If it is not stored yet, it ends the attempt."""
        attempt = self._begin()
        if not _in_main_thread():
            raise RuntimeError("only the main thread can wait: call %s there" % wait["kind"])
        name, stored = self._find(attempt, name, wait["kind"])
        if stored:
            results = stored.get("result")
            if stored["kind"] == "call_each" and results is not None and len(results) != len(wait["calls"]):
                now = "gives it %d data in place of %d" % (len(wait["calls"]), len(results))
                self._fail(attempt, "ReplayDiffers", _differs(stored, now))
            return stored
        wait["name"] = name
        self._leave(attempt, {"wait": channel.decode(outcome.encode(wait, CALLS).decode())})  # as it is now

    def end(self, returned: bool) -> Message | None:
        """Forgets the attempt. Returns how it ends, if that is not by the code's own result or exception."""
        attempt, self.attempt = self.attempt, None
        if attempt is None and returned and "steps" in self.worker.spec:
            attempt = Attempt(self.worker.spec)
        if attempt is None:
            return None
        left = attempt.next_stored()
        if attempt.ending is None and returned and left:
            return _final("ReplayDiffers", _differs(left, "returns"))
        return attempt.ending

    def _begin(self) -> Attempt:
        self.worker.check_steps()
        with self.lock:
            if self.attempt is None:
                self.attempt = Attempt(self.worker.spec)
            return self.attempt

    def _find(self, attempt: Attempt, name: str, kind: str) -> tuple[str, Message | None]:
        """Returns the name that a step has in this run, and the step if it is stored."""
        main = _in_main_thread()
        if threading.get_ident() in attempt.working:
            raise RuntimeError("a step cannot have steps or waits within it: call %s outside of it" % kind)
        if attempt.ending is not None:
            self._leave(attempt, attempt.ending)
        with self.lock:
            name = _unique(attempt.names, name, main)
            stored, expected = attempt.stored.get(name), attempt.next_stored()
            differs = main and expected and not (stored and (stored is expected or stored.get("thread")))
            differs = differs or stored and stored["kind"] != kind
            if not differs and stored:
                del attempt.stored[name]
            attempt.count += not stored
            if attempt.muted and not (stored and attempt.stored):
                attempt.muted = False
                self.worker.unmute()
        if differs:
            self._fail(attempt, "ReplayDiffers", _differs(expected or stored or {}, 'comes to %s "%s"' % (kind, name)))
        if attempt.count > STEPS_MAX:
            self._fail(attempt, "TooManySteps", "a run may have %d steps: let it schedule a successor" % STEPS_MAX)
        if stored and main:
            attempt.now = stored["finished"]
        return name, stored

    def _try(self, attempt: Attempt, step: Message, do: Callable[[], Any]) -> bytes:
        """Returns the result of a step as JSON. If it fails, the attempt ends: the leader decides on another try."""
        done = False
        try:
            value = do()
            if hasattr(value, "__await__"):
                value = _awaited(value)
            done = True
            result: bytes = outcome.encode(value)
            return result
        except Canceled:
            raise
        except BaseException as error:
            failure = self.worker.failure(error, final=done)
        with self.lock:
            first = attempt.ending = attempt.ending or {**failure, "steps": []}
            if "steps" in first and (failure["final"] or not first["final"]):  # else it keeps its tries
                first["steps"].append({**step, "error": {**failure["error"], "traceback": ""}})
        self._idle(attempt)
        self._leave(attempt, first)

    def _idle(self, attempt: Attempt) -> None:
        with self.lock:
            attempt.working.discard(threading.get_ident())
            self.lock.notify_all()

    def _fail(self, attempt: Attempt, kind: str, message: str) -> NoReturn:
        self._leave(attempt, _final(kind, message))

    def _leave(self, attempt: Attempt, ending: Message) -> NoReturn:
        """Ends the attempt as a crash does: no finally, except or with of the code runs. Steps of other threads may
        end first, or else they would run again."""
        self.worker.calling = False
        with self.lock:
            attempt.ending = attempt.ending or ending
            self.lock.wait_for(lambda: not attempt.working)
            if enclosed() or threading.active_count() > 1:
                try:
                    self.worker.last_words(attempt.ending)
                finally:
                    os._exit(0)
        raise Leave


def flush() -> None:
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except Exception:  # the code has closed or replaced it
            pass


def _awaited(value: Any) -> Any:
    """Awaits what the function of a step has returned. Within an async execute, this thread's event loop stands still
    until the step returns, so another thread does that."""
    import asyncio

    if asyncio._get_running_loop() is None:
        return finish(value)
    from concurrent.futures import ThreadPoolExecutor

    pool = ThreadPoolExecutor(1)  # no "with": after a timeout it would wait for the step
    result = pool.submit(finish, value).result()
    pool.shutdown()
    return result


def _in_main_thread() -> bool:
    return threading.current_thread() is threading.main_thread()


def _unique(names: set[str], name: str, main: bool) -> str:
    if name in names and not main:
        raise ValueError('there is a step "%s" already: in threads, give each step a name of its own' % name)
    free, number = name, 1
    while free in names:
        number += 1
        free = "%s#%d" % (name, number)
    names.add(free)
    return free


def _final(kind: str, message: str) -> Message:
    return {"error": {"type": kind, "message": message}, "final": True}


def _differs(stored: Message, now: str) -> str:
    advice = "put clocks, random numbers and what it reads into steps, and change no steps that a repetition keeps"
    return 'the run had %s "%s" here, and now the code %s: %s' % (stored["kind"], stored["name"], now, advice)
