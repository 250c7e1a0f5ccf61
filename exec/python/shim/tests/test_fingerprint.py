"""The checksum of what a step is given."""

import os
import tempfile
import unittest
from dataclasses import make_dataclass
from decimal import Decimal
from enum import Enum
from functools import partial
from types import SimpleNamespace
from unittest.mock import patch

from valstorm._replay import fingerprint as fingerprints
from valstorm._replay.fingerprint import CHECKSUM_MAX, Fingerprint
from valstorm._replay.known import Index
from valstorm._replay.races import Race

winner = None
orders = []


def fingerprint(given, main=True):
    index = Index(None)
    index.add("ask ups and dhl", ["a", "b"], of_thread=True)
    return fingerprints.fingerprint(given, main, index.known())


def order():
    orders.append(winner)


class Cart:
    def __init__(self, shop):
        self.shop = shop

    def order(self):
        return self.shop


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
            "slots": make_dataclass("Quote", ["shop"], namespace={"__slots__": ["shop"]}),
            "bytes": str.encode,
            "enum": Enum("Shop", {"A": "a", "B": "b"}),
            "decimal": lambda x: Decimal(ord(x)),
            "object": Cart,
            "method": lambda x: Cart([x]).order,
            "namespace": lambda x: SimpleNamespace(shop=x),
            "global": lambda x: globals().update(winner=x) or order,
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
            self.assertIn(fingerprint(value).pack(), range(1 << 33, 1 << 53))

        largest = Fingerprint(CHECKSUM_MAX, CHECKSUM_MAX, 1000, Race.CERTAIN, True)
        self.assertEqual(Fingerprint.of({"fingerprint": largest.pack()}), largest)

    def test_caches_and_logs_are_ignored(self):
        self.assertEqual(fingerprint(Cart({})), fingerprint(Cart({"session": "new"})))

        before = fingerprint(order)
        orders.append("ups")
        self.assertEqual(fingerprint(order), before)

    def test_a_setting_may_change(self):
        def with_password(password):
            with patch.dict(os.environ, PASSWORD=password):
                return fingerprint(password)

        self.assertEqual(with_password("old secret"), with_password("new secret"))

    def test_a_replay_ignores_the_words_of_later_steps(self):
        account = "acct_1NvLk2Hx8aQw4ZtR9"
        index = Index(None)
        before = fingerprints.fingerprint(account, True, index.known())

        index.add("charge", account, of_thread=True)
        self.assertEqual(fingerprints.fingerprint(account, True, index.known(before.known)), before)
        self.assertNotEqual(fingerprints.fingerprint(account, True, index.known()).values, before.values)

    def test_the_name_of_a_winner_counts_as_its_result(self):
        for hold in (str, "order-1042-carrier-{}".format, "/tmp/quotes/{}.pdf".format, lambda x: lambda: x):
            first, second = (fingerprint(hold(name), main=False) for name in ("ups", "dhl"))
            self.assertNotEqual(first.results, second.results)

    def test_no_code_of_the_objects_runs(self):
        test = self

        class Registry(type):
            def __getattr__(cls, name):
                test.fail("asked for " + name)

        class Stream(list, metaclass=Registry):
            def __iter__(self):
                test.fail("consumed")

        fingerprint(Stream())

    def test_no_code_of_strings_and_numbers_runs(self):
        methods = dict.fromkeys(("__getitem__", "__str__", "__repr__", "bit_length"), lambda *_: self.fail("called"))
        for value in ("ups", b"ups", 1042, 9.5, Decimal("9.5")):
            secret = type("Secret", (type(value),), methods)(value)
            self.assertEqual(fingerprint(secret).values, fingerprint(value).values)
