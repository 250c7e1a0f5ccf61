"""A round of a loop never gets the result of another round."""

import io
import unittest
from contextlib import redirect_stderr
from enum import Enum
from functools import partial
from pathlib import Path
from tempfile import gettempdir
from types import SimpleNamespace
from unittest.mock import patch
from uuid import uuid4

from valstorm import aio, call, call_each, run, sleep, step
from valstorm.testing import PlayFailed, play
from valstorm.testing._leader import Leader

Letter = Enum("Letter", "a b c d")


class Billing(unittest.TestCase):
    """Only waits and failures end an attempt, as on a node."""

    def setUp(self):
        self.billed = []
        self.enter(patch("valstorm.testing._worker.Worker._stops", lambda *_: False))
        self.enter(redirect_stderr(io.StringIO()))

    def enter(self, manager):
        manager.__enter__()
        self.addCleanup(manager.__exit__, None, None, None)

    def unpaid(self, customers):
        return [customer for customer in customers if customer not in self.billed]

    def bill(self, customer, *_, **__):
        self.billed.append(customer)

    def play(self, execute):
        self.billed.clear()
        return play(execute, results={"bill": self.bill}).result

    def assert_differs(self, execute, what):
        with self.assertRaisesRegex(PlayFailed, 'ReplayDiffers: the finished .* another value for %s,' % what):
            self.play(execute)


class ShiftedRounds(Billing):
    def test_a_list_that_shrinks_fails_the_replay(self):
        for what, bill in {
            "argument customer": lambda c: call("bill", {"customer": c, "token": uuid4().hex}),
            "argument 1": lambda c: [step("bill", self.bill, c), sleep(1)],
            "argument 2": lambda c: [step("bill", partial(self.bill, "a", Letter[c])), sleep(1)],
            "argument c": lambda c: [step("bill", lambda: self.bill(c)), sleep(1)],
            "argument one": lambda c: [step("bill", lambda one=c: self.bill(one)), sleep(1)],
            "argument file": lambda c: [step("bill", self.bill, "a", file=Path("/in", c, "data.csv")), sleep(1)],
            "argument row": lambda c: [step("bill", self.bill, "a", row=SimpleNamespace(id=c)), sleep(1)],
            "argument form": lambda c: [step("bill", self.bill, "a", form={"id": 1, "to": c}), sleep(1)],
            "argument sums": lambda c: [step("bill", self.bill, "a", sums={c: 1}), sleep(1)],
        }.items():
            with self.subTest(what):
                self.assert_differs(lambda _: list(map(bill, self.unpaid("abcd"))), what)

    def test_a_fan_out_in_a_loop(self):
        def execute(_):
            for page in map(str.upper, self.unpaid("abc")):
                call_each("bill", [{"customer": page.lower()}] * 2)

        self.assert_differs(execute, "argument customer")

    def test_an_async_loop(self):
        async def execute(_):
            for customer in self.unpaid("abc"):
                await aio.step("bill", self.bill, "a", "dear " + customer)
                await aio.sleep(1)

        self.assert_differs(execute, "argument 2")

    def test_a_list_of_two(self):
        def plain(_):
            for customer in self.unpaid("ab"):
                call("bill", {"customer": customer})

        def unpacked(_):
            for number, customer in enumerate(self.unpaid("ab")):
                step("bill", self.bill, customer, number)
                sleep(1)

        def of_objects(_):
            for row in [SimpleNamespace(id=customer) for customer in self.unpaid("ab")]:
                (lambda: call("bill", {"customer": row.id}))()

        def of_dicts(_):
            return [call("bill", {"customer": row["id"]}) for row in [{"id": one} for one in self.unpaid("ab")]]

        self.assert_differs(plain, "customer")
        self.assert_differs(unpacked, "customer")
        self.assert_differs(of_objects, "row.id")
        self.assert_differs(of_dicts, r"row\['id'\]")

    def test_a_loop_whose_variable_does_not_name_the_work(self):
        def by_position(_):
            customers = self.unpaid("abcd")
            for number in range(len(customers)):
                call("bill", {"number": number, "customer": customers[number]})

        def with_an_inner_loop(_):
            for region in ["north"]:
                customers = self.unpaid("abcd")
                while customers:
                    call("bill", {"region": region, "customer": customers.pop()})

        def with_an_outer_loop(_):
            customers = self.unpaid("abcd")
            while customers:
                customer = customers.pop()
                for channel in ["mail", "post"]:
                    call("bill", {"channel": channel, "customer": customer})

        for execute in (by_position, with_an_inner_loop, with_an_outer_loop):
            self.assert_differs(execute, "argument customer")

    def test_an_argument_after_many_others(self):
        shared = {"a%d" % number: number for number in range(50)}
        self.assert_differs(
            lambda _: list(map(lambda c: call("bill", {**shared, "customer": c}), self.unpaid("abc"))), "argument …"
        )


