"""A due time without a zone raises, unless the process is in UTC or the call names a zone."""

import json
import os
import time
import unittest
from datetime import datetime, timezone
from typing import Any, Callable
from unittest.mock import patch

import valstorm
from valstorm.client import BelfryError, Client
from valstorm.client._request import Request
from valstorm.testing import FakeClient, inline, play

CHICAGO = "CST6CDT"
LONDON = "GMT0BST,M3.5.0/1,M10.5.0"
NAIVE = datetime(2099, 1, 2, 3)  # London has the time of UTC then


@valstorm.task
def remind() -> None:
    pass


def in_run(action: Callable[[], object]) -> Callable[[], object]:
    return lambda: play(lambda _: action() and None).result


def enqueue_inline(**options: Any) -> datetime:
    with inline() as tasks:
        remind.using(**options).enqueue()
    return tasks.jobs[0].at


class LocalTime(unittest.TestCase):
    def move_to(self, zone: str) -> None:
        patched = patch.dict(os.environ, TZ=zone)
        self.addCleanup(time.tzset)
        self.addCleanup(patched.stop)
        patched.start()
        time.tzset()

    def test_a_naive_due_time_raises_unless_the_process_is_in_utc(self) -> None:
        for number, action in enumerate((
            lambda: FakeClient().schedule("f", at=NAIVE),
            lambda: enqueue_inline(at=NAIVE),
            lambda: Request("item.create_many", {"items": [{"run_date_time": NAIVE}]}),
            lambda: Request("item.update", {"run_date_time": NAIVE}),
            lambda: Request("item.update_many", {"set": {"run_date_time": NAIVE}}),
            lambda: Request("trigger.create", {"starts_at": NAIVE}),
            lambda: Request("trigger.pause", {"until": NAIVE}),
            lambda: valstorm.Retry(after=NAIVE),
            lambda: valstorm.Snooze(after=NAIVE),
            in_run(lambda: valstorm.sleep(NAIVE)),
            in_run(lambda: valstorm.wait_for("paid", timeout=NAIVE)),
            in_run(lambda: valstorm.schedule("f", at=NAIVE)),
        )):
            with self.subTest(number):
                for zone in CHICAGO, LONDON:
                    self.move_to(zone)
                    self.assertRaisesRegex((ValueError, BelfryError), r"add \.astimezone", action)

                self.move_to("UTC")
                action()

    def test_time_zone_says_what_it_means(self) -> None:
        self.move_to(CHICAGO)
        for naive, utc in (
            (NAIVE, "2099-01-02 02:00"),
            (datetime(2027, 3, 28, 2, 30), "2027-03-28 01:00"),  # the clocks skip it
            (datetime(2027, 10, 31, 2, 30), "2027-10-31 00:30"),  # they show it twice
        ):
            def execute(current_user: object) -> None:
                valstorm.schedule("f", at=naive, time_zone="Europe/Berlin")
                Client().item.create(name="i", function="f", run_date_time=naive, time_zone="Europe/Berlin")

            due = [item.at for item in play(execute).scheduled]
            due.append(enqueue_inline(at=naive, time_zone="Europe/Berlin"))
            self.assertEqual(due, [datetime.fromisoformat(utc + "+00:00")] * 3)

    def test_a_new_wait_raises_also_after_a_stored_one(self) -> None:
        self.move_to(CHICAGO)
        self.assertRaises(ValueError, in_run(lambda: [valstorm.sleep(1), valstorm.sleep(NAIVE)]))

    def test_a_run_that_has_waited_with_naive_times_finishes(self) -> None:
        def execute(current_user: object) -> str:
            self.move_to("UTC" if valstorm.run.attempt == 1 else CHICAGO)
            valstorm.schedule("f", at=NAIVE)
            valstorm.sleep(NAIVE)
            valstorm.sleep(NAIVE)
            return "woken"

        self.assertEqual(play(execute).result, "woken")

    def test_a_run_from_an_earlier_release_may_first_come_to_a_naive_time_after_its_wait(self) -> None:
        def execute(current_user: object) -> str:
            valstorm.sleep(1)
            getattr(valstorm.run, "_spec")["began_earlier"] = True
            valstorm.sleep(NAIVE)
            return "woken"

        self.move_to(CHICAGO)
        self.assertEqual(play(execute).result, "woken")

    def test_a_filter_only_warns_at_the_callers_line(self) -> None:
        self.move_to(CHICAGO)
        with self.assertWarns(RuntimeWarning) as warned:
            request = Request("run.list", {"until": NAIVE})

        self.assertEqual(warned.filename, __file__)
        self.assertEqual(json.loads(request.body), {"until": "2099-01-02T03:00:00"})

    def test_aware_times_and_data_pass(self) -> None:
        self.move_to(CHICAGO)
        Request("item.create", {"run_date_time": NAIVE.replace(tzinfo=timezone.utc), "data": {"run_date_time": NAIVE}})

    def test_in_utc_a_move_does_not_take_the_zone_of_the_item(self) -> None:
        self.move_to("UTC")
        move = {"run_date_time": NAIVE}

        self.assertIn(b'03:00:00+00:00"', Request("item.update", move).body)
        self.assertIn(b'03:00:00+00:00"', Request("item.update_many", {"set": move}).body)
        self.assertIn(b'03:00:00"', Request("item.update", {**move, "time_zone": "Asia/Tokyo"}).body)
