import time
from contextlib import suppress

from journal import ahang, note
from reasons import CANCELLED_ERROR, NEEDS_NODE
from scripts import canceled, on_a_node, timed_out
from table import CANCELED, Differs, failed, row


@row(
    ["hangs", "TimedOut", failed("Timeout")],
    Differs("STORED/async TASKS/async", ["hangs", "CancelledError", failed("Timeout")], CANCELLED_ERROR),
    NEEDS_NODE,
    script=timed_out, kill_after="3m",
)
async def catches_its_timeout():
    try:
        await ahang()
    except BaseException as error:
        note(type(error).__name__)


@row(
    ["hangs", "Canceled", CANCELED],
    Differs("STORED/async TASKS/async", ["hangs", "CancelledError", CANCELED], CANCELLED_ERROR),
    NEEDS_NODE,
    script=canceled, attempts=2, kill_after="3m",
)
async def is_canceled():
    try:
        await ahang()
    except BaseException as error:
        note(type(error).__name__)
        raise


@row(["hangs", CANCELED], NEEDS_NODE, script=canceled, kill_after="100ms")
async def ignores_its_cancel():
    try:
        await ahang()
    finally:
        while True:
            with suppress(BaseException):
                time.sleep(1)


@row([failed("MemoryLimitExceeded")], NEEDS_NODE, script=on_a_node, memory_limit="64MiB", one_form=True)
async def exceeds_its_memory():
    ballast = b"x" * (100 << 20)
    time.sleep(600)
    return len(ballast)
