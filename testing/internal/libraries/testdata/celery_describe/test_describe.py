"""What belfry apply learns about Celery applications."""

import os
import random
import time
import unittest
from datetime import timedelta
from decimal import Decimal
from typing import Annotated, Literal, Optional
from unittest import mock

from celery import Celery, Task, beat, bootsteps, signals
from celery.app.defaults import DEFAULTS
from celery.schedules import crontab, schedule
from kombu import Queue
from kombu.common import Broadcast

from valstorm.celery import _support
from valstorm.celery._application import find
from valstorm.celery._describe import describe


def mail(to=None):
    """Sends a
    mail.

    More."""


def application(options=None, function=mail, **settings):
    app = Celery("shop", broker="memory://", set_as_current=False)
    app.conf.update(settings)
    app.task(function, name="shop.mail", shared=False, **options or {})
    return app


def task_of(app, name="shop.mail"):
    return next(task for task in describe(app)["tasks"] if task["name"] == name)


def entry(**fields):
    return {"beat_schedule": {"often": {"task": "shop.mail", "schedule": 90, **fields}}}


class Case(unittest.TestCase):
    def has(self, got, **want):
        self.assertEqual({key: got.get(key) for key in want}, want)

    def connect(self, signal):
        def receiver(**_):
            pass

        signal.connect(receiver, weak=False)
        self.addCleanup(signal.disconnect, receiver)


class Tasks(Case):
    def test_options_become_settings(self):
        for app, want in [
            (application(), {"pool": None, "timeout": None, "on_executor_loss": "fail"}),
            (application({"acks_late": True, "time_limit": 1.5}), {"timeout": "1500ms", "on_executor_loss": "retry"}),
            (application(task_time_limit=120, task_default_queue="main"), {"timeout": "2m", "pool": "main"}),
            (application(task_routes={"shop.*": {"queue": "mail"}}), {"pool": "mail"}),
            (application({"queue": "own"}, task_routes={"shop.*": "mail"}), {"pool": "own"}),
            (application(task_routes=[lambda name, args, *_, **__: args[0]]), {"pool": None}),
            (application(task_annotations={"*": {"time_limit": 5}}), {"timeout": "5s"}),
            (application(CELERYD_TASK_TIME_LIMIT=7), {"timeout": "7s"}),
        ]:
            self.has(task_of(app)["settings"], **want)

    def test_rates_have_whole_numbers(self):
        rates = {None: "", "0/s": "", 5: "5/1s", "100/m": "100/1m", "0.5/s": "30/1m", "7/h": "7/1h", "0.5/h": "1/2h"}
        for given, want in rates.items():
            self.has(task_of(application({"rate_limit": given})), rate=want)

        self.has(task_of(application(task_default_rate_limit="1/s", worker_disable_rate_limits=True)), rate="")
        self.assertRaisesRegex(ValueError, "shop.mail has the rate_limit", describe, application({"rate_limit": "1/d"}))

    def test_builtins_are_the_same_in_each_application(self):
        other = application(task_time_limit=5, task_default_queue="main", task_default_rate_limit="1/s")
        self.has(task_of(other, "celery.chord_unlock"), builtin=True)
        self.assertEqual(task_of(other, "celery.chord_unlock"), task_of(application(), "celery.chord_unlock"))

    def test_signatures_have_no_values(self):
        def pay(self, n: Annotated[int, object()], key=os.getcwd(), *, at=time.time(), how: Literal["a"], x=False,
                tags: Optional[list[str]] = None):
            pass

        want = "n: int, key=..., *, at=..., how: Literal['a'], x=False, tags: list[str] | None = None"
        self.has(task_of(application({"bind": True}, pay)), signature=want, description="")
        self.has(task_of(application()), description="Sends a mail.", module=__name__)

    def test_workers_consume_only_configured_queues(self):
        app = application(
            {"queue": "mail"}, worker_concurrency=3, worker_max_tasks_per_child=9, worker_max_memory_per_child=2,
        )
        self.has(describe(app), pools=["default"], workers=3, runs_per_process=9, memory_per_process=2048)
        self.has(describe(application(task_queues=[Queue("a"), Queue("celery")])), pools=["a", "default"])


