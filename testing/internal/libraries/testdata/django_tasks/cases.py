import asyncio
import csv
import io
import os
import time
import unittest
from contextlib import redirect_stderr
from datetime import UTC, datetime, timedelta

import valstorm
from django.db import connection, transaction
from django.tasks import default_task_backend, signals
from django.tasks.exceptions import InvalidTaskBackend, TaskResultDoesNotExist, TaskResultMismatch
from django.test import override_settings
from valstorm.client import BelfryError, Client
from valstorm.django import Backend
from valstorm.testing import inline

from shop import jobs

belfry = Client()
LATER = datetime.now(UTC).replace(microsecond=0) + timedelta(days=2)
DISCONNECT_WORKERS = "select pg_terminate_backend(pid, 120000) from pg_stat_activity where query ~ '^SELECT COUNT'"


def finished(result):
    end = time.monotonic() + 120
    while not result.is_finished and time.monotonic() < end:
        time.sleep(0.02)
        result.refresh()
    return result


def output_of(result):
    run = belfry.item.get(finished(result).id)["run"]
    return [line["text"] for line in belfry.run.get(run)["logs"]]


class Results(unittest.TestCase):
    def test_arguments_keep_their_places_and_are_stored_by_name(self):
        result = finished(jobs.echo.enqueue(2**70, "ann", (1, b"x"), first=1.0))
        self.assertEqual(result.return_value, [2**70, "ann", [[1, "x"]], {"first": 1.0}])
        self.assertEqual(result, jobs.echo.get_result(result.id))

        result = finished(jobs.echo.enqueue(7, current_user="bob"))
        self.assertEqual(result.return_value, [7, "bob", [], {}])
        self.assertEqual(belfry.item.get(result.id)["data"]["first"], 7)

    def test_only_the_sender_gets_a_secret_in_the_arguments_or_the_result(self):
        secret = "tok-4711-0815"
        belfry.ask("secret.set", name="ECHOED", value=secret)
        result = finished(jobs.echo.enqueue(secret))
        self.assertEqual((result.return_value[0], jobs.echo.get_result(result.id).args), (secret, [secret]))
        self.assertNotIn(secret, str(belfry.item.get(result.id)))

        waiting = jobs.echo.using(run_after=LATER).enqueue(secret)
        belfry.ask("user.create", id="reader", access_role="editor")
        backend = Backend("default", {"QUEUES": [], "OPTIONS": {"client": Client(user="reader")}})
        self.assertRaisesRegex(BelfryError, "only its sender", backend.get_result, result.id)

        of_other = backend.get_result(waiting.id)
        self.assertEqual(of_other.status, "READY")
        self.assertRaisesRegex(BelfryError, "only its sender", getattr, of_other, "args")

    def test_options_reach_the_item_and_a_cancel_is_a_failure(self):
        task = jobs.echo.using(priority=-100, queue_name="mail", run_after=LATER)
        result = jobs.echo.get_result(task.enqueue(1).id)
        self.assertEqual((result.task, result.status, result.attempts, result.started_at), (task, "READY", 0, None))

        belfry.item.cancel(result.id)
        self.assertIs(finished(result).errors[0].exception_class, valstorm.TaskFailed)

    @override_settings(USE_TZ=False)
    def test_naive_times_are_in_the_zone_of_the_project(self):
        in_tokyo = LATER.replace(tzinfo=None) + timedelta(hours=9)
        result = jobs.echo.using(run_after=in_tokyo).enqueue(1)
        self.assertEqual(datetime.fromisoformat(belfry.item.get(result.id)["run_date_time"]), LATER)
        self.assertEqual(jobs.echo.get_result(result.id).task.run_after, in_tokyo)

    def test_an_error_has_its_class(self):
        for how, kind in {"raise": csv.Error, "return": TypeError, "crash": valstorm.TaskFailed}.items():
            result = finished(jobs.fail.enqueue(how))
            self.assertEqual((result.status, result.errors[0].exception_class), ("FAILED", kind))

    def test_a_task_is_not_retried_for_its_result(self):
        belfry.function.update("shop.jobs.pay", retry={"max_attempts": 2, "backoff": "10ms"})
        self.assertEqual(finished(jobs.pay.enqueue(False)).return_value, ["19.90", "text", [0], None])

        wrong = finished(jobs.pay.enqueue(True))
        self.assertEqual((wrong.attempts, belfry.item.get(wrong.id)["error"]["type"]), (1, "ResultNotJSON"))
        self.assertEqual(output_of(wrong), ["RUNNING NoneType", "FAILED TypeError"])

    def test_the_context_counts_attempts(self):
        belfry.function.update("shop.jobs.succeed_in", retry={"max_attempts": 2, "backoff": "1s"})
        result = finished(jobs.succeed_in.enqueue(2))
        self.assertEqual((result.return_value, result.attempts), (result.id, 2))
        self.assertLess(result.started_at, result.last_attempted_at)

    def test_plain_data_and_reruns_have_results_of_their_own(self):
        item = belfry.wait(belfry.enqueue("shop.jobs.succeed_in", attempt=1))
        rerun = belfry.wait(belfry.run.retry(item["run"], repeat=True))
        for record in item, rerun:
            self.assertEqual(jobs.succeed_in.get_result(record["id"]).return_value, record["id"])

    def test_other_ids_have_no_result(self):
        with self.assertRaises(TaskResultMismatch):
            jobs.fail.get_result(jobs.echo.enqueue(1).id)
        for other in ("shop.jobs.echo", "", 7, "sci_" + "0" * 26, jobs.shares_connection.enqueue().id):
            with self.assertRaises(TaskResultDoesNotExist):
                default_task_backend.get_result(other)


