"""A stored function in a worker with runs_per_worker."""

from __future__ import annotations

import inspect
import marshal
import os
import sys
from functools import partial
from typing import Any, Callable

from valstorm._run import run as valstorm_run
from valstorm._tasks.scope import run_in_scope
from valstorm.models import User

from belfry_shim.code.function import Function, Sources
from belfry_shim.code.packages import adopt
from belfry_shim.isolation.hints import Hints
from belfry_shim.loop.channel import Message, RunChannel
from belfry_shim.loop.hooks import call_between_hooks
from belfry_shim.loop.run import LoopRun
from belfry_shim.loop.worker import LoopWorker, NotAsync
from belfry_shim.process import limits, outcome
from belfry_shim.process.channel import Channel
from belfry_shim.process.imported import Imported, now
from belfry_shim.process.last_stacks import LastStacks
from belfry_shim.process.shutdown import call_excepthook
from belfry_shim.reporting.capture import Capture


class StoredCode:
    """See loop_worker.Code."""

    def __init__(
        self, output: RunChannel, hints: Hints, packages: str, process_limit: int,
        sandbox_is_current: Callable[[], bool],
    ) -> None:
        self._output = output
        self._hints = hints
        self._packages = packages
        self._process_limit = process_limit
        self._sandbox_is_current = sandbox_is_current
        self._imported = Imported(packages)
        self._sources = Sources()
        self._load_error: BaseException | None = None  # all runs that the worker has got fail with it

    def load(self, first: LoopRun) -> None:
        spec = first.spec
        self._function: Any = Function(spec["function_name"], spec["function_version"], spec["code"], False)
        self._loaded_at = now()
        sys.argv = [self._function.name]

        self._output.loading = first
        valstorm_run._spec = spec
        try:
            self._load(spec)
        except BaseException as error:
            self._load_error = error
            self._load_traceback = error.__traceback__
        self._output.loading = None
        valstorm_run._spec = {}

    def _load(self, spec: Message) -> None:
        limits.memory(spec["memory_limit"], self._process_limit)
        if self._packages:
            adopt(self._packages)

        self._sources.write(spec.get("files"))
        self._function.load(self._sources)
        if not _is_async(self._function.execute):
            raise NotAsync("execute")

    def is_current(self) -> bool:
        are_known = self._imported.keep(self._loaded_at, self._sources.directory)
        return bool(are_known and self._imported.current() and self._sandbox_is_current())

    async def call(self, run: LoopRun) -> Any:
        if self._load_error:
            run.answer["retired"] = "failure"
            raise self._load_error.with_traceback(self._load_traceback)

        user = getattr(User, "_of")(marshal.loads(run.spec["user"]))
        execute = partial(self._function.execute, user, **run.spec.pop("data") or {})

        try:
            return await run_in_scope(partial(call_between_hooks, run, execute), is_async=True)
        except Exception as error:
            call_excepthook(error)
            raise

    def describe(self, error: BaseException) -> Message:
        return dict(outcome.describe(error, self._function.filename, self._hints))

    def close(self) -> int:
        return 0


def _is_async(execute: Any) -> bool:
    """Also true for a plain wrapper around an async function, and for an object with an async __call__."""
    candidates = (inspect.unwrap(execute, stop=inspect.iscoroutinefunction), execute.__call__)
    return any(map(inspect.iscoroutinefunction, candidates))


def main(
    fds: list[int], why: str, hints: Hints, packages: str, process_limit: int, sandbox_is_current: Callable[[], bool]
) -> None:
    channel = Channel(*fds)
    channel.send(hello=why)
    if why:
        os._exit(1)

    LastStacks(fds[3])
    output = RunChannel(channel)
    code = StoredCode(output, hints, packages, process_limit, sandbox_is_current)

    threads = max(1, process_limit // 2)
    LoopWorker(channel, Capture(output, output.in_background), code, threads).serve()
