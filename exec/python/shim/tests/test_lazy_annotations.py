"""From Python 3.14 on, an annotation needs no quotes around a name that only type checkers import."""

import sys
import unittest

import valstorm
from valstorm._tasks import lifespan
from valstorm._tasks.contract import Contract
from valstorm._tasks.signature import signature_of


@unittest.skipIf(sys.version_info < (3, 14), "older versions raise NameError at the definition")
class LazyAnnotations(unittest.TestCase):
    def test_a_signature_has_the_parameters(self):
        def total(rows: Sequence[int], start: int = 0):  # noqa: F821
            pass

        self.assertEqual(signature_of(total), "rows: Any, start: int = ...")

    def test_a_typed_task_says_what_to_import(self):
        def total(rows: list[Row]):  # noqa: F821
            pass

        self.assertRaisesRegex(TypeError, "rows.*'Row' is not defined.*TYPE_CHECKING", Contract, "total", total)

    def test_a_lifespan_needs_no_annotations(self):
        def pool() -> Iterator[None]:  # noqa: F821
            yield

        self.assertIs(valstorm.lifespan(pool), pool)
        lifespan.registered.pop()
