"""play replays runs of Celery's and Django's tasks. testing/internal/libraries runs this."""

import unittest

from celery import Celery
from django import conf

from tests.test_play_real_run import WAITING, record
from valstorm import sleep, step
from valstorm.testing import PlayFailed, play


def ship(context, order):
    step("pack %s" % order, print)
    sleep(1)


class LibraryTasks(unittest.TestCase):
    def check(self, task, data, *steps):
        play(task, run=record(*steps, {"name": "pack 7"}, WAITING, data=data))
        with self.assertRaisesRegex(PlayFailed, 'comes to step "pack 7"'):
            play(task, run=record(*steps, WAITING, data=data))

    def test_celery_with_the_arguments_of_its_retry(self):
        task = Celery(broker="memory://", set_as_current=False).task(bind=True, shared=False)(ship)
        data = {"order": 7, "_celery": {"positional": ["order"]}}
        retry = {"run": "run_1", "attempt": 1, "metadata": {}, "data": data}
        self.check(task, {"order": 6}, {"name": "Celery retry 1", "thread": True, "result": retry})

    def test_django(self):
        if not conf.settings.configured:
            conf.settings.configure()
        from django.tasks import task

        self.check(task(takes_context=True)(ship), {"order": 7, "_django_args": ["order"]})
