"""The work of a task is done when it returns, so only a wrong result fails, and none is retried."""

import io
import sys
import unittest
from collections.abc import Iterable, Sequence
from contextlib import redirect_stderr
from dataclasses import InitVar, dataclass, field
from datetime import date, datetime
from decimal import Decimal
from fractions import Fraction
from math import nan
from typing import Any, Literal, Optional, Union
from unittest import mock
from uuid import UUID

import valstorm
from tests.test_task_values import ID, Cat, Color, Dog, Gross, Json, Line, Point, Tree, Wolf
from valstorm import _hooks
from valstorm.testing import inline, play

NOON = datetime(2030, 1, 1, 12)


@dataclass
class Puppy(Dog):
    born: date


@dataclass
class Receipt:
    cents: InitVar[int]
    total: Decimal = field(init=False)

    def __post_init__(self, cents):
        self.total = Decimal(cents) / 100


@dataclass
class Unset:
    total: int = field(init=False, repr=False)


class ResultCase(unittest.TestCase):
    def finish(self, annotation, value):
        """Returns the job of a task that returns the value, and what its handle returns or raises."""
        attempts = []

        @valstorm.task(retry={"max_attempts": 3})
        def work() -> annotation:
            attempts.append(valstorm.run.attempt)
            return value

        with inline(check=False) as tasks, redirect_stderr(io.StringIO()) as self.stderr:
            try:
                result = work.enqueue().result()
            except (TypeError, valstorm.TaskFailed) as error:
                result = error

        self.assertEqual(attempts, [1])
        return tasks.jobs[0], result

    def assert_complete(self, cases, warns=False):
        """A case is an annotation, a value, its stored form, and what a handle returns."""
        for annotation, value, form, back in cases:
            with self.subTest(annotation=annotation, value=value):
                job, result = self.finish(annotation, value)
                self.assertEqual(repr((job.error, job.result)), repr((None, form)))
                self.assertEqual(repr(type(result) if back is TypeError else result), repr(back))
                self.assertEqual(self.stderr.getvalue().count("WARNING"), warns, self.stderr.getvalue())

    def assert_fail(self, cases):
        for annotation, value in cases:
            with self.subTest(annotation=annotation, value=value):
                job, _ = self.finish(annotation, value)
                self.assertEqual(type(job.error).__name__, "InvalidResult")
                self.assertNotIn("hunter2", str(job.error))


