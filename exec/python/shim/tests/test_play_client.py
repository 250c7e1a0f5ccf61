"""The code of a play enqueues with a client without settings."""

import os
import unittest
from unittest.mock import patch

import valstorm
from valstorm.client import BelfryError, Client
from valstorm.testing import play


@patch.dict(os.environ, clear=True)
@patch("valstorm.client._session.Session._repeat", None)
class PlayWithClient(unittest.TestCase):
    def test_each_call_is_recorded(self):
        belfry = Client()

        def enqueue():
            belfry.enqueue("mail", n=1)
            belfry.item.create_many(items=[{"name": "mail", "function": "mail", "after": "1d", "data": {"n": 2}}, {}])
            self.assertRaises(BelfryError, belfry.schedule, "mail", after="soon")

        played = play(lambda current_user, **data: valstorm.step("enqueue", enqueue))

        self.assertIsNone(played.result)
        self.assertEqual([item.data for item in played.scheduled], [{"n": 1}, {"n": 2}])
        self.assertNotIn("executor", repr(belfry))
