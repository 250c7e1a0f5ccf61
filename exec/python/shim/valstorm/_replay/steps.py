"""The steps of a run: hands out those that are stored, stores new ones, and ends the attempt in a wait."""

from __future__ import annotations

import asyncio
import marshal
import sys
import threading
from contextvars import ContextVar

from valstorm._json import Value, decode, encode
from valstorm._replay.comparison import Comparison
from valstorm._replay.failures import final_failure, mismatch
from valstorm._replay.inputs import inputs
from valstorm._replay.jobs import current_jobs
from valstorm._replay.loops import Loops
from valstorm._replay.order import Order, Patience
from valstorm._replay.pause import SLOW_POLL, Pause
from valstorm._replay.within import follow_threads
from valstorm._stop import Canceled, Stopped, exits_well

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Awaitable, Callable, NoReturn, Protocol

    from valstorm._replay.pause import Pauses

    Message = dict[str, Any]

    class Worker(Protocol):
        """What Steps needs of the caller of execute."""

        spec: Message  # of the attempt: a RunSpec of exec/wire
        stop: type[BaseException] | None  # the exception for a run that was told to end
        calling: bool  # a signal may raise that exception now

        def check_steps(self) -> None:
            """Raises unless the caller may use steps now."""

        def question(self, **message: Any) -> Message:
            """Says that a step begins, or stores it. Returns the answer."""

        def failure(self, error: Any, final: bool) -> Message:
            """Returns the outcome of an attempt that ends with an exception."""

        def unmute(self) -> None:
            """The stored steps are passed, so output counts again."""

        def leave(self, ending: Any) -> None:
            """The attempt is over, and no step is in progress. If this returns, the code gets Leave."""

STEPS_MAX = 1000  # the node has the same limits
TIMEOUTS_MAX = 20  # the timeouts of wait and as_completed that a run stores; a polling loop would use up its steps
TIMEOUT_STEP = "timeout of futures "  # begins their names
CALLS = Value("calls", 480 << 10, TypeError, ValueError, "pass ids, and let the function read the rest")
HANDED_BACK = {"kind": "handed_back"}  # the end of an attempt whose executor is being stopped

within: ContextVar[Work | None] = ContextVar("within", default=None)  # the step within which code runs


class Leave(BaseException):
    """The attempt has its ending. Only code that cannot notice it gets this, so that the process stays warm."""


class Attempt:
    """The steps of one attempt. Steps.lock guards it."""

    def __init__(self, spec: Message, data: bytes, main: threading.Thread) -> None:
        stored = spec.get("steps", ())
        self.stored = {step["name"]: step for step in stored}  # not yet handed out, in their order
        self.count = len(stored)  # with those of this attempt
        self.muted = bool(stored)
        self.now: str = spec["scheduled_for"]
        self.names: dict[str, int] = {}
        self.working: set[Work] = set()
        self.ending: Message | None = None

        self.order = Order(stored, main, within)
        self.comparison = Comparison(marshal.loads(data), stored, self.order)
        self.storing = threading.Lock()  # so that `order` gets the steps as the journal does
        self.patience = Patience()  # of wait and as_completed
        self.main_steps = 0  # that the code has come to
        self.timed_waits = 0  # for futures, since the last of these

    def next_stored(self) -> Message | None:
        """The step of the main thread that comes next."""
        return next((step for step in self.stored.values() if not step.get("thread")), None)

    def mixed_results(self, replayed: bool) -> Message | None:
        """The failure, if any. A missing step may only be late until the main thread has `replayed` its steps."""
        renamed = self.comparison.changed_name(self.stored) if replayed else None
        return self.comparison.changed_values() or renamed

    def outer(self) -> Work | None:
        """The step in progress within which the caller runs."""
        work = within.get()
        return work if work in self.working else None


class Work:
    """A step that is stored already, or in progress. Then "with" encloses its function, and stores `value`."""

    def __init__(self, steps: Steps, attempt: Attempt, name: str, main: bool, stored: Message | None) -> None:
        self.steps, self.attempt, self.name, self.stored = steps, attempt, name, stored or {}
        self.fields: Message = {"name": name, "thread": not main}
        self.thread = threading.get_ident()
        self.outer = within.get()
        self.ended: asyncio.Event | None = None  # of a step that is awaited
        self.value: Any = None
        self.jobs = current_jobs()
        self.check_inputs: Callable[[], None] = lambda: None

    def __enter__(self) -> None:
        within.set(self)
        if not asyncio._get_running_loop():  # else the thread runs other tasks meanwhile
            self.attempt.order.in_step.add(threading.current_thread())
        for job in self.jobs:
            job.steps.add(self)
            job.join(self.attempt.order)

    def __exit__(self, _: object, error: BaseException | None, __: object) -> bool:
        within.set(self.outer)
        try:
            self.check_inputs()
            return self.steps.finish(self, error)
        finally:
            self.attempt.order.in_step.discard(threading.current_thread())
            for job in self.jobs:
                job.steps.discard(self)
            self.steps.idle(self)


