"""A datetime without a zone is in UTC, with a warning where its author has probably meant local time."""

import json
import os
import time
import unittest
import warnings
from datetime import datetime, timezone
from typing import Callable
from unittest.mock import patch

import valstorm
from valstorm.client._request import Request
from valstorm.testing import FakeClient, play

CHICAGO = "CST6CDT"
NAIVE = datetime(2099, 1, 2, 3)


class LocalTime(unittest.TestCase):
    def warned(self, zone: str, action: Callable[[], object]) -> set[str]:
        """The files that the warnings point to."""
        self.addCleanup(time.tzset)
        with patch.dict(os.environ, TZ=zone), warnings.catch_warnings(record=True) as caught:
            time.tzset()
            warnings.simplefilter("always")
            action()
        return {warning.filename for warning in caught if warning.category is RuntimeWarning}

    def test_a_naive_time_warns_at_the_callers_line_unless_local_time_is_utc(self) -> None:
        for action in (
            lambda: FakeClient().schedule("f", at=NAIVE),
            lambda: Request("item.create_many", {"items": [{"run_date_time": NAIVE}]}),
            lambda: play(lambda _: valstorm.sleep(NAIVE)),
            lambda: play(lambda _: valstorm.schedule("f", at=NAIVE).id),
        ):
            self.assertEqual(self.warned(CHICAGO, action), {__file__})
            self.assertEqual(self.warned("UTC", action), set())

    def test_it_is_sent_unchanged(self) -> None:
        sent = []
        self.warned(CHICAGO, lambda: sent.append(Request("item.list", {"a": NAIVE, "b": datetime.min}).body))
        self.assertEqual(json.loads(sent[0]), {"a": "2099-01-02T03:00:00", "b": "0001-01-01T00:00:00"})

    def test_a_time_with_a_zone_or_within_data_gets_no_warning(self) -> None:
        for fields in (
            {"run_date_time": NAIVE.replace(tzinfo=timezone.utc)}, {"data": {"born": NAIVE}},
            {"run_date_time": NAIVE, "time_zone": "America/Chicago"},
        ):
            self.assertEqual(self.warned(CHICAGO, lambda: Request("item.create", fields)), set())
