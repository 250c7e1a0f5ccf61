import time
import unittest

import shop
from asgiref.sync import async_to_sync
from django.db import transaction
from valstorm.client import Client
from valstorm.testing import inline

PATIENCE = 120


def run(task, *arguments):
    return task.enqueue(*arguments).result(PATIENCE)


class Queries(unittest.TestCase):
    def test_each_thread_has_a_working_connection(self):
        for task in shop.queries:
            run(task)


class Attempts(unittest.TestCase):
    def test_a_connection_lasts_for_one_attempt(self):
        for task in [shop.in_thread, shop.on_loop] * 2:
            run(task, 0, "default", "create temporary table once (n int)", "select * from once")

    def test_celery_tasks_get_new_connections_too(self):
        belfry = Client()
        for _ in range(2):
            item = belfry.enqueue("shop.of_celery", sql="create temporary table of_celery (n int)")
            self.assertIsNone(belfry.wait(item, PATIENCE).get("error"))

    def test_persistent_connections_and_those_of_an_initializer_stay(self):
        for task in shop.in_thread, shop.on_loop:
            for sql in "create temporary table kept (n int)", "select * from kept":
                run(task, 0, "persistent", sql)
                run(task, 2, "default", "select * from prepared")

    def test_an_idle_thread_returns_its_connection_to_the_pool(self):
        for task in shop.in_thread, shop.on_loop:
            for thread in 0, 1:
                run(task, thread, "pooled", "select 1")

    def test_so_does_a_thread_that_has_ended(self):
        for _ in range(3):
            run(shop.in_new_thread, "pooled")

    def test_an_after_hook_gets_no_broken_connection(self):
        for task in shop.losers if shop.HAS_SERVERS else ():
            run(task)

    def test_a_run_keeps_its_connection_while_others_use_its_thread(self):
        slow = shop.on_loop.enqueue(0, "default", "create temporary table slow (n int)", "wait", "select * from slow")
        while not slow.progress() and slow.status() != "Failed":
            time.sleep(0.02)

        run(shop.on_loop, 0, "default", "select 1")
        run(shop.on_loop, 0, "default", "select 1", "continue")
        slow.result(PATIENCE)


class Inline(unittest.TestCase):
    def test_tasks_run_in_the_transaction_of_the_test(self):
        async def arun(task):
            return await (await task.aenqueue()).aresult()

        for task in shop.is_atomic, shop.ais_atomic:
            for lifespans in False, True:
                with self.subTest(task=task.name, lifespans=lifespans), inline(lifespans=lifespans):
                    with transaction.atomic():
                        self.assertEqual([run(task), async_to_sync(arun)(task)], [True, True])
                    self.assertFalse(run(task))
