"""A retry tries a timed-out step again if that timeout has failed the attempt, also after further steps."""

import asyncio
import io
import sys
import threading
import unittest
from concurrent import futures
from contextlib import redirect_stderr, suppress

from tests.test_choices import HOUR, OnANode
from valstorm import Fail, Retry, Snooze, aio, run, sleep, step
from valstorm.testing import PlayFailed, play


class Retries(OnANode):
    def setUp(self):
        super().setUp()
        self.journal = []
        self.slow_attempts = 1

    def is_slow(self):
        return run.attempt <= self.slow_attempts

    def limit(self):
        return 0.02 if self.is_slow() else HOUR

    async def load(self, name):
        self.journal.append(name)
        await asyncio.sleep(HOUR if self.is_slow() else 0)
        return "rows"

    async def fetch(self, name="fetch"):
        return await asyncio.wait_for(aio.step(name, self.load, name), self.limit())

    async def note(self, text, name=None):
        await aio.step(name or text, self.journal.append, text)

    def alerting(self, fetch, error=None):
        async def execute(_):
            try:
                rows = await fetch()
            except asyncio.TimeoutError:
                await self.note("alert")
                if error:
                    raise error
                raise

            await self.note("save")
            await aio.sleep(1)
            return rows

        return execute

    def check(self, execute, result, journal):
        self.journal.clear()
        with redirect_stderr(io.StringIO()) as output:
            played = play(execute, max_attempts=3)

        self.output = output.getvalue()
        self.assertEqual((type(played.error) if played.error else played.result, self.journal), (result, journal))
        return played


