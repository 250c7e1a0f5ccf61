"""Values that have a JSON form: in results, steps, calls, items, and the data of a client."""

from __future__ import annotations

import enum
import io
import json
import unittest
from contextlib import redirect_stderr
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from ipaddress import ip_network
from pathlib import PurePosixPath
from typing import Any
from uuid import UUID

import valstorm
from valstorm._json import ResultNotJSON, encode
from valstorm.client import BelfryError
from valstorm.testing import FakeClient, play

ID = "12345678-1234-5678-1234-567812345678"


@dataclass
class Box:
    content: Any


class Rate(enum.Enum):
    LOW = Decimal("0.07")


def assert_form(value: object, form: object) -> None:
    """Checks each way in which code passes a value to Belfry. play replays the step."""
    seen = []

    def execute(_: object) -> object:
        seen.append(valstorm.step("a", lambda: value))
        valstorm.schedule("later", after=1, data={"v": value})
        seen.append(valstorm.call("echo", {"v": value}))
        return value

    played = play(execute, results={"echo": lambda v: v})
    seen += [played.result, played.scheduled[0].data["v"], FakeClient().enqueue("f", v=value)["data"]["v"]]
    assert set(map(repr, seen)) == {repr(form)}, (seen, form)


class Forms(unittest.TestCase):
    def test_a_value_has_one_form_everywhere(self) -> None:
        for value, form in (
            (UUID(ID), ID), (Decimal("12345678901234567890.10"), "12345678901234567890.10"), (Rate.LOW, "0.07"),
            (PurePosixPath("/a/b"), "/a/b"), (ip_network("10.0.0.0/8"), "10.0.0.0/8"),
            (datetime(2030, 1, 2, 3, 4, 5, 6, timezone.utc), "2030-01-02T03:04:05.000006+00:00"),
            (date(2030, 1, 2), "2030-01-02"), (time(9), "09:00:00"), (timedelta(seconds=-10), "-10000ms"),
            (Box((Box(UUID(ID)), 1.0)), {"content": [{"content": ID}, 1.0]}),
        ):
            with self.subTest(value):
                assert_form(value, form)

    def test_a_duration_in_a_result_keeps_its_microseconds(self) -> None:
        self.assertEqual(json.loads(encode([timedelta(microseconds=-1500), timedelta()])), ["-1.5ms", "0ms"])

    def test_what_is_json_already_keeps_its_form(self) -> None:
        @dataclass
        class Row(dict):
            unused: int = 0

        assert_form([Row(), enum.IntEnum("Level", "LOW").LOW, UUID(ID)], [{}, 1, ID])

    def test_play_converts_the_results_of_steps_and_runs_with_a_warning(self) -> None:
        def execute(current_user: object) -> object:
            return [valstorm.step("days", lambda: {date(2026, 12, 31): 3}), float("inf")]

        with redirect_stderr(io.StringIO()) as output:
            self.assertEqual(play(execute).result, [{"2026-12-31": 3}, None])
        self.assertIn("WARNING belfry: result: a key is a date", output.getvalue())
        self.assertIn("WARNING belfry: result[1]: inf is not JSON", output.getvalue())

    def test_a_part_without_a_form_is_refused_with_its_path(self) -> None:
        circle = Box(None)
        circle.content = [circle, circle]
        for value, message in (
            (Box([object()]), r"result.content\[0\]: an object is not JSON"),
            (Box, "a type is not JSON"), (circle, "nested"),
        ):
            self.assertRaisesRegex(ResultNotJSON, message, encode, value)
            self.assertRaises(BelfryError, FakeClient().enqueue, "f", v=value)
