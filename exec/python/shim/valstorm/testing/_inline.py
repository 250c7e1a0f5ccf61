"""Runs enqueued tasks in the process of a test."""

from __future__ import annotations

import asyncio
import json
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from contextvars import copy_context
from datetime import timedelta
from typing import Any, Callable

from valstorm._tasks import clients
from valstorm._tasks.lifespan import Lifespans
from valstorm.client._entity import _finish
from valstorm.client._network import AsyncNetwork, BlockingNetwork, Network
from valstorm.client._request import Record, Request
from valstorm.client._session import ENDED, Session
from valstorm.testing._files import upload_part
from valstorm.testing._inline_django import atransactions, transactions
from valstorm.testing._inline_queue import Job, Queue
from valstorm.testing._inline_runner import Caller, Runner
from valstorm.testing._loops import keeping_tasks, loops
from valstorm.testing._played import PlayFailed

_POLL = 0.01  # seconds between two looks at a job that another thread runs


class Inline:
    """What `inline` gives. `jobs` has a `Job` for each enqueued task, in order."""

    def __init__(self, eager: bool, lifespans: bool) -> None:
        self._queue = Queue(eager)
        self.jobs: list[Job] = self._queue.jobs

        runner = Runner(self._queue)
        self._blocking = _Session(self._queue, runner, BlockingNetwork(), on_callers_loop=False)
        self._awaitable = _Session(self._queue, runner, AsyncNetwork(), on_callers_loop=not lifespans)

    def run_queued(self) -> None:
        """Runs the jobs that are queued now, such as those with a delay or a transaction."""
        self._queue.release_all()
        _finish(self._blocking.run_due())

    async def arun_queued(self) -> None:
        """Like `run_queued`."""
        self._queue.release_all()
        await self._awaitable.run_due()


@contextmanager
def inline(*, eager: bool = True, check: bool = True, lifespans: bool = False) -> Iterator[Inline]:
    """Within this `with` block, typed tasks run in the test's process, as `play` runs them, and need no node.

    A task runs before `enqueue` returns. With a delay or a transaction, it waits for `Inline.run_queued` or its
    handle's `result`. After `aenqueue`, an async task runs on the caller's event loop.

    - `eager`: with `False`, all tasks wait.
    - `check`: the end of the block raises the error of the first failed job. Give `False` to test failures.
    - `lifespans`: opens each `valstorm.lifespan` for the block. All async tasks then run on the loop of the lifespans.
    """
    tasks = Inline(eager, lifespans)
    with ExitStack() as stack:
        stack.callback(setattr, clients, "stand_in", clients.stand_in)
        clients.stand_in = clients.StandIn(tasks._blocking, tasks._awaitable, tasks._queue.hold)

        if lifespans:
            opened = Lifespans(loops.finish)
            _outside_of_loop(opened.open)
            stack.callback(_outside_of_loop, opened.close)
            stack.enter_context(keeping_tasks())
        yield tasks

    for job in tasks.jobs:
        if check and job.error:
            raise job.error


class _Session(Session):
    """Responds to the requests of tasks and their handles."""

    def __init__(self, queue: Queue, runner: Runner, network: Network, on_callers_loop: bool) -> None:
        self.network = network
        self._queue = queue
        self._runner = runner
        self._on_callers_loop = on_callers_loop

    async def run_due(self) -> None:
        caller = Caller(asyncio.get_running_loop(), threading.current_thread()) if self._on_callers_loop else None
        databases = await atransactions() if isinstance(self.network, AsyncNetwork) else transactions()
        await self.network.blocking(lambda: _outside_of_loop(lambda: self._runner.run_due(caller, databases)))

    async def enqueue(self, request: Request) -> Record:
        if request.verb == "item.upload":
            return upload_part(request.fields)

        job = self._queue.add(json.loads(request.body))
        await self.run_due()
        return job._record()

    async def wait(self, run: Any, timeout: str | float | timedelta | None) -> Record:
        job = self._queue.get(run["id"])
        if self._runner.is_calling():
            raise PlayFailed("a task waits for the handle of %s, which can block all workers: use call" % job.task)

        self._queue.release(job)
        await self.run_due()
        while job.status not in ENDED:
            await self.network.sleep(_POLL)
        return job._record()

    async def _send(self, request: Request, end: float = 0) -> Record:
        job = self._queue.get(request.fields["id"])
        if request.verb == "item.cancel":
            self._queue.cancel(job, request.fields["reason"])
        return job._record()


def _outside_of_loop(work: Callable[[], None]) -> None:
    """In an async test, the event loop occupies this thread."""
    if asyncio._get_running_loop() is None:
        work()
        return

    context = copy_context()
    with ThreadPoolExecutor(1) as pool:
        pool.submit(lambda: context.run(work)).result()
