"""The calls of `valstorm` for `async` functions. A step's function runs in your own event loop.

    order = await valstorm.aio.step("pay", client.charge, card)

Any task may run steps, each with a unique name. Only the task of `execute` may call `sleep`, `wait_for`, `call` and
`call_each`.
"""

from __future__ import annotations

from valstorm import _batch, _steps
from valstorm._run import current as _current
from valstorm._schedule import Scheduled, scheduler

TYPE_CHECKING = False
if TYPE_CHECKING:
    from datetime import datetime, timedelta
    from typing import Any, Callable, Iterable, Mapping

    from typing_extensions import ParamSpec

    P = ParamSpec("P")


async def step(name: str, function: Callable[P, Any], /, *args: P.args, **kwargs: P.kwargs) -> Any:
    """Like `valstorm.step`. Other tasks continue while the function awaits."""
    name = _steps._step_name(name, function)
    await _batch.aflush()
    return _steps._result(await _steps._running().work_in_task(name, function, *args, **kwargs))


async def sleep(time: str | float | timedelta | datetime) -> None:
    """Like `valstorm.sleep`."""
    await _wait(_steps.sleep, time)


async def wait_for(
    *signals: str,
    timeout: str | float | timedelta | datetime | None = None,
    name: str | None = None,
    by: Iterable[str] | None = None,
) -> _steps.Signal | None:
    """Like `valstorm.wait_for`."""
    signal: _steps.Signal | None = await _wait(_steps.wait_for, *signals, timeout=timeout, name=name, by=by)
    return signal


async def call(function: str, data: Mapping[str, Any] | None = None, *, name: str | None = None) -> Any:
    """Like `valstorm.call`."""
    return await _wait(_steps.call, function, data, name=name)


async def call_each(function: str, list_of_data: Iterable[Mapping[str, Any]], *, name: str | None = None) -> list[Any]:
    """Like `valstorm.call_each`."""
    results: list[Any] = await _wait(_steps.call_each, function, list_of_data, name=name)
    return results


async def now() -> datetime:
    """Like `valstorm.now`."""
    return _steps.now()


async def patched(name: str) -> bool:
    """Like `valstorm.patched`."""
    return _steps.patched(name)


async def schedule(function: str | dict[str, str], **item: Any) -> Scheduled:
    """Like `valstorm.schedule`."""
    import asyncio

    state = _current.get()
    if state is None:
        scheduled: Scheduled = scheduler.schedule(function, **item)
        return scheduled

    state.scheduling = state.scheduling or asyncio.Lock()
    async with state.scheduling:  # a name counts as used only once its item is stored
        return await asyncio.to_thread(scheduler.schedule, function, **item)  # other runs need the loop


async def _wait(wait: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Any:
    await _steps._running().before_wait()
    return wait(*args, **kwargs)
