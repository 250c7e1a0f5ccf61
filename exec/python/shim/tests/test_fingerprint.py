"""The checksum of what a step is given."""

import os
import tempfile
import unittest
from dataclasses import make_dataclass
from functools import partial

from valstorm._replay.fingerprint import fingerprint


class Fingerprints(unittest.TestCase):
    def test_another_value_counts(self):
        holders = {
            "list": lambda x: sorted("ab", key=x.__eq__),
            "key": lambda x: {x: 1},
            "value": lambda x: {"shop": x},
            "set": lambda x: {x},
            "closure": lambda x: lambda: x,
            "default": lambda x: lambda x=x: x,
            "partial": lambda x: partial(str, x),
            "dataclass": make_dataclass("Quote", ["shop"]),
            "long text": lambda x: "." * 5000 + x,
            "after a long list": lambda x: ([0] * 5000, x),
        }
        for name, hold in holders.items():
            with self.subTest(name):
                self.assertEqual(fingerprint(hold("a")), fingerprint(hold("a")))
                self.assertNotEqual(fingerprint(hold("a")), fingerprint(hold("b")))

    def test_the_order_of_a_dict_is_ignored(self):
        for size in (2, 900, 5000):
            items = [(n, [n, n]) for n in range(size)]
            self.assertEqual(fingerprint(dict(items)), fingerprint(dict(reversed(items))))

    def test_objects_and_temporary_paths_are_ignored(self):
        first, second = ([object(), os.path.join(tempfile.gettempdir(), name)] for name in "ab")
        self.assertEqual(fingerprint(first), fingerprint(second))

    def test_any_value_fits_the_event(self):
        cycle = []
        cycle += [cycle] * 100
        for value in (cycle, "\ud800", 10 ** 5000, float("nan"), None):
            self.assertIn(fingerprint(value), range(2, 1 << 32, 2))
