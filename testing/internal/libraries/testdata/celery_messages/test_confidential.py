"""Confidential arguments, wherever a message has them."""

import os
import unittest

import shop
from celery import chord
from records import PATIENCE, belfry, item
from valstorm.client import BelfryError

CODE = "4938-1750"
LARGE = os.urandom(300_000).hex()


class Confidential(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        belfry.function.update("shop.reset", confidential=["code"])
        cls.addClassCleanup(belfry.function.update, "shop.reset", confidential=[])

    def test_only_the_task_gets_the_value(self):
        results = {
            "by position": shop.reset.delay("ann", CODE),
            "without names": shop.app.send_task("shop.reset", ["ann", CODE]),
            "in a chain": (shop.add.s(1, 2) | shop.reset.s(CODE)).delay(),
            "in a chord": chord([shop.add.s(1, 2)], shop.reset.s(code=CODE)).delay(),
            "hidden": shop.reset.apply_async(["ann", CODE], argsrepr="hidden"),
            "compressed to fit": shop.reset.delay("ann" * 200_000, CODE),
            "beside a large one": shop.reset.delay(LARGE, CODE),
            "in a retry": shop.reset.delay("ann", None, then=CODE[::-1]),
        }
        for name, result in results.items():
            self.assertEqual(result.get(PATIENCE), CODE[::-1], name)

        self.assertEqual(item(results["hidden"])["data"]["_celery"]["body"], "***")
        self.assertEqual(list(belfry.each("run.search", text=CODE)), [])
        self.assertNotIn(CODE, str(list(belfry.each("item.list"))))

    def test_a_large_value_is_refused(self):
        for signature in (shop.reset.s("ann", LARGE), shop.add.s(1, 2) | shop.reset.s(LARGE)):
            with self.assertRaisesRegex(BelfryError, "cannot store confidential arguments as files"):
                signature.delay()

    def test_a_compressed_message_of_another_task_stays_readable(self):
        result = shop.digest.delay("compresses well" * 30_000)
        self.assertNotEqual(item(result)["data"]["_celery"]["body"], "***")
