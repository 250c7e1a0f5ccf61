"""Each entry point reads times and durations as a node does. testing/internal/timecases gives a node the same cases."""

import json
import os
import unittest
from datetime import datetime, timedelta, timezone
from pathlib import Path
from time import tzset
from unittest import mock

import valstorm
from valstorm.client import BelfryError, Client
from valstorm.client._request import Request
from valstorm.testing import FakeClient, PlayFailed, Send, play

CASES = json.loads((Path(__file__).parents[4] / "testing/internal/timecases/cases.json").read_bytes())
START = datetime(2099, 1, 1, tzinfo=timezone.utc)
DURATIONS = {text: timedelta(milliseconds=ms) for text, ms in CASES["durations_ms"].items()}
TIMES = {text: datetime.fromisoformat(time[:-1] + "+00:00") - START for text, time in CASES["times"].items()}
NO_DURATIONS = CASES["refused_durations"] + CASES["too_long"]


def played(call, **options):
    async def execute(current_user):
        result = call()
        if hasattr(result, "__await__"):
            await result

    run = play(execute, start=START, **options)
    if run.error:
        raise run.error
    return run


def enqueued(**when):
    client = FakeClient()
    client.schedule("mail", **when)
    return client.enqueued[0]


def delay(kind, after):
    with mock.patch("valstorm._retry.time", START.timestamp):
        return timedelta(milliseconds=kind(after=after)._after_ms)


class Times(unittest.TestCase):
    def check(self, read, accepted, refused=(), error=ValueError):
        for text, want in accepted.items():
            with self.subTest(text):
                self.assertEqual(read(text), want)
        for text in refused:
            with self.subTest(text), self.assertRaises(error):
                read(text)

    def test_waits(self):
        cases = {**DURATIONS, **TIMES, datetime.min: timedelta()}, NO_DURATIONS + CASES["refused_times"] + ["", "90"]
        for module in (valstorm, valstorm.aio):
            self.check(lambda text: played(lambda: module.sleep(text)).elapsed, *cases)
            self.check(lambda text: played(lambda: module.wait_for("yes", timeout=text)).elapsed, *cases)

    def test_a_retry_time_without_an_offset_is_in_utc_on_any_machine(self):
        self.addCleanup(tzset)
        with mock.patch.dict(os.environ, TZ="JST-9"):
            tzset()
            for text in ("1 Jan 2099 10:00", "Thu Jan  1 10:00:00 2099", "Thu, 01 Jan 2099 10:00:00 -0000"):
                self.assertEqual(delay(valstorm.Retry, text), timedelta(hours=10), text)

    def test_a_wrong_wait_gets_the_advice_for_its_kind(self):
        advice = {"3600": "not a duration", "1500 millis": "not a duration", "-1000s": "negative"}
        for text, want in {**advice, "5 Jan 2099": "no time of day", "01/05/2099 21:00": "not a time"}.items():
            with self.subTest(text), self.assertRaisesRegex(ValueError, want):
                played(lambda: valstorm.sleep(text))

    def test_schedule(self):
        for module in (valstorm, valstorm.aio):
            def due(**when):
                return played(lambda: module.schedule("mail", **when)).scheduled[0].at - START

            self.check(lambda text: due(after=text), DURATIONS, NO_DURATIONS, valstorm.ScheduleRefused)
            self.check(lambda text: due(at=text), TIMES, CASES["refused_times"], valstorm.ScheduleRefused)

    def test_signals_of_a_play(self):
        def arrival(text):
            return played(lambda: valstorm.wait_for("yes"), signals=[Send("yes", after=text)]).elapsed

        self.check(arrival, DURATIONS, NO_DURATIONS, PlayFailed)

    def test_a_signal_may_be_named_like_a_duration_in_words(self):
        self.assertEqual(played(lambda: valstorm.wait_for("now", "2 days"), signals=["2 days"]).signals_left, [])

    def test_retry_and_snooze(self):
        cases = {**DURATIONS, **TIMES, **dict.fromkeys(CASES["too_long"], timedelta.max)}
        cases[START + timedelta(hours=1)] = timedelta(hours=1)
        accepted = {text: min(max(want, timedelta(milliseconds=1)), timedelta(days=30)) for text, want in cases.items()}
        refused = CASES["refused_durations"] + CASES["refused_times"]

        self.check(lambda text: delay(valstorm.Retry, text), accepted, refused)
        self.check(lambda text: delay(valstorm.Snooze, text), {**accepted, **dict.fromkeys(refused, timedelta())})

    def test_retry_reads_the_dates_of_headers(self):
        self.assertEqual(delay(valstorm.Retry, "Mon, 05 Jan 2099 21:00:00 EST"), timedelta(days=5, hours=2))

    def test_fake_client(self):
        self.check(lambda text: enqueued(after=text).after or timedelta(), DURATIONS, NO_DURATIONS, BelfryError)
        self.check(lambda text: enqueued(at=text).at - START, TIMES, CASES["refused_times"], BelfryError)

    def test_timeouts_of_a_client(self):
        def retry_for(text):
            return Client("http://127.0.0.1:1", retry_for=text)._session.settings.retry_for  # it does not connect

        short = {text: want.total_seconds() for text, want in DURATIONS.items() if want < timedelta(minutes=9)}
        self.check(retry_for, short, NO_DURATIONS, BelfryError)
        self.check(lambda text: Request("run.get", {"wait": text}).wait, short)
