import os

from valstorm import Retry, run

from journal import note
from reasons import IN_THE_TESTS_PROCESS, NO_HANDLER_IN_PLAY
from table import PROCESS_ENDS, Differs, failed, row


def handle(order: int) -> None:
    note(["handled", order, run.failure.type, run.failure.attempts])


@row([1, 2, 3, failed("ValueError")], attempts=5, retry_on=["OSError"])
async def retries_only_some_classes():
    raise [ConnectionError, Retry, ValueError][note(run.attempt) - 1]


@row([1, 2, failed("KeyError")], attempts=5, no_retry_on=["LookupError"])
async def never_retries_some_classes():
    raise [ValueError, KeyError][note(run.attempt) - 1]


@row(
    [1, 2, ["handled", 7, "ValueError", 2], failed("ValueError")],
    Differs("play", [1, 2, failed("ValueError")], NO_HANDLER_IN_PLAY),
    script=lambda cell: cell.run(order=7), attempts=2, handler=True,
)
async def acts_after_its_last_attempt(order: int):
    if run.failure:
        return handle(order)
    raise ValueError(note(run.attempt))


@row(
    [["handled", 7, "WorkerCrashed", 1], failed("WorkerCrashed")],
    Differs("TESTS", [PROCESS_ENDS], IN_THE_TESTS_PROCESS),
    script=lambda cell: cell.run(order=7), handler=True,
)
async def acts_after_a_crash(order: int):
    if run.failure:
        return handle(order)
    os._exit(1)
