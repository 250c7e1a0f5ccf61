"""What Belfry says where it cannot stand in for Celery's worker."""

import unittest
from unittest import mock

from celery import Celery, bootsteps
from celery.contrib.testing import app as testing, worker
from valstorm.celery._unsupported import warnings_of


class Passive(bootsteps.Step):
    pass


class Service(bootsteps.StartStopStep):
    pass


class Advice(unittest.TestCase):
    def test_only_a_bootstep_with_a_service_has_a_warning(self):
        app = Celery("other", set_as_current=False)
        app.steps["consumer"].update([Passive, "test_advice:Passive", Service])

        [warning] = warnings_of(app)
        self.assertRegex(warning, "move test_advice.Service to the signal worker_init")

    def test_only_a_newer_celery_has_a_warning(self):
        app = Celery("other", set_as_current=False)
        self.assertEqual(warnings_of(app), [])

        with mock.patch("valstorm.celery._unsupported.VERSION", (5, 10, 0)):
            self.assertRegex(warnings_of(app)[0], "Celery 5.10: Belfry is tested up to")

    def test_the_worker_of_pytests_fixture_says_what_to_set(self):
        def ping():
            with worker.start_worker(testing.TestApp(), ping_task_timeout=120, shutdown_timeout=120):
                pass

        self.assertRaisesRegex(SystemExit, "CELERY_BROKER_URL=memory://", ping)
        with mock.patch.dict("os.environ", CELERY_BROKER_URL="memory://"):
            ping()
