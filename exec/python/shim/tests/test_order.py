"""Steps in threads and tasks. Each test runs code once, and replays it with the journal of that attempt."""

import asyncio
import inspect
import os
import queue
import threading
import time
import unittest
from concurrent import futures
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor
from contextlib import contextmanager
from functools import wraps
from random import Random
from unittest.mock import patch

from valstorm import _steps, aio, sleep, step
from valstorm._replay import order
from valstorm._replay.attempt import Attempt
from valstorm.testing import PlayFailed, play

ROUNDS = int(os.environ.get("ORDER_ROUNDS", "1"))
TRIES = 4
NAMES = "abcdefgh"

random = Random(0)


def quote(name):
    time.sleep(random.choice((0, 0, 0.001, 0.005)))
    return name


async def async_quote(name):
    await asyncio.sleep(random.choice((0, 0, 0.001, 0.005)))
    return name


def ask(name):
    return step(name, quote, name)


def submit(pool, job=ask):
    return [pool.submit(job, name) for name in NAMES]


def tasks():
    return [asyncio.ensure_future(aio.step(name, async_quote, name)) for name in NAMES]


def results(done):
    return [future.result() for future in done]


def compute(seconds):
    until = time.thread_time() + seconds
    while time.thread_time() < until:
        pass


class Replays(unittest.TestCase):
    """These tests run with the real time limits, beyond which a replay promises no order. A busy machine can reach
    them, so a failed test runs again if it has reached one. A fault reaches none, or does so in each try."""

    def setUp(self):
        is_over = order.Patience.is_over
        reactions = order.Order._reactions

        def watched_is_over(*args):
            over = is_over(*args)
            if over:
                self.reached.add("PATIENCE")
            return over

        def watched_reactions(*args):
            with self.watch_processor():
                yield from reactions(*args)

        self.patch("valstorm._replay.order.Patience.is_over", watched_is_over)
        self.patch("valstorm._replay.order.Order._reactions", watched_reactions)

    def run(self, result=None):
        test = getattr(self, self._testMethodName)
        with patch.object(self, self._testMethodName, wraps(test)(lambda: self.within_limits(test))):
            return super().run(result)

    def within_limits(self, test):
        for tries_left in reversed(range(TRIES)):
            self.reached = set()
            try:
                test()
                self.assertNotIn("PATIENCE", self.reached, "a replay has waited for a step that could not come")
                return
            except (AssertionError, PlayFailed):
                if not self.reached or not tries_left:
                    raise
                print("%s has reached %s, and runs again" % (self.id(), self.reached))

    @contextmanager
    def watch_processor(self):
        began = time.process_time()
        yield
        if time.process_time() - began >= order.REACTION_CPU:
            self.reached.add("REACTION_CPU")

    def patch(self, name, value):
        patcher = patch(name, value)
        patcher.start()
        self.addCleanup(patcher.stop)

    def same(self, decide):
        """Returns what the code has decided, which must be the same in all attempts."""
        def execute(_):
            with ThreadPoolExecutor(size) as pool:
                decided.append(decide(pool))
            sleep(1)

        async def async_execute(_):
            decided.append(await decide())
            await aio.sleep(1)

        for seed in range(ROUNDS):
            random.seed("%s %d" % (self.id(), seed))
            decided = []
            size = random.choice((3, 8))
            play(async_execute if inspect.iscoroutinefunction(decide) else execute).result
            self.assertGreater(len(decided), 1)
            self.assertEqual(decided, decided[:1] * len(decided))
        return decided[0]


