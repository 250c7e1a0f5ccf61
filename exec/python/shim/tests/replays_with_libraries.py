"""testing/internal/libraries runs these in a process of their own, since they give Django a database."""

import asyncio
import tempfile
import unittest
from contextlib import suppress
from unittest.mock import patch

import django
import sqlalchemy
from asgiref.sync import sync_to_async
from celery import Celery, chord, group
from django.conf import settings
from django.db import connection, models, transaction
from sqlalchemy import orm, text

import valstorm
import valstorm.celery
from tests.test_rounds import Billing
from valstorm import aio, batch, sleep, step
from valstorm.testing import play
from valstorm.testing._leader import Leader

FOLDER = tempfile.TemporaryDirectory()
unittest.addModuleCleanup(FOLDER.cleanup)

settings.configure(
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": FOLDER.name + "/django.db"}},
    TASKS={"default": {"BACKEND": "valstorm.django.Backend"}},
)
django.setup()

from django.tasks import task  # noqa: E402
from django.tasks.signals import task_enqueued  # noqa: E402


class Customer(models.Model):
    paid = models.BooleanField(default=False)

    class Meta:
        app_label = "shop"

    def pay(self):
        self.paid = True
        self.save()


class Base(orm.DeclarativeBase):
    pass


class Account(Base):
    __tablename__ = "accounts"
    id = orm.mapped_column(sqlalchemy.Integer, primary_key=True)
    balance = orm.mapped_column(sqlalchemy.Integer, default=0)


engine = sqlalchemy.create_engine("sqlite:///%s/alchemy.db" % FOLDER.name)
Base.metadata.create_all(engine)
with connection.schema_editor() as editor:
    editor.create_model(Customer)


@task
def welcome():
    pass


class Database(Billing):
    def setUp(self):
        super().setUp()
        Customer.objects.all().delete()
        with engine.begin() as database:
            database.execute(text("delete from accounts"))
            database.execute(text("insert into accounts values (1, 0), (2, 0)"))

    def assert_fails(self, execute, message):
        with self.assertRaisesRegex(valstorm.StepFailed, message):
            play(execute, max_attempts=3).result


class Rows(Database):
    def test_a_row_of_django_counts_by_its_key(self):
        def bill(rows):
            for customer in rows:
                step("bill", customer.pay)
                sleep(1)

        Customer.objects.bulk_create([Customer(), Customer()])
        self.assert_differs(lambda _: bill(Customer.objects.filter(paid=False)), "customer")
        self.play(lambda _: bill(Customer.objects.all()))

    def test_a_row_of_sqlalchemy_counts_by_its_key(self):
        def execute(_, unpaid):
            with orm.Session(engine) as session:
                for account in session.query(Account).filter(Account.balance <= unpaid).all():
                    step("bill", lambda: [setattr(account, "balance", 1), session.commit()])
                    sleep(1)

        self.assert_differs(lambda user: execute(user, 0), "account")
        self.play(lambda user: execute(user, 1))


def create():
    Customer.objects.create()


class EarlierRelease(Database):
    def test_a_run_that_began_before_the_checks_keeps_its_transactions(self):
        def execute(_):
            with transaction.atomic(), engine.begin() as database:
                step("create", create)
                step("credit", lambda: database.execute(text("update accounts set balance = 1")).rowcount)
                return step("last", int, 7)

        spec = Leader.spec
        with patch.object(Leader, "spec", lambda leader: {**spec(leader), "began_earlier": True}):
            self.assertEqual(self.play(execute), 7)


class DjangoTransactions(Database):
    def test_a_write_inside_an_enclosing_block_fails(self):
        def ignore_error():
            with suppress(Exception):
                create()

        def with_a_comment():
            connection.cursor().execute("/* a */ with one as (select 1) update shop_customer set paid = 1")

        for write in (create, transaction.atomic(create), ignore_error, with_a_comment):
            with self.subTest(write.__name__):
                self.assert_fails(transaction.atomic(lambda _: step("write", write)), "open the transaction inside")
                self.assertEqual(Customer.objects.count(), 0)

    def test_an_async_step(self):
        async def execute(_):
            block = transaction.atomic()
            await sync_to_async(block.__enter__)()
            try:
                await aio.step("write", sync_to_async(create))
            finally:
                await sync_to_async(block.__exit__)(None, None, None)

        self.assert_fails(execute, "open the transaction inside")

    def test_a_step_may_read_there_and_have_its_own_block(self):
        def execute(_):
            step("write", transaction.atomic(create))
            with transaction.atomic():
                create()
                return step("read", lambda: Customer.objects.filter(paid=False).count())

        self.assertEqual(self.play(execute), 2)

    def test_the_block_of_a_test_does_not_count(self):
        with transaction.atomic():
            self.play(lambda _: step("write", create))
            self.assert_fails(transaction.atomic(lambda _: step("write", create)), "open the transaction inside")


