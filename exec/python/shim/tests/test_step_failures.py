"""The failure of a step is its own outcome: no other step is cut off or repeated for it."""

import asyncio
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress

from tests.test_choices import HOUR, OnANode
from valstorm import Fail, Snooze, StepFailed, aio, run, sleep, step
from valstorm.testing import play


class Siblings(OnANode):
    def setUp(self):
        super().setUp()
        self.began = Counter()

    async def charge(self, name, error=None):
        self.began[name] += 1
        for _ in range(10):
            await asyncio.sleep(0)
        if error:
            raise error

    async def fail_beside_a_charge(self):
        async def fail():
            await asyncio.sleep(0)
            raise ValueError

        await asyncio.gather(aio.step("charge", self.charge, "charge"), fail())

    def test_a_step_in_progress_is_stored_before_an_exception_ends_the_attempt(self):
        async def execute(_):
            await self.fail_beside_a_charge()

        for name, function in {"async": execute, "asyncio.run": lambda _: asyncio.run(execute(_))}.items():
            with self.subTest(name):
                self.began.clear()
                played = play(function, max_attempts=3)
                self.assertIsInstance(played.error, ValueError)
                self.assertEqual((self.began, played.steps["charge"].error), ({"charge": 1}, None))

    def test_so_is_that_of_a_thread(self):
        def charge():
            self.began["charge"] += 1
            began.set()
            threading.Event().wait(0.05)

        def execute(_):
            pool.submit(step, "charge", charge)
            began.wait()
            raise ValueError

        began = threading.Event()
        with ThreadPoolExecutor() as pool:
            self.assertEqual(list(play(execute).steps), ["charge"])

    def test_a_replayed_failure_cuts_off_no_step(self):
        async def one(name):
            await aio.step("check " + name, self.charge, "check " + name, ConnectionError() if name == "c" else None)
            await aio.step("charge " + name, self.charge, "charge " + name)

        async def execute(_):
            try:
                await asyncio.gather(*map(one, "abcd"))
            except StepFailed:
                await aio.step("alert", asyncio.sleep, 0)

        played = play(execute)
        self.assertEqual(self.began, dict.fromkeys(played.steps.keys() - {"alert"}, 1))

    def test_no_step_begins_before_a_replayed_failure_has_reached_the_code(self):
        async def later():
            await asyncio.sleep(HOUR if run.attempt == 1 else 0)
            await aio.step("later", self.charge, "later")

        async def execute(_):
            await asyncio.gather(later(), aio.step("a", int), aio.step("bad", self.charge, "bad", ConnectionError()))

        play(execute)
        self.assertEqual(self.began, {"bad": 1})

    def test_a_final_failure_is_not_repeated_for_the_retries_of_another_step(self):
        async def execute(_):
            errors = {"down": ConnectionError(), "declined": Fail("the card has expired")}
            steps = (aio.step(name, self.charge, name, error) for name, error in errors.items())
            await asyncio.gather(*steps, return_exceptions=True)

        play(execute, max_attempts=3)
        self.assertEqual(self.began, {"down": 3, "declined": 1})

    def test_a_snooze_lasts_although_another_step_has_failed(self):
        async def execute(_):
            errors = {"other": other, "busy": Snooze(after="1h")} if run.attempt == 1 else {}
            await asyncio.gather(*(aio.step(name, self.charge, name, error) for name, error in errors.items()))

        for other in (ConnectionError(), Fail("declined"), Snooze(after="1s")):
            with self.subTest(other):
                self.assertEqual(play(execute, max_attempts=2).elapsed.total_seconds(), HOUR)

    def test_an_ending_names_few_steps_and_the_others_are_stored(self):
        async def execute(_):
            steps = (aio.step(str(n), self.charge, n, ConnectionError()) for n in range(50))
            return len(await asyncio.gather(*steps, return_exceptions=True))

        self.assertEqual(play(execute, max_attempts=2).result, 50)
        self.assertEqual(self.began, dict.fromkeys(range(50), 2))

    def test_a_failure_during_a_wait_uses_its_try(self):
        def fail():
            self.began["fail"] += 1
            began.set()
            threading.Event().wait(0.05)
            raise ConnectionError

        def execute(_):
            pool.submit(step, "fail", fail)
            began.wait()
            sleep(1)

        began = threading.Event()
        with ThreadPoolExecutor() as pool:
            self.assertIsInstance(play(execute).steps["fail"].error, ConnectionError)
        self.assertEqual(self.began, {"fail": 1})

    async def slow(self):
        self.began["slow"] += 1
        await asyncio.sleep(HOUR)

    def test_a_step_that_the_code_cancels_is_not_retried(self):
        async def execute(_):
            with suppress(asyncio.TimeoutError):
                await asyncio.wait_for(aio.step("slow", self.slow), 0.01)
            await aio.step("charge", self.charge, "charge", ConnectionError())

        played = play(execute, max_attempts=3)
        self.assertIsInstance(played.steps["slow"].error, asyncio.CancelledError)
        self.assertEqual(self.began, {"slow": 1, "charge": 3})

    def test_unless_its_timeout_ends_the_attempt(self):
        async def execute(_):
            await asyncio.wait_for(aio.step("slow", self.slow), 0.01)

        self.assertIn('step "slow"', str(play(execute, max_attempts=3).error))
        self.assertEqual(self.began, {"slow": 3})
