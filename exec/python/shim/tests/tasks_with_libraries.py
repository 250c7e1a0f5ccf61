"""testing/internal/libraries runs these."""

import asyncio
from dataclasses import dataclass
from datetime import datetime, timezone
from decimal import Decimal
from typing import Annotated, Any, Generic, Literal, Optional, TypeVar, Union
from uuid import UUID, uuid4

import numpy
import pydantic
import pydantic.v1
from django.utils.functional import lazystr
from fastapi import FastAPI
from fastapi.testclient import TestClient
from pydantic import BaseModel, Field, SecretBytes, SecretStr

import valstorm
from tests.test_task_results import NOON, ResultCase
from tests.test_task_values import ID, Case, Dog, echo_of, run_with, stored
from tests.test_task_versions import HashCase
from valstorm.celery._describe import describe
from valstorm.testing import inline, play

T = TypeVar("T")


class Line(BaseModel, extra="forbid", strict=True):
    unit_price: Decimal = Field(alias="unitPrice")
    id: UUID = Field(default_factory=uuid4)
    note: Optional[str] = None
    tags: list[str] = Field(default_factory=list)

    @pydantic.computed_field
    def gross(self) -> Decimal:
        return self.unit_price * 2


class Renamed(BaseModel):
    count: int = Field(0, validation_alias="in", serialization_alias="out")


class Card(BaseModel):
    kind: Literal["card"] = "card"


class Cash(BaseModel):
    kind: Literal["cash"] = "cash"


class Visa(Card):
    pass


class Page(BaseModel, Generic[T]):
    items: list[T]


class Odd(BaseModel, extra="allow"):
    password: Optional[SecretStr] = None
    hidden: int = Field(0, exclude=True)
    anything: Any = None
    number: float = 0.0
    doubled: Annotated[int, pydantic.AfterValidator(lambda n: 2 * n)] = 0


class Old(pydantic.v1.BaseModel):
    price: Decimal
    password: Optional[pydantic.v1.SecretStr] = None


@pydantic.dataclasses.dataclass
class Checked:
    order: UUID


class Models(Case):
    def test_models_arrive_as_they_were(self):
        line = Line(unitPrice=Decimal("0.1" + "0" * 30 + "1"))
        line.tags.append("added later")
        payment = Annotated[Union[Card, Cash], Field(discriminator="kind")]

        self.assert_arrive([
            (dict[UUID, Optional[Line]], {ID: line}), (Renamed, Renamed(**{"in": 10**30})), (Checked, Checked(ID)),
            (Union[Card, Cash], Cash()), (payment, Cash()), (Page[payment], Page[payment](items=[Cash()])),
            (Page[UUID], Page(items=[ID]), Page[UUID](items=[ID])), (Odd, Odd(more=[1])),
            (pydantic.RootModel[list[Line]], pydantic.RootModel[list[Line]]([line])),
            (pydantic.HttpUrl, pydantic.HttpUrl("https://shop.example/")), (Old, Old(price="1.10")),
        ])

    def test_json_values_and_lazy_strings_arrive(self):
        lazy = lazystr("a")
        self.assert_arrive([
            (pydantic.JsonValue, {"a": [1, None]}), (Optional[dict[str, pydantic.JsonValue]], {"a": [1.5]}),
            (str, lazy, "a"), (Optional[str], lazy, "a"), (dict, {lazy: lazy}, {"a": "a"}), (Dog, Dog(lazy), Dog("a")),
        ])
        self.assert_refused([(pydantic.JsonValue, [ID], "value")])

    def test_unset_fields_of_an_argument_stay_unset(self):
        echo = echo_of(Page[Line])
        data = stored(echo, Page[Line](items=[Line(unitPrice=Decimal(1), id=ID)]))
        self.assertEqual(data, {"value": {"items": [{"unitPrice": "1", "id": str(ID)}]}})

        self.assertEqual(run_with(echo, data)["items"][0]["tags"], [])
        self.assertEqual(echo.received.items[0].model_fields_set, {"unit_price", "id"})

    def test_the_caller_refuses_what_pydantic_would_change(self):
        self.assert_refused([
            (Odd, Odd(anything=SecretStr("hunter2")), "value.anything is a secret"), (SecretStr, "hunter2", "not str"),
            (Odd, Odd(hidden=1), "value.hidden would arrive with another"), (Odd, Odd(doubled=1), "value.doubled"),
            (Odd, Odd(anything=datetime.now(timezone.utc)), "would arrive as str"),
            (Odd, Odd(anything=object()), "cannot be written"), (Odd, Odd(number=float("inf")), "value.number"),
            (Card, Visa(), "would arrive as Card"), (Card, {}, "must be Card, not dict"), (Line, Cash(), "value"),
            (pydantic.PositiveInt, 0, "greater than 0"),
        ])

    def test_invalid_data_fails_and_is_not_quoted(self):
        with self.assertRaisesRegex(valstorm.Fail, "value.unitPrice is invalid") as caught:
            run_with(echo_of(Line), {"value": {"unitPrice": "hunter2"}})
        self.assertNotIn("hunter2", str(caught.exception))


