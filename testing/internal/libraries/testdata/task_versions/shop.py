"""Has the tasks of all three kinds in two versions. The file `new` chooses the second."""

import enum
import os

import django
import pydantic
from celery import Celery
from django.conf import settings

import valstorm
import valstorm.celery

settings.configure(SECRET_KEY="x", TASKS={"default": {"BACKEND": "valstorm.django.Backend"}})
django.setup()

from django.tasks import task  # noqa: E402

app = Celery("shop")
app.conf.accept_content = ["json", "pickle"]

IS_NEW = os.path.exists("new")
Color = enum.Enum("Color", "red green" if IS_NEW else "red")
Order = pydantic.create_model("Order", **{"gift": (bool, False)} if IS_NEW else {})
Cart = pydantic.create_model("Cart", orders=(dict[str, list[Order]], pydantic.Field(alias="byShop")))


@valstorm.before_run
def note():
    with open("journal", "a") as journal:
        print(valstorm.run.function, valstorm.run.attempt, "new" if IS_NEW else "old", file=journal)


@valstorm.task
def member(color: Color): pass


@valstorm.task
def model(cart: Cart): pass


@app.task(pydantic=True)
def model_of_celery(order: Order): pass


@app.task
def link(): pass


if IS_NEW:
    @valstorm.task
    def typed(to, /, *copies, language="en"): pass

    @valstorm.task(runs_per_worker=5)
    async def awaited(): pass

    @app.task(bind=True)
    def of_celery(self, to, language="en"): pass

    @task(takes_context=True)
    def of_django(context, to, language="en"): pass
else:
    @valstorm.task
    def typed(to, /, *copies): pass

    @valstorm.task
    def awaited(): pass

    @app.task(bind=True)
    def of_celery(self, to): pass

    @task(takes_context=True)
    def of_django(context, to): pass


@valstorm.task
def called(): pass


@valstorm.task
def scheduled(): pass


@valstorm.task
def caller():
    called.call()
    scheduled.schedule()
