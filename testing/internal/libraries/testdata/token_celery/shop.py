import os

from celery import Celery

import valstorm.celery  # noqa: F401

os.makedirs("results", exist_ok=True)
app = Celery("shop", backend="file://" + os.path.abspath("results"))  # its chords need celery.chord_unlock


@app.task
def add(a: int, b: int) -> int:
    return a + b


@app.task
def total(numbers: list[int]) -> int:
    return sum(numbers)


@app.task(name="payroll.pay")
def pay(*args: object) -> None:
    pass