class SharedJournal(unittest.TestCase):
    """Threads take their steps out of the stored ones, so a search without the lock would rarely raise RuntimeError."""

    def play_with_guard(self, execute):
        next_stored = Attempt.next_stored
        unlocked = []

        def guarded(attempt):
            if not _steps._running().lock._is_owned():
                unlocked.append(inspect.stack()[1].function)
            return next_stored(attempt)

        try:
            with patch.object(Attempt, "next_stored", guarded):
                return play(execute).result
        finally:
            self.assertEqual(unlocked, [])

    def test_a_timeout_searches_with_the_lock(self):
        is_stored = threading.Event()

        def execute(_):
            if is_stored.is_set():
                futures.wait([futures.Future()], timeout=0)
            with ThreadPoolExecutor() as pool:
                return pool.submit(step, "a", is_stored.set).result()

        self.assertIsNone(self.play_with_guard(execute))

    def test_a_mismatch_searches_with_the_lock(self):
        is_stored = threading.Event()

        def execute(_):
            step("b" if is_stored.is_set() else "a", is_stored.set)

        with self.assertRaisesRegex(PlayFailed, 'the run had step "a" here'):
            self.play_with_guard(execute)


class Patience(unittest.TestCase):
    def test_it_lasts_five_seconds_once(self):
        patience = order.Patience()
        with patch("time.monotonic", return_value=100):
            over = [patience.is_over(100 - waited) for waited in (4.9, 5.1, 0.005, 0.02)]

        self.assertEqual(over, [False, True, False, True])


class Threads(Replays):
    def test_as_completed(self):
        self.same(lambda pool: results(futures.as_completed(submit(pool))))

    def test_as_completed_of_futures_that_are_done(self):
        self.same(lambda pool: results(futures.as_completed(set(futures.wait(submit(pool)).done))))

    def test_as_completed_with_work_around_the_steps(self):
        self.same(lambda pool: results(futures.as_completed(submit(pool, lambda name: quote(ask(quote(name)))))))

    def test_as_completed_with_steps_of_the_main_thread(self):
        self.same(lambda pool: [ask("use " + done.result()) for done in futures.as_completed(submit(pool))])

    def test_first_completed(self):
        self.same(lambda pool: results(futures.wait(submit(pool), return_when=FIRST_COMPLETED).done))

    def test_a_list(self):
        def decide(pool):
            ended = []
            results(submit(pool, lambda name: ended.append(ask(quote(name)))))
            return ended

        self.same(decide)

    def test_a_list_after_a_short_computation(self):
        def decide(pool):
            def job(name):
                ask(name)
                compute(random.choice((0, 0.008)))  # longer than Python lets one thread run
                ended.append(name)

            ended = []
            results(submit(pool, job))
            return ended

        self.same(decide)

    def test_an_endless_computation_does_not_block_the_next_step(self):
        def decide(pool):
            ended = []
            pool.submit(lambda: ended.append(ask("a")))

            until = time.process_time() + 2
            while not ended and time.process_time() < until:
                pass
            return list(ended)

        self.assertEqual(self.same(decide), ["a"])

    def test_callbacks(self):
        def decide(pool):
            ended = queue.Queue()
            for future in submit(pool):
                future.add_done_callback(ended.put)
            return results(ended.get() for _ in NAMES)

        self.same(decide)

    def test_plain_threads(self):
        def decide(_):
            ended = queue.Queue()
            for name in NAMES:
                threading.Thread(target=lambda name: ended.put(ask(name)), args=name, daemon=True).start()
            return [ended.get() for _ in NAMES]

        self.same(decide)

    def test_a_step_after_the_timeout_stays_late(self):
        def decide(pool):
            over = threading.Event()
            fast = pool.submit(ask, "fast")
            fast.result()
            done, _ = futures.wait([pool.submit(step, "slow", over.wait), fast], timeout=0.05)
            over.set()
            return results(done)

        self.assertEqual(self.same(decide), ["fast"])

    def test_polling_uses_up_no_steps(self):
        def execute(_):
            over = threading.Event()
            with ThreadPoolExecutor() as pool:
                pool.submit(ask, "fast").result()
                slow = pool.submit(step, "slow", over.wait)
                for _ in range(1100):
                    futures.wait([slow], timeout=0)
                over.set()
            return slow.result()

        self.assertIs(play(execute).result, True)

    def test_locks_in_another_order(self):
        for lock in (threading.Lock(), threading.Semaphore(2)):
            def job(name):
                quote(name)
                with lock:
                    return ask(name)

            self.same(lambda pool: results(futures.as_completed(submit(pool, job))))

    def test_locks_with_timeouts_in_another_order(self):
        lock = threading.Lock()
        connections = queue.Queue()
        connections.put(1)

        for take, give in (
            (lambda: lock.acquire(timeout=3600), lock.release),
            (lambda: connections.get(timeout=3600), lambda: connections.put(1)),
        ):
            def job(name, taken):
                take()
                taken.set()
                ask(name)
                give()

            def decide(pool):
                names.reverse()
                taken = threading.Event()
                for name in names:
                    pool.submit(job, name, taken)
                    taken.wait()

            names = ["a", "b"]
            self.same(decide)

    def test_a_smaller_pool_in_another_order(self):
        def decide(_):
            with ThreadPoolExecutor(random.choice((1, 2, 8))) as pool:
                return sorted(pool.map(ask, random.sample(NAMES, len(NAMES))))

        self.same(decide)

    def test_steps_within_a_finished_step(self):
        def decide(pool):
            step("outer", lambda: list(pool.map(ask, "xyz")))
            return results(futures.as_completed(submit(pool)))

        self.same(decide)

    def test_a_winner_that_cannot_end_fails_the_run(self):
        attempts = []

        def execute(_):
            attempts.append(1)
            decided = threading.Event()
            late = "second" if len(attempts) == 1 else "first"

            def job(name):
                if name == late:
                    decided.wait()
                return ask(name)

            with ThreadPoolExecutor(2) as pool:
                try:
                    next(futures.as_completed([pool.submit(job, "first"), pool.submit(job, "second")]))
                finally:
                    decided.set()
            sleep(1)

        self.patch("valstorm._replay.order.DEADLOCK", 0.2)
        with self.assertRaisesRegex(PlayFailed, "ReplayDiffers: the code waits for a future that had ended here"):
            play(execute)