class Results(ResultCase):
    def test_what_a_type_checker_accepts_completes(self):
        self.assert_complete([
            (int, True, 1, 1), (float, True, 1.0, 1.0), (float, 2**53 + 1, 2**53 + 1, 2**53 + 1),
            (date, NOON, NOON.isoformat(), NOON), (bytes, bytearray(b"a"), "YQ==", b"a"),
            (Sequence[str], "ab", "ab", "ab"), (Iterable[str], {"a": 1}, ["a"], ["a"]),
            (Optional[Dog], Puppy("a", date.max), {"name": "a", "born": "9999-12-31"}, Dog("a")),
            (Line, {"order": ID, "n": 1}, {"order": str(ID), "n": 1}, {"order": ID, "n": 1}),
            (Optional[Gross], Gross(1), {"cents": 20}, Gross(1)), (Receipt, Receipt(5), {"total": "0.05"}, Receipt(5)),
        ])

    def test_what_converts_without_loss_completes(self):
        self.assert_complete([
            (Decimal, 0, "0", Decimal(0)), (Fraction, 2, "2", Fraction(2)), (int, 3.0, 3, 3), (int, Decimal(3), 3, 3),
            (float, Decimal("19.90"), 19.9, 19.9), (UUID, str(ID), str(ID), ID), (str, ID, str(ID), str(ID)),
            (Color, "red", "red", Color.RED), (list[int], (1,), [1], [1]), (set[int], [2, 1], [1, 2], {1, 2}),
            (list[int], {"a": 1}.values(), [1], [1]), (tuple[int, Decimal], [1, 2], [1, "2"], (1, Decimal(2))),
            (Point, (1, 2), {"x": "1", "y": 2}, Point(Decimal(1), 2)), (Json, [[1]], [["1"]], [[Decimal(1)]]),
            (Cat, {"name": "a"}, {"name": "a", "lives": 9}, Cat("a")), (dict, Dog("a"), {"name": "a"}, {"name": "a"}),
            (Tree, Tree(0), {"price": "0", "children": [], "parent": None}, Tree(Decimal(0))),
            (dict[Decimal, bytes], {1: b"a"}, {"1": "YQ=="}, {Decimal(1): b"a"}),
        ])

    def test_a_part_without_a_precise_type_gets_the_form_of_stored_code(self):
        value = {"at": NOON, "rows": (Point(Decimal(1)), Dog("a")), "codes": {200: nan}, None: Color.RED}
        with redirect_stderr(io.StringIO()):
            form = play(lambda _: value).result

        self.assert_complete([(kind, value, form, form) for kind in (dict, object, Optional[dict])], warns=True)
        self.assert_complete([(tuple[Any, UUID], (ID, ID), [str(ID)] * 2, (str(ID), ID))])

    def test_a_result_that_callers_read_differently_has_one_warning(self):
        self.assert_complete([
            (list[float], [nan, nan], [None, None], [nan, nan]), (Optional[float], nan, None, None),
            (Union[UUID, str], ID, str(ID), str(ID)), (Union[Dog, Wolf], Wolf("a"), {"name": "a"}, Dog("a")),
            (dict, {200: 3}, {"200": 3}, {"200": 3}),
        ], warns=True)

    def test_an_iterator_loses_no_element(self):
        prices = [Decimal(1), Decimal(2), Decimal(3)]
        self.assert_complete([(list[Optional[Iterable[Decimal]]], [iter([prices[0], 2, 3])], [list("123")], [prices])])

    def test_the_error_of_a_generator_is_retried_since_its_work_is_not_done(self):
        @valstorm.task(retry={"max_attempts": 2})
        def lazy() -> Iterable[int]:
            return (n // (valstorm.run.attempt - 1) for n in [7])

        with inline():
            self.assertEqual(lazy.enqueue().result(), [7])

    def test_a_wrong_result_fails(self):
        circle = []
        circle.append(circle)
        self.assert_fail([
            (int, "1"), (int, 1.5), (int, None), (int, nan), (str, 1), (bool, 2), (None, 0), (Decimal, 19.9),
            (float, Decimal("0." + "1" * 30)), (float, None), (UUID, "hunter2"), (bytes, "YQ=="), (datetime, date.max),
            (Literal["a"], "b"), (list[str], "ab"), (list[str], {"a": 1}), (set[int], [1, 1]), (tuple[int], [1, 2]),
            (Dog, Cat("a")), (Dog, Dog(1)), (Dog, {"name": "a", "age": 1}), (Dog, {}), (Line, {}), (list, circle),
            (dict, {"a": object()}), (dict, {1: 1, "1": 2}), (list, [Unset()]), (Union[int, Dog], "a"),
        ])

    def test_any_error_of_a_conversion_says_that_the_code_had_returned(self):
        job, _ = self.finish(Any, Unset())
        self.assertEqual(type(job.error).__name__, "ResultNotJSON")

    def test_hooks_see_that_a_task_with_a_wrong_result_has_returned(self):
        seen = []
        with mock.patch.object(_hooks.Hooks, "after", lambda _, returned: seen.append((returned, sys.exc_info()[1]))):
            self.assert_fail([(int, "a")])
        self.assertEqual(seen, [(True, None)])

    def test_steps_and_calls_get_the_annotated_type(self):
        @valstorm.task
        async def total() -> Decimal:
            return sum([])

        @valstorm.task
        def caller() -> str:
            return repr([total.using(name="step").step(), total.call()])

        with inline():
            self.assertEqual(caller.enqueue().result(), repr([Decimal(0)] * 2))