class SameRounds(Billing):
    def test_an_argument_that_all_rounds_share_may_change(self):
        def execute(_):
            token = uuid4().hex
            for number in range(3):
                step("bill", self.bill, number, token, run.attempt)
                call_each("bill", [{"customer": "a", "page": number, "token": token}] * 2)

        self.play(execute)
        self.assertEqual(self.billed, [0, "a", "a", 1, "a", "a", 2, "a", "a"])

    def test_a_field_that_all_rounds_share_may_change(self):
        def execute(_):
            token = uuid4().hex
            for page in range(3):
                step("fetch", self.bill, {"page": page, "token": token})
                sleep(1)

        self.play(execute)

    def test_any_argument_may_change_at_the_same_element(self):
        def execute(_):
            for customer in ["a", 7]:
                call("bill", {"customer": customer, "request": uuid4().hex})

            for row in [{"id": one, "read": uuid4().hex} for one in "bc"]:
                step("bill", lambda row: self.bill(row["id"]), row)
                sleep(1)

        self.play(execute)
        self.assertEqual(self.billed, ["a", 7, "b", "c"])

    def test_each_attempt_may_have_another_temporary_directory(self):
        def execute(_):
            folder = Path(gettempdir(), uuid4().hex)
            for file in [folder / "a", str(folder / "b")]:
                step("upload", self.bill, file)
                sleep(1)

        self.play(execute)

    def test_a_loop_that_an_earlier_release_has_begun(self):
        def execute(_):
            for _ in range(4):
                call("bill", {"customer": uuid4().hex})

        def upgraded(leader, spec=Leader.spec):
            given = spec(leader)
            for stored in given["steps"][:1]:
                stored.pop("checksums", None)
            return given

        with patch.object(Leader, "spec", upgraded):
            self.play(execute)

    def test_steps_may_fill_a_list_that_all_rounds_share(self):
        def execute(_):
            seen = []
            for number in range(3):
                step("before", list.append, seen, number)
                sleep(1)
                step("after", list.append, seen, number)

        self.play(execute)

    def test_an_element_in_the_name_lets_the_arguments_change(self):
        def execute(_):
            for row in [{"id": one, "read": run.attempt} for one in "ab"]:
                step("bill %s" % row["id"], self.bill, row)
                sleep(1)

        self.play(execute)

    def test_a_part_of_the_element_that_the_step_does_not_get_may_change(self):
        def execute(_):
            for row in [{"id": one, "read": uuid4()} for one in "ab"]:
                call("bill", {"customer": row["id"], "attempt": run.attempt})

        self.play(execute)
        self.assertEqual(self.billed, ["a", "b"])

    def test_an_argument_may_equal_a_changed_part_by_chance(self):
        def execute(_):
            for kind in (int, str):
                for row in [SimpleNamespace(count=run.attempt % 2)]:
                    step("bill", self.bill, "a", 0, 1)
                    sleep(1)

        self.play(execute)

    def test_two_lines_are_no_loop(self):
        def execute(_):
            call("bill", {"customer": uuid4().hex})
            call("bill", {"customer": uuid4().hex})

        self.play(execute)

    def test_a_deploy_or_an_earlier_release_exempts_a_run(self):
        def execute(_):
            for customer in self.unpaid("ab"):
                call("bill", {"customer": customer})

        spec = Leader.spec
        for name, change in {
            "deploy": lambda given: given.update(changes={"deploy": "version 2"}),
            "release": lambda given: [stored.pop("checksums", None) for stored in given["steps"]],
            "a wait before the loop": lambda given: given.update(began_earlier=True),
        }.items():
            def changed(leader):
                given = spec(leader)
                change(given)
                return given

            with self.subTest(name), patch.object(Leader, "spec", changed):
                self.play(execute)
