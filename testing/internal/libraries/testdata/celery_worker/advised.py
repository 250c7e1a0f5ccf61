"""Further bootsteps, and a receiver that worker_ready connects."""

import os

from celery import bootsteps, signals
from shop import app, note


class Closure(bootsteps.Step):
    def __init__(self, parent, **options):
        signals.task_prerun.connect(lambda task_id, **_: note(task_id, "closure"), weak=False)


class NeedsTimer(bootsteps.Step):
    requires = ["celery.worker.components:Timer"]

    def __init__(self, parent, **options):
        signals.task_prerun.connect(lambda task_id, **_: note(task_id, "half a step"), weak=False)
        parent.timer.call_repeatedly(1, print)


app.steps["worker"].update([Closure, NeedsTimer])


def moved(task_id, **_):
    note(task_id, "moved")


@signals.worker_ready.connect
def set_up(**_):
    signals.task_prerun.connect(moved)
    note("advised", os.getpid())
