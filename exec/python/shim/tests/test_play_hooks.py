"""play calls the hooks of before_run and after_run as a worker does."""

from __future__ import annotations

import asyncio
import importlib
import sys
import tempfile
import unittest
from pathlib import Path
from unittest.mock import Mock, patch

import valstorm
from valstorm._hooks import registered
from valstorm.testing import play

HEAD = "# /// script\n# [tool.belfry]\n# include = ['helper']\n# ///\nimport valstorm\nfrom journal import note\n"
HOOKS = "valstorm.before_run(lambda: note('<')); valstorm.after_run(lambda: note('>'))\n"
EXECUTE = "def execute(current_user):\n    note('x')\n    valstorm.sleep(1)\n"


class Hooks(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(registered.clear)
        self.folder = Path(folder.name)
        self.notes: list[str] = []

        journal = patch.dict(sys.modules, journal=Mock(note=self.notes.append))
        for patched in (journal, patch.object(sys, "path", [folder.name, *sys.path])):
            patched.start()
            self.addCleanup(patched.stop)

    def save(self, **modules: str) -> Path:
        for name, code in modules.items():
            (self.folder / (name + ".py")).write_text(HEAD + code)
        return self.folder / "job.py"

    def assert_once_around_each_attempt(self, function: object) -> None:
        for _ in range(2):
            self.notes.clear()
            self.assertIsNone(play(function).result)
            self.assertEqual("".join(self.notes), "<x><x>")

    def test_hooks_of_a_file(self) -> None:
        self.assert_once_around_each_attempt(self.save(job=HOOKS + EXECUTE))
        self.assertEqual(registered, [])

    def test_hooks_of_an_included_module(self) -> None:
        self.assert_once_around_each_attempt(self.save(job="import helper\n" + EXECUTE, helper=HOOKS))
        self.assertEqual(registered, [])

    def test_hooks_of_a_library_that_is_imported_once(self) -> None:
        self.assert_once_around_each_attempt(self.save(job="import library\n" + EXECUTE, library=HOOKS))

    def test_hooks_of_a_library_that_each_load_sets_up(self) -> None:
        job = self.save(job="import library; library.setup()\n" + EXECUTE, library="def setup(): " + HOOKS)
        self.assert_once_around_each_attempt(job)

    def test_functions_that_the_test_has_imported_keep_their_hooks_to_themselves(self) -> None:
        path = self.save(job=HOOKS + EXECUTE, other=HOOKS + EXECUTE)
        importlib.import_module("other")
        job = importlib.import_module("job")

        for function in (path, job, job.execute):
            self.assert_once_around_each_attempt(function)

    def test_an_exception_of_a_hook_fails_the_attempt(self) -> None:
        valstorm.before_run(Mock(side_effect=[OSError, None, None]))
        valstorm.after_run(Mock(side_effect=[None, OSError, None]))

        played = play(lambda _: self.notes.append(str(valstorm.run.attempt)), max_attempts=3)

        self.assertEqual((played.error, self.notes), (None, ["2", "3"]))

    def test_async_hooks_run_in_the_loop_of_execute(self) -> None:
        loops = []

        async def note(*_: object) -> None:
            loops.append(asyncio.get_running_loop())

        play(valstorm.before_run(valstorm.after_run(note)))

        self.assertEqual(loops, loops[:1] * 3)
