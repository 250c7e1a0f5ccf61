"""A replay tells the code what timing told it before. A step that waits for `over` is slow only the first time."""

import asyncio
import io
import json
import threading
import time
import unittest
from concurrent import futures
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor
from contextlib import redirect_stderr, suppress
from dataclasses import dataclass
from functools import partial
from unittest.mock import patch

from tests.test_order import Replays, ask, results
from valstorm import StepFailed, aio, call, run, sleep, step
from valstorm.testing import play
from valstorm.testing._leader import Leader

HOUR = 3600


def first_attempt():
    return run.attempt == 1


def timed_out(call, *args):
    try:
        call(*args)
    except futures.TimeoutError:
        return True
    return False


async def or_late(awaitable, seconds=0.01):
    """A replay that waited for the timeout would not end."""
    try:
        return await asyncio.wait_for(awaitable, seconds if first_attempt() else HOUR)
    except asyncio.TimeoutError:
        return "late"


class OnANode(Replays):
    """Only waits and failures end an attempt."""

    def setUp(self):
        super().setUp()
        self.patch("valstorm.testing._worker.Worker._stops", lambda *_: False)


class Threads(OnANode):
    def beside_a_slow_step(self, decide):
        def beside(pool):
            over = threading.Event()
            slow = pool.submit(step, "slow", over.wait)
            try:
                return decide(pool, slow)
            finally:
                over.set()

        return self.same(beside)

    def test_the_timeout_of_a_result(self):
        self.assertTrue(self.beside_a_slow_step(lambda _, slow: timed_out(slow.result, 0.05)))

    def test_the_timeout_of_an_exception(self):
        self.assertTrue(self.beside_a_slow_step(lambda _, slow: timed_out(slow.exception, 0.05)))

    def test_the_timeout_of_a_map(self):
        def decide(pool):
            over = threading.Event()
            late = timed_out(list, pool.map(partial(step, "slow"), [over.wait], timeout=0.05))
            over.set()
            return late

        self.assertTrue(self.same(decide))

    def test_a_result_that_was_in_time_may_be_slow_in_a_replay(self):
        def decide(pool):
            job = pool.submit(lambda: time.sleep(0 if first_attempt() else 0.05) or ask("a"))
            return job.result(HOUR if first_attempt() else 0.001)

        self.assertEqual(self.same(decide), "a")

    def test_done(self):
        def decide(pool, slow):
            fast = pool.submit(ask, "fast")
            fast.result()
            if not first_attempt():
                slow.result()
            return slow.done(), fast.done()

        self.assertEqual(self.beside_a_slow_step(decide), (False, True))

    def test_a_loop_that_gave_up_may_poll_more_often(self):
        def decide(_, slow):
            if not first_attempt():
                slow.result()
            return any(slow.done() for _ in range(3 * run.attempt))

        self.assertFalse(self.beside_a_slow_step(decide))

    def test_polling_until_the_end_is_cut_short(self):
        def execute(_):
            over = threading.Event()
            polls.append(0)
            with ThreadPoolExecutor() as pool:
                slow = pool.submit(step, "slow", over.wait)
                while not slow.done():
                    polls[-1] += 1
                    if polls[-1] == 1000:
                        over.set()
            sleep(1)

        polls = []
        with patch("valstorm._replay.order.Patience.is_over", return_value=True):
            play(execute).result
        self.assertLess(polls[1], 10)

    def test_a_future_without_steps_wins_again(self):
        def decide(pool, slow):
            plain = pool.submit(lambda: first_attempt() or time.sleep(0.05))
            return next(futures.as_completed([slow, plain])) is plain

        self.assertTrue(self.beside_a_slow_step(decide))

    def test_a_library_may_iterate_over_as_completed(self):
        def decide(_, slow):
            return timed_out(progress_bar, futures.as_completed([slow], timeout=0.05))

        progress_bar = eval(compile("lambda futures: [f for f in futures]", "/site-packages/tqdm.py", "eval"))
        self.assertTrue(self.beside_a_slow_step(decide))

    def test_futures_that_start_in_another_order(self):
        def decide(pool):
            over = threading.Event()
            jobs = [lambda: ask("fast"), lambda: step("slow", over.wait)]
            started = [pool.submit(lambda job=job: job()) for job in jobs[::1 if first_attempt() else -1]]
            done, _ = futures.wait(started, return_when=FIRST_COMPLETED)
            over.set()
            return results(done)

        self.assertEqual(self.same(decide), ["fast"])

    def test_each_thread_has_its_own_choices(self):
        def job(name):
            over = threading.Event()
            with ThreadPoolExecutor(1) as own:
                quote = own.submit(step, name, over.wait if name == "slow" else int)
                late = timed_out(quote.result, 0.05 if name == "slow" else HOUR)
                over.set()
            return late

        self.assertEqual(self.same(lambda pool: list(pool.map(job, ["slow", "fast"]))), [True, False])

    def test_a_choice_is_stored_before_the_step_that_depends_on_it(self):
        def order(late):
            orders.append(late)
            if first_attempt():
                raise ConnectionError

        def execute(_):
            over = threading.Event()
            with ThreadPoolExecutor() as pool:
                late = timed_out(pool.submit(step, "slow", over.wait).result, 0.05)
                over.set()
                pool.submit(step, "order", order, late)

        orders = []
        play(execute, max_attempts=2).result
        self.assertEqual(orders, [True, True])

    def test_a_replay_begins_no_job_that_was_canceled(self):
        def execute(_):
            over = threading.Event()
            with ThreadPoolExecutor(2) as pool:
                jobs = [pool.submit(step, name, over.wait) for name in "ab"]
                queued = pool.submit(step, "queued", ran.append, 1)
                time.sleep(0 if first_attempt() else 0.05)  # the stored steps would free the threads meanwhile
                futures.wait(jobs, timeout=0.05)
                queued.cancel()
                over.set()
            sleep(1)

        ran = []
        play(execute).result
        self.assertEqual(ran, [])

    def test_choices_are_no_steps(self):
        def execute(_):
            with ThreadPoolExecutor() as pool:
                return sum(pool.submit(step, "s%d" % n, int, 1).result(HOUR) for n in range(1000))

        played = play(execute)
        self.assertEqual((played.result, len(played.steps)), (1000, 1000))

    def test_choices_without_room_cause_a_warning(self):
        self.patch("valstorm._replay.choices.BYTES_MAX", 20)
        with redirect_stderr(io.StringIO()) as output:
            self.same(lambda pool: pool.submit(ask, "a").result(HOUR))
        self.assertIn("no room to store more races", output.getvalue())