class Schedules(Case):
    def only(self, app):
        [trigger] = describe(app)["schedules"]
        return trigger

    def test_an_entry_runs_its_task(self):
        app = application(
            {"queue": "mail"}, broker_transport_options={"priority_order": "low_first"},
            **entry(args=("Ann",), options={"queue": "mail", "priority": 3, "expires": 30}),
        )
        trigger = self.only(app)
        self.has(trigger, function="shop.mail", cron_schedule="@every 90s", priority=-3, start_within="30s")
        self.has(trigger, overlap="allow", catch_up_window="366d")
        self.has(trigger["data"], to="Ann")
        self.has(trigger["data"]["_celery"], expires_after=30)

    def test_its_options_are_those_of_the_schedule(self):
        for routing in ({}, {"routing_key": "ignored"}, {"exchange": "slow", "routing_key": "slow"}):
            app = application(**entry(options={"queue": "slow", "time_limit": 90, **routing}, description="Mails."))

            self.has(self.only(app), function="shop.mail", pool="slow", timeout="90s", description="Mails.")
            self.has(describe(app), warnings=[])
            self.has(task_of(app, "belfry.beat.shop.often"), obsolete=True)

        self.has(self.only(application({"queue": "mail"}, **entry(options={"queue": "celery"}))), pool="default")

    def test_a_crontab_has_the_zone_and_the_deadline(self):
        times = crontab("*/15", "9-17,20", day_of_week="wed", day_of_month="2-8")
        app = application(timezone="Asia/Tokyo", beat_cron_starting_deadline=300, **entry(schedule=times))
        self.has(self.only(app), cron_schedule="*/15 9-17,20 2-8 * +3", time_zone="Asia/Tokyo", catch_up_window="5m")

    def test_djangos_zone_counts_where_beat_uses_it(self):
        app = application(TIME_ZONE="Asia/Tokyo", **entry(schedule=crontab()))
        self.has(self.only(app), time_zone=str(app.timezone))

    def test_periodic_tasks_count_with_any_name(self):
        app = application()

        @app.on_after_finalize.connect
        def add(sender, **_):
            sender.add_periodic_task(timedelta(hours=1), app.signature("shop.mail", ["x" * 300]))

        self.assertEqual(len(self.only(app)["name"]), 200)

    def test_other_entries_are_sent_as_messages(self):
        class Locking(Task):
            def apply_async(self, *args, **options):
                pass

        for app in [
            application(**entry(options={"exchange": "other", "routing_key": "other"})),
            application(**entry(options={"countdown": 5})),
            application(**entry(args=[Decimal(1)])),
            application(**entry(kwargs={"to": beat.BeatLazyFunc(random.random)})),
            application(**entry(task="of.another.application")),
            application({"base": Locking}, **entry()),
        ]:
            self.has(self.only(app), function="belfry.beat.shop.often")
            self.assertEqual([warning[:23] for warning in describe(app)["warnings"]], ["beat_schedule['often']:"])

        self.connect(signals.before_task_publish)
        self.has(self.only(application(**entry())), function="belfry.beat.shop.often")

    def test_results_are_cleaned_up_unless_they_expire(self):
        trigger = self.only(application(result_backend="file:///not/on/this/machine"))
        self.has(trigger, function="celery.backend_cleanup", cron_schedule="0 4 * * *", start_within="12h")

        self.has(describe(application(result_backend="cache+memory://")), schedules=[])
        self.has(describe(application(result_backend="file:///results", result_expires=None)), schedules=[])

    def test_the_switch_decides_over_the_scheduler(self):
        self.has(describe(application(beat_scheduler="redbeat.RedBeatScheduler", **entry())), schedules=[])
        self.has(describe(application(belfry_schedules=False, **entry())), schedules=[], warnings=[])
        self.only(application(beat_scheduler="redbeat.RedBeatScheduler", belfry_schedules=True, **entry()))
        self.assertRaisesRegex(ValueError, "True or False", describe, application(belfry_schedules="False"))


class Faults(Case):
    def test_periodic_tasks_that_could_stop_need_the_switch(self):
        for beginning, settings in {
            "beat_scheduler: ": {"beat_scheduler": "django"},
            "django_celery_beat: ": {"INSTALLED_APPS": ["django_celery_beat"]},
            "beat_schedule['often']: Belfry does not fire an interval": entry(schedule=0.5),
        }.items():
            with self.subTest(beginning):
                [fault] = describe(application(**settings))["faults"]
                self.assertTrue(fault.startswith(beginning), fault)

                for choice in (True, False):
                    self.has(describe(application(belfry_schedules=choice, **settings)), faults=[])

    def test_a_crontab_in_local_time_needs_a_zone(self):
        daily = entry(schedule=crontab(0, 9))
        [fault] = describe(application(enable_utc=False, **daily))["faults"]
        self.assertRegex(fault, "^enable_utc: .* set timezone$")

        self.has(describe(application(**daily)), faults=[])
        self.has(describe(application(enable_utc=False, timezone="Asia/Shanghai", **daily)), faults=[])
        self.has(describe(application(enable_utc=False, result_backend="file:///results", **entry())), faults=[])


