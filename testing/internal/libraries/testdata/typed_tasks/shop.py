from __future__ import annotations

import asyncio
import os
from dataclasses import dataclass
from datetime import date, timedelta
from decimal import Decimal
from pathlib import Path
from unittest import mock

import valstorm

THRICE = {"max_attempts": 3, "backoff": "1ms"}
connection = None


def note(text):
    with open("journal", "a") as journal:
        journal.write(text + "\n")


@valstorm.lifespan
async def connect():
    global opened_in, group
    opened_in = asyncio.get_running_loop()
    async with asyncio.TaskGroup() as group:
        yield
    note(f"closed {os.getpid()}")


@valstorm.task(retry=THRICE, timeout=timedelta(minutes=5), kill_after=30, pool="math", rate="1000/1s")
def triple(price: Decimal) -> Decimal:
    """Triples a price."""
    return price * 3


@valstorm.task
def echo(numbers: Numbers) -> Numbers:
    return numbers


@dataclass
class Numbers:
    values: dict[int, int | float | Decimal]


@valstorm.task(name="yearly", schedule={"cron_schedule": "@yearly", "active": False, "data": {"day": date(2030, 1, 2)}})
def weekday(day: date) -> int:
    return day.isoweekday()


@valstorm.task(retry=THRICE)
def starts() -> str:
    note("scheduled " + triple.schedule(Decimal(1)).id)
    if valstorm.run.attempt == 1:
        raise valstorm.Retry
    return triple.enqueue(Decimal(2)).id


@valstorm.task
async def total(prices: list[Decimal]) -> tuple[Decimal, str]:
    id = await valstorm.aio.step("enqueue", triple.aenqueue, Decimal(5))
    return sum(await triple.acall_each({"price": price} for price in prices)), id


@valstorm.task
async def worker() -> int:
    assert asyncio.get_running_loop() is opened_in
    return os.getpid()


@valstorm.task(kill_after="1m")
async def hangs(name: str) -> None:
    try:
        Path(name).touch()
        await asyncio.Event().wait()
    finally:
        await asyncio.sleep(0)
        note("cleaned up " + name)


async def fail():
    raise KeyError("first")


@valstorm.task
async def breaks_lifespan() -> int:
    group.create_task(fail())
    for _ in range(10):
        await asyncio.sleep(0)
    return os.getpid()


breaks_shared_lifespan = valstorm.task(name="shared", runs_per_worker=5)(breaks_lifespan.__wrapped__)


@valstorm.task
async def is_connected(path: str) -> bool:
    global connection
    connection = connection or await asyncio.open_unix_connection(path)
    return not connection[0].at_eof()


@valstorm.task(runs_per_worker=5)
async def size(content: bytes) -> int:
    return len(content)


@valstorm.task
def cleans_up(content: bytes) -> None:
    note("cleaned up %d bytes" % len(content))


@valstorm.task(on_failure=cleans_up)
def passes_on(content: bytes) -> None:
    note("sent %s %s" % (size.enqueue(content + b"1").id, size.schedule(content + b"12").id))
    raise ValueError("afterwards")


@valstorm.task
def schedule_in_batch() -> list[str]:
    """The wait stores the first three items. The step stores its item before it ends, and the block the last one."""

    def schedule(name):
        return triple.using(name=name, after="1h").schedule(Decimal(1))

    def in_step():
        return triple.using(after="1h").enqueue(Decimal(1)).id

    with mock.patch("valstorm._batch.LINGER", 1000), valstorm.batch() as batch:
        handles = [schedule(name) for name in "abc"]
        valstorm.sleep(0.001)
        assert batch.stored == 3

        of_step = valstorm.step("enqueue", in_step)
        handles.append(schedule("d"))

    assert batch.stored == 4
    return [handle.id for handle in handles] + [of_step]


@valstorm.task
def schedule_past_refusal() -> tuple[str, int]:
    later = triple.using(key="after a refusal", again="replace", after="1h")
    try:
        with valstorm.batch() as batch:
            triple.using(name="first", after="1h").schedule(Decimal(1))
            valstorm.schedule("shop.unknown", name="unknown", after="1h")
            later.schedule(Decimal(1))
    except valstorm.ScheduleRefused as refusal:
        later.schedule(Decimal(2))
        return refusal.code, batch.stored
    raise AssertionError("the unknown function was accepted")
