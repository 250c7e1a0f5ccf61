import asyncio
import csv
import os
import sys
from decimal import Decimal

import valstorm
from django.db import connection
from django.dispatch import receiver
from django.tasks import signals, task

from shop.models import Order


def server_pid():
    with connection.cursor() as cursor:
        return cursor.execute("select pg_backend_pid()").fetchone()[0]


PID_OF_IMPORT = server_pid()
both = asyncio.Barrier(2)


@receiver([signals.task_started, signals.task_finished])
def show(task_result, **kwargs):
    Order.objects.count()  # raises on an event loop
    print(task_result.status, type(sys.exception()).__name__)


@task(priority=3)
def echo(first, /, current_user=None, *more, **named):
    return [first, current_user, more, named]


echo_by_mail = echo.using(queue_name="mail")


@task(takes_context=True)
def succeed_in(context, attempt):
    if context.attempt < attempt:
        raise KeyError("too early")
    return context.task_result.id


@task
def fail(how):
    if how == "crash":
        os._exit(1)
    if how == "raise":
        raise csv.Error("no")
    return {"a set"}


@task
async def pay(is_wrong):
    return [Decimal("19.90"), b"text", range(1), {1} if is_wrong else None]


@task
async def count_orders(fail=False):
    if fail:
        raise ValueError
    return await Order.objects.acount()


@task
async def forward(value):
    return (await echo.using(backend="refused").aenqueue(value)).id  # a run does not use its client


@task(takes_context=True)
async def meet(context):
    await both.wait()
    print(context.task_result.id)


@task(backend="immediate")
def process_id():
    return os.getpid()


@valstorm.task
def shares_connection() -> bool:
    return server_pid() == PID_OF_IMPORT
