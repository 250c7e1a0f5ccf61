import asyncio
from contextvars import ContextVar

from valstorm import Fail, after_run, before_run, run

from journal import FOLDER, ahang, cell, is_row, note
from reasons import HOOK_STAYS, NEEDS_NODE
from scripts import canceled, runs, timed_out
from table import CANCELED, Differs, completed, failed, row

BEFORE = ["before 1", "before 2"]
AFTER = ["after 2", "after 1"]
ERRORS = {
    ("hook_fails_before", "before 1"): KeyError,
    ("hook_gives_up_before", "before 1"): Fail,
    ("hook_fails_after", "after 2"): KeyError,
    ("hook_fails_after_an_error", "after 2"): KeyError,
}

tenant = ContextVar("tenant", default="none")


def hook(name: str) -> None:
    if cell().startswith("hook"):
        note(name)

    for (job, failing), error in ERRORS.items():
        if is_row(job) and name == failing:
            raise error(name)


async def awaited_hook(name: str) -> None:
    await asyncio.sleep(0)
    note(name)


if FOLDER:
    before_run(lambda: hook("before 1"))
    before_run(lambda: hook("before 2"))
    after_run(lambda: hook("after 1"))
    after_run(lambda: hook("after 2"))

    before_run(lambda: is_row("has_async_hooks") and awaited_hook("before"))
    after_run(lambda: is_row("has_async_hooks") and awaited_hook("after"))
    before_run(lambda: is_row("sees_the_context_of_a_hook") and tenant.set("ann"))


@row([*BEFORE, 1, *AFTER, *BEFORE, 2, *AFTER, completed()], attempts=2)
async def hooks_enclose_each_attempt():
    if note(run.attempt) == 1:
        raise ValueError


@row(["before 1", *AFTER, "before 1", *AFTER, failed("KeyError")], attempts=2)
async def hook_fails_before():
    note("job")


@row(["before 1", *AFTER, failed("Fail")], attempts=2)
async def hook_gives_up_before():
    note("job")


@row([*BEFORE, "job", *AFTER] * 2 + [failed("KeyError")], attempts=2)
async def hook_fails_after():
    note("job")


@row([*BEFORE, *AFTER, failed("ValueError")])
async def hook_fails_after_an_error():
    raise ValueError


@row([*BEFORE, "hangs", *AFTER, CANCELED], NEEDS_NODE, script=canceled, kill_after="3m")
async def hooks_follow_a_cancel():
    await ahang()


@row([*BEFORE, "hangs", *AFTER, failed("Timeout")], NEEDS_NODE, script=timed_out, kill_after="3m")
async def hooks_follow_a_timeout():
    await ahang()


@row(["before", "job", "after", completed()])
async def has_async_hooks():
    note("job")


@row([completed("ann")])
async def sees_the_context_of_a_hook():
    return tenant.get()


@row(
    [0, completed(), 1, completed()],
    Differs("TASKS inline", [0, completed(), 1, 0, completed()], HOOK_STAYS),
    script=runs(2),
)
async def registers_a_hook(n: int):
    function = run.function
    after_run(lambda: run.function == function and note(n))
