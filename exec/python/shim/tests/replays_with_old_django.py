"""testing/internal/libraries runs these with Debian's Django. Before 4.1, a connection has no list of its blocks."""

import unittest

import django
from django.conf import settings
from django.db import connection, transaction

from valstorm import StepFailed, step
from valstorm.testing import play

settings.configure(DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": ":memory:"}})
django.setup()
connection.cursor().execute("create table payments (amount)")


def pay():
    connection.cursor().execute("insert into payments values (1)")


class Transactions(unittest.TestCase):
    def test_a_write_inside_an_enclosing_block_fails(self):
        for write in (pay, transaction.atomic(pay), transaction.atomic(savepoint=False)(pay)):
            with self.assertRaisesRegex(StepFailed, "open the transaction inside"):
                play(transaction.atomic(lambda _: step("pay", write))).result

    def test_a_step_may_have_its_own_blocks(self):
        def execute(_):
            step("pay", transaction.atomic(transaction.atomic(pay)))
            step("pay without a block", pay)

        play(execute).result
        with transaction.atomic():  # as in a TestCase
            play(execute).result

    def test_a_step_may_commit_by_hand(self):
        def pay_and_commit():
            transaction.set_autocommit(False)
            with transaction.atomic():
                pay()
            transaction.commit()
            transaction.set_autocommit(True)

        play(lambda _: step("pay", pay_and_commit)).result
