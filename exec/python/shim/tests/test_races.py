"""Code whose order no replay can assure. It must fail if a finished step gets other values, and only then."""

import asyncio
import threading
from concurrent import futures
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from unittest.mock import patch

from tests.test_order import Replays, ask
from valstorm import aio, run, sleep, step
from valstorm.testing import PlayFailed, play


class Races(Replays):
    def setUp(self):
        super().setUp()
        self.patch("valstorm.testing._worker.Worker._stops", lambda *_: False)  # as on a node, only waits replay

    def play(self, race, value=lambda: "same"):
        def execute(_):
            with ThreadPoolExecutor(2) as pool:
                race(pool)
            step("order", str, value())
            sleep(1)

        return play(execute).result

    def is_checked(self, race):
        self.play(race)
        with self.assertRaisesRegex(PlayFailed, 'ReplayDiffers: .* step "order" now gets other values'):
            self.play(race, lambda: run.attempt)

    def is_checked_after(self, give_up):
        """Only the first attempt gives up on a slow step: in a replay, the step is fast."""
        def race(pool):
            over = threading.Event()
            slow = pool.submit(step, "slow", over.wait)
            if run.attempt == 1:
                with suppress(futures.TimeoutError, asyncio.TimeoutError):
                    give_up(pool, slow)
            over.set()

        self.is_checked(race)

    def test_values_may_change_after_a_plain_map(self):
        self.play(lambda pool: list(pool.map(ask, "abcd", timeout=3600)), lambda: run.attempt)

    def test_values_may_change_after_a_wait_for_all(self):
        self.play(lambda pool: futures.wait([pool.submit(int), pool.submit(ask, "a")]), lambda: run.attempt)

    def test_another_order(self):
        self.is_checked(lambda pool: [pool.submit(ask, n).result() for n in ("ab" if run.attempt == 1 else "ba")])

    def test_work_after_a_step(self):
        def race(pool):
            def job():
                ask("a")
                asked.set()
                passed.wait()

            asked = threading.Event()
            passed = threading.Event()
            pool.submit(job)
            asked.wait()
            pool.submit(ask, "b").result()
            passed.set()

        self.is_checked(race)

    def test_work_after_the_step_of_a_task(self):
        async def race():
            async def job(name):
                await aio.step(name, int)
                if name == "a":
                    await second

            first, second = (asyncio.create_task(job(name)) for name in "ab")
            await first

        self.is_checked(lambda _: asyncio.run(race()))

    def test_a_future_without_steps(self):
        self.is_checked_after(lambda pool, slow: next(futures.as_completed([slow, pool.submit(int)])))

    def test_a_timeout_that_is_not_stored(self):
        with patch("valstorm._replay.steps.TIMEOUTS_MAX", 0):
            self.is_checked_after(lambda _, slow: futures.wait([slow], timeout=0))

    def test_the_timeout_of_a_result(self):
        self.is_checked_after(lambda _, slow: slow.result(0))

    def test_the_timeout_of_an_awaited_thread(self):
        async def give_up(slow):
            while not slow.running():
                await asyncio.sleep(0.001)
            await asyncio.wait_for(asyncio.wrap_future(slow), 0.001)

        self.is_checked_after(lambda _, slow: asyncio.run(give_up(slow)))

    def test_the_timeout_of_a_shielded_task(self):
        async def race():
            over = asyncio.Event()
            slow = asyncio.create_task(aio.step("slow", over.wait))
            with suppress(asyncio.TimeoutError):
                await asyncio.wait_for(asyncio.shield(slow), 0.001)
            over.set()
            return await slow

        self.is_checked(lambda _: asyncio.run(race()))

    def test_a_step_under_another_name(self):
        with self.assertRaisesRegex(PlayFailed, 'ReplayDiffers: .*"worker 1" .*"worker 2"'):
            self.play(lambda pool: pool.submit(step, "worker %d" % run.attempt, str, "job"))

    def test_a_new_step_beside_those_within_a_finished_step(self):
        def race(pool):
            step("outer", lambda: pool.submit(step, "inner", int).result())
            if run.attempt > 1:
                pool.submit(step, "was queued", int)

        self.play(race)
