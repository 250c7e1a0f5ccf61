"""Runs against a node, and passes mypy --strict. That also reports each "type: ignore" whose line has no such error."""

import asyncio
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any, Literal
from uuid import uuid4

import valstorm
from valstorm.client import AsyncClient, Client
from valstorm.client.types import Item, Run
from valstorm.testing import FakeAsyncClient, FakeClient


@dataclass
class Order:
    n: int


def runs(belfry: Client) -> Run:
    retry = {"max_attempts": 2}
    code = "def execute(current_user, n, **rest): return 3 * n"
    function = belfry.function.create(name="triple", code=code, retry=retry, timeout=timedelta(minutes=1))
    belfry.function.update(function["id"], description=None, retry=function["retry"], if_revision=function["revision"])

    run = belfry.function.run("triple", data=Order(2), try_=True, request_id="typed-1")
    run = belfry.wait(run, timeout="5 minutes")
    assert run["try"]
    return run


def items(belfry: Client, status: str) -> list[Item]:
    tomorrow = datetime.now(timezone.utc) + timedelta(days=1)
    item = belfry.item.create(function="triple", run_date_time=tomorrow, key=uuid4(), data={"n": 1})
    belfry.item.update_many(ids=(item["id"],), set={"by": timedelta(hours=1)})

    many = [{"name": name, "function": item["function"], "after": "2 days", "data": {"n": 1}} for name in "bc"]
    assert all(result["id"] for result in belfry.item.create_many(items=many)["results"])

    filters: dict[str, Any] = {"function": "triple"}
    assert belfry.item.count(**filters)["count"] == 3
    return list(belfry.each("item.list", function="triple", status=status, due_after=tomorrow, limit=1))


def others(belfry: Client, entity: str) -> None:
    assert belfry.user.create("ada", team="sales")["team"] == "sales"
    assert belfry.trigger.preview(cron_schedule="@daily", from_=datetime.now(timezone.utc))["times"]
    assert [version["version"] for version in belfry.each("function.versions", id="triple")] == [1]
    assert len(list(belfry.each(entity + ".list"))) == belfry.ask(entity + ".count")["count"]


async def awaited() -> list[str]:
    async with AsyncClient() as belfry:
        enqueued = [await asyncio.create_task(belfry.enqueue("triple", n=1))]
        await asyncio.gather(*map(belfry.wait, enqueued))
        return [run["status"] async for run in belfry.each("run.list", item=enqueued[0]["id"])]


async def correct(run: Run, operation: Literal["run.list", "item.list"]) -> None:
    """Never runs."""
    with FakeClient() as fake:
        print(fake.enqueued, [each["id"] for each in fake.each(operation, limit=3)])
    async with FakeAsyncClient() as other:
        print(other.enqueued)

    valstorm.call("report", run)
    valstorm.schedule("report", after="1h", data=run)
    await valstorm.aio.call_each("report", [run])


async def mistakes(belfry: Client, other: AsyncClient) -> None:
    """Never runs."""
    belfry.item.create(name="a", functoin="triple")  # type: ignore[call-arg]
    belfry.function.create(code="pass")  # type: ignore[call-arg]
    belfry.item.create(name="a", priority="high")  # type: ignore[arg-type]
    belfry.item.craete(name="a")  # type: ignore[attr-defined]
    belfry.itme.create(name="a")  # type: ignore[attr-defined]
    belfry.item.cancel_many(key=7)  # type: ignore[arg-type]
    belfry.run.get("a")["stauts"]  # type: ignore[typeddict-item]
    belfry.run.get("a")["error"]["mesage"]  # type: ignore[typeddict-item]
    belfry.wait(belfry.enqueue("triple"))["stauts"]  # type: ignore[typeddict-item]
    [run["stauts"] for run in belfry.each("run.list")]  # type: ignore[typeddict-item]
    [run for run in belfry.each("run.list", stauts="Failed")]  # type: ignore[attr-defined]
    await other.item.cancel(kye="a")  # type: ignore[call-arg]
    (await other.run.get("a"))["stauts"]  # type: ignore[typeddict-item]
    FakeClient().enqueud  # type: ignore[attr-defined]


with Client() as client:
    print(runs(client)["result"], len(items(client, "Queued")), asyncio.run(awaited()))
    others(client, "function")
