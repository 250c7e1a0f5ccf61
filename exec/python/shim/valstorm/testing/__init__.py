"""Runs a function in a test, on a simulated clock and without a node. See `belfry docs testing.md`.

    played = play("campaign.py", {"email": "ann@example.com"}, signals=["replied"])
    assert list(played.steps) == ["hello", "wait for replied"]

`FakeClient` replaces a client in the tests of a web application, and `inline` runs the typed tasks that it enqueues.
"""

from __future__ import annotations

import asyncio
import os
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from datetime import datetime, timezone
from types import ModuleType
from typing import Any, Callable

from valstorm._tasks.task import Task
from valstorm.models import User
from valstorm.testing._client import Enqueued, FakeAsyncClient, FakeClient
from valstorm.testing._code import Code
from valstorm.testing._failure import failure_of
from valstorm.testing._files import file
from valstorm.testing._inline import Inline, inline
from valstorm.testing._inline_queue import Job
from valstorm.testing._leader import Leader
from valstorm.testing._library_tasks import library_task
from valstorm.testing._played import Item, Played, PlayFailed, Send, Step
from valstorm.testing._real_run import worker_for
from valstorm.testing._worker import Worker

__all__ = [
    "Enqueued", "FakeAsyncClient", "FakeClient", "Inline", "Item", "Job", "PlayFailed", "Played", "Send", "Step",
    "file", "inline", "play",
]


def play(
    function: ModuleType | Callable[..., Any] | str | os.PathLike[str],
    data: Mapping[str, Any] | None = None,
    *,
    user: User | str = "admin",
    signals: Iterable[str | Send] = (),
    results: Mapping[str, Any] | None = None,
    max_attempts: int = 1,
    key: str | None = None,
    start: datetime | None = None,
    started_by: str | None = None,
    work_id: str | None = None,
    retry_on: Sequence[type[BaseException] | str] | None = None,
    no_retry_on: Sequence[type[BaseException] | str] | None = None,
    failure: BaseException | None = None,
    run: Mapping[str, Any] | None = None,
    was: Mapping[str, str] | None = None,
) -> Played:
    """Plays one run to its end, and replays it before and after each step, as after a crash. Steps really run, once.

    - `function`: the path of a file, a module, or an `execute` function, which may be `async`. A file and the modules
      in its `include` are loaded again for each replay. A module keeps its globals and your mocks, so only a path
      reveals code that relies on a global that a step has set. It may also be a `Task`.
    - `data`: the keyword arguments of `execute`.
    - `user`: its `current_user`, as an id or a `User`.
    - `signals`: the signals that the run receives: names, or a `Send` for a signal with data, a user or a time.
    - `results`: for the name of each called function, its result: a value, an exception, or a function that takes the
      data as keywords. `lambda **data: play("mail.py", data).result` plays the called function.
    - `max_attempts`: as in the function's `retry` setting, with the default backoff.
    - `key`: the idempotency key of the run.
    - `start`: the time at which the simulated clock starts. Defaults to now.
    - `started_by`: the value of `valstorm.run.started_by`. Defaults to the id of `user`.
    - `work_id`: the value of `valstorm.run.work_id`. Defaults to a new one. Give two plays the same to test a rerun.
    - `retry_on` and `no_retry_on`: exception classes or their names. Default to the settings of the task or the file.
    - `failure`: the exception that `valstorm.run.failure` describes, to test a failure handler. With a
      `TimeoutError`, its `may_be_done` is true. Its `work_id` is that of the play.
    - `run`: a real run, as `run.get` returns it. `play` then only checks that the code comes to that run's steps and to
      its wait. It stops there, and executes no step. `function` may then also be a task of Celery or Django.
    - `was`: with `run`, the former name of each renamed task that the code calls, by its new name.

    Raises `PlayFailed` if a replay differs, or if the run cannot end.
    """
    __tracebackhide__ = True  # pytest shows the line of the test
    if run is not None:
        if data is not None or signals or failure is not None:
            raise TypeError("a real run has its own data, signals and failure: leave them out")
        code = Code(function._definition if isinstance(function, Task) else library_task(function) or function)
        return _play(worker_for(code, run, user, results or {}, was or {}))

    if isinstance(signals, (str, Send)):
        raise TypeError("signals must be a list: write signals=[%r]" % (signals,))
    if not isinstance(data, (Mapping, type(None))):
        raise TypeError("data must be a dict of arguments, not %s" % type(data).__name__)
    if not isinstance(failure, (BaseException, type(None))):
        raise TypeError('failure must be an exception, such as OSError("down"), not %.100r' % (failure,))
    user = User(id=user) if isinstance(user, str) else user
    sent = [Send(signal) if isinstance(signal, str) else signal for signal in signals]
    leader = Leader(start or datetime.now(timezone.utc), user.id, sent, results or {}, max_attempts, started_by)
    leader.work_id = work_id or leader.work_id

    if isinstance(function, Task):
        code = Code(function._definition)
        data = function._definition.contract.data_of(data or {})
    else:
        code = Code(function)

    code.set_retry_classes({"retry_on": retry_on, "no_retry_on": no_retry_on})
    if failure is not None:
        leader.handles = failure_of(failure, "failed", None, leader)

    return _play(Worker(code, dict(data or {}), user, key, leader))


def _play(worker: Worker) -> Played:
    __tracebackhide__ = True
    if asyncio._get_running_loop() is None:
        return worker.play()
    with ThreadPoolExecutor(1) as pool:  # an async test: its loop occupies this thread
        context = copy_context()
        return pool.submit(lambda: context.run(worker.play)).result()