class Tasks(OnANode):
    def test_wait_for_a_step(self):
        async def decide():
            return [await or_late(aio.step("slow", asked_slowly)), await or_late(aio.step("fast", int), HOUR)]

        async def asked_slowly():
            asked.append(1)
            await asyncio.sleep(HOUR)

        asked = []
        self.assertEqual(self.same(decide), ["late", 0])
        self.assertEqual(asked, [1])

    def test_a_timeout_without_steps_applies_in_each_replay(self):
        async def execute(_):
            await asyncio.wait_for(asyncio.sleep(0 if first_attempt() else HOUR), HOUR if first_attempt() else 0.01)
            await aio.step("a", int)
            await aio.sleep(1)

        self.assertIsInstance(play(execute).error, asyncio.TimeoutError)

    def test_wait_for_a_shielded_step(self):
        async def decide():
            over = asyncio.Event()
            slow = asyncio.create_task(aio.step("slow", over.wait))
            answer = await or_late(asyncio.shield(slow))
            over.set()
            return answer, await slow

        self.assertEqual(self.same(decide), ("late", True))

    def test_wait_for_a_thread(self):
        async def decide():
            over = threading.Event()
            began = asyncio.Event()
            loop = asyncio.get_running_loop()
            begin = partial(loop.call_soon_threadsafe, began.set)
            slow = loop.run_in_executor(None, step, "slow", lambda: begin() and over.wait())
            if first_attempt():
                await began.wait()
            answer = await or_late(slow)
            over.set()
            return answer

        self.assertEqual(self.same(decide), "late")

    def test_a_replay_begins_no_step_that_the_timeout_has_prevented(self):
        async def charge_when_ready():
            if first_attempt():
                await asyncio.sleep(HOUR)
            await aio.step("charge", charged.append, 1)

        async def decide():
            return await or_late(charge_when_ready())

        charged = []
        self.assertEqual(self.same(decide), "late")
        self.assertEqual(charged, [])

    def test_a_queue_times_out_before_the_same_step(self):
        async def decide():
            async def put(name, function):
                answers.put_nowait(await aio.step(name, function))

            answers = asyncio.Queue()
            over = asyncio.Event()
            both = asyncio.gather(put("fast", int), put("slow", over.wait))
            got = [await or_late(answers.get(), HOUR), await or_late(answers.get())]
            over.set()
            await both
            return [*got, await or_late(answers.get(), HOUR)]

        self.assertEqual(self.same(decide), [0, "late", True])

    def test_a_timeout_belongs_to_its_step_in_any_order_of_tasks(self):
        async def decide():
            async def one(name):
                got[name] = await or_late(aio.step(name, asyncio.sleep, delays[name]), 0.01 if delays[name] else HOUR)

            got = {}
            await asyncio.gather(*map(one, "ab" if first_attempt() else "ba"))
            return got

        delays = {"a": HOUR, "b": 0}
        self.assertEqual(self.same(decide), {"a": "late", "b": None})

    @unittest.skipUnless(hasattr(asyncio, "timeout"), "Python 3.11 has added it")
    def test_timeout_in_a_loop_of_the_main_task(self):
        async def decide():
            got = []
            for delay in (HOUR, 0, HOUR):
                with suppress(TimeoutError):
                    async with asyncio.timeout(0.01 if delay and first_attempt() else HOUR) as timeout:
                        await aio.step("poll", asyncio.sleep, delay)
                got.append(timeout.expired())
            return got

        self.assertEqual(self.same(decide), [True, False, True])

    def test_done(self):
        async def decide():
            over = asyncio.Event()
            slow = asyncio.create_task(aio.step("slow", over.wait))
            await (asyncio.sleep(0) if first_attempt() else slow)
            done = slow.done()
            over.set()
            await slow
            return done

        self.assertFalse(self.same(decide))

    def test_a_canceled_step_that_a_replay_does_not_cancel_has_failed(self):
        async def execute(_):
            slow = asyncio.create_task(aio.step("slow", asyncio.sleep, HOUR))
            await asyncio.sleep(0)
            if first_attempt():
                slow.cancel()
            await asyncio.gather(slow, return_exceptions=first_attempt())
            await aio.sleep(1)

        self.patch("valstorm._replay.order.DEADLOCK", 0.2)
        with self.assertRaisesRegex(StepFailed, "StepCanceled"):
            play(execute).result