class SQLAlchemyTransactions(Database):
    WRITES = {
        "statement": lambda session: session.execute(text("update accounts set balance = 1")) and None,
        "new": lambda session: session.add(Account()),
        "flushed": lambda session: session.add(Account()) or session.flush(),
        "changed": lambda session: setattr(session.get(Account, 1), "balance", 5),
        "deleted": lambda session: session.delete(session.get(Account, 2)),
    }

    def test_a_step_that_leaves_a_write_uncommitted_fails(self):
        for name, write in self.WRITES.items():
            def execute(_):
                with orm.Session(engine) as session:
                    step("write", write, session)
                    then(session)

            for then in (
                lambda session: None,
                lambda session: [step("next", int), session.commit()],
                lambda session: [sleep(1), session.commit()],
                lambda session: [session.rollback(), session.commit()],
            ):
                with self.subTest(name):
                    self.assert_fails(execute, "leaves its writes uncommitted")

    def test_the_code_may_commit_after_the_step(self):
        for name, write in self.WRITES.items():
            def execute(_):
                with orm.Session(engine) as session:
                    result = step("write", lambda: write(session) or self.bill("a") or 7)
                    session.commit()
                sleep(1)
                return result

            with self.subTest(name):
                self.setUp()
                self.assertEqual(self.play(execute), 7)
                self.assertEqual(self.billed, ["a"])

    def test_a_run_with_concurrent_steps_must_commit_inside_the_step(self):
        async def execute(_):
            await asyncio.gather(aio.step("a", int), aio.step("b", int))
            with orm.Session(engine) as session, session.begin():
                await aio.step("write", session.add, Account())

        self.assert_fails(execute, "concurrent steps, so commit inside the step$")

    def test_a_retry_repeats_a_step_whose_commit_has_failed(self):
        async def execute(_):
            with orm.Session(engine) as session, session.begin():
                await aio.step("write", session.add, Account(id=3 if self.billed else 1))
                self.bill("a")

            with orm.Session(engine) as session:
                return session.query(Account).count()

        self.assertEqual(play(execute, max_attempts=2).result, 3)

    def test_a_step_may_commit_a_transaction_that_a_read_has_begun(self):
        for name, write in self.WRITES.items():
            def execute(_):
                with orm.Session(engine) as session:
                    session.query(Account).all()
                    step("write", lambda: write(session) or session.commit())

            with self.subTest(name):
                self.play(execute)

    def test_a_step_may_read_beside_the_writes_of_other_code(self):
        def execute(_):
            with orm.Session(engine) as session, session.begin():
                session.add(Account(id=3))
                return step("count", session.query(Account).count)

        self.assertEqual(self.play(execute), 3)

    def test_autocommit(self):
        def execute(_):
            with engine.connect().execution_options(isolation_level="AUTOCOMMIT") as database:
                step("write", self.WRITES["statement"], database)

        self.play(execute)

    def test_the_transaction_of_a_test_does_not_count(self):
        with engine.connect() as database, database.begin(), orm.Session(database) as session:
            self.play(lambda _: step("write", lambda: session.add(Account()) or session.commit()))


class Enqueues(unittest.TestCase):
    def test_a_django_task_and_its_signal(self):
        def note(task_result, **_):
            signaled.append(task_result.id)

        def execute(_):
            results.add(welcome.enqueue().id)
            sleep(1)

        signaled = []
        results = set()
        task_enqueued.connect(note)
        self.assertEqual(len(play(execute).scheduled), 1)
        self.assertEqual(signaled, list(results))

    def test_celery(self):
        app = Celery("shop", broker="belfry://127.0.0.1:1", backend="cache+memory://")

        @app.task(name="add")
        def add(*numbers):
            return sum(numbers)

        def in_batch():
            with batch():
                return add.delay(1)

        for name, send in {
            "delay": lambda: add.delay(1),
            "send_task": lambda: app.send_task("add", [1], countdown=5),
            "batch": in_batch,
            "chain": lambda: (add.s(1) | add.s(2)).delay(),
            "group": lambda: group(add.s(1), add.s(2))(),
            "generator": lambda: group(add.s(number) for number in range(3)).delay(),
            "chord": lambda: chord(add.s(number) for number in range(3))(add.s()),
            "chord with a body": lambda: chord([add.s(1), add.s(2)], add.s()).delay(),
            "nested": lambda: (add.s(1) | group(add.s(2) | add.s(3), add.s(4)) | add.s()).delay(5),
            "chains in a group": lambda: group(add.s(1) | add.s(2), group(add.s(3), add.s(4)) | add.s()).delay(5),
            "chunks": lambda: add.chunks([(1, 2), (3, 4)], 1).delay(),
        }.items():
            def execute(_):
                results.append(send().as_tuple())
                counts.append(sent.call_count)
                sleep(1)

            results = []
            counts = []
            with self.subTest(name), patch("valstorm.celery._broker.Broker.send", side_effect=self.stored) as sent:
                play(execute).result
                self.assertEqual(results, results[:1] * len(results))
                self.assertEqual(set(counts), {sent.call_count})

    def stored(self, request):
        return {"id": "sci_1", "results": [{"id": "sci_1"} for _ in request.fields.get("items", ())]}
