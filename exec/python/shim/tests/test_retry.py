import unittest
from datetime import timedelta
from unittest import mock

import valstorm

NOW = 1_798_530_000
MONTH_MS = 30 * 24 * 3600 * 1000


class UnixTimes(unittest.TestCase):
    def test_after_may_be_a_unix_time(self) -> None:
        cases: "list[tuple[str | float | timedelta, int]]" = [
            (NOW + 90, 90_000),
            (NOW + 0.5, 500),
            (" %d " % (NOW + 90), 90_000),
            ("%d.25" % NOW, 250),
            ((NOW + 90) * 1000, 90_000),
            (str(NOW * 1000 + 500), 500),
            ((NOW + 90) * 10**6, 90_000),
            ((NOW + 90) * 10**9, 90_000),
            (NOW - 5, 1),
            (str((NOW - 5) * 1000), 1),
            (NOW + 10**8, MONTH_MS),
            # These are delays.
            (999_999_999, MONTH_MS),
            ("%ds" % NOW, MONTH_MS),
            (timedelta(seconds=NOW), MONTH_MS),
        ]
        for kind in (valstorm.Retry, valstorm.Snooze):
            for after, want in cases:
                with self.subTest(kind=kind, after=after), mock.patch("valstorm._retry.time", lambda: NOW):
                    self.assertEqual(kind(after=after)._after_ms, want)