class JournalsWithoutChoices(OnANode):
    """They are as release 0.5.0 has stored them."""

    def resume(self, execute, *names):
        spec = Leader.spec
        steps = [{"name": n, "kind": "step", "thread": True, "result": n, "fingerprint": 1 << 50} for n in names]
        steps.append({"name": "sleep", "kind": "sleep", "finished": "2030-01-01T00:00:00Z"})

        def with_steps(leader):
            leader.stored = leader.stored or [json.dumps(step) for step in steps]
            return spec(leader)

        with patch.object(Leader, "spec", with_steps):
            return play(execute).result

    def test_futures_end_in_the_order_of_their_steps(self):
        def execute(_):
            with ThreadPoolExecutor() as pool:
                jobs = [pool.submit(lambda n: [ask(n), time.sleep(0.05 if n == "c" else 0)][0], name) for name in "abc"]
                winners = results(futures.wait(jobs, return_when=FIRST_COMPLETED).done)
                order = results(futures.as_completed(jobs))
            sleep(1)
            return winners, order

        self.assertEqual(self.resume(execute, "c", "a", "b"), [["c"], ["c", "a", "b"]])

    def test_a_stored_timeout_comes_before_the_same_steps(self):
        def execute(_):
            with ThreadPoolExecutor() as pool:
                done, _ = futures.wait([pool.submit(ask, name) for name in "abc"], timeout=HOUR)
            sleep(1)
            sleep(1)
            return results(done)

        self.assertEqual(self.resume(execute, "c", "a", "timeout of futures 1.3", "b"), ["c", "a"])


class Arguments(OnANode):
    def warnings(self, code):
        def execute(_):
            code(run.attempt)
            sleep(1)

        with redirect_stderr(io.StringIO()) as output:
            play(execute, results={"f": None}).result
        return output.getvalue()

    def test_the_warning_names_what_has_changed(self):
        def nothing(*args, **kwargs):
            pass

        for name, code in {
            "argument 2": lambda n: step("order", nothing, "same", "%.2f" % n, 3),
            "argument price": lambda n: step("order", nothing, 1, price={"cents": [n]}),
            "argument 1": lambda n: step("order", partial(nothing, n)),
            "variable n": lambda n: step("order", lambda: n),
            "two or more of argument 1, argument 2": lambda n: step("order", nothing, n, -n),
            "its data": lambda n: call("f", {"n": n}, name="order"),
        }.items():
            with self.subTest(name):
                self.assertIn('"order" now gets another value for %s:' % name, self.warnings(code))

    def test_objects_and_the_order_of_keys_do_not_count(self):
        def code(attempt):
            step("order", lambda *_: None, object(), dict.fromkeys("ab" if attempt == 1 else "ba"), {1, 2})

        self.assertEqual(self.warnings(code), "")

    def test_the_fields_of_a_database_row_are_not_read(self):
        @dataclass
        class Row:
            id: int

        row = Row(1)
        Row.id = property(lambda _: reads.append(1))
        reads = []
        self.warnings(lambda _: step("order", lambda _: None, row))
        self.assertEqual(reads, [])

    def test_a_loop_causes_few_warnings(self):
        self.assertEqual(self.warnings(lambda n: [step("s", str, n) for _ in range(50)]).count("WARNING"), 3)