def model_with(annotation, default=..., base=BaseModel):
    return pydantic.create_model("Result", x=(annotation, default), __base__=base)


class ModelResults(ResultCase):
    def test_results_complete(self):
        total = model_with(Decimal, 0)
        loose = model_with(Any)
        sloppy = model_with(int, None)
        self.assert_complete([
            (total, total(), {"x": "0"}, total(x=0)), (total, {"x": 1}, {"x": "1"}, total(x=1)),
            (loose, loose(x=NOON), {"x": NOON.isoformat()}, loose(x=NOON.isoformat())),
            (loose, loose(x=numpy.arange(2)), {"x": [0, 1]}, loose(x=[0, 1])), (sloppy, sloppy(), {}, sloppy()),
            (Card, model_with(int, 1, Card)(), {"kind": "card", "x": 1}, Card()),
            (BaseModel, Card(), {"kind": "card"}, {"kind": "card"}),
            (Old, {"price": 1}, {"price": "1", "password": None}, Old(price=1)),
            (int, numpy.int64(1), 1, 1), (bool, numpy.True_, True, True), (float, numpy.float32(0.5), 0.5, 0.5),
            (list[int], numpy.arange(2), [0, 1], [0, 1]), (str, lazystr("a"), "a", "a"),
        ])

    def test_a_model_that_does_not_come_back_completes_with_a_warning(self):
        doubled = model_with(Annotated[int, pydantic.AfterValidator(lambda n: 2 * n)])
        looked_up = model_with(Annotated[str, pydantic.AfterValidator(lambda code: {"de": "Germany"}[code])])
        hidden = model_with(int, Field(exclude=True))
        self.assert_complete([
            (doubled, doubled(x=1), {"x": 2}, TypeError), (hidden, hidden(x=1), {}, TypeError),
            (looked_up, looked_up(x="de"), {"x": "Germany"}, TypeError),
        ], warns=True)

    def test_wrong_results_fail(self):
        def retry(_):
            raise valstorm.Retry

        count = model_with(int)
        self.assert_fail([
            (Card, Cash()), (Card, None), (Card, {"other": 1}), (Page[Card], {"items": [{"other": 1}]}), (Old, Card()),
            (Odd, Odd(anything=iter([1]))),
            (count, count.model_construct(x="hunter2")), (pydantic.PositiveInt, 0), (pydantic.PositiveInt, 1.5),
            (Annotated[int, pydantic.AfterValidator(retry)], 1), (Annotated[int, pydantic.PlainSerializer(retry)], 1),
        ])


@dataclass
class Login:
    user: str
    password: SecretStr


