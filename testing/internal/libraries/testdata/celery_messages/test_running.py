import json
import unittest
from datetime import datetime, timedelta

from celery import chord

import shop
from records import PATIENCE, belfry, ended_runs, items


def run_directly(task, data):
    return belfry.wait(belfry.function.run(task.name, data=data), PATIENCE)


class Outcomes(unittest.TestCase):
    def test_the_result_is_the_return_value_or_else_its_repr(self):
        calls = [(shop.add.s([1], [2]), [1, 2]), (shop.unstorable.s(False), "Ellipsis")]
        for call, expected in calls:
            self.assertEqual(ended_runs(call.delay())[0]["result"], expected)

        large = shop.unstorable.delay(True)
        self.assertEqual(ended_runs(large)[0]["status"], "Completed")
        self.assertEqual(len(large.get(PATIENCE)), 300_000)

    def test_a_failure_is_that_of_the_task(self):
        result = shop.add.delay(1, "a")
        error = ended_runs(result)[0]["error"]

        self.assertEqual(error["type"], "TypeError")
        self.assertIn("shop.py", error["traceback"])
        self.assertNotIn("valstorm", error["traceback"])
        self.assertRaises(TypeError, result.get, PATIENCE)

    def test_ignore_leaves_the_state(self):
        result = shop.ignore.delay()
        self.assertEqual(ended_runs(result)[0]["result"]["state"], "IGNORED")
        self.assertEqual(result.state, "PENDING")

    def test_reject_requeues_or_fails(self):
        self.assertEqual(shop.reject.delay(True).get(PATIENCE), "redelivered")
        self.assertEqual(ended_runs(shop.reject.delay(False))[0]["error"]["type"], "Reject")

    def test_a_chord_waits_for_a_replaced_task(self):
        self.assertEqual(chord([shop.replaced.s(), shop.add.s(2, 2)], shop.add.s([5]))().get(PATIENCE), [3, 4, 5])

    def test_a_soft_limit_leaves_the_alarm_to_the_task(self):
        self.assertEqual(shop.add.apply_async((1, 2), soft_time_limit=3600).get(PATIENCE), 3)
        for prints in (False, True):
            limits = (0.2, 2, 20)  # on a busy machine, a limit may end before the task begins
            results = (shop.slow.apply_async([prints], soft_time_limit=seconds) for seconds in limits)
            self.assertTrue(any(result.get(PATIENCE, propagate=False) is True for result in results))


class Retries(unittest.TestCase):
    def test_a_retry_continues_the_run_and_its_output(self):
        result = shop.retry_with.apply_async([{}, {}], queue="mail")

        (run,) = ended_runs(result)
        self.assertEqual(run["result"], {"retries": 2, "queue": "mail", "redelivered": False})
        self.assertIn("retries: 2", json.dumps(belfry.run.logs(run["id"])))

    def test_the_exception_goes_to_the_output_where_secrets_are_masked(self):
        (run,) = ended_runs(shop.retry_once.delay())

        self.assertIn("OSError('busy')", json.dumps(belfry.run.logs(run["id"])))
        self.assertNotIn("busy", json.dumps(run["steps"][0]["result"]))

    def test_a_run_fails_with_its_last_retry_and_a_rerun_begins_again(self):
        run = run_directly(shop.always_busy, {})
        rerun = belfry.wait(belfry.run.retry(run["id"], keep_steps=True), PATIENCE)

        for failed in (run, rerun):
            self.assertEqual(failed["error"]["message"], "busy in attempt 2")

    def test_changed_arguments_last_through_further_retries(self):
        value = "x" * 150_000  # a run has no room to store it twice
        (run,) = ended_runs(shop.retry_with.delay({"args": [{}, {}, {}], "kwargs": {"value": value}}))
        self.assertEqual(run["result"]["value"], value)

    def test_a_retry_that_its_run_cannot_take_is_another_item(self):
        for options in ({"queue": "mail"}, {"time_limit": 500}, {"priority": 3}, {"throw": False}):
            result = shop.retry_with.delay(options)
            ended_runs(result)
            self.assertEqual(ended_runs(result)[1]["result"]["retries"], 1, options)

    def test_a_run_without_room_passes_the_retry_to_an_item(self):
        result = shop.grow_and_retry.delay("x" * 150_000)
        self.assertEqual(result.get(PATIENCE), 150_002)
        self.assertEqual(len(ended_runs(result)), 2)

    def test_a_retry_keeps_the_steps_and_other_messages_of_its_task(self):
        (run,) = ended_runs(shop.work_and_retry.delay())

        self.assertEqual(run["result"]["first"], 0)
        self.assertEqual(shop.app.AsyncResult(run["result"]["child"]).get(PATIENCE), 3)

    def test_a_retry_waits_for_its_eta(self):
        for days, count in ((2, 1), (40, 2)):  # a snooze has at most 30 days
            result = shop.retry_with.delay({"countdown": days * 86400})
            ended_runs(shop.add.delay(1, 2))  # the only worker takes this one later

            stored = items(result.id)
            self.assertEqual(len(stored), count)
            self.assertEqual(belfry.item.get(stored[-1]["id"], wait="300ms")["status"], "Queued")

    def test_an_expired_retry_fails_the_run(self):
        (run,) = ended_runs(shop.retry_with.delay({"expires": -1}))
        self.assertIn("expired", run["error"]["message"])

    def test_the_backend_gets_no_failure_while_belfry_continues(self):
        self.assertEqual(shop.second_attempt.delay(snoozes=True).get(PATIENCE), "RETRY")

        belfry.function.update("shop.second_attempt", retry={"max_attempts": 2, "backoff": "100ms"})
        self.assertEqual(shop.second_attempt.delay(snoozes=False).get(PATIENCE), "RETRY")
        self.assertRaises(TypeError, shop.app.send_task("shop.second_attempt").get, PATIENCE)


