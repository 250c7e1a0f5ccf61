"""Passes mypy --strict. That also reports each "type: ignore" whose line has no such error."""

from collections.abc import AsyncIterator
from decimal import Decimal

import valstorm


@valstorm.task
def triple(price: Decimal, *, note: str = "") -> Decimal:
    return price * 3


@valstorm.task(retry={"max_attempts": 5}, schedule=["@daily", {"cron_schedule": "@weekly"}])
def count(*words: str) -> int:
    return len(words)


@valstorm.task
async def fetch(url: str) -> bytes:
    return b""


@valstorm.task(runs_per_worker=500)
async def summarize(budget: Decimal) -> list[str]:
    return []


@valstorm.lifespan
async def connect() -> AsyncIterator[None]:
    yield


def blocking() -> valstorm.TaskHandle[Decimal]:
    triple.enqueue(19.9)  # type: ignore[arg-type]
    triple.enqueue()  # type: ignore[call-arg]
    triple.using(after="1h").enqueue(Decimal(1), nte="")  # type: ignore[call-arg]
    triple.using(aftr="1h")  # type: ignore[call-arg]
    count.call("a", 1)  # type: ignore[arg-type]
    summarize.enqueue("1")  # type: ignore[arg-type]

    len(triple(Decimal(1)))  # type: ignore[arg-type]
    len(count.handle("id").result())  # type: ignore[arg-type]
    return triple.enqueue(triple.call_each([{"price": Decimal(1)}])[0])


async def awaiting() -> tuple[list[str], bytes, bytes]:
    await fetch.aenqueue(1)  # type: ignore[arg-type]
    await summarize.using(key="a").aenqueue()  # type: ignore[call-arg]

    handle = await summarize.aenqueue(budget=Decimal(1))
    abs(await handle.aresult())  # type: ignore[arg-type]
    abs(await fetch("a"))  # type: ignore[arg-type]
    return await handle.aresult(), await fetch("a"), fetch.enqueue("a").result()
