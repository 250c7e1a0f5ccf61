"""What a caller sees of the tasks in shop.py. celery_ends_test.go runs each class."""

import os
import sqlite3
import time
import unittest
from collections import Counter
from contextlib import contextmanager
from datetime import date
from pathlib import Path

import shop
from celery import chord
from celery.exceptions import ChordError, TaskError, TaskRevokedError, TimeLimitExceeded, WorkerLostError
from kombu.exceptions import EncodeError
from shop import app, echo, end, gate
from valstorm.client import BelfryError, Client

PATIENCE = 120
DAY = 86400
HANDLER = "belfry.aborted.shop"

belfry = Client()
has_redis = str(app.conf.result_backend).startswith("redis")


def until(is_true):
    deadline = time.monotonic() + PATIENCE
    while not is_true():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.05)


def journal():
    Path("journal").touch()
    return [line.split() for line in Path("journal").read_text().splitlines()]


def notes(result):
    return [what for task_id, what in journal() if task_id == result.id]


def begun(result):
    until(lambda: notes(result))
    return result


def get(result):
    return result.get(timeout=PATIENCE, interval=0.05)


def item_of(result):
    return next(item for item in belfry.each("item.list", key=result.id + "/*") if item["name"] == result.id)


def reports(result):
    return list(belfry.each("item.list", function=HANDLER, where={"data._celery.id": result.id}))


def settle(result):
    """Waits for the task's last item and for its reports, which it returns."""
    belfry.wait(item_of(result), PATIENCE)
    return [belfry.wait(report, PATIENCE)["status"] for report in reports(result)]


@contextmanager
def backend_refuses_writes():
    if has_redis:
        app.backend.client.config_set("maxmemory", 1)
        yield
        app.backend.client.config_set("maxmemory", 0)
        return

    database = sqlite3.connect("results.db", timeout=PATIENCE)
    database.execute("create trigger outage before insert on celery_taskmeta begin select raise(fail, 'down'); end")
    yield
    database.execute("drop trigger outage")
    database.close()


class Case(unittest.TestCase):
    def expect(self, result, error, *noted):
        self.assertRaises(error, get, result)
        self.assertLessEqual(set(settle(result)), {"Completed"})
        self.assertEqual(notes(result), list(noted))


