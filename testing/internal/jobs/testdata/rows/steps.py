import asyncio
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from valstorm import Fail, Retry, StepFailed, aio, run, step

from journal import note
from reasons import ASYNC_WAIT, NEEDS_NODE, NEEDS_STEPS, NO_STEPS, PLAY_LOADS_AGAIN, TASK_WAIT
from scripts import rerun
from table import REFUSED, Differs, completed, failed, row

SLEPT: set[str] = set()


def decline() -> None:
    note("declined")
    raise ValueError


def fetch_or_alert() -> str:
    """The step is too slow only in the first attempt."""
    released = threading.Event()
    with ThreadPoolExecutor() as pool:
        fetching = pool.submit(step, "fetch", lambda: (run.attempt > 1 or released.wait()) and "rows")
        try:
            return fetching.result(timeout=0.01 if run.attempt == 1 else 60)
        except TimeoutError:
            released.set()
            step("alert", note, "alerted")
            raise


def is_rerun() -> bool:
    return run.first_scheduled_for != run.scheduled_for


@row(["paid", "mailed", completed("paid")], *NEEDS_STEPS, attempts=2)
async def repeats_no_step_in_a_retry():
    paid = await aio.step("pay", note, "paid")
    if run.attempt == 1:
        raise ValueError
    await aio.step("mail", note, "mailed")
    return paid


@row(["declined", "declined", "refunded", failed("StepFailed")], *NEEDS_STEPS, attempts=2)
async def compensates_a_failed_step():
    try:
        await aio.step("pay", decline)
    except StepFailed:
        await aio.step("refund", note, "refunded")
        raise


@row([1, completed(10)], *NEEDS_STEPS)
async def calls_a_function(n: int = 0):
    if n:
        return 10 * note(n)
    return await aio.call(run.function, {"n": 1})


@row([completed(None)], *NEEDS_STEPS)
async def waits_in_vain():
    return await aio.wait_for("never", timeout=0.01)


@row(
    [completed(True)],
    Differs("stored/async", [completed(False)], ASYNC_WAIT),
    Differs("typed installed django celery", [completed(False)], TASK_WAIT),
    Differs("play", [completed(False)], PLAY_LOADS_AGAIN),
    *NEEDS_STEPS,
)
async def keeps_its_worker_at_a_wait():
    await aio.step("remember", lambda: SLEPT.add(run.id))
    await aio.sleep(0.01)
    return run.id in SLEPT


@row(
    [completed(True)],
    Differs("django celery", [completed(False)], TASK_WAIT),
    Differs("play", [completed(False)], PLAY_LOADS_AGAIN),
    *NEEDS_STEPS,
    keep_worker=True,
)
async def keeps_its_worker_at_a_wait_if_it_asks():
    await aio.step("remember", lambda: SLEPT.add(run.id))
    await aio.sleep(0.01)
    return run.id in SLEPT


@row(["alerted", completed("rows")], *NEEDS_STEPS, attempts=2, only_async=True)
async def retries_a_step_whose_timeout_it_has_raised():
    delay, limit = (600, 0.01) if run.attempt == 1 else (0, 600)
    try:
        return await asyncio.wait_for(aio.step("fetch", asyncio.sleep, delay, "rows"), limit)
    except TimeoutError:
        await aio.step("alert", note, "alerted")
        raise


@row(
    ["paid", failed("Fail"), completed("yes")],
    Differs("stored_loop", [REFUSED], NO_STEPS),
    Differs("typed_loop", [failed("StepsUnavailable")] * 2, NO_STEPS),
    NEEDS_NODE,
    script=rerun(signal=True, keep_steps=True),
)
async def keeps_its_key_and_steps_in_a_rerun():
    await aio.step("pay", note, "paid")
    if not is_rerun():
        raise Fail
    return (await aio.wait_for("go")).data


@row(
    ["paid", failed("Fail"), "paid", completed("yes")],
    Differs("stored_loop", [REFUSED], NO_STEPS),
    Differs("typed_loop", [failed("StepsUnavailable")] * 2, NO_STEPS),
    NEEDS_NODE,
    script=rerun(signal=True, restart=True), new=True,
)
async def keeps_its_key_in_a_rerun_from_the_start():
    await aio.step("pay", note, "paid")
    if not is_rerun():
        raise Fail
    return (await aio.wait_for("go")).data


@row(
    [failed("Fail"), completed("yes")],
    Differs("stored_loop", [REFUSED], NO_STEPS),
    Differs("typed_loop", [failed("Fail"), failed("StepsUnavailable")], NO_STEPS),
    NEEDS_NODE,
    script=rerun(signal=True),
)
async def keeps_its_key_after_a_failure_before_its_first_step():
    if not is_rerun():
        raise Fail
    return (await aio.wait_for("go")).data


@row(["alerted", completed("rows")], attempts=2)
def retries_after_a_result_has_timed_out():
    return fetch_or_alert()


@row(["alerted", completed("rows")], attempts=2)
def asks_for_a_retry_after_a_result_has_timed_out():
    try:
        return fetch_or_alert()
    except TimeoutError as error:
        if "celery" in sys.modules:
            raise sys.modules["celery"].current_task.retry(exc=error, countdown=0)
        raise Retry(after=0) from error
