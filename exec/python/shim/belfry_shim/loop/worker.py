"""A worker with runs_per_worker: each run is a task on one event loop.

The loop has the main thread, so that a signal can interrupt it. Another thread reads the requests, so that a blocked
loop gets its answers.
"""

from __future__ import annotations

import asyncio
import os
import sys
import threading
import traceback
from collections import deque
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from contextvars import Context, copy_context
from functools import partial
from time import time_ns
from typing import Callable, NoReturn

from valstorm import _attempt, _host, _json, _large, _sentry_support, _steps
from valstorm._groups import has_any
from valstorm._run import current, run as valstorm_run
from valstorm._stop import Canceled, TimedOut

from belfry_shim.code.kinds import Code, Declined, Job, take_user
from belfry_shim.code.scope import Scope
from belfry_shim.loop.channel import Message, Questions, RunChannel
from belfry_shim.loop.monitor import Monitor, awaits_of
from belfry_shim.loop.run import LoopRun, RunLoop, current_run, follow_work
from belfry_shim.loop.stop import cancel_rest_of_gather, stop
from belfry_shim.process import outcome
from belfry_shim.process.channel import Channel
from belfry_shim.process.imported import now
from belfry_shim.process.service_signals import ServiceSignals
from belfry_shim.process.shutdown import shut_down
from belfry_shim.reporting import tracing
from belfry_shim.reporting.capture import Capture, NoInput
from belfry_shim.reporting.progress import Reporter, Timer

THREADS_MAX = 1000  # of asyncio.to_thread; each may ask a question, and the runtime takes 1,024 at once


class NotAsync(_json.OwnError):
    """The argument is the name of the function."""

    def __str__(self) -> str:
        return "%s is not async, which runs_per_worker needs: write async def, or remove that setting" % self.args[0]


class StepsUnavailable(RuntimeError):
    """A wait would skip `finally`, and so keep locks that other runs need."""


class NoSteps:
    """Stands in for Steps."""

    def replayed_attempt(self) -> None:
        pass

    def step_name(self) -> str:
        return ""

    def patched(self, name: str) -> bool:
        return True  # no run has finished a step

    def __getattr__(self, name: str) -> NoReturn:
        raise _attempt.mark_final(StepsUnavailable(_steps._UNAVAILABLE))


