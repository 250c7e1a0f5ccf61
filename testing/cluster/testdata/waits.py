"""Reads while ten waits are open. Only signals end them, and those are sent after the read."""

import asyncio
from unittest.mock import patch

from valstorm.client import AsyncClient, BelfryError

CODE = "import valstorm\ndef execute(current_user, **data): return valstorm.wait_for('go').data"


async def main():
    belfry = AsyncClient()
    await belfry.function.create(name="waits", code=CODE)
    runs = [await belfry.function.run("waits") for _ in range(10)]
    waits = [asyncio.ensure_future(belfry.wait(run)) for run in runs]
    await asyncio.sleep(0)  # they begin before the read
    assert (await belfry.run.count())["count"] == 10
    try:
        await belfry.wait(runs[0], timeout=0.05)
    except BelfryError as error:
        print(error.code)
    assert not any(wait.done() for wait in waits)
    for n, run in enumerate(runs):
        await belfry.run.signal(run["id"], name="go", data=n)
    print([run["result"] for run in await asyncio.gather(*waits)])
    print(len({run["id"] async for run in belfry.each("run.list", limit=3)}))
    print(len([event async for event in belfry.each("audit.events", entity="run", verbs=["completed"], limit=3)]))
    outcomes = belfry.each("audit.events", function="waits", wait="10ms")
    for _ in runs:
        await outcomes.__anext__()
    following = asyncio.ensure_future(outcomes.__anext__())
    await belfry.item.create(function="waits", key="order/7", after="1h")
    await belfry.item.cancel(key="order/7")
    print((await following)["key"])
    print([version["version"] async for version in belfry.each("function.versions", id="waits")])


# One wait would take the only turn, and keep it for longer than the test lasts.
with patch("valstorm.client._network.TURNS_MAX", 1), patch("valstorm.client._session.WAIT_EACH", 600):
    asyncio.run(main())
