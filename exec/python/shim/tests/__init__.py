"""Tests of the shim: `python3 -m unittest discover -s tests -t .` beside worker.py."""

import sys
from importlib import import_module
from importlib.util import find_spec

# The tests run on a Python without packages. Before 3.11 play needs tomli, of which pip has a copy.
if sys.version_info < (3, 11) and not find_spec("tomli"):
    sys.modules["tomli"] = import_module("pip._vendor.tomli")