class Ends(Case):
    def test_a_failure_handler_gets_the_arguments_and_leaves_the_message_alone(self):
        for how, options, error, want in [
            ("raise", {}, ValueError, ["ValueError", 1]),
            ("exit", {"argsrepr": "hidden", "compression": "zlib"}, WorkerLostError, ["WorkerCrashed", 2]),
        ]:
            result = shop.charge.apply_async([how, date(2020, 1, 2)], link=echo.si("after charge"), **options)
            settle(result)

            [handler] = belfry.each("item.list", name="Failure of run_" + item_of(result)["id"][4:])
            self.assertEqual(belfry.wait(handler, PATIENCE)["result"], [how, 2020, *want])
            self.assertRaises(error, get, result)
            self.assertEqual(belfry.item.count(function="shop.echo", where={"value": "after charge"})["count"], 0)

    def test_a_failure_handler_follows_only_the_last_redelivery(self):
        for ends, attempts, want in [
            (["exit"], 2, []),
            (["exit", "raise"], 2, [["ValueError", True]]),
            (["revoke"], 1, [["Fail", True]]),
            (["exit"] * 9, 4, [["WorkerCrashed", True]]),
        ]:
            result = shop.reserve.delay(ends)
            result.get(timeout=PATIENCE, interval=0.05, propagate=False)
            settle(result)

            handlers = [item for item in belfry.each("item.list", function="shop.unreserve")
                        if item["data"]["ends"] == ends]
            self.assertEqual([belfry.wait(handler, PATIENCE).get("result") for handler in handlers], want)
            self.assertEqual(notes(result).count("began"), attempts)

        for_sentry = [note for note in notes(result) if note.startswith("will_retry")]
        self.assertEqual(for_sentry, ["will_retry:True"] * 3 + ["will_retry:False"])

    def test_ordinary_ends_have_no_report(self):
        self.assertEqual(settle(echo.delay()), [])
        self.assertEqual(settle(end.delay("raise")), [])

    def test_a_result_that_the_backend_refuses_is_not_retried(self):
        belfry.function.update("shop.unserializable", retry={"max_attempts": 2, "backoff": "10ms"})
        for is_result, attempts, kind in (True, 1, "ResultNotJSON"), (False, 2, "EncodeError"):
            result = shop.unserializable.delay(is_result)
            if is_result and not has_redis:  # the database pickles, and each Celery reports another class
                self.assertRaises(Exception, get, result)
                settle(result)
                self.assertEqual(notes(result).count("began"), 1)
            else:
                self.expect(result, EncodeError, *["began"] * attempts, "failure:EncodeError")
            self.assertEqual((item_of(result)["error"]["type"], reports(result)), (kind, []))

    def test_a_report_awaits_its_event_of_sentry(self):
        """A crash of the worker's next run would lose it."""
        result = end.delay("exit")
        settle(result)

        [report] = reports(result)
        self.assertTrue(os.path.exists("awaited-" + report["id"]))

    def test_a_crash_fails_once(self):
        result = end.apply_async(["segfault"], link_error=shop.errback.s())
        self.expect(result, WorkerLostError, "began", "errback:WorkerLostError", "failure:WorkerLostError")

    def test_a_timeout(self):
        for result in [end.apply_async([how], time_limit=1) for how in ("hang", "hang in C")]:
            self.assertRaises(TimeLimitExceeded, get, result)

    def test_a_crash_is_logged_for_error_trackers(self):
        result = end.delay("exit")
        settle(result)

        lines = belfry.run.get(reports(result)[0]["run"])["logs"]
        self.assertIn(f"ERROR celery.worker.request: Task shop.end[{result.id}] failed: WorkerLostError", str(lines))

    def test_the_memory_limit(self):
        self.assertRaises((WorkerLostError, MemoryError), get, shop.grow.delay())

    def test_a_cancel_in_a_pool_without_executors_with_the_largest_data(self):
        result = echo.apply_async(["x" * 261_700], queue="unserved")
        belfry.item.cancel(item_of(result)["id"])
        self.expect(result, TaskRevokedError, "revoked")

    def test_an_expiry(self):
        self.expect(echo.apply_async(queue="unserved", expires=1), TaskRevokedError, "expired")

    def test_a_message_that_the_application_does_not_accept(self):
        self.expect(echo.apply_async(serializer="pickle"), TaskError, "failure:TaskError")

    def test_the_sender_of_a_rules_message_chooses_no_task_id(self):
        belfry.rule.create(name="outside", subject="outside", function="shop.end")
        belfry.message.send(subject="outside", data={"how": "exit", "_celery": {"id": "chosen"}})

        item = belfry.wait(next(belfry.each("item.list", rule="outside")), PATIENCE)

        self.assertRaises((TaskError, WorkerLostError), get, app.AsyncResult(item["run"]))
        self.assertEqual(app.AsyncResult("chosen").state, "PENDING")

    def test_a_crash_ends_a_chain_a_chord_and_a_built_in_task(self):
        self.assertRaises(WorkerLostError, get, app.AsyncResult((end.s("exit") | echo.s())().id))
        self.assertRaises(ChordError, get, app.AsyncResult(chord([end.s("exit"), echo.s()])(echo.s()).id))
        self.assertRaises(WorkerLostError, get, end.map(["exit"]).delay())

    def test_a_cancel_of_everything_ends_chains_and_chords(self):
        later = echo.s().set(countdown=DAY)
        chained = (later.clone() | echo.s())()
        joined = chord([later.clone(), later.clone()])(echo.s())

        belfry.item.cancel_many(status="Queued")

        self.assertRaises(TaskRevokedError, get, app.AsyncResult(chained.id))
        self.assertRaises(ChordError, get, app.AsyncResult(joined.id))

    def test_a_success_stays_and_counts_once_in_its_chord(self):
        joined = chord([echo.s("crash afterwards"), gate.s()])(echo.s())
        crashed, other = joined.parent.results

        self.assertEqual(settle(crashed), ["Completed"])
        Path(other.id).touch()

        self.assertEqual(get(joined), ["crash afterwards", "open"])

    def test_a_report_outlasts_an_outage_of_the_backend(self):
        result = echo.apply_async(countdown=DAY)
        with backend_refuses_writes():
            belfry.item.cancel(item_of(result)["id"])
            until(lambda: any(run["attempt"] > 1 for run in belfry.each("run.list", function=HANDLER)))

        self.expect(result, TaskRevokedError, "revoked")

    def test_reject_on_worker_lost_repeats_a_crash_three_times(self):
        self.assertEqual(get(shop.idempotent.delay("exit")), "redelivered")

        result = shop.idempotent.delay("exit", always=True)
        self.expect(result, WorkerLostError, *["began"] * 4, "failure:WorkerLostError")

    def test_a_redelivery_continues_the_work_of_the_crashed_run(self):
        trigger = belfry.trigger.create(
            name="redelivered", cron_schedule="0 0 29 2 *", function="shop.idempotent", data={"how": "exit"},
        )
        crashed = belfry.wait(belfry.trigger.run(trigger["id"]), PATIENCE)
        key = crashed["id"] + "/*"
        until(lambda: belfry.item.count(key=key, status="Completed")["count"])

        [redelivery] = belfry.each("item.list", key=key)
        self.assertEqual(redelivery.get("first_run"), crashed["id"])
        self.assertEqual(list(belfry.each("run.list", unresolved=True, trigger=trigger["id"])), [])

    def test_redeliveries_and_retries_keep_the_work_id(self):
        first, *later = get(shop.work_ids.delay([]))
        self.assertEqual(later, [first] * 3)

    def test_a_crash_repeats_only_the_last_retry(self):
        self.assertEqual(get(shop.crash_on_page_two.delay(1)), {"page": 2, "retries": 1})


