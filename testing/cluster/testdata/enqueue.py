"""Enqueues as the views of a threaded and forking web server do, and compares the fake client with a node."""

import asyncio
import multiprocessing
from concurrent.futures import ThreadPoolExecutor

from valstorm.client import AsyncClient, BelfryError, Client
from valstorm.testing import FakeClient

belfry = Client(enqueue_timeout=60)
async_belfry = AsyncClient(enqueue_timeout=60)


def view(n: int) -> int:
    item = belfry.enqueue("echo", n=n) if n % 2 else asyncio.run(async_belfry.enqueue("echo", n=n))
    return item["data"]["n"]


def serve(first: int) -> bool:
    numbers = list(range(first, first + 20))
    with ThreadPoolExecutor(4) as threads:
        return list(threads.map(view, numbers)) == numbers


def nested(depth: int) -> dict:
    return {"a": nested(depth - 1)} if depth > 1 else {}


def verdict(request, **fields) -> str:
    try:
        return request(function="echo", after="1d", **fields)["status"]
    except BelfryError as error:
        return error.code


belfry.function.create(name="echo", code="def execute(current_user, **data): return [current_user.id, data]")
belfry.user.create("ada", name="Ada")
print(belfry.wait(belfry.enqueue("echo", name=1))["result"])
print(belfry.wait(belfry.schedule("echo", after=0.001, key="k", again="keep", user="ada", priority=1))["result"])

with multiprocessing.get_context("fork").Pool(3) as processes:
    print(processes.map(serve, (0, 100, 200)), belfry.item.count()["count"])

print(len({belfry.schedule("echo", request_id="once")["id"] for _ in range(2)}))

largest = "x" * ((256 << 10) - len('{"a":""}'))
for data in (
    {"a": largest}, {"a": largest + "x"}, nested(100), nested(101), {"current_user": 1}, {"a": object()}, [1],
    {"a": {1: 1}}, {"a": {1: 1, "1": 2}}, {"a": float("nan")}, {"a": "\ud800"},
):
    real = verdict(belfry.item.create, name="x", data=data)
    assert verdict(FakeClient().schedule, data=data) == real, "%.100r is %s" % (data, real)
