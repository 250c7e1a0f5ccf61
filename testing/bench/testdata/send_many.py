"""Sends tasks to the broker of CELERY_BROKER_URL in one way, and prints the seconds: python send_many.py WAY COUNT"""

import sys
import time

import celery

import valstorm.celery

app = celery.Celery("bench")


@app.task(name="mail")
def mail(number: int) -> None:
    pass


def group(count: int) -> None:
    celery.group(mail.s(number) for number in range(count)).apply_async()


def loop(count: int) -> None:
    for number in range(count):
        mail.delay(number)


def block(count: int) -> None:
    with valstorm.batch():
        loop(count)


if __name__ == "__main__":
    send = {"group": group, "loop": loop, "block": block}[sys.argv[1]]
    mail.delay(0)  # connects

    began = time.perf_counter()
    send(int(sys.argv[2]))
    print(time.perf_counter() - began)
