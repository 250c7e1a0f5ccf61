from celery import Celery

import valstorm.celery  # noqa: F401

app = Celery("shop", backend="db+sqlite:///results.db?timeout=120")  # its chords need celery.chord_unlock


@app.task
def add(a: int, b: int) -> int:
    return a + b


@app.task
def total(numbers: list[int]) -> int:
    return sum(numbers)


@app.task(name="payroll.pay")
def pay(*args: object) -> None:
    pass
