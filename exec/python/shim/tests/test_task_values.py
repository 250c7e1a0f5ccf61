"""The arguments and results of typed tasks come back the same, or are refused."""

import enum
import json
import sys
import typing
import unittest
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from fractions import Fraction
from ipaddress import IPv4Address
from pathlib import Path
from typing import Annotated, Any, Generic, Literal, NamedTuple, NewType, Optional, TypedDict, TypeVar, Union
from uuid import UUID
from zoneinfo import ZoneInfo

import valstorm
from valstorm.testing import FakeClient, inline

if typing.TYPE_CHECKING:
    from sqlite3 import Row

ID = UUID(int=7)
BERLIN = ZoneInfo("Europe/Berlin")
T = TypeVar("T")
Json = Union[Decimal, list["Json"]]


class Color(str, enum.Enum):
    RED = "red"


class Size(enum.Enum):
    A4 = (210, Decimal("297.0"))


class Right(enum.Flag):
    READ = 1
    WRITE = 2


@dataclass(eq=False)
class Tree:
    price: Decimal
    children: "list[Tree]" = field(default_factory=list)
    parent: Optional["Tree"] = None


@dataclass
class Box(Generic[T]):
    content: list[T]


@dataclass
class Dog:
    name: str


@dataclass
class Cat:
    name: str
    lives: int = 9


@dataclass
class Wolf(Dog):
    pass


@dataclass
class Gross:
    cents: int

    def __post_init__(self):
        self.cents += 19


class Point(NamedTuple):
    x: Decimal
    y: int = 0


class Line(TypedDict):
    order: UUID


def echo_of(annotation):
    @valstorm.task
    def echo(value: annotation) -> annotation:
        echo.received = value
        return value

    return echo


def stored(task, /, *args, **kwargs):
    client = FakeClient()
    task.using(client=client).enqueue(*args, **kwargs)
    return client.enqueued[0].data


def run_with(task, data):
    """Runs a task with data that no caller has checked."""
    return task._definition.run(json.loads(json.dumps(data)))


class Case(unittest.TestCase):
    def assert_arrive(self, cases):
        """A case is an annotation, a value, and what arrives if its repr differs."""
        for annotation, *values in cases:
            with self.subTest(annotation=annotation, value=values[0]), inline():
                echo = echo_of(annotation)
                result = echo.enqueue(values[0]).result()
                self.assertEqual([repr(echo.received), repr(result)], [repr(values[-1])] * 2)

    def assert_refused(self, cases):
        for annotation, value, message in cases:
            with self.subTest(annotation=annotation, message=message), inline() as tasks:
                with self.assertRaises(TypeError) as caught:
                    echo_of(annotation).enqueue(value)
                self.assertIn(message, str(caught.exception))
                self.assertNotIn("hunter2", str(caught.exception))
                self.assertEqual(tasks.jobs, [])