class Steps:
    """Serves the calls of valstorm._steps, from any thread. A run without steps costs nothing here."""

    def __init__(self, worker: Worker, loops: Loops | None = None) -> None:
        self.worker = worker
        self.loops = loops or Loops()
        self.thread = threading.current_thread()  # it calls execute; not its number, which gevent changes
        self.lock = threading.Condition()
        self.data = marshal.dumps(None)  # of the run; the worker copies it before the code can change it
        self.attempt: Attempt | None = None  # None until the code uses steps
        self.task: asyncio.Task[Any] | None = None  # that of an async execute

    async def execute(self, value: Awaitable[Any]) -> Any:
        """Awaits what execute has returned."""
        self.task = asyncio.current_task()
        return await value

    def step_name(self) -> str:
        """The name of the step within which the caller runs, or ""."""
        work = within.get()
        return work.name if work else ""

    def now(self) -> str:
        return self._begin().now

    def work(self, name: str, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Message:
        """Returns the step as it is stored. If it is not stored yet, it does it first."""
        attempt = self._begin()
        try:
            work, do = self._start(attempt, name, self._in_main_thread(), function, args, kwargs)
            if not work.stored:
                with work:
                    value = do()
                    work.value = self.loops.finish(value) if hasattr(value, "__await__") else value
            self._take_turn(attempt, work.name)
            return work.stored
        except Leave:
            self._leave(attempt)

    async def work_in_task(self, name: str, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Message:
        """As work. Steps of other tasks than that of execute come in any order, as those of threads do."""
        attempt = self._begin()
        try:
            work, do = self._start(attempt, name, asyncio.current_task() is self.task, function, args, kwargs)
            if not work.stored:
                with work:
                    work.ended, value = asyncio.Event(), do()
                    work.value = await value if hasattr(value, "__await__") else value
            pause = Pause(asyncio.get_running_loop())
            await pause.suspend(self._turn(attempt, work.name, pause))
            return work.stored
        except Leave:
            await _other_tasks(attempt)
            self._leave(attempt)

    async def before_wait(self) -> None:
        """Lets the steps of other tasks end: a wait would break them off."""
        attempt = self._begin()
        if asyncio.current_task() is not self.task:
            raise RuntimeError("only the task of an async execute can wait: await it there, or use call_each")
        if attempt.outer():  # the wait is refused
            return

        pause = Pause(asyncio.get_running_loop())
        with self.lock:
            stored = attempt.next_stored()
        if stored:
            await pause.suspend(self._turn(attempt, stored["name"], pause))

        await _other_tasks(attempt)
        while not stored and any(other.loop is pause.loop for other in attempt.order.waiting.copy().values()):
            await pause.suspend(seconds for seconds in [SLOW_POLL])  # after its turn, a task may begin a step
            await _other_tasks(attempt)

    def wait(self, name: str, wait: Message) -> Message:
        """Returns the step as it is stored. If it is not stored yet, it ends the attempt."""
        attempt = self._begin()
        if not self._in_main_thread():
            raise RuntimeError("only the main thread can wait: call %s there" % wait["kind"])
        try:
            wait["name"], stored = self._find(attempt, name, wait["kind"], True)
            self._compare(attempt, wait, stored, wait.get("calls"))
            if not stored:
                self._end(attempt, {"wait": decode(encode(wait, CALLS).decode())})  # as it is now
            results = stored.get("result")
            if stored["kind"] == "call_each" and results is not None and len(results) != len(wait["calls"]):
                now = "gives it %d data in place of %d" % (len(wait["calls"]), len(results))
                self._fail(attempt, "ReplayDiffers", mismatch(stored, now))
            self._take_turn(attempt, wait["name"])
            return stored
        except Leave:
            self._leave(attempt)

    def replayed_attempt(self) -> Attempt | None:
        """The attempt, if a replay would run the caller's code again."""
        try:
            attempt = self._begin()
        except (RuntimeError, Stopped):
            return None
        return None if attempt.outer() else attempt

    def name_timeout(self, attempt: Attempt) -> str:
        """Names the step for the timeout of a wait for a future. It is "" unless execute itself waits."""
        in_other_task = self.task and asyncio._get_running_loop() and asyncio.current_task() is not self.task
        if in_other_task or not self._in_main_thread():
            return ""

        attempt.timed_waits += 1
        return "%s%d.%d" % (TIMEOUT_STEP, attempt.main_steps + 1, attempt.timed_waits)

    def store_timeout(self, attempt: Attempt, name: str) -> bool:
        """Gives a timeout a place among the steps, so that a replay knows which came too late. Returns whether it has
        one. It is stored as the step of a thread, which workers of earlier releases pass over."""
        journal = attempt.order.numbers.copy()
        if name not in journal:
            with self.lock:
                is_new = attempt.ending is None and not attempt.next_stored()
            has_room = sum(step.startswith(TIMEOUT_STEP) for step in journal) < TIMEOUTS_MAX
            if not (name and attempt.order.parallel and is_new and has_room):
                return False

        try:
            work, _ = self._start(attempt, name, False, lambda: None, (), {})
            if not work.stored:
                with work:
                    pass
            return True
        except Leave:
            return False  # the next step ends the attempt

    def _take_turn(self, attempt: Attempt, name: str) -> None:
        if not attempt.order.parallel or asyncio._get_running_loop():  # it must not block the tasks before it
            attempt.order.returned(attempt.order.numbers[name])
            self._credit_jobs(attempt, name)
            return

        pause = Pause()
        pause.block(self._turn(attempt, name, pause))

    def _turn(self, attempt: Attempt, name: str, pause: Pause) -> Pauses:
        self._credit_jobs(attempt, name)
        yield from attempt.order.turn(attempt.order.numbers[name], pause)

    def _credit_jobs(self, attempt: Attempt, name: str) -> None:
        """Makes a step the last one of the caller's jobs."""
        number = attempt.order.numbers[name]
        for job in current_jobs():
            job.last = max(job.last, number)
            job.join(attempt.order)
            if number < job.overtaken:
                now = "comes to it after it has taken the result of a later step"
                self._fail(attempt, "ReplayDiffers", mismatch({"kind": "step", "name": name}, now))
            job.overtaken = 0

    def _compare(self, attempt: Attempt, fields: Message, stored: Message | None, given: Any) -> None:
        """Adds the fingerprint to the fields of a new step, or checks that of a stored one."""
        name = fields["name"]
        if not attempt.order.parallel or attempt.outer() or name.startswith(TIMEOUT_STEP):
            return

        if stored:
            attempt.comparison.stored_step(stored, given)
        else:
            with self.lock:
                amid_stored = bool(attempt.next_stored())
            fields["fingerprint"] = attempt.comparison.new_step(fields, given, amid_stored)

        differs = attempt.mixed_results(replayed=not stored and not fields.get("thread"))
        if differs:
            self._end(attempt, differs)

    def end(self, returned: bool) -> Message | None:
        """Forgets the attempt. Returns how it ends, if that is not by the code's own result or exception."""
        if self.attempt is not None:
            self.loops.close()
        attempt, self.attempt, self.task = self.attempt, None, None
        if attempt is None and returned and "steps" in self.worker.spec:
            attempt = Attempt(self.worker.spec, self.data, self.thread)
        if attempt is None:
            return None
        left = attempt.next_stored()
        if attempt.ending is None and returned and left:
            return final_failure("ReplayDiffers", mismatch(left, "returns"))
        return attempt.ending or attempt.mixed_results(replayed=returned)

    def _in_main_thread(self) -> bool:
        return threading.current_thread() is self.thread

    def _begin(self) -> Attempt:
        self.worker.check_steps()
        with self.lock:
            if self.attempt is None:
                self.attempt = Attempt(self.worker.spec, self.data, self.thread)
                follow_threads(within)
            return self.attempt

    def _find(self, attempt: Attempt, name: str, kind: str, main: bool) -> tuple[str, Message | None]:
        """Returns the name that a step has in this run, and the step if it is stored. Only main steps have an order."""
        outer = attempt.outer()
        if outer and outer.thread == threading.get_ident():
            raise RuntimeError("a step cannot have steps or waits within it: call %s outside of it" % kind)
        if attempt.ending is not None and not outer:
            raise Leave
        with self.lock:
            name = _unique(attempt.names, name, main)
            stored, expected = attempt.stored.get(name), attempt.next_stored()
            differs = main and expected and not (stored and (stored is expected or stored.get("thread")))
            differs = differs or stored and stored["kind"] != kind
            if not differs and stored:
                del attempt.stored[name]
            attempt.count += not stored
            if main:
                attempt.main_steps += 1
                attempt.timed_waits = 0
            else:
                attempt.order.parallel = True
            if attempt.muted and not (stored and attempt.stored):
                attempt.muted = False
                self.worker.unmute()
        if differs:
            self._fail(attempt, "ReplayDiffers", mismatch(expected or stored or {}, 'comes to %s "%s"' % (kind, name)))
        if attempt.count > STEPS_MAX:
            self._fail(attempt, "TooManySteps", "a run may have %d steps: let it schedule a successor" % STEPS_MAX)
        if stored and main:
            attempt.now = stored["finished"]
        return name, stored

    def _start(
        self, attempt: Attempt, name: str, main: bool, function: Callable[..., Any], args: Any, kwargs: Any
    ) -> tuple[Work, Callable[[], Any]]:
        """Begins a step, unless it is stored. Returns it, and what it has to call."""
        name, stored = self._find(attempt, name, "step", main)
        work, rehearsal = Work(self, attempt, name, main, stored), self.worker.spec.get("rehearsal")
        given = (args, tuple(sorted(kwargs.items())), function)
        self._compare(attempt, work.fields, stored, given)
        if not stored:
            work.check_inputs = attempt.comparison.watch_inputs(given, main)
            begin = {**work.fields, "inputs": inputs(function, args, kwargs)} if rehearsal else work.fields
            with self.lock:
                attempt.working.add(work)
            try:
                if self.worker.question(begin=begin).get("stopping") and not attempt.outer():
                    self._end(attempt, dict(HANDED_BACK))
            except BaseException:
                self.idle(work)
                raise
        return work, lambda: None if rehearsal == "dry" else function(*args, **kwargs)

    def finish(self, work: Work, error: BaseException | None) -> bool:
        """Stores the result of a step. If it has failed, the attempt ends: the leader decides on another try. Returns
        False if the error must reach the code."""
        done = error is None or exits_well(error)
        if done:
            try:
                result = encode(work.value)
            except BaseException as flaw:
                error = flaw
            else:
                self._store(work, result)
                return True
        attempt, over = work.attempt, self.worker.stop or self.task and self.task.done()
        if isinstance(error, Canceled) or isinstance(error, asyncio.CancelledError) and over or attempt.outer():
            if done and error:
                raise error
            return False  # an outer step waits for this one, and fails in its place
        failure = self.worker.failure(error, final=done)
        with self.lock:
            # A failure goes before the snooze of another step, or else it would use none of its tries.
            first = attempt.ending
            if first is None or first == HANDED_BACK or first.get("snooze") and not failure["snooze"]:
                first = attempt.ending = {**failure, "steps": []}
            keeps_tries = first.get("final") and not failure["final"] or failure["snooze"] and not first.get("snooze")
            if "steps" in first and not keeps_tries:
                first["steps"].append({**work.fields, "error": {**failure["error"], "traceback": ""}})
        raise Leave

    def _store(self, work: Work, result: bytes) -> None:
        flush()
        with work.attempt.storing:
            answer = self.worker.question(step=work.fields, raw=(b"result", result))
            if "error" in answer:
                self._fail(work.attempt, "StepRefused", answer["error"]["message"])

            work.stored = answer["step"]
            if "error" not in work.stored:
                work.stored["result"] = decode(result.decode())
            work.attempt.order.add(work.name, not work.fields["thread"])
            work.attempt.comparison.index.add(work.name, work.stored.get("result"), work.fields["thread"])

        self.worker.spec["deadline"] = answer.get("deadline")
        if not work.fields["thread"]:
            work.attempt.now = work.stored["finished"]

    def idle(self, work: Work) -> None:
        with self.lock:
            work.attempt.working.discard(work)
            self.lock.notify_all()
        if work.ended:
            work.ended.set()

    def _fail(self, attempt: Attempt, kind: str, message: str) -> NoReturn:
        self._end(attempt, final_failure(kind, message))

    def _end(self, attempt: Attempt, ending: Message) -> NoReturn:
        with self.lock:
            attempt.ending = attempt.ending or ending
        raise Leave

    def _leave(self, attempt: Attempt) -> NoReturn:
        """Ends the attempt as a crash does: no finally, except or with of the code runs. Steps of other threads may
        end first, or else they would run again."""
        self.worker.calling = False
        with self.lock:
            # Steps of this thread, and those around the caller, cannot end while it waits here.
            attempt.working -= {work for work in attempt.working if work.thread == threading.get_ident()}
            outer = within.get()
            while outer:
                attempt.working.discard(outer)
                outer = outer.outer
            self.lock.notify_all()
            self.lock.wait_for(lambda: not attempt.working)
            self.worker.leave(attempt.ending)
        raise Leave


def flush() -> None:
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except Exception:  # the code has closed or replaced it
            pass


async def _other_tasks(attempt: Attempt) -> None:
    """Returns when no task of this thread has a step in progress."""
    thread = threading.get_ident()
    while ends := [work.ended for work in attempt.working.copy() if work.ended and work.thread == thread]:
        await ends[0].wait()


def _unique(names: dict[str, int], name: str, main: bool) -> str:
    """names has the last number of each name, so a replay of a long loop does not try all numbers at each step."""
    if name in names and not main:
        raise ValueError('there is a step "%s" already: in threads and tasks, give each step a name of its own' % name)
    free, number = name, names.get(name, 1)
    while free in names:
        number += 1
        free = "%s#%d" % (name, number)
    names[free], names[name] = 1, number
    return free
