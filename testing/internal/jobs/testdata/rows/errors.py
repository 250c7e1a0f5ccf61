import asyncio
import os
import sys

from valstorm import Fail, Retry, Snooze, run

from journal import note
from reasons import EXIT_FAILS, IN_THE_TESTS_PROCESS, NEEDS_NODE, PLAY_LOADS_AGAIN, TYPED_ARGUMENTS, WORKER_REPLACED
from scripts import on_a_node, reads_traceback
from table import PROCESS_ENDS, Differs, completed, failed, row

FAILED: set[str] = set()


def charge() -> None:
    raise ValueError("declined")


@row([1, 2, failed("ValueError")], attempts=2)
async def raises_in_each_attempt():
    note(run.attempt)
    charge()


@row(
    [failed("ValueError"), ["job", "charge"]],
    NEEDS_NODE,
    script=reads_traceback,
)
async def begins_its_traceback():
    charge()


@row([1, failed("Fail")], attempts=2)
async def raises_fail():
    note(run.attempt)
    raise Fail("no")


@row([1, 2, failed("Retry")], attempts=2, retry={"backoff": "1h"})
async def raises_retry():
    note(run.attempt)
    raise Retry(after=0)


@row([completed([2, 2])])
async def snoozes():
    if run.attempt == 1:
        raise Snooze(after=0)
    return [run.attempt, run.max_attempts]


@row([failed("StopIteration")])
def raises_stop_iteration():
    next(iter(()))


@row([1, 2, failed("CancelledError")], attempts=2, only_async=True)
async def raises_cancelled_error():
    note(run.attempt)
    raise asyncio.CancelledError


@row([completed()], Differs("TASKS/sync typed_loop", [failed("WorkerCrashed")], EXIT_FAILS))
async def exits_with_0():
    sys.exit(0)


@row(
    [1, 2, failed("SystemExit")],
    Differs("TASKS/sync typed_loop", [1, 2, failed("WorkerCrashed")], EXIT_FAILS),
    attempts=2,
)
async def exits_with_3():
    note(run.attempt)
    sys.exit(3)


@row([1, 2, failed("WorkerCrashed")], Differs("TESTS", [1, PROCESS_ENDS], IN_THE_TESTS_PROCESS), attempts=2)
async def crashes():
    note(run.attempt)
    os._exit(1)


@row(
    [failed("TypeError")],
    Differs("TYPED", [failed("InvalidArguments")], TYPED_ARGUMENTS),
    NEEDS_NODE,
    script=on_a_node,
)
async def misses_an_argument(order: int):
    note(order)


@row(
    [completed(True)],
    Differs("stored", [completed(False)], WORKER_REPLACED),
    Differs("play", [completed(False)], PLAY_LOADS_AGAIN),
    attempts=2,
)
async def keeps_its_worker_after_an_exception():
    if run.attempt == 1:
        FAILED.add(run.id)
        charge()
    return run.id in FAILED


@row(["sibling ends", failed("ValueError")], only_async=True)
async def fails_in_a_gather():
    async def sibling():
        try:
            await asyncio.Event().wait()
        finally:
            await asyncio.sleep(0)
            note("sibling ends")

    async def fail():
        charge()

    await asyncio.gather(sibling(), fail())
