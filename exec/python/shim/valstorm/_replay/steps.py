"""The steps of a run: hands out those that are stored, stores new ones, and ends the attempt in a wait."""

from __future__ import annotations

import asyncio
import threading
from functools import partial
from typing import Any, Awaitable, Callable, NoReturn

from valstorm._hooks import in_hook
from valstorm._json import encode
from valstorm._replay import fan_out, inputs, matching, starts, timeouts
from valstorm._replay.attempt import Attempt, Worker, within
from valstorm._replay.failures import CANCELED, Message, final_failure, outdated
from valstorm._replay.loops import Loops
from valstorm._replay.matching import DIFFERS, mismatch
from valstorm._replay.pause import SLOW_POLL, Pause, Pauses
from valstorm._replay.storage import HANDED_BACK, Storage
from valstorm._replay.work import Work, is_cancellation, other_tasks
from valstorm._stop import Canceled, exits_well

STEPS_MAX = 1000  # the node has the same limits

CHANGED = (
    'the finished %s "%s" now gets another value for %s: it does not run again, so later steps may not match it; '
    "put clocks, random numbers and what the code reads into steps, and sort lists that threads fill"
)
STUCK = "the code waits for a future that had ended here, and now cannot end: put locks and events into steps"


class Leave(BaseException):
    """The attempt has its ending. Only code that cannot notice it gets this, so that the process stays warm."""


