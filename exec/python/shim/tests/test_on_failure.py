import unittest
from decimal import Decimal

import valstorm
from valstorm.testing import inline, play


@valstorm.task
def release(price: Decimal) -> str:
    failure = valstorm.run.failure
    return "%r after %d of %s: %s" % (price, failure.attempts, failure.function, failure)


@valstorm.task(name="charge", retry={"max_attempts": 3}, on_failure=release)
def charge(price: Decimal) -> None:
    assert valstorm.run.failure is None
    if price > 10:
        raise ValueError("no funds")


@valstorm.task(on_failure=charge)
def order(price: Decimal) -> None:
    charge.call(price)


work_ids = []


@valstorm.task
def review(how: str) -> list:
    return [valstorm.run.failure.may_be_done, valstorm.run.failure.work_id]


@valstorm.task(retry={"max_attempts": 2}, on_failure=review)
def pay(how: str):
    work_ids.append(valstorm.run.work_id)
    if how == "bad result":
        return object()
    raise TimeoutError() if how == "timeout first" and valstorm.run.attempt == 1 else ValueError()


class OnFailure(unittest.TestCase):
    def test_the_handler_runs_once_with_typed_arguments(self):
        with inline(check=False) as tasks:
            charge.enqueue(Decimal(1))
            charge.enqueue(Decimal(11))

        want = [None, None, "Decimal('11') after 3 of charge: ValueError: no funds"]
        self.assertEqual([job.result for job in tasks.jobs], want)

    def test_a_called_run_has_a_handler_and_a_handler_has_none(self):
        with inline(check=False) as tasks:
            order.enqueue(Decimal(11))

        want = [(order.name, "Failed"), (release.name, "Completed"), (charge.name, "Failed")]
        self.assertEqual([(job.task, job.status) for job in tasks.jobs], want)

    def test_play_gives_a_handler_its_failure(self):
        self.assertIn("OSError: down", play(release, {"price": Decimal(1)}, failure=OSError("down")).result)

    def test_the_handler_learns_the_work_id_and_whether_the_work_may_be_done(self):
        for how, want in [("declined", False), ("timeout first", True), ("bad result", True)]:
            with self.subTest(how):
                with inline(check=False) as tasks:
                    pay.enqueue(how)
                self.assertEqual(tasks.jobs[-1].result, [want, work_ids[-1]])

    def test_play_looks_at_the_causes_of_a_failure(self):
        for name, want in [("Wrapped", True), ("ConnectTimeout", False)]:
            error = type(name, (Exception,), {})()
            error.__cause__ = TimeoutError()
            self.assertEqual(play(review, {"how": ""}, failure=error, work_id="w").result, [want, "w"])

    def test_the_handler_must_be_a_task(self):
        self.assertRaisesRegex(TypeError, "mark it", valstorm.task(on_failure=print), lambda: None)
