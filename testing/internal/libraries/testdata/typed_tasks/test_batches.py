"""Needs a node that runs shop.py with one slot."""

import asyncio
import threading
import unittest
import uuid
from decimal import Decimal
from unittest import mock

import valstorm
from valstorm import _batch
from valstorm.client import AsyncClient, BelfryError, Client

import shop

PATIENCE = 120  # seconds
belfry = Client()


def commits(ids):
    return len({belfry.item.get(id)["seq"] for id in ids})


def created_by(handle):
    run = belfry.item.get(handle.id)["run"]
    return [item for item in belfry.each("item.list") if item.get("scheduled_by") == run]


@mock.patch.object(_batch, "LINGER", 1000)
class Blocks(unittest.TestCase):
    later = shop.triple.using(after="1h")

    def test_a_loop_is_one_commit(self):
        data = {}
        with valstorm.batch():
            ids = [self.later.enqueue(Decimal(n)).id for n in range(3)]
        with valstorm.batch():
            for data["price"] in "12":
                ids.append(belfry.schedule("shop.triple", data, after="1h")["id"])

        self.assertEqual(commits(ids), 2)
        self.assertEqual([belfry.item.get(id)["data"]["price"] for id in ids], list("01212"))

    def test_async_tasks_join_the_block(self):
        async def send():
            async with AsyncClient() as client, valstorm.batch():
                handles = await asyncio.gather(*(self.later.aenqueue(Decimal(n)) for n in range(3)))
                self.assertEqual(await handles[0].astatus(), "Queued")

                items = [await client.schedule("shop.triple", {"price": "1"}, after="1h") for _ in range(2)]
            return [handle.id for handle in handles] + [item["id"] for item in items]

        self.assertEqual(commits(asyncio.run(send())), 2)

    def test_a_task_that_outlives_the_block_stores_at_once(self):
        async def send():
            async with valstorm.batch():
                late = asyncio.create_task(after_block())
            ended.set()
            return await late

        async def after_block():
            await ended.wait()
            return await self.later.aenqueue(Decimal(1))

        ended = asyncio.Event()
        self.assertEqual(asyncio.run(send()).status(), "Queued")

    def test_handles_work_within_the_block(self):
        keyed = self.later.using(key=str(uuid.uuid4()), again="keep")
        with valstorm.batch():
            self.assertEqual(shop.triple.enqueue(Decimal(2)).result(PATIENCE), 6)

            first = keyed.enqueue(Decimal(1))
            self.assertTrue(keyed.enqueue(Decimal(2)).cancel())
        self.assertEqual(first.status(), "Canceled")

    def test_a_request_id_still_finds_its_item(self):
        once = self.later.using(request_id=str(uuid.uuid4()))
        with valstorm.batch():
            self.assertEqual(once.enqueue(Decimal(1)).id, once.enqueue(Decimal(1)).id)

    def test_a_refusal_ends_it(self):
        keyed = self.later.using(key=str(uuid.uuid4()))
        with self.assertRaisesRegex(BelfryError, "already_exists"), valstorm.batch() as batch:
            handles = [keyed.enqueue(Decimal(1)), keyed.enqueue(Decimal(2)), self.later.enqueue(Decimal(3))]

        self.assertEqual((batch.stored, handles[0].status()), (1, "Queued"))
        self.assertRaisesRegex(BelfryError, "not_found", handles[2].status)

    def test_large_data_fills_several_requests(self):
        with valstorm.batch():
            ids = [belfry.schedule("shop.triple", {"price": "1" * 200_000}, after="1h")["id"] for _ in range(8)]

        self.assertLess(commits(ids), 8)

    def test_it_leaves_no_thread(self):
        before = set(threading.enumerate())
        with valstorm.batch():
            self.later.enqueue(Decimal(1))

        self.assertLessEqual(set(threading.enumerate()), before)


class Runs(unittest.TestCase):
    def test_a_replay_schedules_each_item_once(self):
        handle = shop.schedule_in_batch.enqueue()
        ids = handle.result(PATIENCE)

        self.assertEqual(sorted(item["id"] for item in created_by(handle)), sorted(ids))
        self.assertEqual((len(ids), commits(ids)), (5, 3))
        self.assertNotIn("WARNING", str(belfry.run.logs(belfry.item.get(handle.id)["run"])))

    def test_a_refused_schedule_frees_the_later_names(self):
        handle = shop.schedule_past_refusal.enqueue()

        self.assertEqual(handle.result(PATIENCE), ("not_found", 1))
        self.assertEqual(len(created_by(handle)), 2)
