"""An empty filter never becomes a request."""

import unittest
from typing import Any

from valstorm.client import BelfryError
from valstorm.testing import FakeClient

BULK = (
    "item.cancel_many", "item.update_many", "run.cancel_many", "run.retry_many",
    "trigger.pause_many", "trigger.resume_many", "trigger.delete_many",
)
EMPTY: tuple[Any, ...] = (None, "", " \t", {}, [""], (None,))


class EmptyFilters(unittest.TestCase):
    def refuses(self, verb: str, name: str, value: object, **others: object) -> None:
        with self.subTest(verb=verb, name=name, value=value):
            with self.assertRaises(BelfryError) as caught:
                FakeClient().ask(verb, **others, **{name: value})
            self.assertEqual((caught.exception.code, caught.exception.field), ("invalid", name))

    def test_every_change_with_a_filter_refuses_an_empty_one(self) -> None:
        for value in EMPTY:
            for verb in BULK:
                for name in ("ids", "name", "key", "function", "a_later_filter"):
                    self.refuses(verb, name, value, running_user="ann")
            self.refuses("trigger.backfill", "to", value, id="report")
            self.refuses("user.token_delete", "id", value, all=True)

    def test_none_is_no_group(self) -> None:
        for verb in ("limit.pause", "limit.resume"):
            self.refuses(verb, "group", None, id="crm")

    def test_values_that_widen_no_change_are_sent(self) -> None:
        belfry = FakeClient()  # it raises NotImplementedError in place of sending
        self.assertRaises(NotImplementedError, belfry.item.cancel_many, ids=[], reason=None)
        self.assertRaises(NotImplementedError, belfry.run.retry_many, ids=[], skip_doubtful=None, run_as=None)
        self.assertRaises(NotImplementedError, belfry.limit.pause, "crm", group="")
        self.assertRaises(NotImplementedError, belfry.item.list, name=None)