class LoopWorker:
    def __init__(self, channel: Channel, output: RunChannel, capture: Capture, code: Code, threads: int) -> None:
        self.loop = RunLoop()
        self._channel = channel
        self._output = output
        self._capture = capture
        self._code = code
        self._questions = Questions(channel)
        self._monitor = Monitor(channel)
        self._signals = ServiceSignals()
        self._progress_timer = Timer()

        self._loaded_at = now()
        self._load_error: BaseException | None = None  # all runs that the worker has got fail with it
        self._runs: dict[int, LoopRun] = {}
        self._common: Message = {}  # the fields of the last spec
        self._context = Context()  # what the top level has set; each run gets a copy
        self._inbox: deque[Callable[[], object]] = deque()  # from the reader to the loop
        self._is_woken = False
        self._is_current = True
        self._is_closed = False
        self._stoppers: set[asyncio.Task[None]] = set()  # the loop keeps only weak references

        self.loop.set_default_executor(ThreadPoolExecutor(min(threads, THREADS_MAX), "asyncio"))
        self._install()

    def _install(self) -> None:
        self._set_loop()
        follow_work()
        self._capture.end(background=True)  # the streams keep no unfinished line, which another run would continue
        self._capture.begin()

        setattr(sys, "stdin", NoInput())
        _host.current = _host.Host(
            schedule=self._questions.schedule, enqueuer=self._questions, transfer=self._questions.transfer,
            steps=NoSteps(), progress=self._report_progress, warn=self._capture.warn,
        )

    def _set_loop(self) -> None:
        if sys.version_info < (3, 14):  # subprocesses need the policy's child watcher, and uvloop's policy has none
            asyncio.set_event_loop_policy(None)
        asyncio.set_event_loop(self.loop)

    def _report_progress(self, done: float, total: float | None, note: str) -> None:
        run = current_run()
        if run and self._channel.is_ours():
            run.progress.report(done, total, note)

    def serve(self) -> NoReturn:
        if request := self._channel.receive():
            first = self._accept(request)
            if not first.job.is_loaded:
                self._load(first)
            self._run_loop(first)

        shut_down(False, self._capture.warn, first=self._code.close)
        self._capture.flush(last=True)
        os._exit(self._code.exit_status)

    def _load(self, first: LoopRun) -> None:
        sys.argv = [first.job.name]
        self._output.loading = first
        valstorm_run._spec = first.spec

        try:
            self._code.set_up(first.spec)
            self._code.load(first.job)
            if not first.job.is_async:
                raise _attempt.mark_final(NotAsync("execute"))
        except BaseException as error:
            self._load_error = error
            self._load_traceback = error.__traceback__

        self._output.loading = None
        valstorm_run._spec = {}

    def _run_loop(self, first: LoopRun) -> None:
        self._context = copy_context()
        self._set_loop()  # the top level may have called asyncio.run or uvloop.install
        self._monitor.start()
        self._channel.send(loaded=time_ns(), sentry=_sentry_support.is_active())

        self._post(partial(self._begin, first))
        while self._channel.has_arrived() and (request := self._channel.receive()):  # such as a timeout during the load
            self._dispatch(request)
        threading.Thread(target=self._read, name="belfry-reader", daemon=True).start()

        while not self._is_closed:
            with suppress(SystemExit, KeyboardInterrupt):  # of a task, which passes it on to its run, too
                self.loop.run_forever()

    # The reader's thread:

    def _read(self) -> None:
        try:
            while request := self._channel.receive():
                self._dispatch(request)
        except BaseException:
            traceback.print_exc()
            os._exit(70)

        self._post(self._close)

    def _dispatch(self, request: Message) -> None:
        if "run" in request:
            self._post(partial(self._begin, self._accept(request)))
        elif "scheduled" in request:
            self._questions.answer(request["question"], request["scheduled"])
        elif run := self._runs.get(request["of"]):
            run.kill_after = request.get("kill_after_ms", 0) / 1000
            run.stop = TimedOut if request["stop"] == "timeout" else Canceled
            self._post(partial(self._start_stopper, run))
            self._questions.interrupt(run, run.stop(run.stop.__doc__))

    def _accept(self, request: Message) -> LoopRun:
        if "spec" in request:
            self._common = request["spec"]
            take_user(self._common)
            self._job: Job = self._code.select(self._common)

        spec = {**self._common, **request["run"], "deadline": request.get("deadline")}
        send = partial(self._channel.send, of=request["of"])

        run = LoopRun(request["of"], self._job, spec, Reporter(send, self._channel.has_room, self._progress_timer))
        self._runs[run.number] = run
        return run

    def _post(self, work: Callable[[], object]) -> None:
        """Wakes the loop once for many requests, because each system call gives the GIL away for milliseconds."""
        self._inbox.append(work)
        if not self._is_woken:
            self._is_woken = True
            self.loop.call_soon_threadsafe(self._empty_inbox)

    # The loop's thread:

    def _empty_inbox(self) -> None:
        self._is_woken = False
        while self._inbox:
            self._inbox.popleft()()

    def _close(self) -> None:
        self._is_closed = True
        self.loop.stop()

    def _begin(self, run: LoopRun) -> None:
        if self._is_current and run.number > 1:
            self._is_current = not self._code.end_run(self._loaded_at) and self._code.is_current()
        if not self._is_current or run.job.is_script and run.number > 1:
            run.answer.update(outdated=True, retired="fresh" if run.job.is_script else "changed")
            self._answer(run)
            return

        if not self._monitor.busy.is_set():
            self._monitor.busy.set()
        self._signals.received = False

        context = self._context.copy()
        context.run(current.set, run)
        run.task = context.run(self.loop.create_task, self._attempt(run), name=run.spec["run"])
        run.task.add_done_callback(lambda _: self._end_task(run))

    async def _attempt(self, run: LoopRun) -> None:
        if run.stop:
            return

        run.answer["began"] = run.spec["began"] = time_ns()
        run.span = tracing.begin(run.spec)

        scope = Scope(run.job)
        try:
            await scope.aopen()
            run.result = await self._call(run)
        except GeneratorExit:
            raise
        except BaseException as error:
            self._fail(run, scope, error)

        if not self._channel.is_ours():  # a fork has returned from the function
            os._exit(0)

        try:
            await scope.aclose()
        except Exception:  # the work is done, so the run keeps its outcome
            run.answer["retired"] = "leftovers"

    async def _call(self, run: LoopRun) -> bytes:
        job = run.job
        if self._load_error:
            run.answer["retired"] = "failure"
            raise self._load_error.with_traceback(self._load_traceback)

        if _large.needs_restoring(run.spec):
            run.spec["data"] = await asyncio.to_thread(_large.restored, run.spec["data"])

        call = job.bind(run.spec)
        if not job.is_async:
            raise _attempt.mark_final(NotAsync(job.name))

        try:
            return await _attempt.acall(call, run.hooks, partial(cancel_rest_of_gather, run))
        except SystemExit as error:
            job.check_exit(error)
            raise

    def _fail(self, run: LoopRun, scope: Scope, error: BaseException) -> None:
        if _attempt.completes(error):
            run.result = b"null"
            return
        if has_any(error, MemoryError):
            run.answer["retired"] = "failure"

        if run.stop and isinstance(error, asyncio.CancelledError):
            error = run.stop(run.stop.__doc__).with_traceback(error.__traceback__)
        elif isinstance(error, Declined):
            run.done = error.outcome
        else:
            run.answer["stderr"] = outcome.captured(error)
            run.done = {**self._code.describe(error), **_attempt.outcome_of(error)}
            if not run.stop:
                _attempt.explain_retry(error)

        if self._channel.is_ours():
            scope.report([error], run.done, run.stop, run.answer.get("hung", ""))
            run.answer["reported"] = run.stop is not Canceled

    def _end_task(self, run: LoopRun) -> None:
        if run.stop:
            return  # its stopper answers

        if run.result is None and not run.done:  # other code has canceled the task before its first step
            run.done = self._code.describe(asyncio.CancelledError())
        self._answer(run)

    def _start_stopper(self, run: LoopRun) -> None:
        if not run.ended:
            stopper = self.loop.create_task(self._stop(run))
            self._stoppers.add(stopper)
            stopper.add_done_callback(self._stoppers.discard)

    async def _stop(self, run: LoopRun) -> None:
        if run.stop is TimedOut and "hung" not in run.answer:
            run.answer["hung"] = awaits_of(run)

        await stop(run, self._channel)
        self._answer(run)

    def _answer(self, run: LoopRun) -> None:
        run.ended = True
        del self._runs[run.number]
        if not self._runs:
            self._monitor.busy.clear()

        run.progress.end()
        if run.span:
            run.span.end(run.done, run.stop)

        done = {**run.done, "signaled": self._signals.received}
        self._channel.send(of=run.number, **run.answer, done=done, raw=run.result and (b"result", run.result))
        run.result = None  # a connection that the run has opened keeps the run in memory
        vars(run).pop("task", None)  # its context refers to the run, so both would wait for a garbage collection
