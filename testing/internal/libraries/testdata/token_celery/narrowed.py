"""NARROWED is a token for item.create, and BELFRY_TOKEN that of admin."""

import os
import unittest
from unittest import mock

from celery import group
from shop import add, app

from valstorm.client import BelfryError, Client

app.conf.broker_password = os.environ["NARROWED"]


class Cases(unittest.TestCase):
    @mock.patch("valstorm._batch.LINGER", 1000)
    def test_a_group_is_one_commit(self) -> None:
        result = group(add.s(n, n).set(countdown=3600) for n in range(3)).delay()

        items = [Client().item.get(member.id) for member in result.results]
        self.assertEqual(len({(item["seq"], item["created_by"]) for item in items}), 1)
        self.assertEqual(items[0]["created_by"], "shop")

    def test_the_token_gains_no_other_batch(self) -> None:
        with self.assertRaisesRegex(BelfryError, "needs item.create_many"):
            Client(token=os.environ["NARROWED"]).item.create_many(items=[{}])
