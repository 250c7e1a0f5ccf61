"""What a team has added that followed the warning of 0.6.0 about bootsteps."""

import os

from celery import bootsteps, signals
from shop import Context, app, note

kept = []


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
def set_up(sender, **_):
    kept.extend([Context(sender), Closure(sender)])
    signals.task_prerun.connect(moved)
    note("advised", os.getpid())