class Secrets(Case):
    def test_a_task_gets_the_true_value_of_a_confidential_argument(self):
        secret = SecretStr("hunter2")
        many = model_with(dict[str, set[SecretStr]])
        binary = model_with(SecretBytes)

        for annotation, value in [
            (SecretStr, secret), (Optional[SecretStr], secret), (list[SecretStr], [secret]),
            (SecretBytes, SecretBytes(b"\xff")), (Login, Login("ann", secret)), (Odd, Odd(password=secret)),
            (many, many(x={"a": {secret, SecretStr("other")}})), (binary, binary(x=b"hunter2")),
            (Page[Odd], Page[Odd](items=[Odd(password=secret)])), (Old, Old(price=1, password="hunter2")),
            (Annotated[SecretStr, Field(min_length=4)], secret), (pydantic.Secret[int], pydantic.Secret[int](4711)),
            (pydantic.v1.SecretStr, pydantic.v1.SecretStr("hunter2")),
        ]:
            received = []

            def reset(value, plain: str = "") -> None:
                received.append(value)

            reset.__annotations__["value"] = annotation
            task = valstorm.task(reset)
            with self.subTest(annotation), inline() as queue:
                task.enqueue(value)
                self.assertEqual(received, [value])
                self.assertEqual(list(queue.jobs[0].data), ["value"])
                self.assertEqual(task._definition.describe()["settings"], {"confidential": ["value"]})

    def test_a_secret_stays_out_of_keys_that_cannot_be_declared(self):
        @valstorm.task
        def reset(**others: SecretStr) -> None: ...

        with self.assertRaisesRegex(TypeError, "code is a secret"), inline():
            reset.enqueue(code=SecretStr("hunter2"))

    def test_a_result_with_a_secret_fails(self):
        secret = SecretStr("hunter2")
        for annotation, value in [
            (SecretStr, secret), (Login, Login("ann", secret)), (Odd, Odd(password=secret)), (Any, secret),
            (Any, [Odd(password=secret)]), (Old, Old(price=1, password="hunter2")),
            (Optional[Odd], Odd(password=secret)),
        ]:
            def login():
                return value

            login.__annotations__["return"] = annotation
            with self.subTest(annotation):
                self.assertRegex(str(play(valstorm.task(login)).error), "SecretStr.*get_secret_value")

    def test_a_step_with_a_secret_fails(self):
        @valstorm.task
        def login() -> None:
            valstorm.step("login", lambda: Odd(password="hunter2"))

        self.assertRegex(str(play(login).error), "SecretStr.*get_secret_value")


class Frameworks(Case):
    def test_the_views_of_a_test_client_run_tasks_inline(self):
        app = FastAPI()

        @valstorm.task
        async def loop_id() -> int:
            return id(asyncio.get_running_loop())

        @app.get("/")
        async def shares_its_loop():
            return await (await loop_id.aenqueue()).aresult() == await loop_id()

        with inline(), TestClient(app) as client:
            self.assertIs(client.get("/").json(), True)


class Hashes(HashCase):
    def test_the_fields_of_a_model_count(self):
        for package in ("pydantic", "pydantic.v1"):
            source = "from %s import BaseModel, Field\n" % package + (
                "class Line(BaseModel):\n count: int = Field(alias='n')\n id: str = str(uuid.uuid4())\n"
                "class Order(BaseModel):\n lines: list[Line]\n parent: Optional['Order']\n"
                "@valstorm.task\ndef f(order: Order): pass"
            )
            self.assert_edits_change(
                lambda shop: shop.f._definition.describe()["types_hash"], source,
                (": int", ": str"), ("'n'", "'m'"), ("(alias", "(1, alias"), ("(alias", "(gt=0, alias"),
            )

    def test_celery_does_not_hide_the_code(self):
        def only_hash(shop):
            found, = [task["hash"] for task in describe(shop.app)["tasks"] if task["hash"]]
            return found

        app = "import celery\napp = celery.Celery('shop', broker='memory://', set_as_current=False)\n"
        for source in (
            "@app.task(bind=True, shared=False, autoretry_for=(OSError,))\ndef f(self): return 1",
            "class C(celery.Task):\n name = 'c'\n def run(self): return 1\napp.register_task(C())",
        ):
            self.assert_edits_change(only_hash, app + source, ("1", "2"))
