"""The tasks of an application in a worker with runs_per_worker."""

from __future__ import annotations

import asyncio
import resource
import traceback
from functools import partial
from typing import Any

from valstorm import _sentry_support
from valstorm._application import Application
from valstorm._tasks.lifespan import Lifespans

from belfry_shim.loop.channel import Message, RunChannel
from belfry_shim.loop.hooks import call_between_hooks
from belfry_shim.loop.run import LoopRun
from belfry_shim.loop.worker import LoopWorker, NotAsync
from belfry_shim.process import outcome
from belfry_shim.process.channel import Channel
from belfry_shim.process.last_stacks import LastStacks
from belfry_shim.reporting.capture import Capture
from belfry_shim.task_worker import EXIT_RETIRED, WorkerCrashed

FILES_PER_RUN = 4  # the runtime has the same number
SPARE_THREADS = 32  # besides one for each run, since DNS lookups and aenqueue need the same thread pool


class TaskCode:
    """See loop_worker.Code."""

    def __init__(self, app: Application, description: Message) -> None:
        self._app = app
        self._async = {task["name"] for task in description["tasks"] if task.get("is_async")}

    def open(self, loop: asyncio.AbstractEventLoop) -> None:
        self._app.start_worker()
        self._lifespans = Lifespans(loop.run_until_complete)
        self._lifespans.open()

    def load(self, first: LoopRun) -> None:
        pass

    def is_current(self) -> bool:
        return self._lifespans.are_open()

    async def call(self, run: LoopRun) -> Any:
        name = run.spec["task"]
        if name not in self._async:
            raise NotAsync(name)

        try:
            return await call_between_hooks(run, partial(self._app.run, name, run.spec.pop("data") or {}))
        except SystemExit as error:
            raise WorkerCrashed("the task has called sys.exit(%r): return or raise instead" % error.code) from error

    def describe(self, error: BaseException) -> Message:
        return dict(outcome.describe(error, None, None))

    def close(self) -> int:
        for stop in (self._lifespans.close, self._app.stop_worker, _sentry_support.flush):
            try:
                stop()
            except Exception:
                traceback.print_exc()
        return EXIT_RETIRED


def main(fds: tuple[int, int, int, int], capture: Capture, app: Application, description: Message, runs: int) -> None:
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(soft + FILES_PER_RUN * runs, hard), hard))

    channel = Channel(*fds)
    LastStacks(fds[3])
    output = RunChannel(channel)
    capture.attach(output, output.in_background)

    code = TaskCode(app, description)
    worker = LoopWorker(channel, capture, code, runs + SPARE_THREADS)
    code.open(worker.loop)

    channel.send(hello="")
    worker.serve()
