import json
import sys
import types
import unittest
from unittest import mock

from valstorm import _own_code

from belfry_shim.process import outcome

INSTALLED = "/venv/lib/python3.13/site-packages"


def function_in(module, path, body):
    scope = {"__name__": module, "json": json}
    exec(compile("def call(*rest):\n    " + body, path, "exec"), scope)
    return scope["call"]


def place_in(root, module, file):
    """A task calls a helper in this file, which fails within a library and the standard library."""
    task = function_in("shop.tasks", root + "/shop/tasks.py", "rest[0](*rest[1:])")
    helper = function_in(module, root + "/" + file, "rest[0](*rest[1:])")
    generated = function_in(module, "<string>", "rest[0]()")
    library = function_in("requests.api", INSTALLED + "/requests/api.py", "json.loads('{')")

    package = types.SimpleNamespace(__path__=[root + "/shop"])
    with mock.patch.dict(sys.modules, shop=package), mock.patch.object(_own_code, "_declared", ()):
        _own_code.declare(["shop.tasks"])
        try:
            task(helper, generated, library)
        except ValueError as error:
            return outcome.describe_with_place(error)["place"]
        finally:
            _own_code.is_own_file.cache_clear()


class Place(unittest.TestCase):
    def test_is_the_same_wherever_the_application_lies(self):
        for root in ("/srv/releases/41", "/srv/releases/42/src", INSTALLED):
            self.assertEqual(place_in(root, "shop.lib.crm", "shop/lib/crm.py"), "shop/lib/crm.py, line 2, in call")
            self.assertEqual(place_in(root, "shop", "shop/__init__.py"), "shop/__init__.py, line 2, in call")

    def test_is_empty_without_own_code(self):
        self.assertEqual(outcome.describe_with_place(ValueError())["place"], "")
