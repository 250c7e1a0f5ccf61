import asyncio
import time

import valstorm
from telemetry import tracer

both = asyncio.Barrier(2)


@valstorm.task(name="order")
def order() -> None:
    with tracer.start_as_current_span("checkout %d" % valstorm.run.attempt):
        valstorm.call("flaky", {"card": "confidential"})
        valstorm.schedule("mail", after=0, key="scheduled")
        mail.using(key="enqueued").enqueue()


@valstorm.task(name="flaky", retry={"max_attempts": 2, "backoff": "1ms"})
def flaky(card: str) -> None:
    if valstorm.run.attempt == 1:
        raise ValueError(card)


@valstorm.task(name="mail")
def mail() -> None:
    pass


@valstorm.task(name="hang", timeout="3s")
def hang() -> None:
    time.sleep(3600)


@valstorm.task(name="fetch", runs_per_worker=10)
async def fetch(name: str) -> None:
    await both.wait()
    with tracer.start_as_current_span(name):
        await mail.using(key=name).aenqueue()
        await both.wait()

    if name == "b":
        raise KeyError("confidential")


@valstorm.task(name="stall", runs_per_worker=5, timeout="3s")
async def stall() -> None:
    await asyncio.sleep(3600)
