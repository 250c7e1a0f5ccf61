"""An exception in an asyncio.TaskGroup means what it means outside of one."""

import asyncio

from valstorm import Fail, Snooze, StepFailed, aio, run

from journal import note
from reasons import NEEDS_STEPS
from table import completed, failed, row


async def in_group(error: Exception) -> None:
    async def fail() -> None:
        raise error

    async with asyncio.TaskGroup() as group:
        group.create_task(fail())


@row([1, 2, 3, failed("Fail")], attempts=3, only_async=True, new=True)
async def snoozes_retries_and_fails_in_a_group():
    await in_group([Snooze(after=0, hold=None), OSError(), Fail()][note(run.attempt) - 1])


@row(["charged", completed(["Fail", "declined"])], *NEEDS_STEPS, attempts=2, only_async=True, new=True)
async def fails_a_step_in_a_group():
    async def charge() -> None:
        note("charged")
        await in_group(Fail("declined"))

    try:
        await aio.step("charge", charge)
    except StepFailed as failure:
        return [failure.type, failure.message]
