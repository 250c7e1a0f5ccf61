import unittest

from table import ROWS, Corrected, Differs, row


def job() -> None:
    pass


class Entries(unittest.TestCase):
    def test_a_cell_has_exactly_one_story(self) -> None:
        row([1], Differs("TASKS", [2], "why"), Corrected("celery", [3], "why"))(job)

        for released, stories in (False, [[1], [2], [2]]), (True, [[1], [2], [3]]):
            self.assertEqual([ROWS[-1].expected(way, "sync", released) for way in ("kept", "typed", "celery")], stories)

    def test_useless_entries_are_refused(self) -> None:
        for problem, *entries in [
            ("changes nothing", Differs("kept", [1], "why")),
            ("changes nothing", Differs("kept", [2], "why"), Corrected("kept", [2], "why")),
            ("two entries", Differs("STORED", [2], "why"), Differs("kept", [3], "why")),
            ("no cell", Differs("LOOPS", [2], "why")),
            ("without a reason", Differs("kept", [2], "")),
        ]:
            self.assertRaisesRegex(ValueError, problem, row([1], *entries), job)


unittest.main()