class Workers(unittest.TestCase):
    def test_signals(self):
        seen = []
        signals.task_enqueued.connect(lambda task_result, **_: seen.append(task_result), weak=False)
        results = [jobs.echo.enqueue(1), jobs.fail.enqueue("raise"), asyncio.run(jobs.count_orders.aenqueue(True))]

        self.assertEqual(seen, results)
        for result, end in zip(results, ["SUCCESSFUL NoneType", "FAILED Error", "FAILED ValueError"]):
            self.assertEqual(output_of(result), ["RUNNING NoneType", end])

    def test_in_a_batch_the_signal_follows_the_storing(self):
        seen = []

        def note(task_result, **_):
            seen.append(belfry.item.get(task_result.id)["id"])

        signals.task_enqueued.connect(note)
        with valstorm.batch() as batch:
            ids = [jobs.echo.enqueue(n).id for n in range(3)]
        signals.task_enqueued.disconnect(note)

        self.assertEqual((seen, batch.stored), (ids, 3))

    def test_an_async_task_enqueues(self):
        second = asyncio.run(jobs.echo.aget_result(finished(jobs.forward.enqueue("on")).return_value))
        self.assertEqual(finished(second).return_value[0], "on")

    def test_async_tasks_share_a_worker(self):
        belfry.function.update("shop.jobs.meet", runs_per_worker=2)
        for result in [jobs.meet.enqueue(), jobs.meet.enqueue()]:
            self.assertEqual(output_of(result), ["RUNNING NoneType", result.id, "SUCCESSFUL NoneType"])

    def test_a_task_of_another_backend_can_be_sent_to_belfry(self):
        self.assertNotEqual(finished(jobs.process_id.using(backend="default").enqueue()).return_value, os.getpid())

    def test_workers_replace_broken_connections(self):
        for task, args in [(jobs.echo, [1]), (jobs.count_orders, [])] * 2:
            self.assertEqual(finished(task.enqueue(*args)).errors, [])
            with connection.cursor() as cursor:
                cursor.execute(DISCONNECT_WORKERS)

    def test_the_project_file_sets_the_pool(self):
        result = finished(jobs.fail.enqueue("raise"))
        self.assertNotIn("pool", belfry.item.get(result.id))
        self.assertEqual((result.status, belfry.function.get("shop.jobs.fail")["pool"]), ("FAILED", "mail"))

    def test_a_function_follows_the_definition_of_its_task(self):
        self.assertEqual(belfry.function.get("shop.jobs.echo")["pool"], "default")
        self.assertEqual(belfry.function.get("shop.jobs.succeed_in")["task"]["signature"], "attempt")


class Inline(unittest.TestCase):
    def test_a_django_task_is_recorded_with_a_warning(self):
        with inline() as tasks, redirect_stderr(io.StringIO()) as printed:
            jobs.echo.enqueue(1)

        self.assertEqual([job.status for job in tasks.jobs], ["Queued"])
        self.assertIn("shop.jobs.echo, but does not run it", printed.getvalue())


class Outbox(unittest.TestCase):
    def test_only_a_commit_creates_the_task(self):
        echo = jobs.echo.using(backend="outbox")
        with transaction.atomic():
            dropped = echo.enqueue("dropped")
            transaction.set_rollback(True)
        with transaction.atomic():
            kept = echo.get_result(echo.enqueue("kept").id)
            self.assertEqual((kept.status, kept.task, kept.args), ("READY", echo, ["kept"]))

        self.assertEqual(finished(kept).return_value[0], "kept")
        self.assertEqual(finished(asyncio.run(echo.aenqueue("async"))).return_value[0], "async")
        self.assertRaises(TaskResultDoesNotExist, dropped.refresh)

    def test_wrong_options_are_refused(self):
        for options in ({"OUTBOX": "default"}, {"outbox": True}, {"outbox": "other"}, {"client": "a URL"}):
            self.assertRaises(InvalidTaskBackend, Backend, "default", {"OPTIONS": options})
