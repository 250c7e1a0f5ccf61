"""Calls the hooks around a run on the event loop, by the rules of valstorm._hooks.Hooks."""

from __future__ import annotations

import traceback
from typing import Any, Callable

from valstorm._hooks import hooks_of, registered
from valstorm._stop import exits_well

from belfry_shim.loop.run import LoopRun
from belfry_shim.loop.stop import cancel_rest_of_gather


async def call_between_hooks(run: LoopRun, function: Callable[[], Any]) -> Any:
    try:
        for hook in hooks_of(registered, "before") if registered else ():
            await _call(hook)
        value = await _call(function)
    except GeneratorExit:  # like a kill
        raise
    except BaseException as error:
        await cancel_rest_of_gather(run)
        await _call_after(run, returned=exits_well(error))
        raise

    if registered or run.hooks:
        await _call_after(run, returned=True)
    return value


async def _call_after(run: LoopRun, returned: bool) -> None:
    first: Exception | None = None
    for hook in reversed(hooks_of(registered + run.hooks, "after")):
        try:
            await _call(hook)
        except Exception as error:
            if first or not returned:
                traceback.print_exc(chain=False)
            first = first or error

    if first and returned:
        raise first


async def _call(function: Callable[[], Any]) -> Any:
    value = function()
    return await value if hasattr(value, "__await__") else value
