"""play and the modules that a function includes."""

from __future__ import annotations

import importlib
import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import Mock, patch

from valstorm.testing import play

STATE = """
TOKEN, SEEN = None, []
def fetch(): return "real"
def login():
    global TOKEN
    TOKEN = fetch()
    SEEN.append(1)
def use(): return TOKEN, SEEN
"""
LOGIN = """
import valstorm
from shop import state
def execute(_):
    valstorm.step("login", state.login)
    valstorm.sleep("1d")
    return valstorm.step("use", state.use)
"""


def block(include: str) -> str:
    return "# /// script\n# [tool.belfry]\n# include = %s\n# ///\n" % include.replace("\n", "\n# ")


class Helpers(unittest.TestCase):
    def save(self, files: dict[str, str], encoding: str = "utf-8") -> Path:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        for name, text in {"belfry.toml": "", **files}.items():
            path = Path(folder.name, name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(text.replace("\n", "\r\n").encode(encoding if name == "belfry.toml" else "utf-8"))
        return Path(folder.name)

    def test_a_helper_loses_its_globals(self) -> None:
        for package in ({}, {"shop/__init__.py": ""}):
            project = self.save({"jobs/a.py": block('["shop"]') + LOGIN, "shop/state.py": STATE, **package})
            self.assertEqual(play(project / "jobs/a.py").result, [None, []])
            self.assertNotIn("shop", sys.modules)

    def test_a_helper_that_the_test_has_imported_keeps_its_mocks_and_loses_assignments(self) -> None:
        project = self.save({"jobs/a.py": block('["shop"]') + LOGIN, "shop/state.py": STATE})
        with patch.dict(sys.modules), patch.object(sys, "path", [str(project), *sys.path]):
            state, fetch = importlib.import_module("shop.state"), Mock(return_value="fake")
            with patch.object(state, "fetch", fetch):
                self.assertIsNone(play(project / "jobs/a.py").result[0])
            self.assertEqual(fetch.call_count, 1)
            self.assertIs(sys.modules["shop.state"], state)

    def test_each_function_gets_the_nearest_helper_that_it_includes(self) -> None:
        code = "import util\ndef execute(_): return util.WHERE\n"
        project = self.save({
            "belfry.toml": '[[function]]\nfile = "named/c.py"\ninclude = ["util.py"]\n',
            "jobs/a.py": block('["./util.py"]') + code,
            "jobs/deep/b.py": block("[\n  # see [1]\n  'util.py',\n]") + code,
            "named/c.py": code,
            "other/util.py": block('["util"]') + code,
            "jobs/util.py": "WHERE = 'jobs'", "named/util.py": "WHERE = 'named'", "util/__init__.py": "WHERE = 'top'",
        }, "utf-16")
        found = [play(project / name).result for name in ("jobs/a.py", "jobs/deep/b.py", "named/c.py", "other/util.py")]
        self.assertEqual(found, ["jobs", "jobs", "named", "top"])

    def test_two_projects_have_their_own_helpers_also_if_the_test_has_imported_one(self) -> None:
        code = block('["lib"]') + "from lib.names import NAME\ndef execute(_): return NAME\n"
        for package in ({}, {"lib/__init__.py": ""}):
            a, b = (self.save({"job.py": code, "lib/names.py": "NAME = %r" % name, **package}) for name in "ab")
            with patch.dict(sys.modules), patch.object(sys, "path", [str(a), *sys.path]):
                names = importlib.import_module("lib.names")
                self.assertEqual([play(project / "job.py").result for project in (a, b, a)], ["a", "b", "a"])
                self.assertIs(sys.modules["lib.names"], names)

    def test_a_helper_that_include_lacks_is_missing_as_in_a_run(self) -> None:
        project = self.save({"a.py": block("[]") + LOGIN, "shop/state.py": STATE})
        with patch.dict(sys.modules), self.assertRaisesRegex(ModuleNotFoundError, "shop"):
            play(project / "a.py")

    def test_other_files_do_not_hide_a_library(self) -> None:
        code = block('["util"]') + "import colorsys\ndef execute(_): return colorsys.rgb_to_hsv(0, 0, 0)\n"
        project = self.save({"jobs/colorsys.py": code, "jobs/util.py": "", "colorsys.py": ""})
        with patch.dict(sys.modules):
            sys.modules.pop("colorsys", None)
            self.assertEqual(play(project / "jobs/colorsys.py").result, [0, 0, 0])

    def test_a_default_include_comes_from_the_source_root_unless_the_function_has_its_own(self) -> None:
        code = "import shop\ndef execute(_): return shop.WHERE\n"
        for defaults in (
            '[defaults] # all\ndescription = """\ninclude = ["x"]\n"""\nslots = 2\n"include" = [\n"shop", # ]\n]',
            "defaults = { retry = { max_attempts = 3 }, include = ['shop'] }",
            "defaults.include = ['shop']\n[[trigger]]\nstarts_at = 2099-01-01 09:00:00\ndata.include = ['x']",
        ):
            project = self.save({
                "belfry.toml": "source_root = './src/'\n" + defaults,
                "src/shop.py": "WHERE = 'src'", "jobs/shop.py": "WHERE = 'jobs'",
                "jobs/a.py": "# /// script\n# [tool.belfry]\n# ///\n" + code,
                "jobs/b.py": block("['shop']") + code, "c.py": block("['shop']") + code, "d.py": block("[]") + code,
            })

            found = [play(project / name).result for name in ("jobs/a.py", "jobs/b.py", "c.py")]

            self.assertEqual(found, ["src", "jobs", "src"])
            self.assertRaises(ModuleNotFoundError, play, project / "d.py")

    def test_an_excluded_module_is_missing_as_in_a_run(self) -> None:
        excluding = ("tests", "tests/", "t_*.py", "shop/a", "src\\shop", "/shop/*/tests", "shop/**/t_?.py", "t_[!y].py")
        for pattern in (*excluding, "test", "/tests", "./tests", "a/tests", "shop/*.py"):
            project = self.save({
                "belfry.toml": "source_root = 'src'\nexclude = ['%s']" % pattern, "src/shop/a/tests/t_x.py": "",
                "a.py": block("['shop']") + "def execute(_): import shop.a.tests.t_x",
            })
            self.assertEqual("leaves it out" in str(play(project / "a.py").error), pattern in excluding, pattern)

    def test_invalid_toml_is_an_error_with_its_line(self) -> None:
        project = self.save({"belfry.toml": "[defaults]\ntimeout = 90s", "a.py": "def execute(_): pass"})
        self.assertRaisesRegex(ValueError, "belfry.toml has invalid TOML: .*line 2", play, project / "a.py")

    def test_an_old_python_needs_tomli_only_if_there_is_toml(self) -> None:
        project = self.save({"a.py": "def execute(_): return 1"})
        with patch.dict(sys.modules, tomli=None), patch("valstorm.testing._project.sys", version_info=(3, 10)):
            self.assertRaisesRegex(ImportError, "belfry.toml: run pip install tomli", play, project / "a.py")

            (project / "belfry.toml").unlink()
            self.assertEqual(play(project / "a.py").result, 1)
