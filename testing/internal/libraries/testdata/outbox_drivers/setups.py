"""Checks ways to set up an outbox. It follows scenes.py, whose jobs the relays have moved."""

import asyncio
import time
import unittest
import warnings
from contextlib import closing
from unittest import mock

import asyncpg
import psycopg
import psycopg2.extras
from django.db import connection
from shop import echo, server, url
from sqlalchemy import create_engine
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session
from valstorm import outbox
from valstorm.outbox import _databases, _unread
from valstorm.outbox._connect import Connector


def execute(database, sql):
    with psycopg.connect(url(database), autocommit=True) as db:
        db.execute(sql)


def setUpModule():
    execute("engine", "create user writer")
    for name in ("other", "test_engine", "twin"):
        execute("engine", "create database " + name)
        execute(name, outbox.SCHEMA + "; grant insert on belfry_outbox to writer")


def await_statistics(database, condition):
    deadline = time.monotonic() + 120
    with psycopg.connect(url(database), autocommit=True) as db:
        while not db.execute("select 1 from pg_stat_user_tables where " + condition).fetchone():
            assert time.monotonic() < deadline, condition
            time.sleep(0.1)


def warns(address):
    with warnings.catch_warnings(record=True, action="always", category=UserWarning) as caught:
        with psycopg.connect(address) as db:
            echo.using(transaction=db).enqueue("")
    return any("outbox.declare" in str(warning.message) for warning in caught)


def only_declared(address):
    return mock.patch.dict(_databases.declared, {address: _databases._recognize(address)}, clear=True)


class URLs(unittest.TestCase):
    def test_the_relay_reads_the_forms_of_sqlalchemy_and_of_the_drivers(self):
        at = f"{server.host}:{server.port}"
        urls = [
            f"postgresql+asyncpg://shop@{at}/other?ssl=prefer&prepared_statement_cache_size=0",
            f"postgresql+asyncpg://shop@{at}/other?sslmode=prefer&application_name=a",
            f"postgresql+psycopg_async://shop@{at}/other?options=-c+timezone%3DUTC",
            f"postgresql+pg8000://shop@{at}/other",
            f"postgres+asyncpg://shop@{at}/other",
            f"postgresql://shop@{at}/other?application_name=a@b",
        ]
        for driver in ("asyncpg", "psycopg", "psycopg2"):
            forms = [f"shop:a/b?c%d%40@{at}/other", f"shop@/other?host={at}&host={at}", f"shop@{at},{at}/other"]
            urls += [f"postgresql+{driver}://{form}" for form in forms]

        for address in urls:
            with self.subTest(address):
                database = _databases._recognize(address)
                relay = Connector().connect(database)
                relay.execute("begin")
                self.assertEqual([database.name, *relay.query("select current_database()::text")[0]], ["other"] * 2)

    def test_a_url_that_requires_tls_never_connects_without(self):
        with self.assertRaisesRegex(ConnectionError, "SSL"):
            Connector().connect(_databases._recognize(url("other?ssl=require", "+asyncpg")))


class Undeclared(unittest.TestCase):
    def setUp(self):
        _unread._last.clear()

    def expects_warning(self):
        _unread._last.clear()
        return self.assertWarnsRegex(UserWarning, "'other'.*outbox.declare")

    def test_each_blocking_library_warns_in_the_caller(self):
        of_django = connection.copy("other")
        of_django.settings_dict["NAME"] = "other"

        for target in (
            of_django, Session(create_engine(url("other", "+psycopg"))),
            psycopg.connect(url("other"), user="writer", row_factory=psycopg.rows.dict_row),
            psycopg2.connect(url("other"), cursor_factory=psycopg2.extras.RealDictCursor),
        ):
            with closing(target), self.expects_warning() as caught:
                echo.using(transaction=target).enqueue("")
            self.assertEqual(caught.filename, __file__)

    def test_each_async_library_warns_in_the_caller(self):
        async def enqueue():
            for target in (
                AsyncSession(create_async_engine(url("other", "+asyncpg"))), await asyncpg.connect(url("other")),
                await psycopg.AsyncConnection.connect(url("other"), row_factory=psycopg.rows.dict_row),
            ):
                with self.expects_warning() as caught:
                    await echo.using(transaction=target).aenqueue("")
                self.assertEqual(caught.filename, __file__)
                await target.close()

        asyncio.run(enqueue())

    def test_tests_get_no_warning(self):
        self.assertFalse(warns(url("test_engine")))
        with mock.patch.dict("os.environ", PYTEST_CURRENT_TEST="a test"):
            self.assertFalse(warns(url("other")))

        for kind in (Session, psycopg.Connection):
            echo.using(transaction=mock.MagicMock(spec=kind)).enqueue("")

    def test_a_relayed_database_may_be_declared_under_another_name(self):
        await_statistics("engine", "n_tup_del > 0")
        with only_declared(url("alias", server="PGBOUNCER")):
            self.assertFalse(warns(url("engine")))

    def test_a_database_that_only_the_caller_declares_warns_when_its_rows_stay(self):
        with only_declared(url("twin", server="PGBOUNCER")), mock.patch.object(_unread, "CHECK_EVERY", 0):
            self.assertFalse(warns(url("twin")))
            await_statistics("twin", "n_live_tup > 0")

            self.assertEqual([warns(url("twin")) for _ in range(2)], [False, True])
            self.assertEqual([warns(url("twin", server="PGBOUNCER")) for _ in range(2)], [False, True])
