import django
from django.conf import settings
from django.tasks import task

import valstorm

settings.configure(TASKS={"default": {"BACKEND": "valstorm.django.Backend"}})
django.setup()


@task
def double(n: int) -> int:
    return 2 * n


@task
def length(numbers: list[int]) -> int:
    return len(numbers)


@valstorm.task
def report(text: str) -> str:
    valstorm.attach("report.txt", text.encode())
    pay.enqueue()  # the code has chosen it, and not the token
    return text


@valstorm.task(name="payroll.pay")
def pay() -> None:
    pass