class Tasks(Replays):
    def test_as_completed(self):
        async def decide():
            return [await first for first in asyncio.as_completed([aio.step(n, async_quote, n) for n in NAMES])]

        self.same(decide)

    def test_as_completed_of_tasks_that_are_done(self):
        async def decide():
            done, _ = await asyncio.wait(tasks())
            return results(done), [await first for first in asyncio.as_completed(set(done))]

        self.same(decide)

    def test_first_completed(self):
        async def decide():
            done, _ = await asyncio.wait(tasks(), return_when=FIRST_COMPLETED)
            return results(done)

        self.same(decide)

    def test_the_losers_are_canceled(self):
        async def decide():
            slow = asyncio.ensure_future(aio.step("slow", asyncio.sleep, 3600))
            done, _ = await asyncio.wait([slow, *tasks()], return_when=FIRST_COMPLETED)
            slow.cancel()
            await asyncio.gather(slow, return_exceptions=True)
            return done.pop().result()

        self.same(decide)

    def test_a_list_of_tasks_and_threads(self):
        async def decide():
            async def job(name):
                ended.append(await aio.step(name, async_quote, name))
                ended.append(await asyncio.to_thread(ask, name.upper()))

            ended = []
            await asyncio.gather(*map(job, NAMES[:4]))
            return ended

        self.same(decide)

    def test_a_semaphore_in_another_order(self):
        async def decide():
            async def job(name):
                async with two:
                    return await aio.step(name, async_quote, name)

            two = asyncio.Semaphore(2)
            return [await first for first in asyncio.as_completed(map(job, random.sample(NAMES, len(NAMES))))]

        self.same(decide)

    def test_a_task_blocks_the_loop_for_the_step_of_a_thread(self):
        async def decide():
            async def blocking():
                with ThreadPoolExecutor() as pool:
                    return pool.submit(ask, "thread").result()

            return await asyncio.gather(aio.step("task", int), blocking())

        self.same(decide)

    def test_a_step_after_the_timeout_stays_late(self):
        async def decide():
            over = asyncio.Event()
            slow = asyncio.ensure_future(aio.step("slow", over.wait))
            await asyncio.sleep(0)  # the step begins before the timeout does
            try:
                return await next(asyncio.as_completed([slow], timeout=0.01))
            except asyncio.TimeoutError:
                over.set()
                return "late"

        self.assertEqual(self.same(decide), "late")
