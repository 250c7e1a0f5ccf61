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

    def test_a_deploy_refuses_a_handler_that_cannot_take_the_arguments(self):
        def describe(handler):
            task = valstorm.task(on_failure=valstorm.task(name="handler")(handler))(lambda a, b=1: None)
            return task._definition.describe()["settings"]

        for handler in (lambda a, b=1: None, lambda **data: None, lambda a, c=2, **data: None):
            self.assertEqual(describe(handler), {"on_failure": "handler"})
        for handler in (lambda a: None, lambda a, b: None, lambda error, **data: None):
            self.assertRaisesRegex(TypeError, "on_failure", describe, handler)

    def test_the_handler_must_be_a_task(self):
        self.assertRaisesRegex(TypeError, "mark it", valstorm.task(on_failure=print), lambda: None)