class WithoutMessage(unittest.TestCase):
    def test_the_run_gives_the_task_its_id(self):
        run = run_directly(shop.retry_once, {"secret": 1})
        self.assertEqual(shop.app.AsyncResult(run["id"]).get(PATIENCE), run["id"])

    def test_the_expiry_of_a_schedule_counts_from_the_due_time(self):
        run = run_directly(shop.expiry, {"_celery": {"expires_after": 30}})
        due = datetime.fromisoformat(run["scheduled_for"].replace("Z", "+00:00"))
        self.assertEqual(datetime.fromisoformat(run["result"]), due + timedelta(seconds=30))

    def test_a_rerun_starts_an_expired_task(self):
        envelope = {"id": "expired", "headers": {"expires": "2001-01-01T00:00:00"}}
        run = run_directly(shop.add, {"x": 1, "y": 2, "_celery": envelope})
        self.assertEqual(shop.app.AsyncResult("expired").state, "REVOKED")

        self.assertEqual(belfry.wait(belfry.run.retry(run["id"], repeat=True), PATIENCE)["result"], 3)
        self.assertEqual(shop.app.AsyncResult("expired").result, 3)

    def test_the_sender_of_a_rule_gives_only_keyword_arguments(self):
        belfry.rule.create(name="add", subject=["add"], function="shop.add", key="{{ event.x }}/rule", again="add")
        belfry.message.send(subject="add", data={"x": "plain", "y": "!"})
        belfry.message.send(subject="add", data={"x": "enveloped", "y": "!", "_celery": {}})

        self.assertEqual(ended_runs(shop.app.AsyncResult("plain"))[0]["result"], "plain!")
        self.assertIn("may not contain _celery", ended_runs(shop.app.AsyncResult("enveloped"))[0]["error"]["message"])

    def test_code_passes_on_only_keyword_arguments(self):
        code = """import valstorm
def execute(current_user, **data):
    valstorm.schedule("shop.echo", data=data, after="0s", key="passed/on")
    valstorm.call("shop.echo", data)
"""
        belfry.function.create(name="pass on", code=code)
        caller = belfry.wait(belfry.function.run("pass on", data={"_celery": {}}), PATIENCE)

        (scheduled,) = ended_runs(shop.app.AsyncResult("passed"))
        for run in (caller, scheduled):
            self.assertIn("may not contain _celery", run["error"]["message"])

    def test_a_damaged_envelope_is_named(self):
        for envelope in ("text", {"args": 1}, {"positional": ["x"]}):
            self.assertIn("_celery", run_directly(shop.echo, {"_celery": envelope})["error"]["message"])


class Integrations(unittest.TestCase):
    def test_the_output_has_each_line_once(self):
        (run,) = ended_runs(shop.log.delay())
        output = json.dumps(belfry.run.logs(run["id"]))
        counts = [output.count(text) for text in ("of the task logger", "of another logger", "printed", "succeeded")]
        self.assertEqual(counts, [1, 1, 1, 0], output)

    def test_django_closes_its_connections(self):
        self.assertEqual([shop.connect.delay().get(PATIENCE) for _ in range(2)], [False, False])

    @unittest.skipUnless(shop.sentry_sdk, "only the Python of conda-forge has Sentry")
    def test_sentry_gets_a_failure_once(self):
        result = shop.add.delay(1, "a")
        ended_runs(result)
        self.assertEqual(shop.reported.delay(result.id).get(PATIENCE), ["shop.add"])
