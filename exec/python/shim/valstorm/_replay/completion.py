"""as_completed and wait of concurrent.futures and asyncio, for code with steps.

Python's own give futures that are done already in the order of a set, and as many as happen to be done. A replay could
not repeat that. Within a step and outside of a run, these call Python's own."""

from __future__ import annotations

import asyncio
import re
from concurrent import futures
from contextlib import closing
from functools import cache

from valstorm import _steps
from valstorm._replay.jobs import follow_jobs, follow_timeouts
from valstorm._replay.pause import Pause
from valstorm._replay.watch import Watch

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable, Iterator

_CONDITIONS = (futures.ALL_COMPLETED, futures.FIRST_COMPLETED, futures.FIRST_EXCEPTION)

_wait: Any = futures.wait
_as_completed: Any = futures.as_completed
_wait_for_tasks: Any = asyncio.wait
_tasks_as_completed: Any = asyncio.as_completed


def install_for(sources: Iterable[str]) -> None:
    """Call it before the code loads, which may import the names. Code without steps keeps Python's own."""
    if any("valstorm" in text and re.search(r"\bstep\b", text) for text in sources):
        install()


@cache
def install() -> None:
    follow_jobs()
    follow_timeouts()
    replace_in(vars(futures))
    replace_in(vars(asyncio))


def replace_in(namespace: dict[str, Any]) -> None:
    ours = {
        id(_wait): wait, id(_as_completed): as_completed,
        id(_wait_for_tasks): wait_for_tasks, id(_tasks_as_completed): tasks_as_completed,
    }
    namespace.update({name: ours[id(value)] for name, value in namespace.items() if id(value) in ours})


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


def wait(fs: Iterable[Any], timeout: float | None = None, return_when: str = futures.ALL_COMPLETED) -> Any:
    watch = _watch(fs, timeout) if return_when in _CONDITIONS else None
    if watch is None:
        return _wait(fs, timeout, return_when)

    with closing(watch):
        watch.pause.block(watch.wait(return_when))
    return futures._base.DoneAndNotDoneFutures(OrderedSet(watch.taken), OrderedSet(watch.left))


def as_completed(fs: Iterable[Any], timeout: float | None = None) -> Iterator[Any]:
    watch = _watch(fs, timeout)
    if watch is None:
        yield from _as_completed(fs, timeout)
        return

    del fs  # as Python's own, it keeps no future that it has given
    count = len(watch.left)
    with closing(watch):
        while watch.left:
            watch.pause.block(watch.take_next())
            if not watch.taken:
                raise futures.TimeoutError("%d (of %d) futures unfinished" % (len(watch.left), count))
            yield watch.taken.pop()


async def wait_for_tasks(
    fs: Any, *, timeout: float | None = None, return_when: str = futures.ALL_COMPLETED, **older: Any
) -> Any:
    watch = None
    if _is_collection(fs) and return_when in _CONDITIONS and not older:
        fs = list(fs)
        if fs and all(map(asyncio.isfuture, fs)):
            watch = _watch(fs, timeout, asyncio.get_running_loop())
    if watch is None:
        return await _wait_for_tasks(fs, timeout=timeout, return_when=return_when, **older)

    with closing(watch):
        await asyncio.sleep(0)  # as in Python's own, other tasks run even if the wait is over at once
        await watch.pause.suspend(watch.wait(return_when))
    return OrderedSet(watch.taken), OrderedSet(watch.left)


def tasks_as_completed(fs: Any, *, timeout: float | None = None, **older: Any) -> Any:
    loop = asyncio._get_running_loop()
    if loop and _is_collection(fs) and not older:
        fs = dict.fromkeys(fs)
        watch = _watch(map(asyncio.ensure_future, fs), timeout, loop)
        if watch:
            return CompletedTasks(watch)

    return _tasks_as_completed(fs, timeout=timeout, **older)


class CompletedTasks:
    """Gives awaitables of the results with "for", and the tasks with "async for"."""

    def __init__(self, watch: Watch) -> None:
        self._watch = watch
        self._count = len(watch.left)
        self._lock = asyncio.Lock()  # code may await several results at once

    def __iter__(self) -> CompletedTasks:
        return self

    def __aiter__(self) -> CompletedTasks:
        return self

    def __next__(self) -> Any:
        self._count_down(StopIteration)
        return self._result()

    def __anext__(self) -> Any:
        self._count_down(StopAsyncIteration)
        return self._task()

    def _count_down(self, end: type[Exception]) -> None:
        if not self._count:
            raise end
        self._count -= 1

    async def _result(self) -> Any:
        return (await self._task()).result()

    async def _task(self) -> Any:
        async with self._lock:
            await self._watch.pause.suspend(self._watch.take_next())
            if not self._watch.taken:
                raise asyncio.TimeoutError
            return self._watch.taken.pop()


def _is_collection(fs: object) -> bool:
    return not asyncio.isfuture(fs) and not hasattr(fs, "__await__")


def _watch(fs: Iterable[Any], timeout: float | None, loop: asyncio.AbstractEventLoop | None = None) -> Watch | None:
    steps = _steps._steps
    attempt = steps.replayed_attempt() if steps else None
    return Watch(steps, attempt, fs, timeout, Pause(loop)) if steps and attempt else None