class Steps:
    """Serves the calls of valstorm._steps, from any thread. A run without steps costs nothing here."""

    def __init__(self, worker: Worker, loops: Loops) -> None:
        self.worker = worker
        self.loops = loops
        self.thread = threading.current_thread()  # it calls execute; not its number, which gevent changes
        self.pause = Pause()  # that of this thread; a new one would be a tenth of the time of a stored step
        self.lock = threading.Condition()
        self.storage = Storage(worker, self.lock, self._fail)
        self.attempt: Attempt | None = None  # None until the code uses steps
        self.task: asyncio.Task[Any] | None = None  # that of an async execute

    async def execute(self, value: Awaitable[Any]) -> Any:
        """Awaits what execute has returned."""
        self.task = asyncio.current_task()
        if self.attempt:
            self.attempt.jobs.owners[self.task] = self.attempt.jobs.main
        return await self.let_steps_end(value)

    async def let_steps_end(self, value: Awaitable[Any]) -> Any:
        """Awaits the first task of a loop. After a failure, its end must not cut off the steps of the other tasks."""
        try:
            result = await value
        except Exception:
            await self._end_tasks()
            raise

        if self.attempt and self.attempt.failures.replayed:
            await self._end_tasks()
        return result

    def step_name(self) -> str:
        """The name of the step within which the caller runs, or ""."""
        work = within.get()
        return work.first_name if work else ""

    def now(self) -> str:
        return self._begin().now

    def patched(self, name: str) -> bool:
        attempt = self._begin()
        with self.lock:
            return matching.patched(attempt, name)

    def work(self, name: str, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Message:
        """Returns the step as it is stored. If it is not stored yet, it does it first."""
        attempt = self._begin()
        try:
            main = self._in_main_thread()
            work = self._find(attempt, name, "step", main, function, inputs.given(function, args, kwargs, main))
            if work.name in attempt.canceled:
                return {"name": work.name, "error": CANCELED}

            if not work.stored:
                self._block(attempt, lambda pause: self._after_replay(work, pause))
                do = self._start(work, function, args, kwargs)
                with work:
                    value = do()
                    work.take_result(self.loops.finish(value) if hasattr(value, "__await__") else value)
            return work.stored if work.transactions else self._take_turn(work)
        except Leave:
            self._leave(attempt)

    async def work_in_task(self, name: str, function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Message:
        """As work. Steps of other tasks than that of execute come in any order, as those of threads do."""
        attempt = self._begin()
        pause = Pause(asyncio.get_running_loop())
        try:
            await timeouts.before_step(attempt, name)

            main = asyncio.current_task() is self.task
            work = self._find(attempt, name, "step", main, function, inputs.given(function, args, kwargs, main))
            if work.name in attempt.canceled:
                try:
                    await pause.suspend(attempt.order.until(lambda: False))  # until the code cancels it again
                finally:
                    attempt.expiries.note_cancellation(work.first_name, work.jobs, work.began)
                return {"name": work.name, "error": CANCELED}

            if not work.stored:
                await pause.suspend(self._after_replay(work, pause))
                if any(job.is_over for job in work.jobs[1:]):
                    await asyncio.Event().wait()  # the end of its loop cancels it

                do = self._start(work, function, args, kwargs)
                with work:
                    work.ended = asyncio.Event()
                    value = do()
                    work.take_result(await value if hasattr(value, "__await__") else value)

            if not work.transactions:
                await pause.suspend(self._turn(work, pause))
            return work.stored
        except Leave:
            await other_tasks(attempt)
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
            await pause.suspend(attempt.order.turn(attempt.turns[stored["name"]], pause))

        await other_tasks(attempt)
        while not stored and any(other.loop is pause.loop for other in attempt.order.waiting.copy().values()):
            await pause.suspend(seconds for seconds in [SLOW_POLL])  # after its turn, a task may begin a step
            await other_tasks(attempt)

    def wait(self, name: str, wait: Message) -> Message:
        """Returns the step as it is stored. If it is not stored yet, it ends the attempt."""
        attempt = self._begin()
        if not self._in_main_thread():
            raise RuntimeError("only the main thread can wait: call %s there" % wait["kind"])
        try:
            given = {"its data": wait["calls"]} if "calls" in wait else {}
            work = self._find(attempt, name, wait["kind"], True, wait.get("function"), given)
            stored = work.stored
            if not stored:
                self.storage.store_before(work)
                wait.update(name=work.name, fingerprint=work.fields["fingerprint"])
                if "checksums" in work.fields:
                    wait["checksums"] = work.fields["checksums"]
                self._end(attempt, {"wait": fan_out.prepare(self.worker, attempt, wait)})

            fan_out.load(self.worker, stored, partial(self._fail, attempt))
            results = stored.get("result")
            if stored["kind"] == "call_each" and results is not None and len(results) != len(wait["calls"]):
                now = "gives it %d data in place of %d" % (len(wait["calls"]), len(results))
                with self.lock:
                    self._fail(attempt, DIFFERS, mismatch(attempt, stored, now))
            return self._take_turn(work)
        except Leave:
            self._leave(attempt)

    def replayed_attempt(self) -> Attempt | None:
        """The attempt, if a replay would run the caller's code again."""
        attempt = self._attempt() if self.worker.is_in_run() and not in_hook.get() else None
        return None if attempt is None or attempt.outer() else attempt

    def is_replayed(self) -> bool:
        """Whether the caller works for the run, outside of its steps. It begins no attempt."""
        attempt = self.begun_attempt()
        return self.worker.is_in_run() and not (attempt and attempt.outer())

    def begun_attempt(self) -> Attempt | None:
        """None until the code of this attempt uses steps."""
        attempt = self.attempt
        return attempt if attempt and attempt.spec is self.worker.spec else None

    def give_up(self, attempt: Attempt, reason: str = STUCK) -> NoReturn:
        """Fails a replay. By default, the reason is that all threads and tasks are blocked."""
        with self.lock:
            attempt.ending = attempt.ending or final_failure(DIFFERS, reason)
        self._leave(attempt)

    def decline(self, reason: str) -> None:
        """Leaves the run to another version of its task. Returns if none is left, or if no replay comes here."""
        attempt = self.replayed_attempt()
        if attempt and (ending := matching.decline(attempt, reason)):
            with self.lock:
                attempt.ending = attempt.ending or ending
            self._leave(attempt)

    def end(self, returned: bool, outcome: Message) -> Message | None:
        """Forgets the attempt. Returns how it ends, if that is not by the code's own result or exception. It may amend
        `outcome`, which Worker.failure has made of that exception."""
        attempt = self.begun_attempt()
        if attempt is None and returned and "steps" in self.worker.spec:
            attempt = Attempt(self.worker, self.thread)
        if attempt is None:
            self.task = None
            return None

        self.loops.close()
        with self.lock:
            if not self.worker.stop and (not returned or attempt.failures.replayed):
                attempt.jobs.main.is_over = True
                while any(not work.ended and work.thread != threading.get_ident() for work in attempt.working):
                    self.lock.wait()

            if returned:
                self.storage.fail_uncommitted(attempt)
            if "error" in outcome and attempt.ending is None and not self.worker.stop:
                attempt.note_exception(self.worker.errors[-1], outcome)
            if attempt.ending is None and returned and (left := matching.left_at_return(attempt)):
                attempt.ending = final_failure(DIFFERS, mismatch(attempt, left, "returns"))

            self.storage.conclude(attempt)
            self.attempt = None
            self.task = None

        return attempt.ending

    def _in_main_thread(self) -> bool:
        return threading.current_thread() is self.thread

    def _begin(self) -> Attempt:
        self.worker.check_steps()
        return self._attempt()

    def _attempt(self) -> Attempt:
        attempt = self.attempt
        if attempt and attempt.spec is self.worker.spec:  # _leave keeps the lock while hooks and their threads run
            return attempt

        with self.lock:
            if self.attempt is None or self.attempt.spec is not self.worker.spec:  # cleanup may have begun one
                self.attempt = Attempt(self.worker, self.thread)
                if self.task:
                    self.attempt.jobs.owners[self.task] = self.attempt.jobs.main
                starts.follow()
            return self.attempt

    def _find(self, attempt: Attempt, name: str, kind: str, main: bool, function: Any, given: Message) -> Work:
        """Gives a step the name that it has in this run, and looks it up. Only main steps have an order."""
        outer = attempt.outer()
        if outer and outer.thread == threading.get_ident():
            raise RuntimeError("a step cannot have steps or waits within it: call %s outside of it" % kind)

        self.storage.fail_uncommitted(attempt)
        if attempt.ending is not None and not outer:
            raise Leave

        name_in_code = name
        name = matching.follow_rename(attempt, name, function)
        fingerprint = inputs.fingerprint(given)
        use = attempt.expiries.use_of(kind, name, function, given, fingerprint)

        with self.lock:
            first_name = attempt.take_name(name, main)
            if not attempt.reconcile(first_name, kind, use):
                self._fail(attempt, DIFFERS, outdated(kind, first_name))

            name = attempt.expiries.journal_name(first_name)
            stored, other = matching.take(attempt, name, kind, main)
            attempt.count_step(main, is_known=bool(stored) or name in attempt.canceled)
            if other:
                self._fail(attempt, DIFFERS, mismatch(attempt, other, 'comes to %s "%s"' % (kind, name)))

        if attempt.count > STEPS_MAX:
            self._fail(attempt, "TooManySteps", "a run may have %d steps: let it schedule a successor" % STEPS_MAX)
        if stored and main:
            attempt.now = stored["finished"]

        work = Work(self, attempt, first_name, main, stored, use)
        if not stored:
            work.fields["fingerprint"] = fingerprint
        elif changed := inputs.changed(given, fingerprint, stored.get("fingerprint", 0)):
            with self.lock:
                if difference := matching.taken_from_patch(attempt, stored, changed):
                    self._fail(attempt, DIFFERS, difference)
            attempt.warn(CHANGED % (kind, name, changed))

        if main and function is not None:
            self._check_round(work, name_in_code, function, given)
        return work

    def _check_round(self, work: Work, name: str, function: Any, given: Message) -> None:
        """Fails a replay in which a round of a loop would get the result of another."""
        from valstorm._replay.rounds import Round  # a run without steps does not need it

        attempt = work.attempt
        this = Round(name, function, given, work.stored)
        before = attempt.rounds.get(this.site)
        attempt.rounds[this.site] = this
        if this.checksums:
            work.fields["checksums"] = this.checksums

        has_other_code = attempt.spec.get("changes", {}).get("deploy")  # it may pass the same elements in another form
        if not has_other_code and (reason := this.shifted(before)):
            self._fail(attempt, DIFFERS, reason)

    def _after_replay(self, work: Work, pause: Pause) -> Pauses:
        """A new step of a thread waits until the stored ones have returned: one of them may make the code cancel it."""
        for job in work.jobs:
            job.new_steps.add(work)

        if work.jobs and work.fields["thread"]:
            yield from work.attempt.order.catch_up(pause)

    def _start(self, work: Work, function: Callable[..., Any], args: Any, kwargs: Any) -> Any:
        """Begins a new step. Returns what it has to call."""
        attempt = work.attempt
        rehearsal = self.worker.spec.get("rehearsal")
        begin = {**work.fields, "inputs": inputs.inputs(function, args, kwargs)} if rehearsal else work.fields

        with self.lock:
            if attempt.ending is not None and not attempt.outer():
                raise Leave
            if attempt.jobs.main.is_over and work.jobs[1:]:
                raise RuntimeError("execute has ended, so no further step begins")
            attempt.working.add(work)

        try:
            self.storage.store_before(work)
            if self.worker.question(begin=begin).get("stopping") and not attempt.outer():
                self._end(attempt, dict(HANDED_BACK))
        except BaseException:
            self.idle(work)
            raise
        return lambda: None if rehearsal == "dry" else function(*args, **kwargs)

    def finish(self, work: Work, error: BaseException | None) -> bool:
        """Stores the result of a step. If it has failed, the attempt ends: the leader decides on another try. Returns
        False if the error must reach the code."""
        done = error is None or exits_well(error)
        if done:
            try:
                work.result = encode(work.value)
            except BaseException as flaw:
                error = flaw
            else:
                self.storage.store_result(work)
                return True

        attempt = work.attempt
        over = self.worker.stop or self.task and self.task.done()
        if isinstance(error, Canceled) or isinstance(error, asyncio.CancelledError) and over or attempt.outer():
            if done and error:
                raise error
            return False  # an outer step waits for this one, and fails in its place

        is_canceled = work.ended and is_cancellation(error)
        failure = {"error": CANCELED} if is_canceled else self.worker.failure(error, final=done)
        if attempt.order.parallel and not self.worker.stop or is_canceled:  # the attempt may yet time out
            self.worker.question(begin={**work.fields, "error": failure["error"]})

        with self.lock:
            if is_canceled:
                attempt.failures.canceled.append((work.jobs[0], work.fields))
                attempt.expiries.note_cancellation(work.first_name, work.jobs, work.began)
                return False

            attempt.failures.failed.append((work.fields, failure))
            attempt.ending = attempt.ending or dict(HANDED_BACK)  # until Storage.conclude
        raise Leave

    def store_committed(self, work: Work) -> None:
        """The code has committed the writes of a step that has returned."""
        work.attempt.uncommitted = None
        if self.worker.stop:  # the runtime stores nothing more
            return

        try:
            self.storage.store_result(work)
            self._take_turn(work)
        except Leave:
            self._leave(work.attempt)

    def _take_turn(self, work: Work) -> Message:
        self._block(work.attempt, lambda pause: self._turn(work, pause))
        return work.stored

    def _block(self, attempt: Attempt, pauses: Callable[[Pause], Pauses]) -> None:
        """A call without await must not block the tasks whose turns come before it, so it only gives up its turn."""
        pause = self.pause if self.pause.thread is threading.current_thread() else Pause()
        waits = pauses(pause)
        if asyncio._get_running_loop():
            next(waits, None)
            waits.close()
        else:
            pause.block(waits)

    def _turn(self, work: Work, pause: Pause) -> Pauses:
        turn = work.attempt.turns[work.name]
        for job in work.jobs:
            job.last = max(job.last, turn)
            job.new_steps.discard(work)

        yield from work.attempt.order.turn(turn, pause)
        work.note_return()

    async def _end_tasks(self) -> None:
        attempt = self.attempt
        if attempt and not attempt.outer():
            job = attempt.jobs.current()
            job.is_over = True
            await other_tasks(attempt)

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
        if attempt.is_concluded and in_hook.get():  # the thread that has the lock waits for this hook
            raise Leave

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
            if self.attempt is attempt:
                self.storage.conclude(attempt)
                attempt.is_concluded = True
                self.worker.leave(attempt.ending)
        raise Leave
