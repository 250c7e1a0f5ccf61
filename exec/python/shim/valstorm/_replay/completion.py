"""Replaces the calls of concurrent.futures and asyncio whose answers depend on timing, for code with steps.

Within a step and outside of a run, these call Python's own. Questions of libraries are not stored: a library may ask
them only in the first run of a process, or about its own connections."""

from __future__ import annotations

import asyncio
import re
import sys
from concurrent import futures
from concurrent.futures import ALL_COMPLETED, FIRST_COMPLETED, FIRST_EXCEPTION
from contextlib import closing
from functools import cache, wraps
from typing import Any, Callable, Iterable, Iterator

from valstorm import _steps
from valstorm._own_code import is_library_file, is_own_file
from valstorm._replay import starts
from valstorm._replay.attempt import Attempt
from valstorm._replay.expiries import carrying
from valstorm._replay.pause import Pause
from valstorm._replay.timeouts import Timeout
from valstorm._replay.watch import Watch

_CONDITIONS = (ALL_COMPLETED, FIRST_COMPLETED, FIRST_EXCEPTION)
_NEVER = 1e9  # seconds

_wait: Any = futures.wait
_as_completed: Any = futures.as_completed
_wait_for_tasks: Any = asyncio.wait
_tasks_as_completed: Any = asyncio.as_completed
_wait_for: Any = asyncio.wait_for
_replacements: dict[int, Any] = {}  # by the id of Python's own


def install_for(sources: Iterable[str]) -> None:
    """Call it before the code loads, which may import the names. Code without steps keeps Python's own."""
    if any("valstorm" in text and re.search(r"\bstep\b|\.astep\b", text) for text in sources):
        install()


@cache
def install() -> None:
    starts.follow()
    setattr(futures.Future, "done", _asking_done(futures.Future.done))
    setattr(futures.Future, "result", _asking_in_time(futures.Future.result))
    setattr(futures.Future, "exception", _asking_in_time(futures.Future.exception))

    _replacements.update({
        id(_wait): wait, id(_as_completed): as_completed, id(_wait_for): wait_for,
        id(_wait_for_tasks): wait_for_tasks, id(_tasks_as_completed): tasks_as_completed,
        id(asyncio.run): _letting_steps_end(asyncio.run),
    })
    for name in vars(asyncio).keys() & {"timeout", "timeout_at"}:
        _replacements[id(getattr(asyncio, name))] = _stored_timeout(getattr(asyncio, name))

    replace_in(vars(futures))
    replace_in(vars(asyncio))


def replace_in(namespace: dict[str, Any]) -> None:
    namespace.update({name: _replacements[id(v)] for name, v in namespace.items() if id(v) in _replacements})


class OrderedSet(set["Any"]):
    """A set that gives its first elements in their order, so that done.pop() is the same in each replay."""

    def __init__(self, elements: Iterable[Any] = ()) -> None:
        self._places = {element: place for place, element in enumerate(elements)}
        super().__init__(self._places)

    def __iter__(self) -> Iterator[Any]:
        return iter(sorted(super().__iter__(), key=lambda element: self._places.get(element, len(self._places))))

    def pop(self) -> Any:
        for first in self:
            self.remove(first)
            return first
        return super().pop()  # raises


def wait(fs: Iterable[Any], timeout: float | None = None, return_when: str = ALL_COMPLETED) -> Any:
    attempt = starts.replayed_attempt()
    if attempt is None or return_when not in _CONDITIONS:
        return _wait(fs, timeout, return_when)

    with closing(Watch(attempt, fs, timeout, Pause())) as watch:
        watch.pause.block(watch.choose(return_when, _is_recorded()))
    return futures._base.DoneAndNotDoneFutures(OrderedSet(watch.taken), OrderedSet(watch.left))


def as_completed(fs: Iterable[Any], timeout: float | None = None) -> Iterator[Any]:
    return _completed(fs, timeout, _is_recorded())  # a library such as tqdm may be what iterates


def _completed(fs: Iterable[Any], timeout: float | None, record: bool) -> Iterator[Any]:
    attempt = starts.replayed_attempt()
    if attempt is None:
        yield from _as_completed(fs, timeout)
        return

    with closing(Watch(attempt, fs, timeout, Pause())) as watch:
        del fs  # as Python's own, it keeps no future that it has given
        count = len(watch.left) + len(watch.taken)
        while watch.left or watch.taken:
            if not watch.taken:
                watch.pause.block(watch.choose(FIRST_COMPLETED, record))
            if not watch.taken:
                message = "%d (of %d) futures unfinished" % (len(watch.left), count)
                raise carrying(futures.TimeoutError(message), watch.expiry)
            yield watch.taken.popleft()


