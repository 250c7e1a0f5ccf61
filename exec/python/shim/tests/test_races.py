"""Code whose order no replay can assure. It must fail if a finished step gets other values, and only then."""

import asyncio
import base64
import hashlib
import queue
import threading
import time
import uuid
from concurrent import futures
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import datetime, timedelta
from unittest.mock import patch

from tests.test_order import Replays, ask
from valstorm import aio, run, sleep, step
from valstorm.testing import PlayFailed, play


def poll(condition):
    while not condition():
        time.sleep(0.05)


def in_another_order(pool):
    return [pool.submit(ask, name).result() for name in ("ab" if run.attempt == 1 else "ba")]


class Races(Replays):
    def setUp(self):
        super().setUp()
        self.patch("valstorm.testing._worker.Worker._stops", lambda *_: False)  # as on a node, only waits replay

    def play(self, race, value=lambda: "same"):
        def execute(_):
            with ThreadPoolExecutor(2) as pool:
                self.quotes = pool.submit(step, "quotes", list, [9.5, 7.5]).result()
                race(pool)
            step("order", str, value())
            sleep(1)

        return play(execute).result

    def fails(self, race, value):
        with self.assertRaisesRegex(PlayFailed, 'ReplayDiffers: .* step "order" now gets other values'):
            self.play(race, value)

    def other_quote(self):
        return self.quotes[run.attempt - 1]

    def is_no_race(self, code):
        self.play(code, self.other_quote)

    def is_possible(self, race):
        """Only another result of a thread fails the run."""
        self.play(race, lambda: run.attempt)
        self.fails(race, self.other_quote)

    def is_checked(self, race):
        self.play(race)
        self.fails(race, lambda: run.attempt)

    def is_checked_after(self, give_up, check=is_checked):
        """Only the first attempt gives up on a slow step: in a replay, the step is fast."""
        def race(pool):
            over = threading.Event()
            slow = pool.submit(step, "slow", over.wait)
            if run.attempt == 1:
                with suppress(futures.TimeoutError, asyncio.TimeoutError):
                    give_up(pool, slow)
            over.set()

        check(self, race)

    def test_values_may_change_after_a_plain_map(self):
        self.is_no_race(lambda pool: list(pool.map(ask, "abcd", timeout=3600)))

    def test_values_may_change_after_a_wait_for_all(self):
        self.play(lambda pool: futures.wait([pool.submit(int), pool.submit(ask, "a")]), lambda: run.attempt)

    def test_another_order(self):
        self.is_checked(in_another_order)

    def test_tokens_and_times_may_change_after_a_race(self):
        def values():
            digest = hashlib.sha256(bytes(run.attempt)).digest()
            now = datetime(2030, 1, 1) + run.attempt * timedelta(days=40, seconds=61)
            tokens = [b"Bearer " + base64.b64encode(digest), str(uuid.UUID(bytes=digest[:16]))]
            return [*tokens, now.timestamp(), now.isoformat(), now.ctime()]

        self.play(in_another_order, values)

    def test_an_id_from_a_step_or_from_the_data_is_no_token(self):
        ids = {name: str(uuid.uuid4()) for name in "ab"}

        def execute(_, **data):
            shops = data or step("shops", dict, ids)
            with ThreadPoolExecutor(2) as pool:
                step("order", str, shops.pop(in_another_order(pool)[0]))
            sleep(1)

        for data in (ids, {}):
            with self.subTest(data), self.assertRaisesRegex(PlayFailed, "ReplayDiffers"):
                play(execute, data)

    def test_the_run_and_changed_data_do_not_count(self):
        def execute(_, order):
            order["seen"] = datetime.now()
            with ThreadPoolExecutor(2) as pool:
                in_another_order(pool)
            step("order", lambda: run.id)
            sleep(1)
            return "done"

        self.assertEqual(play(execute, {"order": {}}).result, "done")

    def test_polling_until_a_future_is_done(self):
        self.is_possible(lambda pool: poll(pool.submit(ask, "a").done))

    def test_a_future_that_was_not_done(self):
        self.is_checked_after(lambda _, slow: slow.done())

    def test_a_look_at_a_task(self):
        async def race():
            task = asyncio.create_task(aio.step("a", int))
            timer = asyncio.create_task(asyncio.sleep(3600))
            await task
            timer.cancel()

        self.is_possible(lambda _: asyncio.run(race()))

    def test_a_queue_is_a_race_only_with_a_timeout(self):
        def race(pool, timeout=3600):
            results = queue.Queue()
            pool.submit(lambda: results.put(ask("a")))
            results.get(timeout=timeout)

        self.is_possible(race)
        self.is_no_race(lambda pool: race(pool, None))

    def test_values_may_change_after_tasks_that_sleep_within_steps(self):
        async def gather():
            await asyncio.gather(aio.step("a", int), aio.step("b", asyncio.sleep, 0.05))

        self.is_no_race(lambda _: asyncio.run(gather()))

    def test_work_after_the_step_of_a_plain_thread(self):
        def race(_):
            def slow():
                ask("a")
                fast.start()
                poll(lambda: not fast.is_alive())

            fast = threading.Thread(target=ask, args="b")
            thread = threading.Thread(target=slow)
            thread.start()
            thread.join()

        self.is_possible(race)

    def test_slow_work_does_not_affect_the_jobs_beside_it(self):
        def race(pool):
            def job(name):
                step(name, str, run.attempt)  # such as a row that it marks afterwards
                both.wait()

            both = threading.Barrier(2)
            list(pool.map(job, "ab"))

        self.is_possible(race)

    def test_the_winner_goes_to_the_step_of_a_thread(self):
        def race(pool):
            poll(pool.submit(ask, "a").done)
            pool.submit(step, "order", str, self.other_quote())

        self.fails(race, str)

    def test_the_winner_names_the_step_of_a_thread(self):
        def race(pool):
            over = threading.Event()
            with suppress(futures.TimeoutError):
                pool.submit(step, "slow", over.wait).result(0)
            over.set()
            pool.submit(step, "book %d" % run.attempt, str, run.attempt)

        with self.assertRaisesRegex(PlayFailed, 'has run step "book 2" in place of "book 1"'):
            self.play(race)

    def test_steps_may_change_their_client(self):
        class Client:
            def __init__(self):
                self.requests = 0
                self.cache = {}

            def get(self, page):
                self.requests += 1
                return self.cache.setdefault(page, {"title": "page %d" % page, "number": page})

        def race(pool):
            client = Client()
            in_another_order(pool)
            list(pool.map(lambda page: step("page %d" % page, client.get, page), range(1, 13)))
            step("last", client.get, 0)

        self.play(race)

    def test_work_after_a_step(self):
        def race(pool):
            def job():
                ask("a")
                asked.set()
                return passed.wait()

            asked = threading.Event()
            passed = threading.Event()
            pool.submit(job)
            asked.wait()
            pool.submit(ask, "b").result()
            passed.set()

        self.is_possible(race)

    def test_work_after_the_step_of_a_task(self):
        async def race():
            async def job(name):
                await aio.step(name, int)
                if name == "a":
                    await second

            first, second = (asyncio.create_task(job(name)) for name in "ab")
            await first

        self.is_possible(lambda _: asyncio.run(race()))

    def test_a_future_without_steps(self):
        def first(pool, slow):
            next(futures.as_completed([slow, pool.submit(int)]))

        self.is_checked_after(first, Races.is_possible)

    def test_a_look_at_a_future_whose_result_is_taken(self):
        def progress(pool):
            over = threading.Event()
            slow = pool.submit(step, "slow", over.wait)
            slow.done()
            over.set()
            slow.result()

        self.play(progress, lambda: run.attempt)

    def test_steps_may_change_their_arguments(self):
        def race(pool):
            in_another_order(pool)
            sent = []
            for quote in self.quotes:
                step("send", list.append, sent, quote)

        self.is_checked(race)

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
