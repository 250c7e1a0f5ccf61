"""NARROWED is a token for item.create, VIEWER that of a viewer, and BELFRY_TOKEN that of admin."""

import os
import unittest
from unittest import mock

from celery import group
from kombu import Connection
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

    def test_a_large_call_of_a_viewer_is_forbidden(self) -> None:
        with Connection(app.conf.broker_url, password=os.environ["VIEWER"]) as connection:
            with self.assertRaisesRegex(BelfryError, "^forbidden: .*the role editor"):
                add.apply_async((os.urandom(300_000).hex(), ""), connection=connection)

    def test_a_read_without_a_token_says_what_to_set(self) -> None:
        with mock.patch.dict(os.environ, BELFRY_TOKEN=""), Connection(app.conf.broker_url) as connection:
            with self.assertRaisesRegex(BelfryError, "^unauthorized: remote control .*also in a task.*://:TOKEN@"):
                connection.default_channel.queue_declare("mail", passive=True)

    def test_the_token_gains_no_other_batch(self) -> None:
        with self.assertRaisesRegex(BelfryError, "needs item.create_many"):
            Client(token=os.environ["NARROWED"]).item.create_many(items=[{}])
