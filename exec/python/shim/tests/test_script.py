import ast
import tempfile
import unittest
from pathlib import Path

from valstorm._script import is_script
from valstorm.testing import play

from belfry_shim.checks.check import check

HEAD = "def execute(current_user, **kwargs):\n    "
EMPTY = HEAD + "pass\n"
GUARD = "if __name__ == '__main__':\n    %s\n"


class Script(unittest.TestCase):
    def test_which_code_is_a_script(self):
        for code, expected in (
            ("print(1)\n" + EMPTY, True),
            ("response = post(URL).json()\n" + EMPTY, True),
            ("import backup\n" + EMPTY, True),
            ("print(1)\nasync " + HEAD + "'Does nothing.'\n    return None", True),
            ("'A stub.'\nimport os\nLIMIT = 5\n" + EMPTY, False),
            ("print(1)\n" + HEAD + "return 1", False),
            ("print(1)\n@work\n" + EMPTY, False),
            (EMPTY + "execute = work()", False),
        ):
            self.assertEqual(is_script(ast.parse(code), "backup".__eq__), expected, code)

    def test_a_guard_beside_an_empty_execute_is_refused(self):
        self.assertEqual(check(EMPTY + GUARD % "main()")["line"], 3)

        self.assertIsNone(check(HEAD + "main()\n" + GUARD % "main()"))
        self.assertIsNone(check(EMPTY + GUARD % "execute(None)"))

    def test_play_refuses_it_too(self):
        with tempfile.TemporaryDirectory() as folder, self.assertRaisesRegex(TypeError, "move that code into execute"):
            Path(folder, "backup.py").write_text(EMPTY + GUARD % "main()")
            play(Path(folder, "backup.py"))