async def wait_for_tasks(
    fs: Any, *, timeout: float | None = None, return_when: str = ALL_COMPLETED, **older: Any
) -> Any:
    attempt = starts.replayed_attempt()
    if attempt and _is_collection(fs) and return_when in _CONDITIONS and not older:
        fs = list(fs)
        if fs and all(map(asyncio.isfuture, fs)):
            record = _is_recorded()
            with closing(Watch(attempt, fs, timeout, Pause(asyncio.get_running_loop()))) as watch:
                await asyncio.sleep(0)  # as in Python's own, other tasks run even if the wait is over at once
                await watch.pause.suspend(watch.choose(return_when, record))
            return OrderedSet(watch.taken), OrderedSet(watch.left)

    return await _wait_for_tasks(fs, timeout=timeout, return_when=return_when, **older)


def tasks_as_completed(fs: Any, *, timeout: float | None = None, **older: Any) -> Any:
    loop = asyncio._get_running_loop()
    attempt = starts.replayed_attempt()
    if not (attempt and loop and _is_collection(fs)) or older:
        return _tasks_as_completed(fs, timeout=timeout, **older)

    tasks = map(asyncio.ensure_future, dict.fromkeys(fs))
    return CompletedTasks(Watch(attempt, tasks, timeout, Pause(loop)), _is_recorded())


class CompletedTasks:
    """Gives awaitables of the results with "for", and the tasks with "async for"."""

    def __init__(self, watch: Watch, record: bool) -> None:
        self._watch = watch
        self._record = record
        self._turns = iter(range(len(watch.left) + len(watch.taken)))
        self._lock = asyncio.Lock()  # code may await several results at once

    def __iter__(self) -> CompletedTasks:
        return self

    def __next__(self) -> Any:
        next(self._turns)
        return self._result()

    async def __aiter__(self) -> Any:
        for _ in self._turns:
            yield await self._task()

    async def _result(self) -> Any:
        return (await self._task()).result()

    async def _task(self) -> Any:
        async with self._lock:
            if not self._watch.taken:
                await self._watch.pause.suspend(self._watch.choose(FIRST_COMPLETED, self._record))
            if not self._watch.taken:
                raise carrying(asyncio.TimeoutError(), self._watch.expiry)
            return self._watch.taken.popleft()


async def wait_for(fut: Any, timeout: float | None, **older: Any) -> Any:
    attempt = starts.replayed_attempt() if timeout is not None and timeout > 0 and not older else None
    if attempt is None or timeout is None or not _is_recorded():
        return await _wait_for(fut, timeout, **older)

    limit = Timeout(attempt, asyncio.get_running_loop().time() + timeout)
    jobs = attempt.jobs
    caller = jobs.current()

    async def limited() -> Any:
        jobs.owners[asyncio.current_task()] = caller
        async with limit:
            return await fut

    return await _wait_for(limited(), _NEVER)  # before Python 3.12 it starts a task, whose steps are not main steps


def _stored_timeout(timeout: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(timeout)
    def stored(*args: Any, **kwargs: Any) -> Any:
        own = timeout(*args, **kwargs)
        attempt = _is_recorded() and asyncio._get_running_loop() and starts.replayed_attempt()
        return Timeout(attempt, own.when()) if attempt else own

    return stored


def _asking_done(done: Callable[[Any], bool]) -> Callable[[Any], bool]:
    @wraps(done)
    def ask(future: Any) -> bool:
        attempt = is_own_file(sys._getframe(1).f_code.co_filename) and starts.replayed_attempt()
        return bool(_watch_one(attempt, future, 0).taken) if attempt else done(future)

    return ask


def _asking_in_time(get: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(get)
    def ask(future: Any, timeout: float | None = None) -> Any:
        try:
            attempt = timeout is not None and _is_recorded() and starts.replayed_attempt()
            if attempt:
                _await_in_time(attempt, future, timeout)
            return get(future, timeout)
        finally:
            del future  # its exception refers to this frame

    return ask


def _letting_steps_end(run: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(run)
    def run_steps(main: Any, **options: Any) -> Any:
        if asyncio.iscoroutine(main) and not asyncio._get_running_loop() and starts.replayed_attempt():
            main = _steps._running().let_steps_end(main)
        return run(main, **options)

    return run_steps


def _await_in_time(attempt: Attempt, future: Any, timeout: float | None) -> None:
    watch = _watch_one(attempt, future, timeout)
    if not watch.taken:
        raise carrying(futures.TimeoutError(), watch.expiry)


def _watch_one(attempt: Attempt, future: Any, timeout: float | None) -> Watch:
    with closing(Watch(attempt, [future], timeout, Pause())) as watch:
        watch.pause.block(watch.choose(ALL_COMPLETED, record=True, follow_journal=False))
    return watch


def _is_recorded() -> bool:
    """Whether the caller's caller is not a library. It may be Python's own, such as Executor.map with a timeout."""
    return not is_library_file(sys._getframe(2).f_code.co_filename)


def _is_collection(fs: object) -> bool:
    return not asyncio.isfuture(fs) and not hasattr(fs, "__await__")
