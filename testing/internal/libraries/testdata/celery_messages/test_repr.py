import random
import unittest
from decimal import Decimal

from celery.utils.saferepr import saferepr
from valstorm.celery._repr import repr_of

VALUES = [
    0, -7, 10 ** 30, 1.5, 1e-9, float("nan"), True, None, Decimal("1.10"), b"x", (), [1, [2, [3, [4]]]], {"a": {1}},
    "", "order 7", "it's", 'say "hi"', "a\\b", "line\n", "\u00e4\u4e16", "\udc80", "\u200b", "x" * 9, "x" * 40,
]


class Reprs(unittest.TestCase):
    def test_they_equal_those_of_celery(self):
        draw = random.Random(1)
        for _ in range(3000):
            values = draw.choices(VALUES, k=draw.randrange(4))
            names = draw.choices(["n", "name", "it's", "k" * 12, 3], k=len(values))
            size = draw.choice([None, 1024, draw.randrange(1, 60)])

            for arguments in (tuple(values), values, dict(zip(names, values))):
                self.assertEqual(repr_of(arguments, size), saferepr(arguments, size), (arguments, size))