class Control(Case):
    def test_revoke_reaches_exactly_its_ids(self):
        a, b, other = [echo.apply_async(task_id=name, countdown=DAY) for name in ("a", "b", "a/b")]

        app.control.revoke(["a", "b"])

        self.expect(a, TaskRevokedError, "revoked")
        self.expect(b, TaskRevokedError, "revoked")
        self.assertEqual(item_of(other)["status"], "Queued")
        other.revoke()

    def test_a_task_revokes_one_that_waits_for_a_retry(self):
        result = shop.retry_tomorrow.delay()
        until(lambda: result.state == "RETRY")

        get(shop.revoke.delay(result.id))

        self.expect(result, TaskRevokedError, "began", "revoked")

    def test_terminate_a_run_without_a_message(self):
        result = begun(app.AsyncResult(belfry.function.run("shop.gate")["id"]))
        app.control.terminate(result.id)
        self.assertRaises(TaskRevokedError, get, result)

    def test_without_terminate_a_task_continues_but_does_not_retry(self):
        finishing = begun(gate.delay())
        retrying = begun(gate.delay(retry_in=0))

        for result in (finishing, retrying):
            with self.assertLogs("valstorm.celery"):
                result.revoke()
            Path(result.id).touch()

        self.assertEqual(get(finishing), "open")
        self.expect(retrying, TaskRevokedError, "began", "revoked")

    def test_a_retry_does_not_hide_a_revoke(self):
        result = begun(gate.delay(retry_in=DAY))
        result.revoke()
        Path(result.id).touch()

        self.expect(result, TaskRevokedError, "began", "revoked")

    def test_a_failed_revoke_raises_only_outside_of_workers(self):
        self.assertRaises(BelfryError, shop.revoke_with_a_wrong_url)
        get(shop.revoke_with_a_wrong_url.delay())

    def test_revoke_a_later_task_of_a_chain(self):
        last = (gate.s() | echo.s() | echo.s())()

        last.parent.revoke()
        Path(last.parent.parent.id).touch()

        self.assertRaises(TaskRevokedError, get, app.AsyncResult(last.id))
        self.expect(last.parent, TaskRevokedError, "revoked")

    def test_ping(self):
        (name, reply), = app.control.inspect(limit=1).ping().items()

        self.assertEqual(reply, {"ok": "pong"})
        self.assertEqual(app.control.ping([name]), [{name: reply}])
        self.assertEqual(app.control.ping(["celery@other"], timeout=0.01), [])

    def test_other_commands_name_their_equivalent(self):
        self.assertRaisesRegex(NotImplementedError, "belfry item list", app.control.inspect().revoked)
        self.assertRaisesRegex(NotImplementedError, "belfry item cancel-many", app.control.purge)
        self.assertRaisesRegex(NotImplementedError, "SIGUSR1", app.control.terminate, "x", signal="USR1")


class WithoutBackend(Case):
    def test_revoke(self):
        result = echo.apply_async(countdown=DAY)
        result.revoke()

        self.assertEqual(item_of(result)["status"], "Canceled")
        self.assertRaisesRegex(BelfryError, "result_backend", app.control.revoke, "unsent")


class BeforeKill(Case):
    def test_begin_two_tasks(self):
        begun(end.apply_async(["hang"], task_id="early"))
        begun(shop.idempotent.apply_async(["hang"], task_id="late"))

    @unittest.skipUnless(has_redis, "they use no backend")
    def test_countdowns(self):
        for n in range(1000):
            echo.apply_async(task_id=f"countdown-{n}", countdown=DAY, ignore_result=True)


class AfterKill(Case):
    def test_only_acks_late_repeats(self):
        self.expect(app.AsyncResult("early"), WorkerLostError, "began", "failure:WorkerLostError")
        self.assertEqual(get(app.AsyncResult("late")), "redelivered")

    @unittest.skipUnless(has_redis, "they use no backend")
    def test_each_countdown_runs_once(self):
        belfry.item.update_many(key="countdown-*", set={"by": "-24h"})
        until(lambda: belfry.item.count(key="countdown-*", status="Completed")["count"] == 1000)

        runs = Counter(task_id for task_id, _ in journal() if task_id.startswith("countdown-"))
        self.assertEqual(runs, {f"countdown-{n}": 1 for n in range(1000)})
