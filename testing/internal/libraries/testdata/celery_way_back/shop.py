"""An application that leaves Belfry. Its tasks write where they have run into a journal."""

import json
import os
import signal
import time
from pathlib import Path

import kombu
import valstorm.celery  # noqa: F401
from celery import Celery, Task
from kombu import Exchange, Queue

app = Celery("shop")
news = Exchange("news", type="topic")
app.conf.update(
    task_queues=[Queue("celery"), Queue("mail"), Queue("web", news, "news.#"), Queue("print", news, "*.long")],
    beat_schedule={
        "direct": {"task": "shop.note", "schedule": 86400, "args": ["direct entry"], "options": {"queue": "mail"}},
        "delayed": {"task": "shop.note", "schedule": 86400, "args": ["delayed entry"], "options": {"countdown": 86400}},
        "sent": {"task": "shop.locked", "schedule": 86400},
    },
)

if os.environ.get("OFTEN"):
    app.conf.beat_schedule["direct"]["schedule"] = 0.2


@app.task(bind=True, rate_limit="100000/s")
def note(self, what, *more, **options):
    with open("journal", "a") as journal:
        journal.write(json.dumps([what, "belfry" if valstorm.run.id else "celery"]) + "\n")
    return what


class Locking(Task):
    def apply_async(self, *args, **options):
        return super().apply_async(*args, **options)


@app.task(base=Locking)
def locked():
    note("sent entry")


@app.task
def gate(name):
    Path(name + ".began").touch()
    while not Path(name).exists():
        time.sleep(0.05)
    return note(name)


@app.task(bind=True)
def flaky(self, page):
    raise self.retry([page + 1], countdown=86400)


@app.task
def fails_once():
    if not Path("failed").exists():
        Path("failed").touch()
        raise ValueError
    note("rerun")


@app.task
def sleeper():
    valstorm.sleep("1d")


@valstorm.task
def typed() -> None:
    pass


def kill_the_move_after(count):
    """The command dies when the broker has a message, and before Belfry hears of it."""
    publish = kombu.Producer.publish
    published = []

    def publish_and_kill(*args, **options):
        published.append(publish(*args, **options))
        if len(published) == count:
            command = os.getppid()
            os.kill(command, signal.SIGKILL)
            while os.getppid() == command:
                time.sleep(0.01)

    kombu.Producer.publish = publish_and_kill


if os.environ.get("KILL_AFTER"):
    kill_the_move_after(int(os.environ["KILL_AFTER"]))