class Tasks(Retries):
    def test_the_code_may_raise_the_timeout_or_another_exception(self):
        for error in (None, RuntimeError("slow"), Retry()):
            with self.subTest(error):
                played = self.check(self.alerting(self.fetch, error), "rows", ["fetch", "alert", "fetch", "save"])
                self.assertEqual(list(played.steps), ["fetch", "alert", "fetch (try 2)", "save", "sleep"])
                self.assertIn('does not undo or repeat "alert"', self.output)

    def test_fail_ends_the_run(self):
        self.check(self.alerting(self.fetch, Fail("slow")), Fail, ["fetch", "alert"])

    def test_a_step_that_stays_slow_alerts_once(self):
        self.slow_attempts = 99
        self.check(self.alerting(self.fetch), asyncio.TimeoutError, ["fetch", "alert", "fetch", "fetch"])

    def test_new_steps_give_it_no_further_tries(self):
        async def execute(_):
            try:
                await self.fetch()
            finally:
                await self.note(str(run.attempt))

        self.slow_attempts = 99
        self.check(execute, asyncio.TimeoutError, ["fetch", "1", "fetch", "2", "fetch", "3"])

    @unittest.skipIf(sys.version_info < (3, 11), "needs asyncio.timeout")
    def test_finished_steps_within_the_timeout_stay(self):
        async def fetch():
            async with asyncio.timeout(HOUR) as timeout:
                await self.note("login")
                timeout.reschedule(asyncio.get_running_loop().time() + self.limit())
                return await aio.step("fetch", self.load, "fetch")

        self.check(self.alerting(fetch), "rows", ["login", "fetch", "alert", "fetch", "save"])

    def test_an_outer_timeout_applies_to_the_new_try(self):
        async def fetch():
            inner, outer = (0.02, HOUR) if run.attempt == 1 else (HOUR, self.limit())
            return await asyncio.wait_for(asyncio.wait_for(aio.step("fetch", self.load, "fetch"), inner), outer)

        self.slow_attempts = 2
        self.check(self.alerting(fetch), "rows", ["fetch", "alert", "fetch", "fetch", "save"])

    def test_tasks_that_began_before_the_timeout(self):
        async def fetch():
            both = asyncio.gather(*(aio.step(name, self.load, name) for name in "ab"))
            return await asyncio.wait_for(both, self.limit())

        self.check(self.alerting(fetch), ["rows", "rows"], ["a", "b", "alert", "a", "b", "save"])

    def test_a_mirror_that_times_out_too(self):
        async def fetch():
            try:
                return await self.fetch()
            except asyncio.TimeoutError:
                return await self.fetch("mirror")

        self.check(self.alerting(fetch), "rows", ["fetch", "mirror", "alert", "fetch", "save"])

    @unittest.skipIf(sys.version_info < (3, 12), "wait_for starts a task, whose steps need their own names")
    def test_a_loop_keeps_its_numbers_and_an_earlier_timeout(self):
        async def fetch():
            with suppress(asyncio.TimeoutError):
                await self.fetch()
            return await self.fetch()

        played = self.check(self.alerting(fetch), "rows", ["fetch", "fetch", "alert", "fetch", "save"])
        self.assertIn("fetch#2 (try 2)", played.steps)

    def test_a_step_that_both_branches_have_runs_once(self):
        async def execute(_):
            try:
                rows = await self.fetch()
            finally:
                await self.note("release")

            await aio.sleep(1)
            return rows

        self.check(execute, "rows", ["fetch", "release", "fetch"])

    def test_other_steps_may_have_the_names_of_those_in_the_handler(self):
        async def execute(_):
            try:
                await self.fetch()
            except asyncio.TimeoutError:
                await self.note("slow", name="notify")
                await aio.sleep(60)  # this replay keeps the timeout
                raise

            await self.note("done", name="notify")
            await aio.sleep(HOUR)

        played = self.check(execute, None, ["fetch", "slow", "fetch", "done"])
        self.assertEqual([length.total_seconds() for length in played.sleeps], [60, HOUR])

    def test_the_code_may_raise_the_timeout_later(self):
        async def execute(_):
            rows, = await asyncio.gather(self.fetch(), return_exceptions=True)
            await self.note("report")
            if isinstance(rows, Exception):
                raise RuntimeError from rows
            return rows

        self.check(execute, "rows", ["fetch", "report", "fetch"])

    def test_a_later_failure_keeps_the_fallback(self):
        async def execute(_):
            price = "list price"
            with suppress(asyncio.TimeoutError):
                price = await self.fetch()

            await self.note(price, name="order")
            if run.attempt < 3:
                raise ConnectionError
            return price

        self.check(execute, "list price", ["fetch", "list price"])
        self.assertIn("keeps the timeout", self.output)

    def test_so_does_an_interruption_of_the_handler(self):
        def pay():
            raise ConnectionError

        async def execute(_):
            try:
                return await self.fetch()
            except asyncio.TimeoutError:
                await self.note("order")
                if self.is_slow() and how == "helper":
                    pay()
                if self.is_slow() and how == "snooze":
                    raise Snooze(after="1m")
                return await asyncio.wait_for(asyncio.sleep(HOUR * self.is_slow(), "paid"), self.limit())

        for how in ("helper", "snooze", "timeout"):
            with self.subTest(how):
                self.check(execute, "paid", ["fetch", "order"])

    def test_a_step_of_the_handler_does_not_stand_for_another_function(self):
        async def execute(_):
            try:
                await self.fetch()
            except asyncio.TimeoutError:
                await aio.step("status", lambda: self.journal.append("failed"))
                raise
            await aio.step("status", lambda: self.journal.append("done"))

        self.check(execute, None, ["fetch", "failed", "fetch", "done"])

    def test_nor_for_another_state_of_an_object(self):
        def save(order):
            self.journal.append(order.getvalue())

        async def execute(_):
            try:
                await self.fetch()
            except asyncio.TimeoutError:
                await aio.step("save", save, io.StringIO("failed"))
                raise
            finally:
                await aio.step("release", save, io.StringIO("released"))
            await aio.step("save", save, io.StringIO("done"))

        self.check(execute, None, ["fetch", "failed", "released", "fetch", "done"])

    def test_a_step_that_began_before_the_timeout_may_get_other_arguments(self):
        async def execute(_):
            over = asyncio.Event()
            upload = asyncio.ensure_future(aio.step("upload", lambda _: over.wait(), run.attempt))
            await asyncio.sleep(0)
            try:
                return await self.fetch()
            finally:
                over.set()
                await upload
                await self.note("release")

        self.check(execute, "rows", ["fetch", "release", "fetch"])

    def test_a_loop_that_has_continued_bills_nobody_twice(self):
        async def execute(_):
            errors = []
            for customer in "abc":
                try:
                    if customer == "a":
                        await self.fetch()
                    await self.note(customer, name=name.format(customer))
                except asyncio.TimeoutError as error:
                    errors.append(error)
            if errors:
                raise errors[0]

        name = "bill {}"
        self.check(execute, None, ["fetch", "b", "c", "fetch", "a"])

        name = "bill"
        with self.assertRaisesRegex(PlayFailed, '"bill" has finished after a timeout'):
            self.check(execute, None, [])
        self.assertEqual(self.journal, ["fetch", "b", "c", "fetch"])

    @unittest.skipIf(sys.version_info < (3, 11), "needs asyncio.TaskGroup")
    def test_the_steps_that_a_task_group_has_canceled_run_again(self):
        async def execute(_):
            try:
                async with asyncio.TaskGroup() as group:
                    group.create_task(aio.step("other", self.load, "other"))
                    group.create_task(self.fetch())
            except Exception:
                await self.note("alert")
                raise

        self.check(execute, None, ["other", "fetch", "alert", "other", "fetch"])


class Threads(Retries):
    def test_a_retry_gets_the_result_that_came_too_late(self):
        def load():
            self.journal.append("fetch")
            began.set()
            over.wait()
            return "rows"

        def execute(_):
            future = pool.submit(step, "fetch", load)
            began.wait()
            try:
                rows = get(future)
            except futures.TimeoutError:
                step("alert", self.journal.append, "alert")
                over.set()
                raise

            sleep(1)
            return rows

        for name, get in {
            "result": lambda future: future.result(self.limit()),
            "as_completed": lambda future: next(futures.as_completed([future], self.limit())).result(),
        }.items():
            began = threading.Event()
            over = threading.Event()
            with self.subTest(name), futures.ThreadPoolExecutor() as pool:
                self.check(execute, "rows", ["fetch", "alert"])
