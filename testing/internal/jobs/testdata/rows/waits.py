"""Each job orders at a price, waits for a signal, and must pay the same price. They also wait through an upgrade."""

import asyncio
import threading
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, as_completed, wait

from valstorm import aio, run, step, wait_for

from journal import note
from reasons import NEEDS_STEPS, NO_SIGNALS
from scripts import signaled
from table import Differs, completed, failed, row


def buys(*first: object) -> tuple:
    """Returns the story of these rows, and that of inline."""
    ordered = [*first, "ordered 5000"]
    return [*ordered, "paid 5000", completed()], Differs("inline", [*ordered, failed("PlayFailed")], NO_SIGNALS)


def patience() -> float:
    """The quote is always too late at first. A replay that does not know that always gets it in time."""
    return 0.01 if run.attempt == 1 else 600


def quote(released: threading.Event) -> int:
    released.wait()
    note("quoted")
    return 1900


async def aquote(released: asyncio.Event) -> int:
    await released.wait()
    note("quoted")
    return 1900


def buy(price: int) -> None:
    step("order", note, f"ordered {price}")
    wait_for("go")
    step("pay", note, f"paid {price}")


async def abuy(price: int) -> None:
    await aio.step("order", note, f"ordered {price}")
    await aio.wait_for("go")
    await aio.step("pay", note, f"paid {price}")


@row(*buys(), *NEEDS_STEPS, script=signaled)
async def waits_between_steps():
    await aio.sleep(0)
    await abuy(5000)


@row(*buys(2500, 2500), script=signaled)
def waits_after_a_thread_pool():
    with ThreadPoolExecutor() as pool:
        parts = [pool.submit(step, name, note, 2500) for name in "ab"]
        price = sum(part.result() for part in as_completed(parts))
    buy(price)


@row(*buys(2500, 2500), *NEEDS_STEPS, script=signaled, only_async=True)
async def waits_after_a_gather():
    await abuy(sum(await asyncio.gather(aio.step("a", note, 2500), aio.step("b", note, 2500))))


@row(*buys("quoted"), script=signaled)
def waits_after_a_result_has_timed_out():
    released = threading.Event()
    with ThreadPoolExecutor() as pool:
        try:
            price = pool.submit(step, "quote", quote, released).result(timeout=patience())
        except TimeoutError:
            price = 5000
        released.set()
    buy(price)


@row(*buys("quoted"), script=signaled)
def waits_after_a_wait_has_timed_out():
    released = threading.Event()
    with ThreadPoolExecutor() as pool:
        done, _ = wait([pool.submit(step, "quote", quote, released)], timeout=patience())
        released.set()
    buy(1900 if done else 5000)


@row(*buys("quoted"), *NEEDS_STEPS, script=signaled, only_async=True)
async def waits_after_an_async_wait_has_timed_out():
    released = asyncio.Event()
    quoting = asyncio.create_task(aio.step("quote", aquote, released))
    done, _ = await asyncio.wait([quoting], timeout=patience())
    released.set()
    await quoting
    await abuy(1900 if done else 5000)


@row(*buys("quoted"), *NEEDS_STEPS, script=signaled, only_async=True)
async def waits_after_a_race():
    slow = asyncio.create_task(asyncio.sleep(600 if run.attempt == 1 else 0))
    fast = asyncio.create_task(aio.step("quote", note, "quoted"))
    done, _ = await asyncio.wait([slow, fast], return_when=FIRST_COMPLETED)
    slow.cancel()
    await fast
    await abuy(5000 if done == {fast} else 1900)