class Warnings(Case):
    def warns(self, app, beginning):
        self.assertEqual([warning[:len(beginning)] for warning in describe(app)["warnings"]], [beginning])

    def test_an_ordinary_application_has_none(self):
        self.connect(signals.task_failure)
        app = application(
            {"acks_late": True, "rate_limit": "1/s", "soft_time_limit": 5}, task_track_started=True,
            worker_prefetch_multiplier=1, broker_connection_retry_on_startup=True, result_extended=True, **entry(),
        )
        self.has(describe(app), warnings=[])
        self.has(describe(application(CELERY_ACKS_LATE=True)), warnings=[])

    def test_each_unsupported_thing_has_one(self):
        class Solar(schedule):
            pass

        unfired = "beat_schedule['often']: Belfry does not fire "
        for beginning, app in {
            "worker_pool: ": application(worker_pool="gevent"),
            "worker_send_task_events: ": application(CELERY_SEND_EVENTS=True),
            "broker_transport_options: ": application(broker_transport_options={"visibility_timeout": 1}),
            "result_backend: ": application(result_backend="rpc://"),
            "priority: ": application({"priority": 3}),
            "task_queues['all']: ": application(task_queues=[Broadcast("all")]),
            "task_queues['a']: ": application(task_queues=[Queue("a", queue_arguments={"x-message-ttl": 1})]),
            "Request of shop.mail: ": application({"Request": "shop:Request"}),
            "time_limit of shop.mail: ": application(task_time_limit=1e7),
            "acks_on_failure": application({"acks_late": True, "acks_on_failure_or_timeout": False}),
            "beat_schedule['often']: the interval": application(**entry(relative=True)),
            "beat_schedule['often']: it fails": application(**entry(task="shop.mial")),
            unfired + "a schedule of the class Solar": application(**entry(schedule=Solar(1))),
            unfired + "an entry with enabled": application(**entry(enabled=False)),
            unfired + "an interval": application(**entry(schedule=0.5)),
            unfired + "a crontab": application(**entry(schedule=crontab(day_of_month=30, month_of_year=2))),
        }.items():
            with self.subTest(beginning):
                self.warns(app, beginning)

    def test_a_crontab_without_the_zone_of_django_has_one(self):
        with mock.patch("valstorm.celery._beat.local_zone", return_value="Asia/Tokyo"):
            self.warns(application(**entry(schedule=crontab())), "timezone: ")
            self.has(describe(application(timezone="UTC", **entry(schedule=crontab()))), warnings=[])

    def test_bootsteps_and_signals_have_one(self):
        app = application()
        app.steps["worker"].add(bootsteps.StartStopStep)
        self.warns(app, "steps['worker']: ")

        self.connect(signals.heartbeat_sent)
        self.warns(application(), "signal heartbeat_sent: ")

    def test_a_setting_of_a_later_celery_has_one(self):
        with mock.patch.dict(DEFAULTS, worker_magic=False):
            self.warns(application(worker_magic=True), "worker_magic: Belfry does not know")

    def test_the_tables_have_each_setting_once(self):
        listed = _support.SUPPORTED + _support.UNNECESSARY + " ".join(_support.UNSUPPORTED.values()).split()
        names = [name for name in DEFAULTS if not name.startswith(_support.SUPPORTED_PREFIXES)]
        self.assertEqual([name for name in names if listed.count(name) != 1], [])


class Finding(unittest.TestCase):
    @mock.patch.dict("os.environ", CELERY_BROKER_URL="")  # it would override the setting
    def test_another_module_leads_to_the_current_application_only_if_its_broker_is_belfry(self):
        ours = application(broker_url="belfry://belfry.example")
        for current, want in ((ours, ours), (application(), None), (None, None)):
            with mock.patch("celery._state._tls.current_app", current):
                self.assertIs(find("decimal"), want)