class Values(Case):
    def test_simple_values_arrive_as_they_were(self):
        self.assert_arrive((type(value), value) for value in [
            None, True, 10**40 + 1, 0.1, -0.0, 1e300, "ä\0", b"\xff", ID, Fraction(1, 3), Path("/a"),
            Decimal("19.90"), Decimal("0." + "1" * 60), Decimal("NaN"), IPv4Address("192.0.2.1"),
            date.min, time(1, 2, 3, 4), timedelta.max, timedelta(microseconds=-1),
            datetime(2030, 1, 1, 0, 0, 0, 1), datetime(2030, 1, 1, tzinfo=timezone.utc),
            datetime(2024, 10, 27, 2, 30, fold=1, tzinfo=BERLIN), datetime(2024, 3, 31, 2, 30, tzinfo=BERLIN),
            Color.RED, Size.A4, Right.READ | Right.WRITE, Point(Decimal(1)),
            Tree(Decimal(1), [Tree(Decimal(2))], Tree(Decimal(3))),
        ])

    def test_containers_and_unions_arrive_as_they_were(self):
        self.assert_arrive([
            (dict[UUID, list[tuple[date, Optional[Decimal]]]], {ID: [(date.max, None), (date.min, Decimal(1))]}),
            (dict[int, set[Color]], {2: {Color.RED}, 1: set()}),
            (dict[tuple[int, str], frozenset[int]], {(1, "a"): frozenset([1])}),
            (tuple[UUID, ...], (ID, ID)), (Line, {"order": ID}), (Box[UUID], Box([ID])), (Json, [[Decimal(1)]]),
            (Union[float, int], 3), (Union[int, float], 3.0), (Union[int, bool], True), (Union[Decimal, int], 3),
            (Union[UUID, str], str(ID)), (Union[datetime, date], date.max), (Union[Cat, Dog], Dog("Rex")),
            (Literal[1, True, Color.RED], True), (Literal[1, Color.RED], Color.RED),
            (NewType("Order", UUID), ID), (Annotated[Decimal, "euros"], Decimal(1)), ("list[UUID]", [ID]),
            (Any, {"a": [1, 2.5, None]}), (dict, {"a": 1}),
        ])

    def test_what_a_type_checker_accepts_arrives_as_the_annotated_type(self):
        of_driver = type("DriverUUID", (UUID,), {})(int=7)
        self.assert_arrive([
            (float, 3, 3.0), (str, Color.RED, "red"), (UUID, of_driver, ID), (Sequence[int], (1,), [1]),
            (Mapping[str, float], {"a": 1}, {"a": 1.0}),
        ])

    @unittest.skipIf(sys.version_info < (3, 12), "needs newer syntax")
    def test_type_statements_and_unpacked_keywords(self):
        names = {"Decimal": Decimal}
        exec("type Nest[T] = T | list[Nest[T]]", names)
        self.assert_arrive([(names["Nest"][Decimal], [[Decimal(1)]])])

        @valstorm.task
        def ship(**line: typing.Unpack[Line]):
            return repr(line)

        self.assertEqual(run_with(ship, stored(ship, order=ID)), repr({"order": ID}))

    def test_the_caller_refuses_what_would_not_come_back(self):
        circle = []
        circle.append(circle)
        self.assert_refused([
            (Decimal, 19.9, "echo: value must be Decimal, not float"), (UUID, "hunter2", "must be UUID, not str"),
            (int, True, "not bool"), (int, None, "not None"), (Optional[int], "1", "value must be int, not str"),
            (float, 2**53 + 1, "more digits"), (float, 10**400, "more digits"), (float, float("nan"), "is nan"),
            (date, datetime.max, "not datetime"), (time, time(tzinfo=BERLIN), "lose its time zone"),
            (Color, "red", "must be Color"), (Literal["a"], "hunter2", 'one of "a"'), (Sequence[str], "ab", "not str"),
            (list[Tree], [Tree(Decimal(1), [Tree(1)])], "value[0].children[0].price must be Decimal"),
            (tuple[int, int], (1,), "2 elements"), (Line, {}, "value.order is missing"),
            (Any, Decimal(1), "annotate its type"), (dict, {"a": (1,)}, "value.a is tuple"), (Any, circle, "itself"),
            (dict, {1: 2}, "has a key that is int"), (dict[Union[int, str], int], {1: 2}, "would arrive as str"),
            (Union[UUID, str], ID, "would arrive as str"), (Union[str, Color], Color.RED, "would arrive as str"),
            (Union[list[int], set[int]], {1}, "would arrive as list"), (Union[Dog, Wolf], Wolf("a"), "Literal field"),
            (Dog, Wolf("a"), "would arrive as Dog"), (Gross, Gross(1), "value.cents would arrive with another value"),
            (complex, 1j, "cannot store"), (typing.Callable[[], int], int, "cannot store"),
        ])

    def test_a_name_that_only_type_checkers_import_is_refused_with_the_remedy(self):
        @valstorm.task
        def read(row: "Row"):
            return "a direct call"

        self.assertEqual(read(1), "a direct call")
        self.assertRaisesRegex(TypeError, "'Row' is not defined.*outside of TYPE_CHECKING", stored, read, 1)

    def test_data_is_plain_json_and_the_same_in_each_process(self):
        echo = echo_of(tuple[Decimal, set[str], Dog])
        data = stored(echo, (Decimal("1.50"), set("fedcba"), Dog("Rex")))
        self.assertEqual(data, {"value": ["1.50", list("abcdef"), {"name": "Rex"}]})

    def test_data_that_people_write_is_converted(self):
        for annotation, form, value in [
            (Decimal, 19.9, Decimal("19.9")), (Decimal, 3, Decimal(3)), (timedelta, "1h30m", timedelta(minutes=90)),
            (datetime, "2030-01-01T00:00:00Z", datetime(2030, 1, 1, tzinfo=timezone.utc)),
            (Cat, {"name": "a"}, Cat("a")),
        ]:
            echo = echo_of(annotation)
            run_with(echo, {"value": form})
            self.assertEqual(repr(echo.received), repr(value))

    def test_data_that_does_not_fit_fails_without_retries(self):
        for annotation, form in [
            (Decimal, "a"), (Decimal, 0.1234567890123456), (int, 1.5), (int, "1"), (str, 1), (UUID, 1), (Color, []),
            (datetime, "2030-01-01[No/Zone]"), (bytes, "ä"), (Dog, {}), (Dog, {"name": "a", "age": 1}), (set, [[]]),
            (dict[int, int], {"1": 1, " 1": 2}), (dict[int, int], {"a": 1}), (timedelta, "9" * 30 + "ms"), (Right, 8),
        ]:
            with self.subTest(annotation=annotation, form=form):
                self.assertRaisesRegex(valstorm.Fail, "echo: value", run_with, echo_of(annotation), {"value": form})


class Parameters(unittest.TestCase):
    def setUp(self):
        @valstorm.task
        def pay(order: UUID, /, tax: Decimal = Decimal(19), *prices: Decimal, self: int = None, **days: date):
            return repr((order, tax, prices, self, days))

        self.pay = pay

    def test_a_run_gets_the_arguments_of_a_direct_call(self):
        for args, kwargs in [
            ((ID,), {}), ((ID,), {"tax": Decimal(7), "self": None}),
            ((ID, Decimal(7), Decimal(1), Decimal(2)), {"self": 1, "days": date.max}),
        ]:
            self.assertEqual(run_with(self.pay, stored(self.pay, *args, **kwargs)), self.pay(*args, **kwargs))

    def test_arguments_are_stored_by_name_without_defaults(self):
        self.assertEqual(stored(self.pay, ID, due=date.max), {"order": str(ID), "due": "9999-12-31"})
        self.assertEqual(run_with(self.pay, {"order": str(ID), "prices": ["1"]}), self.pay(ID, Decimal(19), Decimal(1)))

    def test_a_wrong_call_is_refused(self):
        self.assertRaisesRegex(TypeError, "pay: missing.*order", stored, self.pay)
        self.assertRaisesRegex(TypeError, "prices is a positional", stored, self.pay, ID, prices=date.max)
        self.assertRaisesRegex(valstorm.Fail, "order is missing", run_with, self.pay, {})
        self.assertRaisesRegex(valstorm.Fail, "valeu is unknown: use value", run_with, echo_of(int), {"valeu": 1})
