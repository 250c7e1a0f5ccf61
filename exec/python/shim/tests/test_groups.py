import asyncio
import sys
import unittest

import valstorm
from valstorm import Fail, Retry, Snooze, StepFailed, _attempt, aio
from valstorm.testing import play
from valstorm.testing._doubt import is_doubtful

from belfry_shim.isolation.hints import Hints
from belfry_shim.process import outcome


def group(*errors):
    return BaseExceptionGroup("several", errors)  # noqa: F821


async def fetch(error):
    raise error


async def in_group(*errors):
    async with asyncio.TaskGroup() as tasks:
        for error in errors:
            tasks.create_task(fetch(error))


@unittest.skipIf(sys.version_info < (3, 11), "needs asyncio.TaskGroup")
class Groups(unittest.TestCase):
    def test_what_follows_a_group_and_which_exception_names_it(self):
        soon = Snooze("soon", after=1, hold="limit")
        late = Snooze("late", after=9, hold=None)

        for errors, message, follows in (
            ([OSError("first"), KeyError("second")], "first", (0, "", False)),
            ([OSError(), group(Fail("declined"))], "declined", (0, "", True)),
            ([OSError(), _attempt.mark_final(TypeError("unfit"))], "unfit", (0, "", True)),
            ([soon, Fail("declined")], "declined", (1000, "", True)),
            ([soon, late], "late", (9000, "limit", False)),
            ([late, OSError("down")], "down", (9000, "", False)),
            ([late, Retry("again", after=2)], "again", (9000, "", False)),
        ):
            with self.subTest(errors):
                self.assertEqual(tuple(_attempt.outcome_of(group(*errors)).values()), follows)
                self.assertEqual(outcome.describe(group(*errors), None)["message"], message)

    def test_the_traceback_has_all_exceptions_and_ends_with_the_reported_one(self):
        with self.assertRaises(Exception) as raised:
            asyncio.run(in_group(ConnectionError("the bank is down"), KeyError("rate")))

        described = outcome.describe_with_place(raised.exception)

        self.assertEqual(described["type"], "ConnectionError")
        self.assertRegex(described["place"], "in fetch$")
        self.assertRegex(described["traceback"], r"(?s)KeyError: 'rate'.*\nConnectionError: the bank is down$")

    def test_a_subclass_of_a_group_keeps_its_name(self):
        invalid = type("InvalidOrder", (ExceptionGroup,), {})("order 7", [KeyError()])  # noqa: F821
        self.assertEqual(outcome.describe(group(invalid), None)["type"], "InvalidOrder")

    def test_a_member_gets_its_hint(self):
        denied = group(PermissionError(13, "", "/srv/a"))
        self.assertIn("--read /srv", outcome.describe(denied, Hints("restricted", "/tmp/run"))["message"])

    def test_a_timeout_in_a_group_leaves_a_doubt(self):
        self.assertTrue(is_doubtful(group(KeyError(), TimeoutError())))
        self.assertFalse(is_doubtful(group(KeyError())))

    def test_a_step_fails_with_the_exception_of_its_group(self):
        async def execute(current_user, **kwargs):
            try:
                await aio.step("charge", lambda: in_group(Fail("declined")))
            except StepFailed as failed:
                return [failed.type, failed.message]

        self.assertEqual(play(execute).result, ["Fail", "declined"])

    def test_the_lists_of_classes_do_not_apply_to_a_group_of_snoozes(self):
        self.addCleanup(setattr, valstorm.run, "_spec", valstorm.run._spec)
        valstorm.run._spec = {"no_retry_on": ["Exception"]}

        self.assertEqual(_attempt.outcome_of(group(Snooze()))["snooze"], "group")
