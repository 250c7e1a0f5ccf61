"""The event loop of a worker with keep_worker. Tasks stay, unless the run has given them up."""

from __future__ import annotations

import asyncio
from asyncio import AbstractEventLoop
from typing import Any, Awaitable

from belfry_shim.event_loop import EventLoop, _runs_library


class KeptLoop(EventLoop):
    def finish(self, value: Awaitable[Any]) -> Any:
        """Awaits an async execute. After a failure, its other tasks would do their work in a later run."""
        try:
            result = self.loops.finish(value)
        except BaseException:
            self._end_tasks(failed=True)
            raise

        self._end_tasks(failed=False)
        return result

    def _end_tasks(self, failed: bool) -> None:
        for loop, _ in self.loops.all:
            if loop.is_closed() or loop.is_running():
                continue

            while left := [task for task in self._tasks_of_run(loop) if failed or _is_canceled(task)]:
                for task in left:
                    task.cancel()
                loop.run_until_complete(asyncio.gather(*left, return_exceptions=True))

    def _tasks_of_run(self, loop: AbstractEventLoop) -> set[asyncio.Task[Any]]:
        tasks = asyncio.all_tasks(loop).difference(self._staying)
        if loop.get_task_factory() == self._create_task:
            return tasks
        return {task for task in tasks if not _runs_library(task)}  # another factory has not noted who created them

    def _create_task(self, loop: AbstractEventLoop, coroutine: Any, **options: Any) -> asyncio.Task[Any]:
        task = super()._create_task(loop, coroutine, **options)
        if asyncio.current_task(loop) in self._staying:  # which may await the new task, and would be canceled with it
            self._staying.add(task)
        return task


def _is_canceled(task: asyncio.Task[Any]) -> bool:
    """Python tells that from 3.11 on."""
    return bool(getattr(task, "cancelling", bool)())
