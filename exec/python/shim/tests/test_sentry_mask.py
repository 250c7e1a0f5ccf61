import unittest
from typing import Any

from valstorm import _sentry_mask, run


class Events(unittest.TestCase):
    def test_they_lose_the_secrets_of_the_run_and_keep_their_ids(self) -> None:
        options: dict[str, Any] = {"before_send": lambda event, _: {**event, "extra": {"own": "key/4f9a"}}}
        _sentry_mask.install(options)

        self.addCleanup(setattr, run, "_spec", run._spec)
        run._spec = {"data_secrets": [{"value": "4938"}], "steps": [{"secrets": [{"value": "key/4f9a"}]}]}

        event = {"event_id": "a4938", "exception": {"values": [{"value": "?k=key%2F4f9a", "vars": {"code": "'4938'"}}]}}
        self.assertEqual(options["before_send"](event, {}), {
            "event_id": "a4938", "exception": {"values": [{"value": "?k=***", "vars": {"code": "'***'"}}]},
            "extra": {"own": "***"},
        })
