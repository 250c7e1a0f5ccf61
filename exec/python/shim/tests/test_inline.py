import asyncio
import unittest
from contextlib import asynccontextmanager
from decimal import Decimal
from unittest import mock

import valstorm
from valstorm.client import BelfryError
from valstorm.testing import FakeClient, PlayFailed, inline, play

journal = []


@valstorm.task(retry={"max_attempts": 3})
def triple(price: Decimal) -> Decimal:
    journal.append(price)
    valstorm.progress(1, 2, "half")
    if price < 0:
        raise ValueError("negative")
    return price * 3


@valstorm.task
def total(prices: list[Decimal]) -> Decimal:
    triple.schedule(Decimal(100))
    valstorm.step("enqueue", triple.enqueue, Decimal(200))
    valstorm.sleep("3d")
    try:
        return sum(triple.call_each({"price": price} for price in prices))
    except valstorm.CallsFailed as failed:
        return sum(filter(None, failed.results))


@valstorm.task
async def loop_id(price: Decimal = Decimal(1)) -> tuple[int, Decimal]:
    await valstorm.aio.step("pause", asyncio.sleep, 0)
    return id(asyncio.get_running_loop()), await triple.acall(price)


@valstorm.task
def halves(text: str) -> int:
    if len(text) > 250_000:
        halves.schedule(text[:len(text) // 2])
    return len(text)


class Inline(unittest.TestCase):
    def setUp(self):
        journal.clear()

    def test_large_arguments(self):
        text = "large" * 200_000
        with inline() as tasks:
            self.assertEqual(halves.enqueue(text).result(), len(text))
            self.assertEqual([len(job.data["text"]) for job in tasks.jobs], [1_000_000, 500_000, 250_000])

            with self.assertRaisesRegex(BelfryError, "too_large: data has"):
                halves.using(transaction=object()).enqueue(text)

        self.assertEqual(play(lambda _: halves.enqueue(text) and None).scheduled[0].function, halves.name)

        fake = FakeClient()
        halves.using(client=fake).enqueue(text)
        self.assertEqual(fake.enqueued[0].data, {"text": text})

    def test_a_task_runs_before_enqueue_returns(self):
        with inline():
            id = triple.enqueue(Decimal("19.90")).id
            self.assertEqual(journal, [Decimal("19.90")])

            handle = triple.handle(id)
            self.assertEqual((handle.status(), handle.progress()), ("Completed", (1, 2, "half")))
            self.assertEqual((str(handle.result()), handle.cancel()), ("59.70", False))

    def test_a_failure_is_retried_and_then_fails_the_test(self):
        with self.assertRaisesRegex(ValueError, "negative"), inline():
            self.assertRaisesRegex(valstorm.TaskFailed, "ValueError: negative", triple.enqueue(Decimal(-1)).result)
        self.assertEqual(len(journal), 3)

    def test_a_wrong_result_is_not_retried(self):
        @valstorm.task(retry={"max_attempts": 3})
        def wrong() -> Decimal:
            journal.append("work")
            return 1.5

        with inline(check=False):
            self.assertRaisesRegex(valstorm.TaskFailed, "InvalidResult.*result must be Decimal", wrong.enqueue().result)
        self.assertEqual(journal, ["work"])

    def test_a_delay_or_a_transaction_holds_a_task(self):
        with inline() as tasks:
            triple.using(after="1h").enqueue(Decimal(2))
            triple.using(transaction=object()).enqueue(Decimal(1))
            canceled = triple.using(after="1h").enqueue(Decimal(3))
            self.assertEqual((canceled.cancel("paid"), journal), (True, []))

            tasks.run_queued()
            self.assertEqual(journal, [1, 2])
            self.assertRaisesRegex(valstorm.TaskFailed, "Canceled: paid", canceled.result)

    def test_a_key_keeps_one_job(self):
        keyed = triple.using(key="a")
        with inline(eager=False) as tasks:
            self.assertEqual(keyed.enqueue(Decimal(1)).id, keyed.using(again="keep").enqueue(Decimal(2)).id)
            self.assertRaises(BelfryError, keyed.enqueue, Decimal(3))
            keyed.using(again="replace").enqueue(Decimal(4))
            tasks.run_queued()
        self.assertEqual(journal, [4])

    def test_an_id_runs_once(self):
        once = triple.using(id="sci_" + "7" * 16)
        with inline():
            once.enqueue(Decimal(1))
            once.enqueue(Decimal(1))
        self.assertEqual(journal, [1])

    def test_steps_calls_and_new_items_run_once(self):
        with inline():
            self.assertEqual(total.enqueue([Decimal(1), Decimal(-1), Decimal(2)]).result(), 9)
        self.assertEqual(journal, [1, -1, -1, -1, 2, 100, 200])

    def test_a_task_must_not_wait_for_a_handle(self):
        @valstorm.task
        def waits():
            triple.enqueue(Decimal(1)).result()

        with self.assertRaisesRegex(PlayFailed, "use call"), inline():
            waits.enqueue()

    def test_async_tasks_use_the_loop_of_aenqueue(self):
        async def one(price):
            return await (await loop_id.aenqueue(Decimal(price))).aresult()

        async def test():
            loop = id(asyncio.get_running_loop())
            self.assertEqual(await asyncio.gather(one(1), one(2)), [(loop, 3), (loop, 6)])
            self.assertEqual(loop_id.enqueue().result()[1], 3)

        with inline():
            asyncio.run(test())

    @mock.patch("valstorm._tasks.lifespan.registered", [])
    def test_lifespans_enclose_the_tasks_on_their_loop(self):
        @valstorm.lifespan
        def first():
            yield
            journal.append("first closes")

        @valstorm.lifespan
        @asynccontextmanager
        async def second(app=None):
            journal.append(id(asyncio.get_running_loop()))
            yield
            journal.append("second closes")

        with inline(lifespans=True):
            loop, _ = loop_id.enqueue().result()
        self.assertEqual(journal, [loop, 1, "second closes", "first closes"])

    def test_a_task_as_a_step_runs_once_and_keeps_the_type_of_its_result(self):
        @valstorm.task
        async def fee() -> Decimal:
            return Decimal("0.10")

        @valstorm.task
        async def quote() -> Decimal:
            price = triple.step(Decimal("19.90")) + await fee.astep()
            await valstorm.aio.sleep("1d")
            return price * 2

        with inline():
            self.assertEqual(quote.enqueue().result(), Decimal("119.60"))
        self.assertEqual(journal, [Decimal("19.90")])

    def test_a_wrong_step_of_a_task_is_refused_before_it_runs(self):
        async def not_awaited(_):
            loop_id.step()

        for execute, text in (
            (lambda _: triple.step(1.5), "Decimal"),
            (lambda _: triple.astep(1.5), "Decimal"),
            (not_awaited, "await loop_id.astep("),
        ):
            error = play(execute).error
            self.assertIsInstance(error, TypeError)
            self.assertIn(text, str(error))
        self.assertEqual(journal, [])

    def test_a_task_with_runs_per_worker_may_schedule_but_has_no_steps(self):
        @valstorm.task(runs_per_worker=10)
        async def shared(method: str) -> None:
            await getattr(triple, method)(Decimal(1))

        with inline():
            shared.enqueue("aschedule")

        for method in ("astep", "acall"):
            with self.assertRaisesRegex(PlayFailed, "StepsUnavailable"), inline():
                shared.enqueue(method)
        self.assertEqual(journal, [1])

    def test_the_untyped_calls_name_the_method_of_a_task(self):
        self.assertIn("write triple.step(", str(play(lambda _: valstorm.step("a", triple, 1)).error))
        self.assertIn("write triple.call(", str(play(lambda _: valstorm.call(triple)).error))
        self.assertIn("write triple.schedule(", str(play(lambda _: valstorm.schedule(triple, after=1)).error))

    def test_play_takes_a_task(self):
        played = play(total, {"prices": [Decimal(1)]}, results={triple.name: Decimal("2.50")})
        self.assertEqual(played.result, "2.50")
        self.assertEqual([item.data for item in played.scheduled], [{"price": "100"}, {"price": "200"}])
