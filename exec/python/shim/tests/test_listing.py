import asyncio
import glob
import os
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

from belfry_shim.isolation import listing
from belfry_shim.isolation.hints import Hints


class Listing(unittest.TestCase):
    """A mock denies the folder as Landlock does: only its listing fails."""

    def setUp(self):
        self.top = os.path.realpath(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.top)
        self.hidden = self.top + "/inbox"
        os.mkdir(self.hidden)

    def deny(self, *readable):
        real = os.scandir

        def scandir(path):
            if not isinstance(path, int) and os.path.realpath(os.fsdecode(path)) == self.hidden:
                raise PermissionError(13, "Permission denied", path)
            return real(path)

        keepers = [getattr(sys.modules[module], name, None) for module, name in listing._KEEPERS]
        for owner in (os, *keepers):
            if getattr(owner, "scandir", None) is real:
                self.addCleanup(setattr, owner, "scandir", vars(owner)["scandir"])
                owner.scandir = scandir if owner is os else staticmethod(scandir)

        listing.install(Hints("restricted", "/nowhere", readable=readable))

    def test_a_hidden_folder_does_not_look_empty(self):
        self.deny()
        hidden = self.hidden

        for number, search in enumerate((
            lambda: glob.glob(hidden + "/*.csv"),
            lambda: glob.glob(os.fsencode(hidden) + b"/*.csv"),
            lambda: glob.glob(self.top + "/**", recursive=True),
            lambda: Path(hidden).glob("*.csv"),
            lambda: Path(self.top).rglob("*.csv"),
            lambda: Path(hidden).walk() if hasattr(Path, "walk") else os.walk(Path(hidden)),
            lambda: os.walk(self.top),
            lambda: asyncio.run(asyncio.to_thread(glob.glob, hidden + "/*")),
            lambda: shutil.make_archive(self.top + "/backup", "zip", hidden),
        )):
            with self.subTest(number), self.assertRaisesRegex(listing.DirectoryHidden, "--read %s$" % hidden):
                list(search())

    def test_code_that_hears_of_the_error_gets_pythons(self):
        self.deny()
        errors = []

        list(os.walk(self.hidden, onerror=errors.append))
        list(Path(self.hidden).walk(on_error=errors.append) if hasattr(Path, "walk") else ())
        self.assertEqual({type(error) for error in errors}, {PermissionError})

        self.assertRaises(PermissionError, os.scandir, self.hidden)
        if sys.version_info >= (3, 13):  # earlier ones call os.listdir
            self.assertRaises(PermissionError, Path(self.hidden).iterdir)

    def test_a_missing_folder_is_empty(self):
        self.deny()
        self.assertEqual(glob.glob(self.hidden + "/plugins/*"), [])

    def test_a_folder_that_only_its_mode_protects_is_empty_as_in_a_script(self):
        self.deny(self.top)
        self.assertEqual(glob.glob(self.hidden + "/*"), [])

    def test_a_library_may_look_for_optional_files(self):
        self.deny()
        search = compile("glob.glob(hidden + '/*.ttf')", "/venv/site-packages/fonts.py", "eval")
        self.assertEqual(eval(search, {"glob": glob, "hidden": self.hidden}), [])
