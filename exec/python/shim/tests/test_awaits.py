"""Belfry refuses code that drops a call of valstorm.aio."""

import unittest

from belfry_shim.checks.awaits import check_awaits

HEAD = "import valstorm\nfrom valstorm import aio\nasync def execute(current_user, **data):\n    "


class MissingAwait(unittest.TestCase):
    def test_it_is_refused_with_its_place(self) -> None:
        for code, column, want in (
            ("valstorm.aio.step('pay', pay)", 5, "step() does nothing"),
            ("import valstorm.aio; valstorm.aio.schedule('mail')", 26, "schedule() does nothing"),
            ("if aio.patched('a'): pay()", 8, "patched() is always true"),
            ("if not aio.wait_for('paid', timeout='1d'): remind()", 12, "wait_for() is always true"),
        ):
            message = "valstorm.aio.%s without await: write await before it" % want
            self.assertEqual(check_awaits(HEAD + code), {"message": message, "line": 4, "column": column})

    def test_only_files_that_the_code_imports_count(self) -> None:
        files = {"flows.py": HEAD + "aio.sleep(1)"}

        self.assertEqual((check_awaits("import flows", files) or {})["file"], "flows.py")
        self.assertIsNone(check_awaits("import os", files))

    def test_code_that_may_await_the_call_passes(self) -> None:
        for code in (
            "await aio.sleep(1)",
            "later = aio.step('a', f)",
            "await gather(aio.step('a', f))",
            "group.create_task(aio.step('a', f))",
            "return aio.sleep(1)",
            "if await aio.patched('a'): f()",
        ):
            self.assertIsNone(check_awaits(HEAD + code), code)

    def test_a_name_with_another_meaning_passes(self) -> None:
        for code in (
            "from time import sleep\nsleep(1)\nasync def f():\n from valstorm.aio import sleep",
            "from valstorm.aio import step\ndef f(step): step()",
            "from valstorm.aio import step\nfor step in steps: step()",
            "from valstorm.aio import sleep\nfrom time import *\nsleep(1)",
            "from valstorm.aio import *\ndef call(): pass\ncall()",
        ):
            self.assertIsNone(check_awaits(code), code)
