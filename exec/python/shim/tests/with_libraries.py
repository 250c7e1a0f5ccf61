"""Tests that need numpy, pandas, pydantic and Django. testing/internal/libraries runs them."""

import tempfile
import unittest
from datetime import date
from decimal import Decimal
from pathlib import Path
from uuid import UUID

import numpy
import pandas
import pydantic
from django.utils.text import format_lazy

from tests.test_json_forms import ID, assert_form
from valstorm._json import DATA, ResultNotJSON, encode
from valstorm.testing import play

try:
    import pydantic.v1 as pydantic_1
except ImportError:
    pydantic_1 = pydantic


class LibraryForms(unittest.TestCase):
    def test_numpy(self) -> None:
        assert_form([numpy.int64(2**63 - 1), numpy.bool_(True), numpy.float32(0.5)], [2**63 - 1, True, 0.5])
        assert_form([numpy.eye(2), numpy.array(["a"]), numpy.array(3)], [[[1.0, 0.0], [0.0, 1.0]], ["a"], 3])
        assert_form(numpy.datetime64("2030-01-02T00:00:00.000000001"), "2030-01-02T00:00:00.000000001")
        assert_form(numpy.array(["2030-01-02"], "datetime64[D]"), ["2030-01-02"])

    def test_numpy_numbers_and_keys_that_json_lacks_are_converted_in_a_result(self) -> None:
        self.assertEqual(encode({numpy.int64(1): numpy.array([numpy.nan])}), b'{"1":[null]}')

    def test_na_becomes_null_only_in_a_result(self) -> None:
        self.assertEqual(encode([pandas.NA, pandas.NaT]), b'[null,"NaT"]')
        self.assertRaises(TypeError, encode, [pandas.NA], DATA)

    def test_keys_of_pandas_become_strings(self) -> None:
        value = {pandas.Period("2030-01"): 1, pandas.Interval(0, 1): 2, pandas.NaT: 3}
        self.assertEqual(encode(value), b'{"2030-01":1,"(0, 1]":2,"NaT":3}')

    def test_numpy_values_that_would_lose_something_are_refused(self) -> None:
        for value in (numpy.timedelta64(1, "ns"), numpy.complex64(1), numpy.longdouble(1)):
            self.assertRaisesRegex(ResultNotJSON, "is not JSON", encode, value)

    def test_a_pydantic_model_can_be_made_again_of_its_form(self) -> None:
        form = {"orderId": ID, "prices": {"7": "12345678901234567890.10"}, "day": "2030-01-02"}
        for version in (pydantic, pydantic_1):
            class Order(version.BaseModel):
                id: UUID = version.Field(alias="orderId")
                prices: dict[int, Decimal]
                day: date

            assert_form(Order(**form), form)

    def test_a_lazy_string_of_django(self) -> None:
        assert_form(format_lazy("Dear {}", "Ann"), "Dear Ann")


DJANGO_PROJECT = {
    "belfry.toml": "source_root = 'src'\n[defaults]\ninclude = ['shop']",
    "src/shop/__init__.py": "",
    "src/shop/settings.py": "INSTALLED_APPS = ['shop']",
    "src/shop/models.py": "from django.db import models\nclass Order(models.Model): pass",
    "src/shop/late.py": "from shop.models import Order",
    "job.py": """
import os, django.apps, valstorm
os.environ["DJANGO_SETTINGS_MODULE"] = "shop.settings"
django.setup()
registered = django.apps.apps.get_model("shop.Order")

def execute(current_user):
    valstorm.sleep(1)
    import shop.late
    valstorm.sleep(1)
    return shop.late.Order is registered
""",
}


class Play(unittest.TestCase):
    def test_a_replay_keeps_the_models_that_django_has_registered(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "src/shop").mkdir(parents=True)
            for name, text in DJANGO_PROJECT.items():
                Path(folder, name).write_text(text)

            self.assertIs(play(Path(folder, "job.py")).result, True)
