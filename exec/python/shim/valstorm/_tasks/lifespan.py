"""What each worker of an application opens before its first run, and closes at its end."""

from __future__ import annotations

import asyncio
import inspect
from contextlib import ExitStack, asynccontextmanager, contextmanager
from typing import Any, Awaitable, Callable, TypeVar

from valstorm._parameters import read_signature

Function = TypeVar("Function", bound=Callable[[], object])

registered: list[Callable[[], Any]] = []  # each returns a context manager


def lifespan(function: Function) -> Function:
    """Marks a generator that opens what the tasks of a worker share, yields once, and closes it.

        @valstorm.lifespan
        async def connect():
            global pool
            async with asyncpg.create_pool(DATABASE_URL) as pool:
                yield

    Each worker of an application runs it before its first run. An `async` one uses the event loop of the tasks. The
    function may have `@contextmanager` or `@asynccontextmanager`, so that your web server can use it too.
    """
    inner = inspect.unwrap(function)
    if not inspect.isgeneratorfunction(inner) and not inspect.isasyncgenfunction(inner):
        raise TypeError("the lifespan %r does not yield: write yield between opening and closing" % function)

    try:
        read_signature(function).bind()
    except TypeError:
        raise TypeError("the lifespan %s gets no arguments: give its parameters defaults" % inner.__name__) from None

    if inspect.isasyncgenfunction(function):
        registered.append(asynccontextmanager(function))
    elif inspect.isgeneratorfunction(function):
        registered.append(contextmanager(function))
    else:
        registered.append(function)
    return function


class Lifespans:
    """`finish` runs the worker's event loop until an awaitable is done."""

    def __init__(self, finish: Callable[[Awaitable[Any]], Any]) -> None:
        self._finish = finish
        self._opened = ExitStack()
        self._keepers: list[asyncio.Task[None]] = []  # each keeps an async lifespan open

    def open(self) -> None:
        """After an error, the earlier lifespans are closed again."""
        try:
            for function in registered:
                self._enter(function())
        except BaseException:
            self.close()
            raise

    def are_open(self) -> bool:
        """False if a lifespan has ended early, as after an error in its task group. All later runs would fail."""
        return not any(keeper.done() for keeper in self._keepers)

    def close(self) -> None:
        self._opened.close()

    def _enter(self, manager: Any) -> None:
        """No lifespan gets the error of another one, which would skip the code after its yield."""
        if hasattr(manager, "__aenter__"):
            keeper, closing = self._finish(_enter_in_task(manager))
            self._keepers.append(keeper)
            self._opened.callback(self._exit, keeper, closing)
        else:
            manager.__enter__()
            self._opened.callback(manager.__exit__, None, None, None)

    def _exit(self, task: asyncio.Task[None], closing: asyncio.Event) -> None:
        loop = task.get_loop()
        if loop.is_running() or loop.is_closed():  # a durable wait ends the worker from within the loop
            return

        closing.set()
        self._finish(task)


async def _enter_in_task(manager: Any) -> tuple[asyncio.Task[None], asyncio.Event]:
    """The event lets the task exit. A task group or a cancel scope must enter and exit in the same task."""
    opened = asyncio.get_running_loop().create_future()
    closing = asyncio.Event()

    async def keep_open() -> None:
        async with manager:
            opened.set_result(None)
            await closing.wait()

    task = asyncio.create_task(keep_open())
    await asyncio.wait((opened, task), return_when=asyncio.FIRST_COMPLETED)
    if task.done():
        task.result()  # raises its error
    return task, closing
